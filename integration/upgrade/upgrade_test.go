package upgrade

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"polyreme/integration/harness"
	"polyreme/pgsql/syscat"
	"polyreme/raftlog"
	"polyreme/sqlfsm"
	"polyreme/sqlfsm/databases"
	"polyreme/sqlfsm/sqlite"
)

// TestUpgrade fills a cluster of each release with all that it had, and upgrades it as
// docs/operations.md says. Then it is like a new one that has run the same statements.
func TestUpgrade(t *testing.T) {
	forEachRelease(t, func(t *testing.T, r release) {
		c := harness.StartProgram(t, r.binary(t), 3)
		behind := c.Nodes[2]
		forget := rememberFiles(t, behind)
		r.scripts(t, c.Nodes[0], "fill")
		had := r.surface(t, r.binary(t), c)

		_, err := behind.Connect().Exec(t.Context(), "CREATE TEMPORARY TABLE scratch (i int); SELECT pg_advisory_lock(7)").ReadAll()
		check(t, err)
		behind.WaitReady()
		if r.rolls() {
			nodeByNode(t, r, c, forget)
		} else {
			allAtOnce(t, c, forget)
		}

		eventually(t, "what a session of the killed node had is gone", func() bool {
			return c.Nodes[0].MustQuery("SELECT pg_try_advisory_lock(7), count(*) FROM pg_class WHERE relname = 'scratch'") == "t|0"
		})

		waitBound(t, c.Nodes[0])

		has := r.surface(t, current(t), c)
		for _, item := range had {
			if name, is := strings.CutPrefix(item, "setting "); is { // pg_settings leaves some out, as PostgreSQL's does
				c.Nodes[0].MustQuery("SHOW " + name)
			} else if _, found := slices.BinarySearch(has, item); !found {
				t.Errorf("%s is gone", item)
			}
		}
		fresh := harness.StartProgram(t, current(t), 1).Nodes[0]
		r.scripts(t, fresh, "fill")
		want := contents(t, fresh)
		for _, n := range c.Nodes {
			compare(t, "the contents of "+n.Name, want, contents(t, n))
		}
		compare(t, "the answers", r.scripts(t, fresh, "use"), r.scripts(t, c.Nodes[1], "use"))
		compare(t, "the contents after more statements", contents(t, fresh), contents(t, behind))
		harness.CompareFiles(t, c.Nodes)
		for _, n := range c.Nodes {
			checkAllUpgraded(t, n)
		}
		checkStoredKeys(t, c.Nodes[0])
	})
}

// allAtOnce stops all nodes, the last by a power cut, and starts them with the current binary.
func allAtOnce(t *testing.T, c *harness.Cluster, forget func()) {
	forget()
	for _, n := range c.Nodes[:2] {
		n.Stop()
	}
	for _, n := range c.Nodes {
		n.Program = current(t)
		n.Start()
	}
	waitUpgraded(t, c.Nodes...)
}

// nodeByNode upgrades a cluster while clients write at all nodes. On the way each release leads the
// other, nodes of both join, a node goes back to the older release, and a leader is killed.
func nodeByNode(t *testing.T, r release, c *harness.Cluster, forget func()) {
	n1, n2, n3 := c.Nodes[0], c.Nodes[1], c.Nodes[2]
	lead := func(n *harness.Node) {
		t.Helper()
		eventually(t, n.Name+" leads", func() bool {
			harness.Run(t, nil, n.Program, "cluster", "transfer-leader", "--http-addr", n.HTTP, "--node", n.Name) // which may fail under load
			return c.Leader() == n
		})
	}
	// visit has one more node join, which gets a snapshot from a leader of the other release, and leave again.
	visit := func(name, program string) {
		t.Helper()
		n := harness.NewNode(t, name)
		n.Program, n.Join, n.Args = program, n2.Peer, []string{"--non-voter"}
		n.Start()
		n.WaitReady()
		const rows = "SELECT count(*) FROM stock.items"
		if got, want := run(t, "psql", "-XAt", "-d", dsn(n, "shop"), "-c", rows), run(t, "psql", "-XAt", "-d", dsn(n2, "shop"), "-c", rows); got != want {
			t.Errorf("%s has %s rows, want %s", name, got, want)
		}
		waitLogged(t, n, "joined the cluster")
		run(t, program, "cluster", "leave", "--http-addr", n2.HTTP, "--node", name)
		n.Kill()
	}
	load := startLoad(t, c)
	load.progress("before the upgrade")

	lead(n1)
	forget()
	restart(n3, current(t))
	load.progress("with an old leader and a new follower")
	visit("newer", current(t))
	lead(n3)
	visit("older", r.binary(t))
	load.progress("with a new leader and old followers")
	restart(n3, r.binary(t))
	load.progress("after a node has gone back")

	restart(n3, current(t))
	restart(n2, current(t))
	lead(n2)
	n2.Kill()
	restart(n2, current(t))
	load.progress("after a new leader was killed")

	restart(n1, current(t))
	r.waitUpgraded(t, c.Nodes...)
	load.progress("after the upgrade")
	load.finish()
}

// restart stops a node, if it runs, and waits until it is ready with a program.
func restart(n *harness.Node, program string) {
	switchTo(n, program)
	n.WaitReady()
}

// switchTo stops a node, if it runs, and starts it with a program.
func switchTo(n *harness.Node, program string) {
	if n.Running() {
		n.Stop()
	}
	n.Program = program
	n.Start()
}

