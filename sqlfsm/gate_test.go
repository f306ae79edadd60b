package sqlfsm

import (
	"errors"
	"testing"

	"github.com/hashicorp/raft"

	"polyreme/raftlog"
)

// TestGate: nobody sees a group before the gate lets it through.
func TestGate(t *testing.T) {
	m := newMachine(t)
	m.script("CREATE TABLE t1(c1 INTEGER PRIMARY KEY) STRICT")
	asked := 0
	m.FSM().SetGate(func(of raftlog.Footprint, term raftlog.Term) error {
		asked++
		if of.Last != raftlog.Index(m.index) || term != 1 {
			t.Errorf("asked for entry %d of term %d, not %d", of.Last, term, m.index)
		}
		m.want("0", "SELECT count(*) FROM t1")
		return nil
	})
	m.must(entry("INSERT INTO t1 VALUES(1)"))
	m.want("1", "SELECT count(*) FROM t1")
	if asked != 1 {
		t.Errorf("asked %d times", asked)
	}
}

// TestRefusedGroup: what the gate does not let through has not happened, and happens when
// raft brings it again.
func TestRefusedGroup(t *testing.T) {
	m := newMachine(t)
	m.script("CREATE TABLE t1(c1 INTEGER PRIMARY KEY) STRICT")
	session := m.session()
	before := m.AppliedIndex()
	ends := errors.New("raft ends")
	m.FSM().SetGate(func(raftlog.Footprint, raftlog.Term) error { return ends })
	schema := entry("CREATE TABLE t2(c1 INTEGER PRIMARY KEY) STRICT", "INSERT INTO polyreme_relation_version VALUES(0, 7)")
	schema.ChangesSchema = true
	logs := []*raft.Log{
		m.log(numbered(entry("INSERT INTO t1 VALUES(1)"), session, 1, 1)),
		m.log(schema),
		m.log(numbered(entry("INSERT INTO t2 SELECT * FROM t1"), session, 1, 2)),
	}
	for i, r := range m.FSM().ApplyBatch(logs) {
		if err, _ := r.(error); !errors.Is(err, ends) {
			t.Errorf("entry %d: %v", i, r)
		}
	}
	m.want("0", "SELECT count(*) FROM t1")
	if m.AppliedIndex() != before || m.SchemaVersion() != 0 || m.Fault() != nil {
		t.Errorf("applied %d, was %d; schema %d; fault %v", m.AppliedIndex(), before, m.SchemaVersion(), m.Fault())
	}
	m.FSM().SetGate(nil)
	for i, r := range m.FSM().ApplyBatch(logs) {
		if decided, ok := r.([]raftlog.Result); !ok || decided[0].Status != raftlog.Applied {
			t.Errorf("entry %d again: %v", i, r)
		}
	}
	m.want("1", "SELECT count(*) FROM t2")
}

// TestReadersWhileAGroupTakesLong: a checkpoint that wants to cut the log does not hold up
// readers until the group has ended.
func TestReadersWhileAGroupTakesLong(t *testing.T) {
	m := newMachine(t)
	m.script("CREATE TABLE t1(c1 INTEGER PRIMARY KEY) STRICT")
	m.FSM().SetGate(func(raftlog.Footprint, raftlog.Term) error {
		if err := m.checkpoint.do(m.checkpoint.truncate); err != nil {
			t.Error(err)
		}
		m.want("0", "SELECT count(*) FROM t1")
		return nil
	})
	m.must(entry("INSERT INTO t1 VALUES(1)"))
}
