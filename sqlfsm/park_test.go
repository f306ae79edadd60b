package sqlfsm

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"polyreme/sqlfsm/readers"
)

func (m *machine) reader(t *testing.T) *Reader {
	r, err := m.Reader(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(r.Release)
	return r
}

// Parked readers keep their rows and their schemas through writes, DDL, checkpoints and new beginnings of the WAL.
func TestParkedReadersKeepTheirStates(t *testing.T) {
	m := newMachine(t)
	m.script("CREATE TABLE t1(c1 INTEGER PRIMARY KEY, c2 INTEGER, c3 BLOB) STRICT",
		"WITH RECURSIVE s(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM s WHERE i < 100) INSERT INTO t1 SELECT i, 0, zeroblob(1500) FROM s")
	const state = "SELECT sum(c1 * c2), (SELECT count(*) FROM sqlite_schema) FROM t1"
	type parked struct {
		*Reader
		want string
	}
	var all []parked
	random, locks := rand.New(rand.NewPCG(1, 2)), map[int]bool{}
	for step := range 8000 {
		switch action, i := random.IntN(100), random.IntN(max(len(all), 1)); {
		case action < 30:
			m.script(fmt.Sprintf("UPDATE t1 SET c2 = c2 + 1 WHERE c1 %% %d = 0", 1+random.IntN(100)))
		case action < 31:
			m.script(fmt.Sprintf("CREATE TABLE t%d(c1 ANY) STRICT", step+2))
		case action < 36:
			if err := m.checkpoint.harden(); err != nil {
				t.Fatal(err)
			}
		case action < 48:
			r := m.reader(t)
			all = append(all, parked{r, rowsOf(t, r.Conn, state)})
			snapshot, _ := r.Conn.Snapshot()
			locks[snapshot.Lock] = true
			r.Park()
		case len(all) == 0:
		case action < 66 && step < 5000: // Later the readers stay, and the wal-index gets a second block.
			all[i].Release()
			all = slices.Delete(all, i, i+1)
		default:
			r := all[i]
			if err := r.Resume(t.Context()); err != nil {
				t.Fatal(err)
			}
			if got := rowsOf(t, r.Conn, state); got != r.want {
				t.Fatalf("step %d: a reader has %s, want %s", step, got, r.want)
			}
			r.Park()
		}
	}
	const idleSchemasMax = 32 // as in package readers
	pool := m.readers.Stats()
	if connections := pool.Idle + pool.Anchors; len(locks) != 5 || len(all) < 300 || connections > idleSchemasMax+6 {
		t.Errorf("%d readers with the locks %v have %d connections", len(all), locks, connections)
	}
}

// A snapshot that is too old stops holding the WAL at once, although its client may never come back.
func TestEndedParkedReaderHoldsNothing(t *testing.T) {
	m := newMachine(t)
	m.script("CREATE TABLE t1(c1 ANY) STRICT")
	r := m.reader(t)
	r.Park()
	m.script("INSERT INTO t1 VALUES(1)")
	copiesAll := func() (all bool) {
		if err := m.checkpoint.do(func() (err error) { all, err = m.checkpoint.passive(); return err }); err != nil {
			t.Fatal(err)
		}
		return all
	}
	if copiesAll() {
		t.Error("a checkpoint has passed a parked reader")
	}
	m.readers.EndWhere(readers.ErrSnapshotTooOld, func(*readers.Lease) bool { return true })
	if !copiesAll() {
		t.Error("an ended reader holds up the checkpoint")
	}
	if err := r.Resume(t.Context()); !errors.Is(err, readers.ErrSnapshotTooOld) {
		t.Errorf("Resume: %v", err)
	}
}