// waitUpgraded waits for the line with which the manual says that an upgrade is complete.
func waitUpgraded(t *testing.T, nodes ...*harness.Node) {
	t.Helper()
	eventually(t, "the upgrade is complete", func() bool {
		return slices.ContainsFunc(nodes, func(n *harness.Node) bool {
			log := n.Log()
			return strings.Contains(log[max(0, strings.LastIndex(log, "node started")):], "the system catalogs are those of this release")
		})
	})
	for _, n := range nodes {
		n.WaitReady()
	}
}

// waitBound waits until the query of docs/security.md finds no function whose body is not bound, in any database.
func waitBound(t *testing.T, n *harness.Node) {
	t.Helper()
	const unbound = `SELECT proname FROM pg_proc WHERE oid >= 16384 AND prosqlbody::text !~ '^((SELECT )?/\*bound|$)'`
	for database := range strings.FieldsSeq(n.MustQuery("SELECT datname FROM pg_database WHERE datallowconn")) {
		eventually(t, "the bodies in "+database+" are bound", func() bool { return run(t, "psql", "-XAt", "-d", dsn(n, database), "-c", unbound) == "" })
	}
}

func eventually(t *testing.T, what string, is func() bool) {
	t.Helper()
	for deadline := time.Now().Add(time.Minute); !is(); time.Sleep(20 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("waited in vain until %s", what)
		}
	}
}

// rememberFiles copies the database files of a node. forget kills the node and puts the copy back, as
// if nothing but the log had reached the disk since: the next program has to apply all of that.
func rememberFiles(t *testing.T, n *harness.Node) (forget func()) {
	files := func(dir string) []string {
		names, err := filepath.Glob(filepath.Join(dir, sqlfsm.FileName+"*"))
		check(t, err)
		return names
	}
	kept := t.TempDir()
	n.Stop()
	run(t, "cp", append([]string{"-a", "-t", kept}, files(n.Dir)...)...)
	restart(n, n.Program)
	return func() {
		n.Kill()
		for _, name := range files(n.Dir) {
			check(t, os.RemoveAll(name))
		}
		run(t, "cp", append([]string{"-a", "-t", n.Dir}, files(kept)...)...)
	}
}

// checkAllUpgraded looks into each file of a node that has ended, since clients cannot enter all.
func checkAllUpgraded(t *testing.T, n *harness.Node) {
	others, err := filepath.Glob(filepath.Join(databases.OthersDir(n.Dir), "*", sqlfsm.FileName))
	check(t, err)
	for _, path := range append(others, filepath.Join(n.Dir, sqlfsm.FileName)) {
		conn, err := sqlite.Open(sqlite.Config{Path: path, ReadOnly: true})
		check(t, err)
		format, err := conn.QueryInt64("SELECT format FROM polyreme_applied")
		check(t, err)
		catalogs, err := conn.QueryInt64("SELECT system_version FROM polyreme_catalog")
		check(t, err)
		check(t, conn.Close())
		// The file of another database takes the format with its next entry, which may be the upgrade of its catalogs.
		atLeast := int64(syscat.Version)
		if filepath.Dir(path) == n.Dir {
			atLeast = int64(raftlog.Newest)
		}
		if format < atLeast || catalogs != syscat.Version {
			t.Errorf("%s has format %d and the system catalogs of %d, want %d and %d", path, format, catalogs, atLeast, syscat.Version)
		}
	}
}

// TestDefinitionsOfRelease: the statements that made a function with %TYPE of a domain's column, or a view of a function's rows,
// replace these although their types are found more exactly now.
func TestDefinitionsOfRelease(t *testing.T) {
	t.Parallel()
	const create = "CREATE OR REPLACE FUNCTION "
	functions := []string{
		"f(a t.n%TYPE) RETURNS t.n%TYPE LANGUAGE sql AS 'SELECT a + STEP'",
		"g(a int) RETURNS t.n%TYPE LANGUAGE sql AS 'SELECT a + STEP'",
		"h(a t.n%TYPE, OUT b t.n%TYPE, OUT c int) LANGUAGE sql AS 'SELECT a + STEP, 0'",
	}
	n := harness.StartProgram(t, releaseOf(raftlog.Version5).binary(t), 1).Nodes[0]
	const view = "CREATE OR REPLACE VIEW v AS SELECT * FROM whole()"
	n.MustQuery("CREATE DOMAIN positive AS int CHECK (VALUE > 0); CREATE TABLE t (n positive, s varchar(3))")
	n.MustQuery(create + "whole() RETURNS SETOF t LANGUAGE sql AS 'TABLE t'; " + view)
	for _, f := range functions {
		n.MustQuery(create + strings.Replace(f, "STEP", "1", 1))
	}
	n.Stop()
	n.Program = current(t)
	n.Start()
	waitUpgraded(t, n)
	for _, f := range functions {
		n.MustQuery(create + strings.Replace(f, "STEP", "2", 1))
	}
	compare(t, "the new bodies", "3|3|3", n.MustQuery("SELECT f(1), g(1), (h(1)).b"))
	n.MustQuery(view + "; DROP VIEW v; DROP FUNCTION f(t.n%TYPE), g(int), h(t.n%TYPE), whole")
	compare(t, "the functions left", "0", n.MustQuery("SELECT count(*) FROM pg_proc WHERE pronamespace = 'public'::regnamespace"))
}
