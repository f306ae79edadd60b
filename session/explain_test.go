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
			{"EXPLAIN (VERBOSE) INSERT INTO t VALUES (1, 'x')", "Effects: inserts|Way: the executor and the write buffer, then the log; optimistic"},
			{"EXPLAIN (VERBOSE) UPDATE t SET b = 'currval'", "Effects: updates|Way: the executor and the write buffer, then the log"},
			{"EXPLAIN (VERBOSE) SELECT pg_notify('a', b), pg_current_xact_id() FROM t", "Effects: reads, asks for the transaction's id, notifies|Way: the write buffer, then the log"},
			{"BEGIN ISOLATION LEVEL REPEATABLE READ", ""},
			{"EXPLAIN (VERBOSE) SELECT b FROM t", "Effects: reads|Way: the transaction's state"},
			{"ROLLBACK; BEGIN ISOLATION LEVEL SERIALIZABLE", ""},
			{"EXPLAIN (VERBOSE) SELECT b FROM t", "Effects: reads|Way: the transaction's write buffer; COMMIT compares the rows"},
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

func TestExplainGenericPlan(t *testing.T) {
	a := sqltest.Start(t, 1).Nodes[0].Connect()
	sqltest.Expect(t, a, `CREATE TABLE t (k int, v text) PARTITION BY LIST (k);
		CREATE TABLE one PARTITION OF t FOR VALUES IN (1); CREATE TABLE two PARTITION OF t FOR VALUES IN (2)`, "")
	for _, sql := range []string{"SELECT * FROM t WHERE k = $1 AND v = $2", "UPDATE t SET v = $2 WHERE k = $1"} {
		results, err := a.Exec(t.Context(), "EXPLAIN (GENERIC_PLAN, FORMAT JSON) "+sql).ReadAll()
		if err != nil {
			t.Fatal(err)
		}
		for _, want := range []string{`"one"`, `"two"`, "k = $1"} {
			if got := string(results[0].Rows[0][0]); !strings.Contains(got, want) {
				t.Errorf("the plan of %s lacks %s:\n%s", sql, want, got)
			}
		}
	}
	sqltest.Expect(t, a, "EXPLAIN (GENERIC_PLAN, ANALYZE) SELECT 1", "ERROR 22023")
	sqltest.Expect(t, a, "EXPLAIN SELECT $1::int", "ERROR 42P02")
}
