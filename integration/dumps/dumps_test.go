package dumps

import (
	"context"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"

	"polyreme/integration/harness"
	"polyreme/internal/golden"
)

// server is PostgreSQL or a node, as PostgreSQL's programs of a version reach it.
type server struct {
	address string
	bin     string
}

// reach takes the server's address from a connection string.
func reach(t *testing.T, dsn, version string) server {
	t.Helper()
	u, err := url.Parse(dsn)
	if err != nil {
		t.Fatal(err)
	}
	return server{u.Host, harness.PostgresBin(t, version)}
}

func (s server) env() []string {
	host, port, _ := strings.Cut(s.address, ":")
	return []string{"LC_ALL=C.UTF-8", "PGHOST=" + host, "PGPORT=" + port, "PGUSER=postgres", "PGSSLMODE=disable"}
}

// run runs a program that has to succeed, and returns its output.
func (s server) run(t *testing.T, program string, args ...string) string {
	t.Helper()
	out, err := harness.Run(t, s.env(), filepath.Join(s.bin, program), args...)
	if err != nil {
		t.Fatalf("%s %s: %v\n%s", program, args, err, out)
	}
	return out
}

// load runs a script of pg_dumpall, which always begins by making the role that runs it.
func (s server) load(t *testing.T, file string) {
	t.Helper()
	for line := range strings.Lines(s.run(t, "psql", "-X", "-q", "-o", os.DevNull, "-f", file)) {
		if strings.Contains(strings.ToLower(line), "error") && !strings.Contains(line, `role "postgres" already exists`) {
			t.Error(line)
		}
	}
}

var (
	// noise differs between any two dumps.
	noise = regexp.MustCompile(`(?m)^(\\(un)?restrict .*|-- Dumped .*|)\n`)
	// notKept is what docs/moving.md lists as without effect, as far as a dump of version 15 shows it.
	notKept = regexp.MustCompile(`(?m)^ALTER TABLE ONLY .* SET (STATISTICS|STORAGE) .*\n`)
)

// objects splits a plain dump into its objects, with their rows. Their order within a database is pg_dump's
// choice, and is tested by restoring.
func objects(dump string) (all []string) {
	for database := range strings.SplitSeq(notKept.ReplaceAllString(noise.ReplaceAllString(dump, ""), ""), "\n\\connect ") {
		all = append(all, slices.Sorted(strings.SplitSeq(database, "\n--\n-- "))...)
	}
	return all
}

func compare(t *testing.T, what, want, got string) {
	t.Helper()
	if diff := cmp.Diff(objects(want), objects(got)); diff != "" {
		t.Errorf("%s differs from PostgreSQL's (-):\n%s", what, diff)
	}
}

func newNode(t *testing.T) string { return harness.Start(t, 1).Nodes[0].DSN() }

// TestDumps moves the roles and databases of testdata/cluster.sql in all directions. Wherever they arrive, their dump
// must be the one that PostgreSQL 15 gives.
func TestDumps(t *testing.T) {
	t.Setenv("POLYREME_ORACLE", "") // roles and databases need a server of their own
	postgres := golden.NeedsOracle(t)
	reference := reach(t, postgres, "15")
	reference.load(t, "testdata/cluster.sql")
	all, shop := reference.run(t, "pg_dumpall"), reference.run(t, "pg_dump", "shop")
	archives := map[string]string{"15": filepath.Join(t.TempDir(), "15"), "16": "testdata/16", "17": "testdata/17", "18": "testdata/18"}
	reference.run(t, "pg_dumpall", "-f", archives["15"]+".sql")
	reference.run(t, "pg_dump", "-Fc", "-f", archives["15"]+".dump", "shop")

	// restore loads an archive of shop into a new database.
	restore := func(t *testing.T, to server, database string, args ...string) {
		t.Helper()
		to.run(t, "createdb", database)
		to.run(t, "psql", "-X", "-c", "ALTER DATABASE "+database+" SET timezone = 'Europe/Berlin'")
		to.run(t, "pg_restore", append([]string{"--exit-on-error", "-d", database}, args...)...)
		compare(t, "the restored database", shop, server{to.address, reference.bin}.run(t, "pg_dump", database))
	}
	for version, archive := range archives {
		t.Run("from "+version, func(t *testing.T) {
			node := newNode(t)
			client := reach(t, node, map[bool]string{true: "15", false: "18"}[version == "15"])
			client.load(t, archive+".sql")
			compare(t, "pg_dumpall", all, reach(t, node, "15").run(t, "pg_dumpall"))
			restore(t, client, "copy", "--jobs=3", archive+".dump")
		})
	}
	t.Run("from here", func(t *testing.T) {
		node := newNode(t)
		old, recent := reach(t, node, "15"), reach(t, node, "18")
		old.load(t, "testdata/cluster.sql")
		compare(t, "pg_dumpall of 18", reach(t, postgres, "18").run(t, "pg_dumpall"), recent.run(t, "pg_dumpall"))

		dir := t.TempDir()
		old.run(t, "pg_dump", "-Fd", "--jobs=3", "-f", dir+"/15", "shop")
		restore(t, reference, "back", "--jobs=3", dir+"/15")
		recent.run(t, "pg_dump", "-Fd", "--jobs=3", "--statistics", "--rows-per-insert=2", "-f", dir+"/18", "shop")
		restore(t, recent, "whole", "--single-transaction", dir+"/18")
		recent.run(t, "pg_restore", "--exit-on-error", "--clean", "--create", "-d", "postgres", dir+"/18")
		compare(t, "the replaced database", shop, old.run(t, "pg_dump", "shop"))
	})
}

