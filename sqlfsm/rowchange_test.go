package sqlfsm

import (
	"context"
	"fmt"
	"math"
	"testing"

	"github.com/google/go-cmp/cmp"

	"polyreme/raftlog"
)

// TestRowChanges: a workspace tells which rows its operations change, and of a table that
// is emptied in one go that all have gone.
func TestRowChanges(t *testing.T) {
	m := newMachine(t)
	m.script("CREATE TABLE t7(a INTEGER PRIMARY KEY, b INT) STRICT",
		"CREATE TABLE t8(a INTEGER PRIMARY KEY, p INT REFERENCES t7 ON DELETE CASCADE) STRICT",
		"INSERT INTO t7 VALUES (1, 10), (2, 20), (3, 30)", "INSERT INTO t8 VALUES (5, 3)",
		"CREATE TABLE t9(a INTEGER PRIMARY KEY) STRICT", "INSERT INTO t9 VALUES (1), (2)")
	w, err := m.Workspace(context.Background(), WorkspaceConfig{})
	if err != nil {
		t.Fatal(err)
	}
	defer w.Close()
	var got []string
	for _, sql := range []string{
		"INSERT INTO t7 VALUES (4, 40)", "UPDATE t7 SET a = a, b = 20 WHERE a < 3", "SELECT * FROM t7", "UPDATE t7 SET a = 9 WHERE a = 4",
		"DELETE FROM t7 WHERE a = 3", "DELETE FROM t9",
	} {
		w.Record(math.MaxInt, nil)
		if _, err := w.Run(&raftlog.Operation{Kind: raftlog.OpExec, SQL: sql, Counts: true}); err != nil {
			t.Fatalf("%s: %v", sql, err)
		}
		changes, err := w.Changes()
		if err != nil {
			t.Fatal(err)
		}
		for _, table := range changes.Tables {
			for _, r := range table.Rows {
				got = append(got, fmt.Sprintf("t%d: %d %v, %d %v, %02b", table.Relation, r.Before, r.Found, r.After, r.Stays, r.Differs&3))
			}
		}
		if changes.Foreign {
			got = append(got, "as a whole")
		}
	}
	want := []string{
		"t7: 4 false, 4 true, 11", "t7: 1 true, 1 true, 10", "t7: 2 true, 2 true, 00", "t7: 4 true, 9 true, 01",
		"t7: 3 true, 3 false, 00", "t8: 5 true, 5 false, 00", "as a whole",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("changes (-want +got):\n%s", diff)
	}
}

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
