package simtest

import (
	"context"
	"net/http"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"polyreme/internal/sqltest"
	"polyreme/node"
)

// withZones runs a test on three nodes, each in a zone that has its name.
func withZones(t *testing.T, test func(*archived)) {
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		a := newArchived(t, dir, nodes)
		defer a.close()
		a.adjust = func(c *node.Config) { c.Zone = c.Name }
		a.startVoters()
		a.run("postgres", "CREATE TABLE t(id serial PRIMARY KEY)", "CREATE TABLE hot(id int PRIMARY KEY, n int)", "INSERT INTO hot VALUES (1, 0)")
		test(a)
	})
}

// write has a client on each of some members commit 25 blocks a second for a time. No block may fail.
func (a *archived) write(lasts time.Duration, through ...*member) {
	var clients sync.WaitGroup
	defer clients.Wait()
	for _, m := range through {
		clients.Go(func() {
			conn := must(a.connect(context.Background(), m))
			defer conn.Close(context.Background())
			for end := time.Now().Add(lasts); time.Now().Before(end); time.Sleep(20 * time.Millisecond) {
				for _, sql := range []string{"BEGIN; UPDATE hot SET n = n + 1 WHERE id = 1; INSERT INTO t DEFAULT VALUES", "COMMIT"} {
					if got := sqltest.Run(conn, sql); got != "" {
						a.t.Errorf("%s through %s: %s", sql, m.name, got)
					}
					time.Sleep(10 * time.Millisecond)
				}
			}
		})
	}
}

// leads checks who leads, as a load balancer would.
func (a *archived) leads(when string, want *member) {
	a.t.Helper()
	for _, m := range a.members {
		if m.run != nil && (a.cluster.status(m, "/readyz?leader") == http.StatusOK) != (m == want) {
			a.t.Fatalf("%s, %s leads and not %s", when, a.leader().name, want.name)
		}
	}
}

func TestLeaderFollowsWriters(t *testing.T) {
	withZones(t, func(a *archived) {
		n0, n1, n2 := a.members[0], a.members[1], a.members[2]
		a.write(3*time.Second, n1)
		a.leads("after a burst", n0)
		a.write(8*time.Second, n0, n1, n2)
		a.leads("under even load", n0)
		a.write(8*time.Second, n1)
		a.leads("under one writer", n1)
		a.write(8*time.Second, n2)
		a.leads("soon after a move", n1)

		a.ask(n0, http.MethodPost, "/cluster/transfer-leader", map[string]string{"node": "n0"}).Close()
		a.write(8*time.Second, n2)
		a.leads("after transfer-leader", n0)
		a.check("status", a.text(n2, http.MethodGet, "/status"), `"pinned"`)

		a.run("postgres", "ALTER SYSTEM SET polyreme.leader_follows_writers = false")
		a.text(n1, http.MethodPost, "/cluster/unpin-leader")
		a.write(8*time.Second, n2)
		a.leads("with the setting off", n0)
		a.run("postgres", "ALTER SYSTEM RESET polyreme.leader_follows_writers")
		a.write(8*time.Second, n2)
		a.leads("with the setting on", n2)
		a.check("the blocks", a.in(n0, "postgres", "SELECT n = (SELECT count(*) FROM t) FROM hot"), "t")
	})
}

func TestLeaderStaysInPreferredZones(t *testing.T) {
	withZones(t, func(a *archived) {
		n0, n1, n2 := a.members[0], a.members[1], a.members[2]
		a.check("doctor", a.text(n0, http.MethodGet, "/doctor"), "3 of 3 voters have a zone")
		a.run("postgres", "ALTER SYSTEM SET polyreme.leader_zones = 'elsewhere, n2'")
		time.Sleep(3 * time.Second)
		a.leads("with a preferred zone", n2)
		a.write(8*time.Second, n1)
		a.leads("with writers in another zone", n2)
		a.crash(n2)
		time.Sleep(20 * time.Second)
		a.write(time.Second, n0, n1)
		a.adjust = func(c *node.Config) { c.Zone = "n2" }
		a.start(n2)
		time.Sleep(20 * time.Second)
		a.leads("when the zone is back", n2)
		a.crash(n1)
		a.repair()
		a.check("doctor", a.text(n0, http.MethodGet, "/doctor"), "zone n2 has 2 of 3 voters")
	})
}
