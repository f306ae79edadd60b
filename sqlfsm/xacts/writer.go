package xacts

import (
	"errors"

	"polyreme/pgsql/types"
	"polyreme/sqlfsm/sqlite"
)

const (
	// kept is how long an outcome is kept at least, by the log's clock.
	kept = 2 * 3600 * 1_000_000 // µs
	// A draw forgets more outcomes than it adds, and Forget many more.
	forgottenByDraw = 4
	forgottenMax    = 4096
)

// Writer changes the tables for the applier. All its clocks are those of the log.
type Writer struct {
	conn *sqlite.Conn
	// counted tells that the file has format 8. It has so many running ids then, and the counter stored.
	counted         bool
	running, stored int64
	// next is the next id. Up to format 7 it is that of the applier's own range, which ends at rangeEnd.
	next, rangeEnd int64
}

// Load reads the state of a file.
func (w *Writer) Load(conn *sqlite.Conn) (err error) {
	*w = Writer{conn: conn}
	if w.counted, err = hasCounter(conn); err != nil {
		return err
	} else if !w.counted {
		w.next, w.rangeEnd, err = ownRange(conn)
		return err
	}
	if w.stored, err = end(conn, true); err != nil {
		return err
	}
	w.next = w.stored
	w.running, err = conn.QueryInt64("SELECT count(*) FROM polyreme_xact_running")
	return err
}

// Upgrade gives the file format 8, unless it has that. What is left of the nodes' ranges runs until somebody aborts it. prepared are the ids
// of prepared transactions, which may have outlived their ranges.
func (w *Writer) Upgrade(prepared []int64, clock int64) error {
	if w.counted {
		return nil
	}
	s, err := snapshotOfRanges(w.conn)
	if err != nil {
		return err
	}
	for _, id := range prepared {
		s.Running = append(s.Running, Running{ID: id})
	}
	next, err := end(w.conn, false)
	if err != nil {
		return err
	}
	err = errors.Join(w.conn.Exec(counterTables), w.conn.Run("INSERT INTO polyreme_xact_counter VALUES (?1)", types.IntValue(next)),
		addRange(w.conn, next, applierNode, clock))
	for i := 0; err == nil && i < len(s.Running); i++ {
		err = w.insert(s.Running[i])
	}
	if err != nil {
		return err
	}
	return w.Load(w.conn)
}

func (w *Writer) insert(r Running) error {
	return w.conn.Run("INSERT OR IGNORE INTO polyreme_xact_running VALUES (?1, ?2)", types.IntValue(r.ID), types.TextValue(r.Node))
}

// AnyRunning tells whether a file of format 8 has running ids.
func (w *Writer) AnyRunning() bool { return w.running > 0 }

// Begin draws an id for a transaction of a node.
func (w *Writer) Begin(node string, clock int64) (int64, error) {
	id := w.next
	w.next++
	w.running++
	return id, errors.Join(w.insert(Running{id, node}), w.forget(clock, forgottenByDraw))
}

// End records the outcome of an undecided id.
func (w *Writer) End(id int64, committed bool, clock int64) error {
	err := w.conn.Run("INSERT INTO polyreme_xact VALUES (?1, ?2, ?3)", types.IntValue(id), types.BoolValue(committed), types.IntValue(clock))
	if err != nil || !w.counted {
		return err
	}
	w.running--
	return w.conn.Run("DELETE FROM polyreme_xact_running WHERE id = ?1", types.IntValue(id))
}

// Next returns the id that the applier would give a transaction without one.
func (w *Writer) Next() int64 { return w.next }

// Take says that such a transaction has committed.
func (w *Writer) Take() { w.next++ }

// Flush stores the counter. It ends each raft entry.
func (w *Writer) Flush() error {
	if !w.counted || w.stored == w.next {
		return nil
	}
	w.stored = w.next
	return setCounter(w.conn, w.next)
}

// Forget deletes old outcomes.
func (w *Writer) Forget(clock int64) error {
	if !w.counted {
		return w.forgetRanges(clock)
	}
	return w.forget(clock, forgottenMax)
}

// forget deletes the old ones among the first few outcomes, and has the first range begin after them.
func (w *Writer) forget(clock, few int64) error {
	before := types.IntValue(clock - kept)
	horizon, err := w.conn.QueryRow("SELECT max(id) + 1 FROM (SELECT * FROM polyreme_xact ORDER BY id LIMIT ?2) WHERE decided < ?1", before, types.IntValue(few))
	if err != nil || horizon[0].IsNull() {
		return err
	}
	return errors.Join(
		w.conn.Run("DELETE FROM polyreme_xact WHERE id < ?1 AND decided < ?2", horizon[0], before),
		w.conn.Run("UPDATE polyreme_xact_range SET first = ?1 WHERE first = (SELECT max(first) FROM polyreme_xact_range WHERE first <= ?1)", horizon[0]),
		w.conn.Run("DELETE FROM polyreme_xact_range WHERE first < ?1", horizon[0]))
}
