package sqlfsm

import (
	"fmt"
	"testing"
)

// A clone has the rows and the schema of its reader, whatever checkpoints have done to the WAL since.
func TestCloneHasTheSameState(t *testing.T) {
	m := newMachine(t)
	if err := m.Close(); err != nil {
		t.Fatal(err)
	}
	config := m.config()
	config.CheckpointBytes = 100 << 10
	m.open(config)
	m.script("CREATE TABLE t1(c1 INTEGER PRIMARY KEY, c2 BLOB) STRICT")
	const state = "SELECT count(*), (SELECT count(*) FROM sqlite_schema) FROM t1"
	for round := range 12 {
		if round%2 == 0 { // the reader needs nothing of the WAL
			if err := m.checkpoint.harden(); err != nil {
				t.Fatal(err)
			}
		}
		r, err := m.Reader(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		want := rowsOf(t, r.Conn, state)
		for i := range 6 {
			clone, err := r.Clone(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			r.Release()
			r = clone
			m.script("INSERT INTO t1(c2) VALUES(zeroblob(50000))", fmt.Sprintf("CREATE TABLE t%d(c1 ANY) STRICT", 100*round+i+2))
			if got := rowsOf(t, r.Conn, state); got != want {
				t.Errorf("clone %d of round %d has %s, want %s", i, round, got, want)
			}
		}
		r.Release()
		if m.rows(state) == want {
			t.Errorf("a connection has kept the state of round %d", round)
		}
	}
}
