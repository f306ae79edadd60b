package session_test

import (
	"testing"

	"polyreme/internal/sqltest"
)

const padded = `CREATE FUNCTION padded(n int) RETURNS text LANGUAGE plpgsql IMMUTABLE AS $$ BEGIN RETURN lpad(n::text, 2000, '-'); END $$`

// The values that a function gives a table may be more than one entry of the log can have.
func TestComputedValuesGoAheadOfTheirEntry(t *testing.T) {
	t.Parallel()
	c := sqltest.Start(t, 2)
	a, b := c.Nodes[1].Connect(), c.Nodes[0].Connect()
	sqltest.Expect(t, a, padded+"; CREATE TABLE t AS SELECT n FROM generate_series(1, 9000) n", "")
	sqltest.Expect(t, a, "CREATE UNIQUE INDEX ON t (padded(n))", "")
	sqltest.Expect(t, b, "SELECT n FROM t WHERE padded(n) = padded(8999)", "8999")
	sqltest.Expect(t, b, "INSERT INTO t VALUES (9000)", "ERROR 23505")
	sqltest.Expect(t, a, "SET polyreme.workspace_mem = '4MB'; ALTER TABLE t ALTER n TYPE int USING length(padded(n)) + n", "")
	sqltest.Expect(t, b, "SELECT max(n) FROM t", "11000")
}

// The rows that a snapshot lacks get their keys, too.
func TestComputedIndexNeedsAllRows(t *testing.T) {
	t.Parallel()
	c := sqltest.Start(t, 2)
	a, b := c.Nodes[1].Connect(), c.Nodes[0].Connect()
	sqltest.Expect(t, a, padded+"; CREATE TABLE t AS SELECT 1 AS n", "")
	for _, level := range []string{"REPEATABLE READ", "SERIALIZABLE"} {
		sqltest.Expect(t, a, "BEGIN ISOLATION LEVEL "+level+"; SELECT min(n) FROM t", "1")
		sqltest.Expect(t, b, "INSERT INTO t VALUES (2)", "")
		sqltest.Expect(t, a, "CREATE INDEX ON t (padded(n))", "")
		sqltest.Expect(t, a, "COMMIT", "")
		sqltest.Expect(t, a, "BEGIN ISOLATION LEVEL "+level+"; CREATE INDEX ON t (padded(n)); COMMIT", "")
	}
	sqltest.Expect(t, b, "SELECT n FROM t WHERE padded(n) = padded(2)", "2 2")
}
