package replication

import (
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"polyreme/integration/harness"
)

// anyNode is a DSN with which a client reaches whichever node answers.
func anyNode(c *harness.Cluster) string {
	var hosts []string
	for _, n := range c.Nodes {
		hosts = append(hosts, n.SQL)
	}
	return "postgres://postgres@" + strings.Join(hosts, ",") + "/postgres?sslmode=disable&connect_timeout=2"
}

func connect(t testing.TB, dsn string) *pgconn.PgConn {
	t.Helper()
	conn, err := pgconn.Connect(t.Context(), dsn)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { conn.Conn().Close() })
	return conn
}

// psql runs statements that must succeed, each in a transaction of its own, and returns what they print.
func psql(t testing.TB, dsn string, statements ...string) string {
	t.Helper()
	args := []string{"-X", "-Atq", "-v", "ON_ERROR_STOP=1", "-d", dsn}
	for _, sql := range statements {
		args = append(args, "-c", sql)
	}
	return run(t, "psql", args...)
}

func run(t testing.TB, program string, args ...string) string {
	t.Helper()
	out, err := harness.Run(t, nil, program, args...)
	if err != nil {
		t.Fatalf("%s %q: %v\n%s", program, args, err, out)
	}
	return strings.TrimSpace(out)
}

// digests returns a line for each table, which depends on all of its rows.
func digests(t testing.TB, dsn string, tables ...string) string {
	t.Helper()
	var queries []string
	for _, table := range tables {
		queries = append(queries, "SELECT '"+table+"', count(*), sum(('x' || left(md5(t::text), 7))::bit(28)::int) FROM "+table+" t")
	}
	return psql(t, dsn, queries...)
}
