package session_test

import (
	"testing"
	"testing/synctest"

	"polyreme/internal/sqltest"
)

// TestMergeBySourceAfterWait has a MERGE choose its clause anew for a row that it has waited for.
func TestMergeBySourceAfterWait(t *testing.T) {
	const (
		merge = `MERGE INTO t USING (VALUES (1, 100)) s(k, n) ON t.k = s.k
			WHEN MATCHED THEN UPDATE SET n = t.n + s.n WHEN NOT MATCHED BY SOURCE THEN UPDATE SET n = -t.n`
		orInsert = merge + " WHEN NOT MATCHED THEN INSERT VALUES (s.k, s.n)"
	)
	synctest.Test(t, func(t *testing.T) {
		nodes := sqltest.Start(t, 2).Nodes
		a, b := nodes[0].Connect(), nodes[1].Connect()
		sqltest.Expect(t, a, "CREATE TABLE t (k int, n int)", "")
		for _, c := range []struct{ other, merge, want string }{
			{"UPDATE t SET n = n + 1", merge, "(1,111) (2,-21)"},
			{"UPDATE t SET n = n + 1", orInsert, "(1,111) (2,-21)"},
			{"UPDATE t SET k = 3 WHERE k = 1", merge, "(2,-20) (3,-10)"},
			{"UPDATE t SET k = 3 WHERE k = 1", orInsert, "(1,100) (2,-20) (3,-10)"},
			{"DELETE FROM t WHERE k = 1", orInsert, "(1,100) (2,-20)"},
			{"DELETE FROM t WHERE k = 2", orInsert, "(1,110)"},
		} {
			sqltest.Expect(t, a, "DELETE FROM t; INSERT INTO t VALUES (1, 10), (2, 20)", "")
			sqltest.Expect(t, a, "BEGIN; "+c.other, "")
			done := sqltest.Later(t, b, c.merge)
			sqltest.Expect(t, a, "COMMIT", "")
			if got := <-done; got != "" {
				t.Errorf("after %s: %s", c.other, got)
			}
			sqltest.Expect(t, b, "SELECT string_agg(t::text, ' ' ORDER BY k) FROM t", c.want)
		}
	})
}
