package txn_test

import (
	"strings"
	"testing"
	"testing/synctest"

	"github.com/jackc/pgx/v5/pgconn"

	"polyreme/internal/sqltest"
)

// TestLargeCopyMeetsAnotherSchema: the rows of a COPY that is larger than an entry are a part
// of their transaction also where its table gets a new version before COMMIT.
func TestLargeCopyMeetsAnotherSchema(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		// One node: pgconn holds a mutex while it copies, and fake time then stands still for others.
		c := sqltest.Start(t, 1)
		loads, alters := c.Nodes[0].Connect(), c.Nodes[0].Connect()
		exec := func(conn *pgconn.PgConn, sql string) string {
			results, err := conn.Exec(t.Context(), sql).ReadAll()
			if err != nil {
				t.Fatalf("%s: %v", sql, err)
			}
			last := results[len(results)-1]
			if len(last.Rows) > 0 {
				return string(last.Rows[0][0])
			}
			return last.CommandTag.String()
		}
		exec(loads, "CREATE TABLE t(a text)")
		exec(loads, "BEGIN")
		rows := strings.Repeat(strings.Repeat("x", 1<<20)+"\n", 10)
		if got := sqltest.Copy(loads, "COPY t FROM STDIN", rows); got != "COPY 10" {
			t.Fatal(got)
		}
		exec(alters, "CREATE VIEW v AS TABLE t")
		if got := exec(loads, "COMMIT"); got != "COMMIT" {
			t.Error(got)
		}
		if got := exec(alters, "SELECT count(*) FROM t"); got != "10" {
			t.Errorf("%s rows, want 10", got)
		}
	})
}
