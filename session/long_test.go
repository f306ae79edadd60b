package session_test

import (
	"fmt"
	"strings"
	"testing"

	"polyreme/internal/sqltest"
)

// listOf returns the numbers from 1 to count, each in a format, with commas between them.
func listOf(count int, format string) string {
	items := make([]string, count)
	for i := range items {
		items[i] = fmt.Sprintf(format, i+1)
	}
	return strings.Join(items, ", ")
}

// TestLongLists: lists that are too long to reach SQLite as lists mean what short ones do.
func TestLongLists(t *testing.T) {
	const count = 10_001
	conn := sqltest.Start(t, 1).Nodes[0].Connect()
	sqltest.Expect(t, conn, `CREATE TABLE t (i int PRIMARY KEY, n numeric, f float8, a text, c char(8), b bytea, d interval);
		INSERT INTO t SELECT i, i + 0.50, i + 0.5, 'it''s ' || i, i, i::text::bytea, i * interval '24 hours' FROM generate_series(9999, 10005) i;
		INSERT INTO t VALUES (0); CREATE INDEX ON t (n); CREATE FUNCTION twice(int) RETURNS int LANGUAGE sql IMMUTABLE RETURN 2 * $1`, "")
	for column, format := range map[string]string{
		"i": "%d", "n": "%d.5", "f": "%d.5", "a": "'it''s %d'", "c": "'%d '", "b": "'%d'", "d": "'%d days'", "ARRAY[i]": "'{%d}'",
	} {
		list := listOf(count, format)
		sqltest.Expect(t, conn, "SELECT sum(i) FROM t WHERE "+column+" IN ("+list+")", "30000")
		sqltest.Expect(t, conn, "SELECT sum(i) FROM t WHERE "+column+" NOT IN ("+list+")", "40014")
		sqltest.Expect(t, conn, "SELECT count("+column+" NOT IN ("+list+", NULL)) FROM t", "3")
	}
	numbers := listOf(count, "%d")
	for sql, want := range map[string]string{
		"SELECT ARRAY[" + numbers + ", NULL] = array_agg(i) || NULL::int FROM generate_series(1, 10001) i":                    "t",
		"SELECT (ARRAY[" + listOf(count, "%d.50") + "])[10001]":                                                               "10001.50",
		"SELECT count(*) FILTER (WHERE i IN (" + listOf(300_000, "%d") + ", -5)) FROM (VALUES (1), (299999), (-5), (0)) v(i)": "3",
		"UPDATE t SET f = 1 WHERE i = 10000 AND i IN (" + numbers + ") RETURNING i IN (" + numbers + ")":                      "t",
		"SELECT sum(i) FROM (VALUES " + listOf(20_000, "(twice(%d), '"+strings.Repeat("x", 60)+"')") + ") v(i)":               "400020000",
	} {
		sqltest.Expect(t, conn, sql, want)
	}
}

// TestLongLiterals: long constants, which SQLite gets as parameters, keep their values beside real parameters.
func TestLongLiterals(t *testing.T) {
	conn := sqltest.Start(t, 1).Nodes[0].Connect()
	text, bytes := "'"+strings.Repeat("''?1 x''''", 200_000)+"'", `'\x`+strings.Repeat("00ff", 5000)+"'::bytea"
	same := fmt.Sprintf(`%s = repeat('''?1 x''''', $1) AND %s = decode(repeat('00ff', $2), 'hex')`, text, bytes)
	sqltest.Expect(t, conn, "CREATE TABLE t (same bool); PREPARE q AS SELECT "+same+"; PREPARE w AS INSERT INTO t SELECT "+same+" RETURNING same", "")
	for _, name := range []string{"q", "w"} {
		sqltest.Expect(t, conn, "EXECUTE "+name+"(200000, 5000)", "t")
		sqltest.Expect(t, conn, "EXECUTE "+name+"(200000, 4999)", "f")
	}
}

// TestLargeWrites: neither a row nor the text of the statements of a transaction has to fit into one entry of the log.
func TestLargeWrites(t *testing.T) {
	nodes := sqltest.Start(t, 2).Nodes
	writer, reader := nodes[0].Connect(), nodes[1].Connect()
	sqltest.Expect(t, writer, "CREATE TABLE t (i int PRIMARY KEY, a text)", "")
	sqltest.Expect(t, writer, "INSERT INTO t VALUES (0, repeat('abc', 6000000))", "")
	sqltest.Expect(t, reader, "SELECT a = repeat('abc', 6000000) FROM t", "t")
	var script string
	for i := range 6 {
		script += fmt.Sprintf("INSERT INTO t VALUES (%d, '%s');", i+1, strings.Repeat("x", 3_000_000))
	}
	sqltest.Expect(t, writer, script, "")
	sqltest.Expect(t, reader, "SELECT sum(length(a)) FROM t", "36000000")
	sqltest.Expect(t, writer, "UPDATE t SET a = a || '.' WHERE i < 2", "")
	sqltest.Expect(t, reader, "SELECT sum(length(a)) FROM t", "36000002")
}
