package simtest

import (
	"fmt"
	"sync"
)

// numbers has a counter that clients raise and then read, to have a number that nobody
// else has: in blocks, by RETURNING, and through another table that they copy it to.
type numbers struct {
	tally
	mu    sync.Mutex // guards taken
	taken []*taken
}

// taken is a number that a client was shown.
type taken struct {
	kind    string
	n       int
	outcome outcome
}

func (s *numbers) tables() string {
	return "CREATE TABLE numbers(key int PRIMARY KEY, n int NOT NULL); INSERT INTO numbers VALUES (1, 0); CREATE TABLE numbered(n int);" +
		`CREATE TABLE ticket(n int); CREATE FUNCTION number() RETURNS trigger LANGUAGE plpgsql AS
		'BEGIN UPDATE numbers SET n = n + 1 WHERE key = 1 RETURNING n INTO NEW.n; RETURN NEW; END';
		CREATE TRIGGER number BEFORE INSERT ON ticket FOR EACH ROW EXECUTE FUNCTION number()`
}

func (s *numbers) clients() int { return 3 }

func (s *numbers) step(w *worker) {
	const raise, read = "UPDATE numbers SET n = n + 1 WHERE key = 1", "SELECT n FROM numbers WHERE key = 1"
	t := &taken{outcome: unknown}
	show := func(sql string) error {
		n, err := w.value("%s", sql)
		if err == nil {
			t.n = number(n)
		}
		return err
	}
	switch w.random.IntN(5) {
	case 4:
		t.kind = "triggered"
		t.outcome = outcomeOf(show("INSERT INTO ticket DEFAULT VALUES RETURNING n"))
	case 0:
		t.kind = "returned"
		t.outcome = outcomeOf(show(raise + " RETURNING n"))
	case 1:
		t.kind = "copied"
		t.outcome, _ = w.block("BEGIN", func() error {
			for _, sql := range []string{raise, "INSERT INTO numbered SELECT n FROM numbers WHERE key = 1"} {
				if _, err := w.query("%s", sql); err != nil {
					return err
				}
			}
			return show("SELECT max(n) FROM numbered")
		})
	default:
		t.kind = "read"
		t.outcome, _ = w.block("BEGIN", func() error {
			if _, err := w.query("%s", raise); err != nil {
				return err
			}
			return show(read)
		})
	}
	s.count(t.kind, t.outcome)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.taken = append(s.taken, t)
}

func (s *numbers) judge(w *worker) (summary string, wrong []string) {
	last := number(w.rows("SELECT n FROM numbers")[0][0])
	return s.String(), checkNumbers(s.taken, last)
}

// checkNumbers: of those whose transactions took effect each has a number of its own, and
// the counter has counted them all.
func checkNumbers(all []*taken, last int) (wrong []string) {
	owners := map[int]*taken{}
	least, most := 0, 0
	for _, t := range all {
		if t.outcome != failed {
			most++
		}
		if t.outcome != committed {
			continue
		}
		least++
		if other := owners[t.n]; other != nil {
			wrong = append(wrong, fmt.Sprintf("number %d was shown to two (%s, %s)", t.n, other.kind, t.kind))
		}
		if owners[t.n] = t; t.n < 1 || t.n > last {
			wrong = append(wrong, fmt.Sprintf("number %d was shown (%s), and the last is %d", t.n, t.kind, last))
		}
	}
	if last < least || last > most {
		wrong = append(wrong, fmt.Sprintf("the counter is %d after %d to %d transactions", last, least, most))
	}
	return wrong
}
