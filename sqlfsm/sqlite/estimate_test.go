package sqlite

import (
	"errors"
	"fmt"
	"path/filepath"
	"testing"

	"modernc.org/libc"
	lib "modernc.org/sqlite/lib"
)

// estimates describes what the planner believes of the table t.
func estimates(t *testing.T, c *Conn) string {
	t.Helper()
	must(t, c.Exec("SELECT * FROM t"))
	name, _ := cString("t")
	defer libc.Xfree(c.tls, name)
	table := at[lib.TTable](findTable(c.tls, c.db, name, 0))
	text := fmt.Sprint(table.FnRowLogEst)
	for p := table.FpIndex; p != 0; p = at[lib.TIndex](p).FpNext {
		text += fmt.Sprint(*at[[2]int16](at[lib.TIndex](p).FaiRowLogEst))
	}
	return text
}

// TestEstimatesFollowTheFile: a node that has restarted plans as one that has not, and so do its readers.
func TestEstimatesFollowTheFile(t *testing.T) {
	path, log := filepath.Join(t.TempDir(), "db"), new(SchemaLog)
	open := func(log *SchemaLog) *Conn {
		c, err := Open(Config{Path: path, Schema: log})
		must(t, err)
		t.Cleanup(func() { c.Close() })
		return c
	}
	w, reader := open(log), open(log)
	w.SetAuthorizer(func(Action, string, string, string, string) bool { return true })
	exec := func(sql string) func() error { return func() error { return w.Exec(sql) } }
	estimate := func(rows string) func() error {
		return func() error { return w.Estimate([]string{"t", "", rows, "t", "i", rows + " 7"}) }
	}
	seen := map[string]bool{}
	for i, change := range []func() error{
		exec("CREATE TABLE t (a, b); CREATE INDEX i ON t (a)"), estimate("1000"), exec("CREATE INDEX j ON t (b)"), estimate("90000"),
		func() error { return errors.Join(w.Savepoint("s"), estimate("2000")(), w.RollbackTo("s")) },
		func() error { return errors.Join(estimate("3000")(), w.Rollback(), w.BeginImmediate()) },
		func() error { return w.Define("t", "CREATE TABLE t (a, b, c)") }, exec("DROP INDEX i"), exec("CREATE INDEX i ON t (c)"),
		func() error { return errors.Join(w.DropTables([]string{"t"}), w.Exec("CREATE TABLE t (a)")) },
	} {
		must(t, errors.Join(w.BeginImmediate(), change(), w.Commit()))
		want := estimates(t, open(nil))
		if seen[want] = true; estimates(t, w) != want || estimates(t, reader) != want {
			t.Errorf("after change %d: writer %s, reader %s, new %s", i, estimates(t, w), estimates(t, reader), want)
		}
	}
	if len(seen) != 7 {
		t.Errorf("estimates: %v", seen)
	}
}
