package plan

import (
	"errors"
	"testing"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse"
)

// Locks keep the pairs that contradict each other apart, but a fault can take locks. Each pair is tried in both orders.
func TestRebaseFindsContradictions(t *testing.T) {
	base, oids := newSession(t).cat, catalog.OIDs{Next: 20_000, End: 30_000}
	planned := func(sql string) *Statement {
		t.Helper()
		raws, err := parse.Parse(sql)
		if err != nil {
			t.Fatal(err)
		}
		path := []string{"public"}
		st, err := Plan(raws[0], sql, Options{Catalog: base, SearchPath: path, NamedPath: path, Role: catalog.BootstrapUserOID, OIDs: &oids})
		if err != nil {
			t.Fatalf("%s: %v", sql, err)
		}
		return st
	}
	for _, sql := range []string{
		"CREATE TABLE t (id int PRIMARY KEY, n int)", "CREATE SCHEMA room", "CREATE TYPE kind AS ENUM ('x')", "CREATE DOMAIN amount int",
		"CREATE FUNCTION one() RETURNS int IMMUTABLE RETURN 1", "CREATE ROLE ann", "CREATE ROLE bob",
	} {
		base = planned(sql).NewCatalog
	}
	for _, k := range []struct {
		a, b       string
		contradict bool
	}{
		{"CREATE INDEX a ON t (n)", "CREATE INDEX b ON t (n)", false},
		{"CREATE INDEX a ON t (n)", "CREATE INDEX a ON t (id)", true},
		{"CREATE INDEX a ON t (n)", "CREATE TABLE a ()", true},
		{"CREATE INDEX a ON t (n)", "ALTER TABLE t DROP n", true},
		{"CREATE INDEX a ON t ((n + one()))", "DROP FUNCTION one", true},
		{"CREATE VIEW v AS SELECT n FROM t", "ALTER TABLE t RENAME n TO m", true},
		{"CREATE VIEW v AS SELECT n FROM t", "DROP TABLE t", true},
		{"CREATE VIEW v AS SELECT n FROM t", "ALTER TABLE t ADD CHECK (n > 0)", false},
		{"CREATE TABLE c (id int REFERENCES t)", "ALTER TABLE t DROP CONSTRAINT t_pkey", true},
		{"CREATE TABLE c (s text CHECK (s::kind = 'x'))", "DROP TYPE kind", true},
		{"CREATE TABLE room.c ()", "DROP SCHEMA room", true},
		{"CREATE TABLE room.c ()", "ALTER SCHEMA room RENAME TO hall", false},
		{"ALTER TABLE t ADD a int", "ALTER INDEX t_pkey RENAME TO by_id", false},
		{"ALTER TABLE t ADD a int", "ALTER TABLE t ADD b int", true},
		{"ALTER TYPE kind ADD VALUE 'y'", "ALTER TYPE kind ADD VALUE 'z'", true},
		{"ALTER TYPE kind ADD VALUE 'y'", "ALTER TYPE kind RENAME TO sort", false},
		{"ALTER DOMAIN amount ADD CONSTRAINT a CHECK (true)", "ALTER DOMAIN amount ADD CONSTRAINT b CHECK (true)", false},
		{"CREATE FUNCTION two() RETURNS int RETURN 2", "ALTER FUNCTION one RENAME TO two", true},
		{"GRANT SELECT ON t TO ann", "GRANT SELECT ON t TO bob", true},
		{"GRANT SELECT ON t TO ann", "DROP ROLE ann", true},
		{"GRANT ann TO bob", "GRANT bob TO ann", true},
		{"ALTER ROLE ann LOGIN", "ALTER ROLE bob LOGIN", false},
		{"ALTER ROLE ann RENAME TO cy", "ALTER ROLE bob RENAME TO cy", true},
		{"CREATE EXTENSION citext", "CREATE EXTENSION hstore", false},
		{"CREATE EXTENSION citext", "CREATE TYPE citext AS ENUM ()", true},
		{"CREATE ROLE cy", "CREATE ROLE di", true}, // They have the same OID.
	} {
		for _, order := range [][2]string{{k.a, k.b}, {k.b, k.a}} {
			mine, newer := planned(order[0]), planned(order[1]).NewCatalog
			if _, err := mine.Rebase(newer, newer.ChangedAfter(base.Version)); k.contradict && !errors.Is(err, catalog.ErrConflict) || !k.contradict && err != nil {
				t.Errorf("%s after %s gives %v", order[0], order[1], err)
			}
		}
	}
}
