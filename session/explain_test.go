package session_test

import (
	"strings"
	"testing"
	"testing/synctest"

	"polyreme/internal/sqltest"
)

// TestExplainVerbose shows what PostgreSQL does not have.
func TestExplainVerbose(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		conn := sqltest.Start(t, 1).Nodes[0].Connect()
		for _, c := range []struct{ sql, want string }{
			{"CREATE TABLE t(a int PRIMARY KEY, b text)", ""},
			{"EXPLAIN (VERBOSE) SELECT b FROM t WHERE a = 1", "Effects: reads|Way: the newest state"},
			{"EXPLAIN (VERBOSE) INSERT INTO t VALUES (1, 'x')", "Effects: inserts|Way: the log"},
			{"EXPLAIN (VERBOSE) UPDATE t SET b = 'currval'", "Effects: updates|Way: the executor and a workspace, then the log"},
			{"EXPLAIN (VERBOSE) SELECT pg_notify('a', b), pg_current_xact_id() FROM t", "Effects: reads, asks for the transaction's id, notifies|Way: a workspace, then the log"},
			{"BEGIN ISOLATION LEVEL REPEATABLE READ", ""},
			{"EXPLAIN (VERBOSE) SELECT b FROM t", "Effects: reads|Way: the transaction's state"},
			{"ROLLBACK; BEGIN ISOLATION LEVEL SERIALIZABLE", ""},
			{"EXPLAIN (VERBOSE) SELECT b FROM t", "Effects: reads|Way: the transaction's workspace; COMMIT compares the rows"},
			{"ROLLBACK", ""},
		} {
			results, err := conn.Exec(t.Context(), c.sql).ReadAll()
			if err != nil {
				t.Fatalf("%s: %v", c.sql, err)
			}
			var lines []string
			for _, row := range results[0].Rows {
				lines = append(lines, string(row[0]))
			}
			wanted := 0
			if c.want != "" {
				wanted = strings.Count(c.want, "|") + 1
			}
			if got := strings.Join(lines[len(lines)-min(wanted, len(lines)):], "|"); !strings.HasPrefix(got, c.want) {
				t.Errorf("%s\n got %s\nwant %s", c.sql, got, c.want)
			}
		}
	})
}
