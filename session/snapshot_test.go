package session_test

import (
	"iter"
	"regexp"
	"strings"
	"testing"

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
