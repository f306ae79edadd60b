package upgrade

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"polyreme/integration/harness"
	"polyreme/node"
	"polyreme/pgsql/syscat"
	"polyreme/raftlog"
	"polyreme/sqlfsm"
	"polyreme/sqlfsm/databases"
	"polyreme/sqlfsm/sqlite"
)

const smallDatabase = "CREATE SCHEMA app; CREATE TABLE app.t (i int); INSERT INTO app.t VALUES (7)"

// TestThroughAllReleases takes a node from each release to the next. That of format 5 locks everybody
// out of a database of format 1 that has schemas, and all is there again afterwards.
func TestThroughAllReleases(t *testing.T) {
	t.Parallel()
	first := releases[0]
	n := harness.StartProgram(t, first.binary(t), 1).Nodes[0]
	first.scripts(t, n, "fill")
	// The release of format 5 puts the standard comment back, so that no later one can know this.
	const standard = "COMMENT ON SCHEMA public IS 'standard public schema'"
	n.MustQuery(standard)
	for _, r := range releases[1:] {
		restart(n, r.binary(t))
		waitUpgraded(t, n)
		if _, err := n.Query("SELECT 1"); r.format == raftlog.Version5 && err == nil {
			t.Errorf("release %v lets clients in, so that this test does not show what it is for", r)
		}
	}
	restart(n, current(t)) // which is ready when the upgrade is complete
	n.MustQuery("SELECT (NULL::app.orders).total")

	fresh := harness.StartProgram(t, current(t), 1).Nodes[0]
	first.scripts(t, fresh, "fill")
	fresh.MustQuery(standard)
	compare(t, "the contents", contents(t, fresh), contents(t, n))
	compare(t, "the answers", first.scripts(t, fresh, "use"), first.scripts(t, n, "use"))
}

// TestPreparedOnTableOfFormat1: a table keeps its old row type for as long as a prepared transaction needs it.
func TestPreparedOnTableOfFormat1(t *testing.T) {
	t.Parallel()
	n := harness.StartProgram(t, releases[0].binary(t), 1).Nodes[0]
	n.MustQuery("CREATE TABLE t (i int)")
	restart(n, releases[1].binary(t))
	waitUpgraded(t, n)
	n.MustQuery("BEGIN; INSERT INTO t VALUES (7); PREPARE TRANSACTION 'old'")
	n.Stop()
	n.Program = current(t)
	n.Start()
	waitLogged(t, n, `system catalogs stay.*prepared transaction \\"old\\"`)
	n.MustQuery("COMMIT PREPARED 'old'")
	waitUpgraded(t, n)
	if got := n.MustQuery("SELECT pg_typeof(ARRAY[t]), i FROM t"); got != "t[]|7" {
		t.Errorf("the table has %q, want t[]|7", got)
	}
}

// TestChangedPublicSchema: what users did to the one schema that the system has made stays.
func TestChangedPublicSchema(t *testing.T) {
	forEachRelease(t, func(t *testing.T, r release) {
		for change, want := range map[string]string{"DROP SCHEMA public": "", "ALTER SCHEMA public RENAME TO main": "main"} {
			n := harness.StartProgram(t, r.binary(t), 1).Nodes[0]
			n.MustQuery(change)
			restart(n, current(t))
			r.waitUpgraded(t, n)
			if got := n.MustQuery("SELECT nspname FROM pg_namespace WHERE oid = 2200"); got != want {
				t.Errorf("after %s the schema is called %q, want %q", change, got, want)
			}
			n.MustQuery("CREATE SCHEMA public; CREATE TABLE t (i int)")
		}
	})
}

// TestOneNodeAmongFormat1: a node that is upgraded before the others are stopped says what to do, and
// waits with its data untouched.
func TestOneNodeAmongFormat1(t *testing.T) {
	t.Parallel()
	old := releases[0].binary(t)
	c := harness.StartProgram(t, old, 3)
	c.Nodes[0].MustQuery(smallDatabase)
	const advice = "upgrade all nodes at once"
	first := c.Nodes[2]
	switchTo(first, current(t))
	waitLogged(t, first, "WARN.*"+advice)
	waitNotReady(t, first, advice)
	restart(first, old)
	checkSmallDatabase(t, first)

	for _, n := range c.Nodes {
		switchTo(n, current(t))
	}
	waitUpgraded(t, c.Nodes...)
	checkSmallDatabase(t, first)

	// One that comes too late is not understood, which only the newer side can say.
	late := harness.NewNode(t, "late")
	late.Program, late.Join = old, first.Peer
	late.Start()
	waitLogged(t, first, `WARN.*`+advice+`.*why=`)
}

