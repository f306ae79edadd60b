package sqlfsm

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"polyreme/raftlog"
	"polyreme/sqlfsm/spill"
	"polyreme/sqlfsm/sqlite"
)

// forkWrites have long values, free pages and use them again, and change the schema.
var forkWrites = []string{
	"INSERT INTO t1(c2, c3) WITH n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n LIMIT 300) SELECT i * $n % 97, printf('%.*c', i % 200, 'a') FROM n",
	"INSERT INTO t1(c2, c3) VALUES ($n % 97, printf('%.*c', 90 * $n, 'b'))",
	"UPDATE t1 SET c2 = (c2 + 1) % 97, c3 = substr(c3 || c3, 1, 30000) WHERE c2 % 11 = $n % 11",
	"DELETE FROM t1 WHERE c2 % 5 = $n % 5",
	"CREATE TABLE IF NOT EXISTS u$n AS SELECT * FROM t1 WHERE c2 = 1",
	"CREATE INDEX IF NOT EXISTS i$n ON t1(c2, length(c3))",
}

func forkContent(t *testing.T, conn *sqlite.Conn) string {
	t.Helper()
	var all []byte
	for _, sql := range []string{"SELECT * FROM t1", "SELECT c2, c1 FROM t1 INDEXED BY by_c2 WHERE c2 > 0", "SELECT name FROM sqlite_schema", "PRAGMA integrity_check"} {
		rows, err := queryRows(conn, sql)
		if err != nil {
			t.Fatalf("%s: %v", sql, err)
		}
		for _, row := range rows {
			all = raftlog.AppendValues(all, row)
		}
	}
	return string(all)
}

// A chain of forks has the content of one workspace that gets the same writes. Each that is left keeps what it had, and a later workspace
// on one of their connections has the committed state.
func TestForks(t *testing.T) {
	m := newMachine(t)
	m.script("CREATE TABLE t1(c1 INTEGER PRIMARY KEY, c2 INT, c3 TEXT)", "CREATE INDEX by_c2 ON t1(c2)", strings.ReplaceAll(forkWrites[0], "$n", "1"))
	must := func(err error) {
		if t.Helper(); err != nil {
			t.Fatal(err)
		}
	}
	config := WorkspaceConfig{Space: &spill.Space{Dir: t.TempDir(), LimitBytes: -1}, PagesBytes: 64 << 20}
	for seed := range uint64(8) {
		if seed >= 6 {
			config.PagesBytes = 1 << 20
		}
		r := rand.New(rand.NewPCG(seed, 7))
		model, err := m.Workspace(t.Context(), config)
		must(err)
		w, err := m.Workspace(t.Context(), config)
		must(err)
		must(m.Read(t.Context(), func(conn *sqlite.Conn) error {
			if committed := forkContent(t, conn); forkContent(t, model.Conn) != committed || forkContent(t, w.Conn) != committed {
				return fmt.Errorf("seed %d: a new workspace lacks the committed state", seed)
			}
			return nil
		}))
		steps := 25
		if seed >= 6 { // The changed pages exceed the cache, and most of them are in a file.
			steps = 4
			for _, each := range []*Workspace{model, w} {
				_, err = each.Run(&raftlog.Operation{Kind: raftlog.OpExec, SQL: "UPDATE t1 SET c3 = printf('%.*c', 24000, 'c')"})
				must(err)
			}
		}
		for step := range steps {
			had, left := forkContent(t, w.Conn), w
			m.script(fmt.Sprintf("UPDATE t1 SET c2 = %d WHERE c1 = 1", step))
			w, err = left.Fork(t.Context(), config)
			must(err)
			op, undoes := raftlog.Operation{Kind: raftlog.OpExec}, r.IntN(4) == 0
			op.SQL = strings.ReplaceAll(forkWrites[r.IntN(len(forkWrites)-2*int(seed%2))], "$n", fmt.Sprint(r.IntN(1000)))
			for _, each := range []*Workspace{model, w} {
				must(each.Savepoint(0))
				if _, err = each.Run(&op); undoes {
					err = errors.Join(err, each.RollbackTo(0))
				}
				must(errors.Join(err, each.Release(0)))
			}
			if forkContent(t, left.Conn) != had {
				t.Fatalf("seed %d, step %d: the workspace that was left has changed", seed, step)
			} else if must(left.Close()); forkContent(t, w.Conn) != forkContent(t, model.Conn) {
				t.Fatalf("seed %d, step %d: the fork differs after %s", seed, step, op.SQL)
			}
		}
		must(errors.Join(w.Close(), model.Close()))
	}
}
