package session_test

import (
	"iter"
	"regexp"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/jackc/pgx/v5/pgconn"

	"polyreme/internal/golden"
	"polyreme/internal/sqltest"
)

var snapshotName = regexp.MustCompile(`[0-9A-F]{8}-[0-9A-F]{8}-[0-9A-F]+`)

// TestExportedSnapshots has a line for each statement, with its session before it. NAME is the snapshot that was exported last.
// All sessions have one node, and d has another database.
func TestExportedSnapshots(t *testing.T) {
	config := server(t)
	connect := func(t *testing.T, database string) *pgconn.PgConn {
		own := config.Copy()
		own.Database = database
		conn, err := pgconn.ConnectConfig(t.Context(), own)
		if err != nil {
			t.Fatal(err)
		}
		return conn
	}
	golden.Cases(t, "testdata/snapshots.txt", func(t *testing.T, cases iter.Seq[*golden.Case]) {
		for c := range cases {
			sessions := map[string]*pgconn.PgConn{"a": connect(t, "postgres"), "b": connect(t, "postgres"), "c": connect(t, "postgres"), "d": connect(t, "template1")}
			must(t, sessions["a"], "DROP TABLE IF EXISTS t; CREATE TABLE t (a int PRIMARY KEY, b int); INSERT INTO t VALUES (1, 10)")
			var name, answers string
			for line := range strings.Lines(c.Question) {
				who, sql, _ := strings.Cut(line, ": ")
				answer := resultOf(t, sessions[who], strings.ReplaceAll(sql, "NAME", name))
				if found := snapshotName.FindString(answer); found != "" {
					name = found
				}
				answers += who + ": " + snapshotName.ReplaceAllString(answer, "NAME") + "\n"
			}
			c.Answer(answers)
			for _, conn := range sessions {
				must(t, conn, "ROLLBACK")
				conn.Close(t.Context())
			}
		}
	})
}

func TestSnapshotLivesOnOneNode(t *testing.T) {
	c := sqltest.Start(t, 2)
	name := sqltest.Run(c.Nodes[0].Connect(), "BEGIN; SELECT pg_export_snapshot()")
	got := resultOf(t, c.Nodes[1].Connect(), "BEGIN ISOLATION LEVEL REPEATABLE READ; SET TRANSACTION SNAPSHOT '"+name+"'")
	if want := "ERROR: cannot import a snapshot from a different node (SQLSTATE 0A000)"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

// The DDL of others does not make a query begin again.
func TestQueryRunsOnceBesideDDL(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := sqltest.Start(t, 1).Nodes[0]
		conn := n.Connect()
		must(t, conn, "CREATE TABLE t AS SELECT 1; SET a.runs = 0")
		answer := sqltest.Later(t, conn, "SELECT set_config('a.runs', (current_setting('a.runs')::int + 1)::text, false) || pg_sleep(60) FROM t")
		n.Query("CREATE TABLE unrelated ()")
		if runs := <-answer; runs != "1" {
			t.Errorf("the query has run %s times", runs)
		}
	})
}

// DDL goes over the newest rows of its table, but its functions read the snapshot of the transaction.
func TestFunctionsOfDDLReadTheSnapshot(t *testing.T) {
	n := sqltest.Start(t, 1).Nodes[0]
	conn := n.Connect()
	must(t, conn, `CREATE TABLE rate AS SELECT 1 AS n; CREATE TABLE t AS SELECT 0 AS a;
		CREATE FUNCTION plus_rate(int) RETURNS int STABLE LANGUAGE plpgsql AS 'BEGIN RETURN $1 + n FROM rate; END'`)
	must(t, conn, "BEGIN ISOLATION LEVEL REPEATABLE READ; TABLE rate")
	n.Query("UPDATE rate SET n = 7")
	must(t, conn, "ALTER TABLE t ADD b int DEFAULT plus_rate(0); ALTER TABLE t ALTER a TYPE int USING plus_rate(a); ALTER TABLE t ADD CHECK (plus_rate(a) < 5); COMMIT")
	sqltest.Expect(t, conn, "SELECT (a, b) FROM t", "(1,1)")
}
