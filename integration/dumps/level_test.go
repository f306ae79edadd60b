package dumps

import (
	"path/filepath"
	"strings"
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

func postgres18(t *testing.T) server { return reach(t, harness.StartPostgres(t, "18"), "18") }

// move loads all that one server has into another.
func move(t *testing.T, from, to server) {
	t.Helper()
	file := filepath.Join(t.TempDir(), "all")
	from.run(t, "pg_dumpall", "-f", file)
	to.load(t, file)
}

// TestDumpsAtLevel18 moves roles and databases to PostgreSQL 18 and back. Wherever they are, their dump must be the one that
// PostgreSQL gives for the scripts.
func TestDumpsAtLevel18(t *testing.T) {
	reference, here := postgres18(t), nodeAt18(t)
	for _, s := range []server{reference, here} {
		s.load(t, "testdata/cluster.sql")
		s.load(t, "testdata/level18.sql")
	}
	all := reference.run(t, "pg_dumpall")
	compare(t, "pg_dumpall", all, here.run(t, "pg_dumpall"))
	for _, to := range []server{postgres18(t), nodeAt18(t)} {
		move(t, here, to)
		compare(t, "pg_dumpall after a move", all, to.run(t, "pg_dumpall"))
		here = to
	}
	for _, database := range []string{"shop", "hotel"} {
		archive := filepath.Join(t.TempDir(), database)
		here.run(t, "pg_dump", "-Fd", "--jobs=3", "--statistics", "-f", archive, database)
		here.run(t, "pg_restore", "--exit-on-error", "--jobs=3", "--clean", "--create", "-d", "postgres", archive)
	}
	compare(t, "pg_dumpall after pg_restore", all, here.run(t, "pg_dumpall"))
}

// TestDumpOfARaisedCluster has PostgreSQL 18 take the constraints, privileges and memberships that raising makes.
func TestDumpOfARaisedCluster(t *testing.T) {
	here, there := reach(t, newNode(t), "18"), postgres18(t)
	here.load(t, "testdata/cluster.sql")
	for database := range strings.Lines(here.run(t, "psql", "-XAt", "-c", "SELECT quote_ident(datname) FROM pg_database")) {
		here.run(t, "psql", "-X", "-c", "ALTER DATABASE "+database+" SET polyreme.postgres_version = 18")
	}
	move(t, here, there)
	compare(t, "pg_dumpall", there.run(t, "pg_dumpall"), here.run(t, "pg_dumpall"))
}