// TestFailedUpgrade: an upgrade that cannot work is not begun.
func TestFailedUpgrade(t *testing.T) {
	withOlderCatalogs := slices.DeleteFunc(slices.Clone(releases), func(r release) bool { return r.format >= syscat.Version })
	forReleases(t, withOlderCatalogs, func(t *testing.T, r release) {
		n := harness.StartProgram(t, r.binary(t), 1).Nodes[0]
		n.MustQuery(smallDatabase)
		dir := n.Dir
		if r.format > raftlog.Version1 { // it has several databases, and the trouble is in one that is closed
			n.MustQuery("CREATE DATABASE other")
			dir = filepath.Join(databases.OthersDir(n.Dir), n.MustQuery("SELECT oid FROM pg_database WHERE datname = 'other'"))
		}
		n.Stop()
		// Each function that the upgrade adds gets the key of boolin.
		tamper(t, dir, "ALTER TABLE pg_proc ADD extra INTEGER DEFAULT 0; UPDATE pg_proc SET extra = oid - 1242; CREATE UNIQUE INDEX obstacle ON pg_proc (extra)")
		n.Program = current(t)
		n.Start()
		waitLogged(t, n, "upgrade.* fails.*older release can still open.*a key of a system catalog is taken")
		switch {
		case r.rolls():
			n.MustQuery("UPDATE app.t SET i = 7") // it goes on in the older format
		case r.format > raftlog.Version1:
			waitNotReady(t, n, "still has the format of a release before 0.3.0")
		case n.WaitExit() == 0:
			t.Error("the node ends as if nothing were wrong")
		}
		restart(n, r.binary(t))
		checkSmallDatabase(t, n)

		n.Stop()
		tamper(t, dir, "DROP INDEX obstacle")
		restart(n, current(t))
		waitUpgraded(t, n)
		checkSmallDatabase(t, n)
	})
}

// TestUnreadableCatalog: a node that can let nobody in is not ready, and says why.
func TestUnreadableCatalog(t *testing.T) {
	t.Parallel()
	n := harness.StartProgram(t, current(t), 1).Nodes[0]
	n.MustQuery(smallDatabase)
	n.Stop()
	tamper(t, n.Dir, "DELETE FROM pg_namespace WHERE nspname = 'app'")
	n.Start()
	waitLogged(t, n, "ERROR.*cannot serve clients.*no schema")
	waitNotReady(t, n, "no schema")
	if _, err := n.Query("SELECT 1"); err == nil || !strings.Contains(err.Error(), "57P03") {
		t.Errorf("a client gets %v, want 57P03", err)
	}
}

