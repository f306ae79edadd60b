package upgrade

import (
	"fmt"
	"strings"
	"testing"

	"polyreme/integration/harness"
	"polyreme/raftlog"
)

// TestNodesAmongRetiredReleases: nodes of this release do not work beside one of format 5 or 6, and say how to upgrade. A majority of them
// serves clients in the format of the last release, so that the way over that release stays open.
func TestNodesAmongRetiredReleases(t *testing.T) {
	forReleases(t, []release{releaseOf(raftlog.Version5), releaseOf(raftlog.Version6)}, nodesAmongRetired)
}

func nodesAmongRetired(t *testing.T, r release) {
	old := r.binary(t)
	c := harness.StartProgram(t, old, 3)
	n1, n2, n3 := c.Nodes[0], c.Nodes[1], c.Nodes[2]
	n1.MustQuery(smallDatabase)
	n3.WaitReady()
	advice := fmt.Sprintf(`format %d.*node by node to release .*0\.3\.1`, r.format)
	switchTo(n3, current(t))
	waitLogged(t, n3, "WARN.*upgrade all nodes at once.*"+advice)
	if _, err := n3.Query("SELECT 1"); err == nil || !strings.Contains(err.Error(), "57P03") {
		t.Errorf("a client gets %v, want 57P03", err)
	}
	restart(n3, old)
	checkSmallDatabase(t, n3)

	late := harness.NewNode(t, "late")
	late.Program, late.Join = current(t), n1.Peer
	late.Start()
	waitLogged(t, late, advice)
	late.Kill()

	switchTo(n3, current(t))
	restart(n2, current(t))
	n2.MustQuery("INSERT INTO app.t VALUES (8); DELETE FROM app.t WHERE i = 8")
	restart(n1, releaseOf(raftlog.LastReleased).binary(t))
	checkSmallDatabase(t, n1)
	restart(n1, current(t))
	waitUpgraded(t, c.Nodes...)
	harness.CompareFiles(t, c.Nodes)
}

// TestRowArgumentInIndexOfFormat5: a unique index keeps the keys that format 5 gave it, and ON CONFLICT finds these.
func TestRowArgumentInIndexOfFormat5(t *testing.T) {
	t.Parallel()
	n := harness.StartProgram(t, releaseOf(raftlog.Version5).binary(t), 1).Nodes[0]
	n.MustQuery(`CREATE TYPE pair AS (x int, y text); CREATE TABLE old (p pair); CREATE TABLE new (p pair);
		CREATE FUNCTION shown(p pair) RETURNS text IMMUTABLE RETURN p::text; CREATE UNIQUE INDEX ON old (shown(p));
		CREATE TABLE lists (a text[], b text[]); CREATE UNIQUE INDEX ON lists (greatest(a, b)); INSERT INTO lists VALUES ('{a}', '{B}')`)
	restart(n, current(t))
	waitUpgraded(t, n)
	n.MustQuery("INSERT INTO lists VALUES ('{a}', '{B}') ON CONFLICT DO NOTHING")
	n.MustQuery("CREATE UNIQUE INDEX ON new (shown(p))")
	for table, want := range map[string]string{"old": "1", "new": "2"} {
		n.MustQuery("INSERT INTO " + table + " VALUES (NULL), (NULL) ON CONFLICT (shown(p)) DO NOTHING")
		if got := n.MustQuery("SELECT count(*) FROM " + table); got != want {
			t.Errorf("table %s has %s rows, want %s", table, got, want)
		}
	}
}
