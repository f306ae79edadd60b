package session_test

import (
	"testing"

	"polyreme/internal/sqltest"
)

// A block fails rather than commit other values than its DDL has shown. PostgreSQL commits the values shown.
func TestDDLCommitsNoOtherValues(t *testing.T) {
	t.Parallel()
	node := sqltest.Start(t, 1).Nodes[0]
	block, other := node.Connect(), node.Connect()
	const replace = "CREATE OR REPLACE FUNCTION f() RETURNS int IMMUTABLE LANGUAGE "
	for _, k := range []struct{ first, others, then string }{
		{"BEGIN; ALTER TABLE t ADD m int DEFAULT f()", replace + "sql AS 'SELECT 2'", "COMMIT"},
		{"BEGIN; ALTER TABLE t ALTER n TYPE bigint USING n + f()", replace + "plpgsql AS 'BEGIN RETURN 2; END'", "COMMIT"},
		{"BEGIN ISOLATION LEVEL SERIALIZABLE; INSERT INTO t VALUES (2)", "INSERT INTO t VALUES (3)", "ALTER TABLE t ADD m serial; INSERT INTO t VALUES (4)"},
		{"BEGIN ISOLATION LEVEL SERIALIZABLE; INSERT INTO t VALUES (2)", "INSERT INTO t VALUES (3)", "ALTER TABLE t ADD m uuid DEFAULT gen_random_uuid(); TABLE t"},
	} {
		must(t, other, "DROP TABLE IF EXISTS t; CREATE TABLE t AS SELECT 1 AS n;"+replace+"sql AS 'SELECT 1'")
		must(t, block, k.first)
		must(t, other, k.others)
		sqltest.Expect(t, block, k.then, "ERROR 40001")
		must(t, block, "ROLLBACK")
	}
}
