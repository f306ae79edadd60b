package cluster_test

import (
	"context"
	"testing"
	"time"

	"polyreme/integration/harness"
	"polyreme/internal/sqltest"
)

// Whatever an expression costs, it costs the client that wrote it: no node dies, others
// write on, and a cancel request ends it.
func TestCostlyExpressions(t *testing.T) {
	cluster := harness.Start(t, 3)
	a, b := cluster.Nodes[1].Connect(), cluster.Nodes[2].Connect()
	defer a.Close(context.Background())
	defer b.Close(context.Background())
	const costly = "(repeat('a', 20000) ~ '(x?){255}(x?){255}(x?){255}y')"
	const endless = "(repeat('a', 20000000) ~ '(x?){255}(x?){255}(x?){255}y')"
	sqltest.Expect(t, a, `CREATE TABLE t(id int PRIMARY KEY, v text, size int DEFAULT length(replace(repeat('x', 100000), 'x', repeat('y', 100000))));
		CREATE TABLE checked(v text CHECK (v !~ '(x?){255}(x?){255}(x?){255}y')); CREATE TABLE indexed(v text); CREATE INDEX ON indexed((v ~ '(x?){255}(x?){255}(x?){255}y'));
		INSERT INTO t VALUES (1, 'a', 1)`, "")

	for _, c := range []struct{ sql, want string }{
		{"INSERT INTO t VALUES (2, " + costly + "::text, 1) RETURNING v", "false"},
		{"BEGIN; INSERT INTO t VALUES (3, " + costly + "::text, 1); COMMIT; SELECT v FROM t WHERE id = 3", "false"},
		{"INSERT INTO t(id) VALUES (4)", "ERROR 54000"},
		{"SET statement_timeout = '1s'", ""},
		{"UPDATE t SET v = " + endless + "::text WHERE id = 1", "ERROR 57014"},
		{"INSERT INTO t VALUES (1, 'b', 1) ON CONFLICT (id) DO UPDATE SET v = " + endless + "::text", "ERROR 57014"},
		{"INSERT INTO checked VALUES (repeat('a', 20000000))", "ERROR 57014"},
		{"INSERT INTO indexed VALUES (repeat('a', 20000000))", "ERROR 57014"},
		{"RESET statement_timeout", ""},
		{"INSERT INTO checked VALUES (repeat('a', 10000))", ""},
		{"INSERT INTO indexed VALUES (repeat('a', 10000))", ""},
		{"INSERT INTO checked VALUES ('a') RETURNING v", "a"},
		{"INSERT INTO indexed SELECT " + costly + "::text RETURNING v", "false"},
		{"INSERT INTO t SELECT 6, repeat('b', 10000000 + length(string_agg(x::text, ''))), 1 FROM generate_series(1, 300000) x RETURNING length(v) > 10000000", "t"},
		{"DELETE FROM t WHERE id = 6", ""},
		{"SELECT length(replace(repeat('x', 100000), 'x', repeat('y', 100000)))", "ERROR 54000"},
		{"SELECT string_agg(id::text || v, ' ' ORDER BY id) FROM t", "1a 2false 3false"},
	} {
		sqltest.Expect(t, a, c.sql, c.want)
	}

	for _, sql := range []string{"SELECT " + endless, "INSERT INTO t VALUES (5, " + endless + "::text, 1)"} {
		got := sqltest.Later(t, a, sql)
		sqltest.Expect(t, b, "UPDATE t SET size = size + 1 WHERE id = 1; SELECT 1", "1")
		began := time.Now()
		if err := a.CancelRequest(context.Background()); err != nil {
			t.Fatal(err)
		}
		if answer := <-got; answer != "ERROR 57014" {
			t.Errorf("%s: %q", sql, answer)
		}
		if took := time.Since(began); took > 5*time.Second {
			t.Errorf("%s was canceled after %v", sql, took)
		}
	}
	for _, n := range cluster.Nodes {
		if got := n.MustQuery("SELECT size FROM t WHERE id = 1"); len(got) == 0 {
			t.Errorf("no answer")
		}
	}
}

// A query without end stays on its client's node, whatever write it is a part of.
func TestEndlessQueriesInWrites(t *testing.T) {
	cluster := harness.Start(t, 3)
	a, b := cluster.Nodes[1].Connect(), cluster.Nodes[2].Connect()
	defer a.Close(context.Background())
	defer b.Close(context.Background())
	const endless = "(SELECT count(*) FROM n a, n b, n c, n d WHERE a.i + b.i > c.i + d.i)"
	sqltest.Expect(t, a, `CREATE TABLE t(id int PRIMARY KEY, v bigint); INSERT INTO t VALUES (1, 0), (2, 0);
		CREATE TABLE n AS SELECT generate_series(1, 1000) i; CREATE TEMP TABLE own(v bigint);
		CREATE MATERIALIZED VIEW m AS `+endless+` WITH NO DATA;
		CREATE FUNCTION f() RETURNS bigint STABLE LANGUAGE sql RETURN `+endless, "")
	sqltest.Expect(t, a, "SET statement_timeout = '700ms'", "")
	for _, sql := range []string{
		"CREATE TABLE x AS " + endless,
		"CREATE TEMP TABLE x AS " + endless,
		"CREATE MATERIALIZED VIEW x AS " + endless,
		"REFRESH MATERIALIZED VIEW m",
		"UPDATE t SET v = 1 WHERE id = 1 AND " + endless + " > 0",
		"DELETE FROM t WHERE id = 1 RETURNING " + endless,
		"INSERT INTO t VALUES (3, f())",
		"INSERT INTO own " + endless,
		"CREATE TABLE x(); INSERT INTO t SELECT 3, " + endless,
	} {
		sqltest.Expect(t, a, sql, "ERROR 57014")
		sqltest.Expect(t, b, "UPDATE t SET v = v + 1 WHERE id = 2", "")
	}
}

// A write may read for as long as it likes: the log has only its rows.
func TestLongQueriesInWrites(t *testing.T) {
	cluster := harness.Start(t, 3)
	a, b := cluster.Nodes[1].Connect(), cluster.Nodes[2].Connect()
	defer a.Close(context.Background())
	defer b.Close(context.Background())
	const long = "(SELECT count(*) FROM n a, n b WHERE a.i > b.i)"
	sqltest.Expect(t, a, "CREATE TABLE n AS SELECT generate_series(1, 4200) i, 0::bigint v; CREATE TEMP TABLE own(v bigint)", "")
	for _, c := range []struct{ sql, want string }{
		{"CREATE MATERIALIZED VIEW m AS " + long, ""},
		{"REFRESH MATERIALIZED VIEW m", ""},
		{"UPDATE n SET v = " + long, ""},
		{"BEGIN; CREATE TABLE x AS " + long + "; UPDATE x SET count = count + 1; UPDATE n SET v = v + " + long + "; COMMIT", ""},
		{"INSERT INTO own " + long + " RETURNING v", "8817900"},
		{"BEGIN ISOLATION LEVEL SERIALIZABLE; " + long + "; INSERT INTO x VALUES (0); COMMIT", ""},
	} {
		sqltest.Expect(t, a, c.sql, c.want)
	}
	sqltest.Expect(t, b, "SELECT concat_ws('|', (TABLE m), (SELECT min(count) || ',' || max(count) FROM x), min(v), max(v)) FROM n", "8817900|0,8817901|17635800|17635800")
}
