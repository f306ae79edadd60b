package dumps

import (
	"path/filepath"
	"testing"

	"polyreme/integration/harness"
)

// nodeAt18 founds a cluster at level 18.
func nodeAt18(t *testing.T) server {
	node := harness.NewNode(t, "n1")
	node.Args = []string{"--postgres-version", "18"}
	node.Start()
	node.WaitReady()
	return reach(t, node.DSN(), "18")
}

// TestDumpsAtLevel18 moves roles and databases to PostgreSQL 18 and back. Wherever they are, their dump must be the one that
// PostgreSQL gives for the scripts.
func TestDumpsAtLevel18(t *testing.T) {
	newPostgres := func(t *testing.T) server { return reach(t, harness.StartPostgres(t, "18"), "18") }
	reference := newPostgres(t)
	reference.load(t, "testdata/cluster.sql")
	reference.load(t, "testdata/level18.sql")
	all := reference.run(t, "pg_dumpall")

	t.Run("there and back", func(t *testing.T) {
		here, dir := nodeAt18(t), t.TempDir()
		here.load(t, "testdata/cluster.sql")
		here.load(t, "testdata/level18.sql")
		compare(t, "pg_dumpall", all, here.run(t, "pg_dumpall"))
		for _, to := range []server{newPostgres(t), nodeAt18(t)} {
			here.run(t, "pg_dumpall", "-f", filepath.Join(dir, "all"))
			to.load(t, filepath.Join(dir, "all"))
			compare(t, "pg_dumpall after a move", all, to.run(t, "pg_dumpall"))
			here = to
		}
		for _, database := range []string{"shop", "hotel"} {
			archive := filepath.Join(dir, database)
			here.run(t, "pg_dump", "-Fd", "--jobs=3", "--statistics", "-f", archive, database)
			here.run(t, "pg_restore", "--exit-on-error", "--jobs=3", "--clean", "--create", "-d", "postgres", archive)
		}
		compare(t, "pg_dumpall after pg_restore", all, here.run(t, "pg_dumpall"))
	})
	// Raising a database must do what a move from PostgreSQL 15 to 18 does.
	t.Run("raised", func(t *testing.T) {
		here, there, file := reach(t, newNode(t), "18"), newPostgres(t), filepath.Join(t.TempDir(), "all")
		here.load(t, "testdata/cluster.sql")
		here.run(t, "pg_dumpall", "-f", file)
		there.load(t, file)
		here.run(t, "psql", "-X", "-c", "ALTER DATABASE shop SET polyreme.postgres_version = 18")
		compare(t, "the raised database", there.run(t, "pg_dump", "shop"), here.run(t, "pg_dump", "shop"))
	})
}
