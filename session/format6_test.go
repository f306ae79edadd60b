package session_test

import (
	"testing"

	"polyreme/internal/sqltest"
	"polyreme/raftlog"
)

// A node of format 5 would refuse these, or compute something else.
func TestNewFunctionsWaitForFormat6(t *testing.T) {
	t.Parallel()
	a := sqltest.StartAt(t, 1, raftlog.Version5).Nodes[0].Connect()
	sqltest.Expect(t, a, `CREATE TABLE t (s text, j jsonb CHECK (j @? '$.datetime()')); CREATE VIEW v AS TABLE t`, "")
	for _, sql := range []string{
		`INSERT INTO t (j) VALUES ('"2020-01-01"')`,
		`BEGIN; INSERT INTO t (j) VALUES ('"2020-01-01"')`,
		`INSERT INTO t (s) VALUES (normalize('ä', NFD))`,
		`SET LOCAL xmlbinary = hex; INSERT INTO t (s) VALUES ('')`,
		`INSERT INTO t (s) VALUES (xpath('/a', '<a/>'))`,
		`INSERT INTO t (s) SELECT * FROM XMLTABLE('/a' PASSING '<a/>' COLUMNS s text)`,
		`DO $$ BEGIN CREATE TYPE r AS RANGE (subtype = uuid); END $$`,
		`DO $$ BEGIN ALTER VIEW v ALTER s SET DEFAULT 'x'; END $$`,
	} {
		sqltest.Expect(t, a, sql, "ERROR 0A000")
		sqltest.Expect(t, a, "ROLLBACK", "")
	}
}

// A node of format 5 would not know what such columns and types are.
func TestInnerDomainsWaitForFormat6(t *testing.T) {
	t.Parallel()
	a := sqltest.StartAt(t, 1, raftlog.Version5).Nodes[0].Connect()
	sqltest.Expect(t, a, `CREATE DOMAIN pos AS int CHECK (VALUE > 0); CREATE TYPE pair AS (a int); CREATE TABLE t (p pair)`, "")
	for _, sql := range []string{
		`CREATE TABLE u (a pos[])`,
		`CREATE TYPE more AS (a pos)`,
		`CREATE DOMAIN ordered AS pair`,
		`ALTER TYPE pair ADD ATTRIBUTE b int`,
	} {
		sqltest.Expect(t, a, sql, "ERROR 0A000")
	}
}

// A node of format 5 runs queries again in the log, and must number their rows as the client's node did.
func TestOrderOfTiesWaitsForFormat6(t *testing.T) {
	t.Parallel()
	const first = `SELECT DISTINCT ON (k) id FROM t ORDER BY k LIMIT 1`
	for version, want := range map[raftlog.Version]string{raftlog.Version5: "3", raftlog.Version6: "15"} {
		a := sqltest.StartAt(t, 1, version).Nodes[0].Connect()
		sqltest.Expect(t, a, `CREATE TABLE t AS SELECT id, id % 3 AS k FROM generate_series(1, 20) id`, "")
		sqltest.Expect(t, a, first, want)
	}
}

// ON CONFLICT finds an index by its text, so that of format 5 must stay as it was written.
func TestRowArgumentInIndexOfFormat5(t *testing.T) {
	t.Parallel()
	for version, want := range map[raftlog.Version]string{raftlog.Version5: "1", raftlog.Version6: "2"} {
		a := sqltest.StartAt(t, 1, version).Nodes[0].Connect()
		sqltest.Expect(t, a, `CREATE TYPE pair AS (x int, y text); CREATE TABLE t (p pair);
			CREATE FUNCTION shown(p pair) RETURNS text IMMUTABLE RETURN p::text; CREATE UNIQUE INDEX ON t (shown(p))`, "")
		sqltest.Expect(t, a, `INSERT INTO t VALUES (NULL), (NULL) ON CONFLICT (shown(p)) DO NOTHING`, "")
		sqltest.Expect(t, a, `SELECT count(*) FROM t`, want)
	}
}
