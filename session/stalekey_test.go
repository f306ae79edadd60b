package session_test

import (
	"testing"

	"polyreme/internal/sqltest"
)

// A function that is not as immutable as it says leaves a key in an index. SQLite calls that corruption, and it stops no node.
func TestStaleKeyFailsOneStatement(t *testing.T) {
	t.Parallel()
	c := sqltest.StartWith(t, 3, sqltest.Options{Unchecked: true}) // The check at COMMIT would report that key.
	a := c.Nodes[1].Connect()
	sqltest.Expect(t, a, `CREATE FUNCTION shifty(n int) RETURNS int IMMUTABLE RETURN n + extract(hour FROM to_timestamp(0))::int;
		CREATE TABLE t (id int PRIMARY KEY, a int, u int); CREATE UNIQUE INDEX ON t (u) WHERE shifty(a) < 4; INSERT INTO t VALUES (1, 1, 1)`, "")
	for _, sql := range []string{"SET timezone = 'Asia/Tokyo'", "DELETE FROM t WHERE id = 1", "SET timezone = 'UTC'"} {
		sqltest.Expect(t, a, sql, "")
	}
	const upsert = "INSERT INTO t VALUES (2, 1, 2), (3, 1, 1) ON CONFLICT (u) WHERE shifty(a) < 4 DO UPDATE SET a = 2"
	sqltest.Expect(t, a, upsert, "ERROR XX002")
	sqltest.Expect(t, a, "BEGIN; SAVEPOINT s; "+upsert, "ERROR XX002")
	sqltest.Expect(t, a, "ROLLBACK TO s; INSERT INTO t VALUES (4, 1, 4); COMMIT", "")
	sqltest.Expect(t, a, "SELECT id FROM t", "4")
	sqltest.Expect(t, a, "REINDEX TABLE t", "")
	sqltest.Expect(t, a, upsert, "")
	sqltest.Expect(t, a, "SELECT id FROM t ORDER BY id", "2 3 4")
	checkFiles(t, c)
}

// Where such a function has given a row another key than it gives now, the row's entry goes all the same.
func TestStaleKeyGoesWithItsRow(t *testing.T) {
	t.Parallel()
	c := sqltest.StartWith(t, 2, sqltest.Options{Unchecked: true})
	a := c.Nodes[1].Connect()
	sqltest.Expect(t, a, `CREATE FUNCTION shifty(n int) RETURNS int IMMUTABLE RETURN n + extract(hour FROM to_timestamp(0))::int;
		CREATE TABLE t (id int PRIMARY KEY, a int); CREATE UNIQUE INDEX ON t (shifty(a)); SET timezone = 'Asia/Tokyo'`, "")
	for _, sql := range []string{"INSERT INTO t VALUES (1, 1), (2, 2)", "SET timezone = 'UTC'", "DELETE FROM t WHERE id = 1", "UPDATE t SET a = 5"} {
		sqltest.Expect(t, a, sql, "")
	}
	checkFiles(t, c)
}

// An index follows a function that becomes strict, and a NULL in a domain is no damage of the file.
func TestFilesStaySound(t *testing.T) {
	t.Parallel()
	c := sqltest.Start(t, 1)
	for _, sql := range []string{
		"CREATE FUNCTION f(int) RETURNS int IMMUTABLE RETURN coalesce($1, 0); CREATE TABLE t (n int); CREATE INDEX ON t (f(n)); INSERT INTO t VALUES (NULL)",
		"ALTER FUNCTION f STRICT",
		"CREATE DOMAIN given AS int NOT NULL; CREATE TABLE d (n given); CREATE TABLE j AS SELECT d.n FROM t LEFT JOIN d ON true",
	} {
		sqltest.Expect(t, c.Nodes[0].Connect(), sql, "")
	}
	checkFiles(t, c)
}
