package session_test

import (
	"testing"

	"polyreme/internal/sqltest"
)

// A block commits the values that its DDL has shown.
func TestDDLCommitsNoOtherValues(t *testing.T) {
	t.Parallel()
	node := sqltest.Start(t, 1).Nodes[0]
	block, other := node.Connect(), node.Connect()
	const replace = "CREATE OR REPLACE FUNCTION f() RETURNS int IMMUTABLE LANGUAGE "
	for _, k := range []struct{ first, others, then, sum string }{
		{"BEGIN; ALTER TABLE t ADD m int DEFAULT f()", replace + "sql AS 'SELECT 2'", "UPDATE t SET n = m", "1"},
		{"BEGIN; ALTER TABLE t ALTER n TYPE bigint USING n + f()", replace + "plpgsql AS 'BEGIN RETURN 2; END'", "TABLE t", "2"},
		{"BEGIN ISOLATION LEVEL SERIALIZABLE; INSERT INTO t VALUES (2)", "INSERT INTO t VALUES (3)", "ALTER TABLE t ADD m serial; INSERT INTO t VALUES (4); UPDATE t SET n = m", "10"},
		{"BEGIN ISOLATION LEVEL SERIALIZABLE; INSERT INTO t VALUES (2)", "INSERT INTO t VALUES (3)", "ALTER TABLE t ADD m uuid DEFAULT gen_random_uuid()", "6"},
	} {
		must(t, other, "DROP TABLE IF EXISTS t; CREATE TABLE t AS SELECT 1 AS n;"+replace+"sql AS 'SELECT 1'")
		must(t, block, k.first)
		must(t, other, k.others)
		must(t, block, k.then)
		const rows = "SELECT t FROM t ORDER BY n"
		shown := sqltest.Run(block, rows)
		must(t, block, "COMMIT")
		sqltest.Expect(t, other, rows, shown)
		sqltest.Expect(t, other, "SELECT sum(n) FROM t", k.sum)
	}
}

// COMMIT sends a large partition whole, and would leave a small one to the DDL in the log.
func TestNewColumnsNumberPartitionsOfAnySize(t *testing.T) {
	t.Parallel()
	nodes := sqltest.Start(t, 2).Nodes
	conn := nodes[0].Connect()
	must(t, conn, `SET polyreme.workspace_mem = '8MB'; CREATE SEQUENCE s; CREATE TABLE t (id int, filler text) PARTITION BY RANGE (id);
		CREATE TABLE large PARTITION OF t FOR VALUES FROM (1) TO (5001); CREATE TABLE small PARTITION OF t DEFAULT; CREATE TABLE empty PARTITION OF t FOR VALUES FROM (0) TO (1);
		INSERT INTO t SELECT g, repeat('x', 100) FROM generate_series(1, 5005) g`)
	for _, definition := range []string{"serial", "int DEFAULT nextval('s')"} {
		must(t, conn, "ALTER TABLE t ADD n "+definition)
		sqltest.Expect(t, nodes[1].Connect(), "INSERT INTO t VALUES (0); SELECT count(*) - count(DISTINCT n) FROM t", "0")
		must(t, conn, "DELETE FROM empty; ALTER TABLE t DROP n")
	}
}
