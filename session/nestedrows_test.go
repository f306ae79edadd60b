package session_test

import (
	"fmt"
	"testing"

	"polyreme/internal/sqltest"
)

// A change of a composite type waits for a block that has begun to use it, at any depth, and then sees what that block has made.
func TestAttributesBesideNewUses(t *testing.T) {
	t.Parallel()
	node := sqltest.Start(t, 1).Nodes[0]
	a, b := node.Connect(), node.Connect()
	for i, k := range []struct{ use, change, outcome, query string }{
		{"CREATE TABLE n AS SELECT ROW(ROW(1, 2))::o AS r", "DROP ATTRIBUTE a", "", "SELECT (r).w.b FROM n"},
		{"CREATE TABLE n AS SELECT ROW(ARRAY[ROW(1, 2)::y])::list AS r", "DROP ATTRIBUTE a", "", "SELECT (r).w[1].b FROM n"},
		{"CREATE VIEW n AS SELECT (w).b FROM t", "RENAME ATTRIBUTE b TO c", "ERROR 0A000", "TABLE n"},
		{"CREATE VIEW n AS SELECT (w).b FROM t", "DROP ATTRIBUTE b", "ERROR 0A000", "TABLE n"},
		{"CREATE VIEW n AS SELECT r.b FROM t, unnest(ARRAY[w]) r", "DROP ATTRIBUTE b", "ERROR 0A000", "TABLE n"},
	} {
		path := fmt.Sprint("SET search_path = s", i)
		must(t, a, fmt.Sprint("CREATE SCHEMA s", i, "; ", path))
		must(t, b, path)
		must(t, a, "CREATE TYPE y AS (a int, b int); CREATE TYPE o AS (w y); CREATE TYPE list AS (w y[]); CREATE TABLE t AS SELECT ROW(1, 2)::y AS w")
		must(t, a, "BEGIN; "+k.use)
		change := sqltest.Later(t, b, "ALTER TYPE y "+k.change)
		must(t, a, "COMMIT")
		if got := <-change; got != k.outcome {
			t.Errorf("%s beside %s: %q, want %q", k.change, k.use, got, k.outcome)
		}
		sqltest.Expect(t, a, k.query, "2")
	}
}

// No change of a table breaks a view over a built-in function which gives its rows.
func TestViewOverPopulatedRecord(t *testing.T) {
	t.Parallel()
	c := sqltest.Start(t, 1).Nodes[0].Connect()
	must(t, c, `CREATE TABLE y (a int, b int); CREATE VIEW n AS SELECT r.b FROM jsonb_populate_record(NULL::y, '{"b": 2}') r`)
	sqltest.Expect(t, c, "ALTER TABLE y DROP b", "ERROR 0A000")
	sqltest.Expect(t, c, "ALTER TABLE y RENAME b TO c", "ERROR 0A000")
	sqltest.Expect(t, c, "ALTER TABLE y DROP a, ADD z int; TABLE n", "2")
}