// TestDumpOrder has objects whose names come before those of what they need.
func TestDumpOrder(t *testing.T) {
	s, file := reach(t, newNode(t), "15"), filepath.Join(t.TempDir(), "dump")
	s.run(t, "psql", "-X", "-c", `CREATE TABLE t (n int); CREATE SEQUENCE numbers;
		CREATE VIEW last_number AS SELECT currval('numbers');
		CREATE FUNCTION most() RETURNS int LANGUAGE sql RETURN (SELECT max(n) FROM t);
		CREATE FUNCTION add_one(n int DEFAULT most()) RETURNS int LANGUAGE sql BEGIN ATOMIC INSERT INTO t VALUES (most() + 1) RETURNING 1; END`,
		"-c", "ALTER FUNCTION add_one COST 5")
	s.run(t, "pg_dump", "-Fc", "-f", file)
	s.run(t, "createdb", "copy")
	s.run(t, "pg_restore", "--exit-on-error", "-d", "copy", file)
	s.run(t, "pg_restore", "--exit-on-error", "--clean", "-d", "copy", file)
	const left = "SELECT count(*) FROM pg_depend WHERE classid = 'pg_proc'::regclass AND objid >= 16384"
	if got := s.run(t, "psql", "-XqAt", "-c", "DROP FUNCTION add_one, most", "-c", left); got != "0\n" {
		t.Errorf("the functions have left dependencies: %s", got)
	}
}

// TestParallelDumpUnderWrites has money move between tables, through another node, while each job dumps some of them.
func TestParallelDumpUnderWrites(t *testing.T) {
	const tables = 6
	c := harness.Start(t, 2)
	for i := range tables {
		c.Nodes[0].MustQuery(fmt.Sprintf("CREATE TABLE t%d AS SELECT 0 AS balance", i))
	}
	ctx, stop := context.WithCancel(t.Context())
	var writing sync.WaitGroup
	defer writing.Wait()
	defer stop()
	conn := c.Nodes[0].Connect()
	writing.Go(func() {
		for i := 1; ctx.Err() == nil; i++ {
			sql := fmt.Sprintf("UPDATE t%d SET balance = balance - %d; UPDATE t%d SET balance = balance + %[2]d", i%tables, i, (i+1)%tables)
			if _, err := conn.Exec(t.Context(), sql).ReadAll(); err != nil {
				t.Error(err)
				return
			}
		}
	})
	for _, version := range []string{"15", "18"} {
		client, dir := reach(t, c.Nodes[1].DSN(), version), filepath.Join(t.TempDir(), "dump")
		client.run(t, "pg_dump", "-Fd", "--jobs=3", "-f", dir)
		rows := regexp.MustCompile(`(?m)^-?\d+$`).FindAllString(client.run(t, "pg_restore", "-f", "-", dir), -1)
		if sum := c.Nodes[0].MustQuery("SELECT " + strings.Join(rows, " + ")); sum != "0" || len(rows) != tables || slices.Max(rows) == "0" {
			t.Errorf("pg_dump %s has found the balances %v", version, rows)
		}
	}
}
