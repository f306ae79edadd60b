package session_test

import (
	"testing"

	"polyreme/internal/sqltest"
)

// A write that has to be planned for the schema of an old snapshot commits no row against a newer constraint.
func TestOldSchemaBesideNewConstraints(t *testing.T) {
	t.Parallel()
	node := sqltest.Start(t, 1).Nodes[0]
	a, b := node.Connect(), node.Connect()
	for _, k := range []struct{ table, value, change string }{
		{"TABLE t (n int)", "-1", "ALTER TABLE t ADD CHECK (n > 0)"},
		{"TABLE t (n d)", "-1", "ALTER DOMAIN d ADD CHECK (VALUE > 0) NOT VALID"},
		{"TABLE t (n d[])", "ARRAY[-1]", "ALTER DOMAIN d ADD CHECK (VALUE > 0) NOT VALID"},
		{"TEMP TABLE t (n d)", "-1", "ALTER DOMAIN d ADD CHECK (VALUE > 0)"},
		{"TABLE t (n int CHECK (f(n)))", "-1", "CREATE OR REPLACE FUNCTION f(int) RETURNS bool RETURN $1 > 0"},
	} {
		must(t, a, "CREATE DOMAIN d int; CREATE FUNCTION f(int) RETURNS bool RETURN true; CREATE TABLE s AS SELECT 'x' AS word; CREATE TABLE other ()")
		must(t, a, "CREATE "+k.table)
		must(t, a, "BEGIN ISOLATION LEVEL REPEATABLE READ; TABLE other")
		must(t, b, `ALTER TABLE s ALTER word TYPE text COLLATE "POSIX"; `+k.change)
		sqltest.Expect(t, a, "INSERT INTO t SELECT "+k.value+" FROM s; COMMIT", "ERROR 40001")
		must(t, a, "ROLLBACK")
		must(t, a, "DROP TABLE t")
		must(t, a, "DROP TABLE s, other; DROP DOMAIN d; DROP FUNCTION f")
	}
}

// A function of a write must not take rows away from the default partition that is being written.
func TestNewPartitionDuringAWrite(t *testing.T) {
	t.Parallel()
	c := sqltest.Start(t, 1).Nodes[0].Connect()
	must(t, c, `CREATE TABLE p (k int) PARTITION BY LIST (k); CREATE TABLE rest PARTITION OF p DEFAULT; CREATE TABLE p2 PARTITION OF p FOR VALUES IN (2);
		CREATE FUNCTION one() RETURNS int LANGUAGE plpgsql AS 'BEGIN CREATE TABLE p1 PARTITION OF p FOR VALUES IN (1); RETURN 1; END'`)
	sqltest.Expect(t, c, "INSERT INTO rest SELECT one()", "ERROR 55006")
	sqltest.Expect(t, c, "INSERT INTO p2 SELECT one() + 1 RETURNING k", "2")
}

// A replica tests no part of a foreign key.
func TestMatchFullOnAReplica(t *testing.T) {
	t.Parallel()
	c := sqltest.Start(t, 1).Nodes[0].Connect()
	must(t, c, "CREATE TABLE t (a int, b int, UNIQUE (a, b), FOREIGN KEY (a, b) REFERENCES t (a, b) MATCH FULL)")
	sqltest.Expect(t, c, "INSERT INTO t VALUES (1, NULL)", "ERROR 23503")
	must(t, c, "SET session_replication_role = replica")
	sqltest.Expect(t, c, "INSERT INTO t VALUES (1, NULL)", "")
}
