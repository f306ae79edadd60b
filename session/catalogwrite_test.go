package session_test

import (
	"strings"
	"testing"

	"polyreme/internal/sqltest"
)

// PostgreSQL lets these writes damage its data, so no transcript can have them.
func TestCatalogWritesKeepData(t *testing.T) {
	conn := sqltest.Start(t, 1).Nodes[0].Connect()
	must(t, conn, "CREATE TYPE e AS ENUM ('a', 'b'); CREATE DOMAIN d AS e; CREATE TYPE pair AS (x e, y text)")
	fails := func(setup, write, code string) {
		t.Helper()
		must(t, conn, "BEGIN; "+setup)
		if got := sqltest.Run(conn, write); !strings.Contains(got, code) {
			t.Errorf("after %s, %s gives %q, want %s", setup, write, got, code)
		}
		must(t, conn, "ROLLBACK")
	}
	const remove = "DELETE FROM pg_enum WHERE enumlabel = 'b'"
	for _, use := range []string{
		"CREATE TABLE t AS SELECT 'b'::e", "CREATE TABLE t AS SELECT '{NULL,b}'::e[]", "CREATE TABLE t AS SELECT 'b'::d", "CREATE TABLE t AS SELECT '{b}'::d[]",
		"CREATE TEMP TABLE t AS SELECT 'b'::e", "CREATE TABLE t (x e DEFAULT 'b')", "CREATE TABLE t (x e CHECK (x = ANY ('{a,b}')))",
		"CREATE TABLE t (x e); CREATE VIEW v AS SELECT FROM t WHERE x = 'b'", "CREATE VIEW v AS SELECT '(b,x)'::pair", "ALTER DOMAIN d SET DEFAULT 'b'",
		"CREATE TABLE t (x e) PARTITION BY LIST (x); CREATE TABLE p PARTITION OF t FOR VALUES IN ('b')", "CREATE FUNCTION f(e = 'b') RETURNS int RETURN 1",
		"CREATE FUNCTION f() RETURNS e RETURN 'b'::e",
	} {
		fails(use, remove, "2BP01")
	}
	fails("CREATE TABLE t (p pair)", remove, "0A000")
	fails("CREATE TABLE t AS SELECT 0 AS n; ALTER TABLE t ADD CHECK (n > 0) NOT VALID", "UPDATE pg_constraint SET convalidated = true WHERE NOT convalidated", "23514")
	const unique = "CREATE TABLE t (n int UNIQUE)"
	fails(unique, "UPDATE pg_index SET indisvalid = false WHERE indrelid = 't'::regclass", "0A000")
	fails(unique+"; UPDATE pg_index SET indisready = false WHERE indrelid = 't'::regclass", "INSERT INTO t VALUES (1), (1)", "23505")
}