// TestOlderReleaseIsRefused upgrades a cluster with TLS node by node. Its status names the releases
// meanwhile. Afterwards a release with an older format neither opens the data nor joins, and both sides say why.
func TestOlderReleaseIsRefused(t *testing.T) {
	forReleases(t, slices.DeleteFunc(slices.Clone(releases), release.hasNewestFormat), func(t *testing.T, r release) {
		if !r.rolls() {
			n := harness.StartProgram(t, current(t), 1).Nodes[0]
			waitUpgraded(t, n)
			checkRefusesData(t, n, r)
			return
		}
		c := harness.StartSecureProgram(t, r.binary(t), 2)
		n1, n2 := c.Nodes[0], c.Nodes[1]
		n1.MustQuery(smallDatabase)
		version := regexp.MustCompile(fmt.Sprintf(`^polyreme %s \((.{12}).*, format %d\)`, node.Version, raftlog.Newest)).FindStringSubmatch(run(t, current(t), "version"))
		if version == nil {
			t.Fatalf("polyreme version does not name release, commit and format")
		}
		checkStatus := func(want ...string) {
			t.Helper()
			status := run(t, current(t), "cluster", "status", "--data", n1.Dir, "--http-addr", n1.HTTP)
			for _, line := range want {
				if !regexp.MustCompile("(?m)^" + line + "$").MatchString(status) {
					t.Errorf("cluster status lacks %q:\n%s", line, status)
				}
			}
		}
		newer := fmt.Sprintf(`release %s \(commit %s, format %d\)`, node.Version, strings.TrimSuffix(version[1], " revi"), raftlog.Newest)
		older := fmt.Sprintf(`release \S+ \(commit \w+, format %d\)`, r.format)
		restart(n1, current(t))
		checkStatus(newer+": n1", older+": n2", fmt.Sprint("format in force: ", r.format))
		restart(n2, current(t))
		waitUpgraded(t, n1, n2)
		checkStatus(newer+": n1, n2", fmt.Sprint("format in force: ", raftlog.Newest))
		checkSmallDatabase(t, n2)
		if ca, _, err := n2.Get("/ca.crt"); err != nil || !strings.Contains(ca, "BEGIN CERTIFICATE") {
			t.Errorf("/ca.crt gives %q, %v", ca, err)
		}

		late := harness.NewNode(t, "late")
		late.Program, late.Join, late.Args = r.binary(t), n1.Peer, []string{"--token", n1.Command("token")}
		late.Start()
		reason := fmt.Sprintf("runs %s, but the cluster has format %d: start it with %s", older, raftlog.Newest, newer)
		waitLogged(t, late, reason)
		waitLogged(t, n1, "WARN.*refused.*"+reason)
		checkRefusesData(t, n2, r)
	})
}

// TestWayBack: until the format is raised, the last release opens what this one has stored.
func TestWayBack(t *testing.T) {
	r := releaseOf(raftlog.LastReleased)
	c := harness.StartProgram(t, r.binary(t), 2)
	restart(c.Nodes[1], current(t))
	r.scripts(t, c.Nodes[0], "fill")
	c.Nodes[1].MustQuery("CREATE TABLE way_back (id serial PRIMARY KEY, s text UNIQUE); INSERT INTO way_back (s) VALUES ('a')")
	restart(c.Nodes[1], r.binary(t))
	compare(t, "what this release has written", "1|a", c.Nodes[1].MustQuery("SELECT * FROM way_back"))
	c.Nodes[1].MustQuery("DROP TABLE way_back")
	r.scripts(t, c.Nodes[1], "use")
}

func checkRefusesData(t *testing.T, n *harness.Node, r release) {
	t.Helper()
	n.Stop()
	n.Program = r.binary(t)
	n.Start()
	if n.WaitExit() == 0 || !strings.Contains(n.Log(), "written by a newer version") {
		t.Errorf("release %v does not refuse the data", r)
	}
	restart(n, current(t))
}

func checkSmallDatabase(t *testing.T, n *harness.Node) {
	t.Helper()
	if got := n.MustQuery("SELECT i FROM app.t"); got != "7" {
		t.Errorf("%s has %q, want 7", n.Name, got)
	}
}

func waitLogged(t *testing.T, n *harness.Node, pattern string) {
	t.Helper()
	line := regexp.MustCompile(pattern)
	eventually(t, n.Name+" logs "+pattern, func() bool { return line.MatchString(n.Log()) })
}

func waitNotReady(t *testing.T, n *harness.Node, why string) {
	t.Helper()
	eventually(t, "/readyz of "+n.Name+" says "+why, func() bool {
		body, code, _ := n.Get("/readyz")
		if code == http.StatusOK {
			t.Fatalf("%s is ready", n.Name)
		}
		return code == http.StatusServiceUnavailable && strings.Contains(body, why)
	})
}

// tamper changes the database file in a directory behind the back of a node that has ended.
func tamper(t *testing.T, dir, sql string) {
	t.Helper()
	path := filepath.Join(dir, sqlfsm.FileName)
	conn, err := sqlite.Open(sqlite.Config{Path: path})
	check(t, err)
	check(t, conn.Exec(sql))
	check(t, conn.Close())
	check(t, os.RemoveAll(path+sqlite.SumsSuffix)) // or the node would take the change for damage
}
