package sqlfsm

import (
	"testing"

	"polyreme/raftlog"
)

// TestChanged: a table that an entry has written has changed since the states before it,
// and no other has.
func TestChanged(t *testing.T) {
	m := newMachine(t)
	m.script("CREATE TABLE t20007(a INTEGER PRIMARY KEY) STRICT", "CREATE TABLE t20008(a INTEGER PRIMARY KEY) STRICT")
	before := m.AppliedIndex()
	m.must(entry("INSERT INTO t20007 VALUES (1)"))
	after := m.AppliedIndex()
	for _, c := range []struct {
		relations []uint32
		since     raftlog.Index
		want      bool
	}{{[]uint32{20007}, before, true}, {[]uint32{20008}, before, false}, {[]uint32{20008, 20007}, before, true}, {[]uint32{20007}, after, false}} {
		if got := m.Changed(c.relations, c.since); got != c.want {
			t.Errorf("Changed(%v, %d) = %v", c.relations, c.since, got)
		}
	}
}
