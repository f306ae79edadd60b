package sweep_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"polyreme/internal/sqltest"
	"polyreme/raftlog"
)

// TestWhatASessionLeftIsDropped: the leader drops temporary relations whose session has lost
// their schema, and those of nobody else.
func TestWhatASessionLeftIsDropped(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := sqltest.Start(t, 2)
		leader := c.Nodes[0]
		stays, loses := leader.Connect(), c.Nodes[1].Connect()
		exec := func(conn *pgconn.PgConn, sql string) string {
			results, err := conn.Exec(t.Context(), sql).ReadAll()
			if err != nil {
				t.Fatalf("%s: %v", sql, err)
			}
			if rows := results[0].Rows; len(rows) > 0 {
				return string(rows[0][0])
			}
			return ""
		}
		exec(stays, "CREATE TYPE pair AS (a int)") // A table with a column of this type is replicated.
		exec(stays, "CREATE TEMP TABLE mine (p pair)")
		exec(loses, "CREATE TEMP TABLE theirs (p pair)")
		sqltest.Expect(t, stays, "SELECT count(*) FROM pg_class WHERE relname = 'theirs'", "1")
		for _, row := range leader.Store.First().Advisory().Locks() {
			if row.Holder.Node != "n2" {
				continue
			}
			end := raftlog.Advisory{Action: raftlog.AdvisoryEnd, Holder: row.Holder}
			if _, _, err := leader.Propose(t.Context(), &raftlog.Entry{Operations: []raftlog.Operation{end.Operation()}}); err != nil {
				t.Fatal(err)
			}
		}
		time.Sleep(5 * time.Second)
		if got := exec(stays, "SELECT string_agg(relname, ' ') FROM pg_class WHERE relname IN ('mine', 'theirs')"); got != "mine" {
			t.Errorf("%q are left", got)
		}
	})
}
