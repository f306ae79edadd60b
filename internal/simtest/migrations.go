package simtest

import (
	"fmt"
	"sync"
	"time"
)

// migrations has clients that add rows and count up, while others rebuild the tables under them. No migration
// may lose what was acknowledged, even if a fault takes its locks.
type migrations struct {
	tally
	// loses has some blocks cut their own node off, amid their work, until the leader has given their locks to others.
	loses bool

	cutting sync.Mutex // held by the block that does so

	mu       sync.Mutex // guards what follows
	rows     []outcome  // of the insert of each id
	counted  [unknown + 1]int
	refusals []error // of transactions whose own node was not cut off
}

// lockLossTime is longer than a leader waits for a node that has locks.
const lockLossTime = 12 * time.Second

// returnTime is longer than such a node takes to be in touch again.
const returnTime = 5 * time.Second

// migrationBlocks leave the tables as they have found them. Each reads what it is about to destroy.
var migrationBlocks = [][]string{
	{"ALTER TABLE inbox RENAME TO old_inbox", "CREATE TABLE inbox (id int PRIMARY KEY)", "INSERT INTO inbox TABLE old_inbox", "DROP TABLE old_inbox"},
	{"LOCK TABLE inbox", "INSERT INTO archive TABLE inbox", "TRUNCATE inbox"},
	{"LOCK TABLE inbox IN EXCLUSIVE MODE", "INSERT INTO archive TABLE inbox", "DELETE FROM inbox"},
	{"ALTER TABLE total ADD m int", "UPDATE total SET m = n", "ALTER TABLE total DROP n", "ALTER TABLE total RENAME m TO n"},
	{"ALTER TABLE total ALTER n TYPE bigint", "CREATE INDEX by_n ON total (n)", "DROP INDEX by_n", "ALTER TABLE total ALTER n TYPE int"},
	{"LOCK TABLE total", "CREATE TABLE new_total AS TABLE total", "DROP TABLE total", "ALTER TABLE new_total RENAME TO total", "ALTER TABLE total ADD PRIMARY KEY (id)"},
}

func (m *migrations) tables() string {
	return `CREATE TABLE inbox (id int PRIMARY KEY); CREATE TABLE archive (id int PRIMARY KEY);
		CREATE TABLE total (id int PRIMARY KEY, n int); INSERT INTO total VALUES (1, 0)`
}

func (m *migrations) clients() int { return 6 }

func (m *migrations) step(w *worker) {
	switch {
	case w.number < 2:
		m.run(w, "migration", migrationBlocks[w.random.IntN(len(migrationBlocks))]...)
		w.pause(10 * stepPause) // long enough, at times, for the fast path to open again
	case w.random.IntN(2) == 0:
		m.insert(w)
	default:
		m.countUp(w)
	}
}

func (m *migrations) insert(w *worker) {
	m.mu.Lock()
	id := len(m.rows)
	m.rows = append(m.rows, unknown)
	m.mu.Unlock()
	o := m.run(w, "insert", fmt.Sprintf("INSERT INTO inbox VALUES (%d)", id))
	m.mu.Lock()
	defer m.mu.Unlock()
	m.rows[id] = o
}

func (m *migrations) countUp(w *worker) {
	var o outcome
	if w.random.IntN(2) == 0 {
		o = m.run(w, "count", "UPDATE total SET n = n + 1 WHERE id = 1")
	} else {
		o = m.block(w, "read and count", func() error {
			n, err := w.value("SELECT n FROM total WHERE id = 1 FOR UPDATE")
			if err == nil {
				m.linger(w, 40)
				_, err = w.query("UPDATE total SET n = %s + 1 WHERE id = 1", n)
			}
			return err
		})
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.counted[o]++
}

// run runs statements as one transaction. Half of the time a single one has no block.
func (m *migrations) run(w *worker, kind string, statements ...string) outcome {
	if len(statements) == 1 && w.random.IntN(2) == 0 {
		began := time.Now()
		_, err := w.query("%s", statements[0])
		return m.note(w, kind, began, outcomeOf(err), err)
	}
	return m.block(w, kind, func() error {
		for _, sql := range statements {
			if _, err := w.query("%s", sql); err != nil {
				return err
			}
			m.linger(w, 80/len(statements)/len(statements))
		}
		return nil
	})
}

func (m *migrations) block(w *worker, kind string, body func() error) outcome {
	began := time.Now()
	o, err := w.block("BEGIN", body)
	return m.note(w, kind, began, o, err)
}

func (m *migrations) note(w *worker, kind string, began time.Time, o outcome, err error) outcome {
	m.count(kind, o)
	m.mu.Lock()
	defer m.mu.Unlock()
	if err != nil && w.member.silencedUntil.Load() < began.UnixNano() {
		m.refusals = append(m.refusals, fmt.Errorf("%s at %s from %s on: %w", kind, w.member.name, began.Format(time.TimeOnly), err))
	}
	return o
}

// linger lets time go by in a block. Where locks are to be lost, they are once in so many times.
func (m *migrations) linger(w *worker, times int) {
	if !m.loses || w.random.IntN(times) > 0 || !m.cutting.TryLock() {
		w.pause(stepPause / 10)
		return
	}
	defer m.cutting.Unlock()
	w.member.silencedUntil.Store(time.Now().Add(lockLossTime + returnTime).UnixNano())
	w.cluster.t.Logf("%s is cut off from %s on", w.member.name, time.Now().Format(time.TimeOnly))
	w.cluster.isolate(w.member)
	time.Sleep(lockLossTime)
	w.cluster.net.Heal()
	w.pause(returnTime) // it goes on before its node is in touch again, or after
	m.count("loss of locks", failed)
}

// isolate cuts a member off from the others, but not from its clients.
func (c *cluster) isolate(m *member) {
	var names []string
	for _, other := range c.members {
		names = append(names, other.name)
	}
	c.net.Isolate(m.name, names...)
}

func (m *migrations) judge(w *worker) (summary string, wrong []string) {
	var ids []int
	for _, row := range w.rows("TABLE inbox UNION ALL TABLE archive") {
		ids = append(ids, number(row[0]))
	}
	total := -1
	for _, row := range w.rows("SELECT n FROM total") {
		total = number(row[0])
	}
	return m.String(), checkMigrated(m.rows, ids, m.counted, total)
}

// checkMigrated: each row that was acknowledged is there once and none that was refused, and the total has all
// acknowledged increments.
func checkMigrated(rows []outcome, ids []int, counted [unknown + 1]int, total int) (wrong []string) {
	times := make([]int, len(rows))
	for _, id := range ids {
		times[id]++
	}
	for id, o := range rows {
		if times[id] > 1 || o == committed && times[id] == 0 || o == failed && times[id] > 0 {
			wrong = append(wrong, fmt.Sprintf("row %d (%v) is there %d times", id, o, times[id]))
		}
	}
	if total < counted[committed] || total > counted[committed]+counted[unknown] {
		wrong = append(wrong, fmt.Sprintf("the total is %d after %d increments, %d in doubt", total, counted[committed], counted[unknown]))
	}
	return wrong
}
