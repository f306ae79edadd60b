package replication

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"polyreme/integration/harness"
)

// startScript runs a program in testdata with the Node.js and the packages that make setup-long installs for consumers.
func startScript(t *testing.T, name string, args ...string) (output func() string) {
	t.Helper()
	cache, err := os.UserCacheDir()
	if err != nil {
		t.Fatal(err)
	}
	cache = filepath.Join(cache, "polyreme")
	env := []string{"NODE_PATH=" + filepath.Join(cache, "consumers/node_modules"), "DO_NOT_TRACK=1"}
	return harness.Background(t, env, filepath.Join(cache, "nodejs-22/bin/node"), append([]string{filepath.Join("testdata", name)}, args...)...)
}

func awaitLines(t *testing.T, output func() string, lines ...string) {
	t.Helper()
	for _, line := range lines {
		harness.Await(t, "the consumer prints "+line, func() bool { return strings.Contains(output(), line+"\n") })
	}
}

func TestPgLogicalReplication(t *testing.T) {
	dsn := harness.Start(t, 1).Nodes[0].DSN()
	psql(t, dsn, "CREATE TABLE items (id int PRIMARY KEY, name text)", "CREATE PUBLICATION everything FOR ALL TABLES",
		"SELECT pg_create_logical_replication_slot('pgoutput', 'pgoutput')", "SELECT pg_create_logical_replication_slot('wal2json', 'wal2json')",
		"INSERT INTO items VALUES (1, 'a')", "UPDATE items SET name = 'b'")
	end := psql(t, dsn, "SELECT pg_current_wal_lsn()", "DELETE FROM items")
	awaitLines(t, startScript(t, "pg-logical-replication.js", dsn),
		`pgoutput insert items {"id":1,"name":"a"}`, `pgoutput update items {"id":1,"name":"b"}`, `pgoutput delete items {"id":1}`,
		`wal2json insert items [1,"a"]`, `wal2json update items [1,"b"]`, `wal2json delete items [1]`)
	harness.Await(t, "the slots have moved", func() bool {
		return psql(t, dsn, "SELECT bool_and(confirmed_flush_lsn >= '"+end+"') FROM pg_replication_slots") == "t"
	})
}

// TestZero: Zero copies in an exported snapshot, and learns of DDL by messages that its event triggers emit.
func TestZero(t *testing.T) {
	n := harness.Start(t, 1).Nodes[0]
	dsn := "postgres://postgres@" + n.SQL + "/postgres?sslmode=disable"
	psql(t, dsn, "CREATE TABLE items (id int PRIMARY KEY, name text)", "INSERT INTO items VALUES (1, 'a')")
	output := startScript(t, "zero.js", dsn, filepath.Join(t.TempDir(), "replica"))
	awaitLines(t, output, `copied [{"id":1,"name":"a"}]`)
	psql(t, dsn, "UPDATE items SET name = 'b'", "ALTER TABLE items ADD price int", "INSERT INTO items VALUES (2, 'c', 3)", "DELETE FROM items WHERE id = 1")
	awaitLines(t, output, `update items {"id":1,"name":"b"}`, `add-column items "price"`, `insert items {"id":2,"name":"c","price":3}`, `delete items {"id":1}`)
}

// TestPgcopydb: pgcopydb copies a database and follows its changes, by a slot at the source and an origin at the target.
func TestPgcopydb(t *testing.T) {
	for _, direction := range []string{"in", "out"} {
		t.Run(direction, func(t *testing.T) {
			source, target := harness.StartPostgres(t, "15"), harness.Start(t, 1).Nodes[0].DSN()
			if direction == "out" {
				source, target = target, source
			}
			psql(t, source, "CREATE TABLE items (id serial PRIMARY KEY, name text)", "CREATE INDEX ON items (name)",
				"INSERT INTO items (name) SELECT md5(i::text) FROM generate_series(1, 1000) i")
			env := []string{"PGCOPYDB_SOURCE_PGURI=" + source, "PGCOPYDB_TARGET_PGURI=" + target, "TMPDIR=" + t.TempDir(), "XDG_DATA_HOME=" + t.TempDir()}
			output := harness.Background(t, env, "pgcopydb", "clone", "--follow")
			harness.Await(t, "the copy is done", func() bool { return strings.Contains(output(), "Updating the pgcopydb.sentinel") })
			psql(t, source, "INSERT INTO items (name) VALUES ('new')", "UPDATE items SET name = 'changed' WHERE id < 10", "DELETE FROM items WHERE id = 20")
			if out, err := harness.Run(t, env, "pgcopydb", "stream", "sentinel", "set", "endpos", "--current"); err != nil {
				t.Fatalf("%v\n%s", err, out)
			}
			psql(t, source, "UPDATE items SET name = name WHERE id = 1") // pgcopydb waits for a change beyond its end position.
			want := digests(t, source, "items")
			harness.Await(t, "the changes arrive", func() bool { return digests(t, target, "items") == want })
		})
	}
}
