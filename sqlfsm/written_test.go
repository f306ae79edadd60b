package sqlfsm

import (
	"slices"
	"testing"

	"polyreme/raftlog"
)

// validated makes an entry of reads, as a workspace finds them now, and of writes that
// stand before or after them.
func (m *machine) validated(before []string, reads []string, after ...string) *raftlog.Entry {
	m.t.Helper()
	w, err := m.Workspace(m.t.Context(), WorkspaceConfig{})
	if err != nil {
		m.t.Fatal(err)
	}
	defer w.Close()
	e := entry(slices.Concat(before, reads, after)...)
	for i := range e.Operations {
		op := &e.Operations[i]
		read := i >= len(before) && i < len(before)+len(reads)
		result, err := w.Run(op)
		if err != nil {
			m.t.Fatalf("%s: %v", op.SQL, err)
		}
		if read {
			op.Counts, op.Read, op.Expect = false, true, result.Digest
		}
	}
	e.Snapshot = w.Index
	return e
}

// TestMemoryDecidesNothing: a node that has just started and one that has seen all entries give an entry the
// same result, also where a validated read earns the share of work that its writes need.
func TestMemoryDecidesNothing(t *testing.T) {
	setUp := entry("CREATE TABLE t1(c1 INTEGER PRIMARY KEY) STRICT", "CREATE TABLE t2(c1 INTEGER PRIMARY KEY, c2 TEXT) STRICT",
		"WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 100000) INSERT INTO t1 SELECT i FROM n")
	setUp.ChangesSchema = true
	var results []raftlog.Status
	for _, restarts := range []bool{false, true} {
		m := newMachine(t)
		m.apply(setUp)
		e := m.validated(nil, []string{"SELECT sum(c1) FROM t1"}, "INSERT INTO t2 VALUES (1, md5_text(repeat('x', 10000000)))")
		m.apply(entry("INSERT INTO t2 VALUES (2, '')"))
		if restarts {
			m.reopen()
		}
		results = append(results, m.apply(e)[0].Status)
	}
	if results[0] != raftlog.Applied || results[1] != raftlog.Applied {
		t.Errorf("the node that remembers: %v; the one that has restarted: %v", results[0], results[1])
	}
}

// TestConditions: an entry is refused whose table was written after the index that it names, also in the same batch,
// also after a restart, and also by an entry that does not say what it writes.
func TestConditions(t *testing.T) {
	m := newMachine(t)
	m.apply(entry("CREATE TABLE t1(c1 INTEGER) STRICT", "CREATE TABLE t2(c1 INTEGER) STRICT"))
	write := func(table uint32, sql string) *raftlog.Entry {
		e := entry(sql)
		e.Writes = []uint32{table}
		return e
	}
	m.must(write(3, "SELECT 1"))
	since := m.AppliedIndex()
	asks := func(table uint32) *raftlog.Entry {
		e := entry("SELECT 1")
		e.Unchanged = []raftlog.Condition{{Relation: 9, Index: since}, {Relation: table, Index: since}}
		return e
	}
	expect := func(when string, got raftlog.Result, want raftlog.Status) {
		t.Helper()
		if got.Status != want || want == raftlog.Outdated && got.Statement != 1 {
			t.Errorf("%s: %v of condition %d, want %v", when, got.Status, got.Statement, want)
		}
	}
	expect("after a write that failed", m.apply(write(1, "INSERT INTO t1 VALUES ('x')"), asks(1))[1], raftlog.Applied)
	expect("in the same batch", m.apply(write(1, "INSERT INTO t1 VALUES (1)"), asks(1))[1], raftlog.Outdated)
	m.reopen()
	expect("after a restart", m.apply(asks(1))[0], raftlog.Outdated)
	expect("another table", m.apply(asks(2))[0], raftlog.Applied)
	expect("earlier versions", m.apply(asks(0))[0], raftlog.Applied)
	m.must(entry("INSERT INTO t2 VALUES (1)"))
	expect("after an entry of an earlier version", m.apply(asks(0))[0], raftlog.Outdated)
}
