package simtest

import (
	"context"
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"polyreme/internal/sqltest"
	"polyreme/node"
)

// recoverAlone runs polyreme recover --new-cluster on a stopped member, and returns what it prints.
func (c *cluster) recoverAlone(m *member, digest string) (string, error) {
	var out strings.Builder
	err := node.NewCluster(c.t.Context(), node.Config{DataDir: m.dir, Network: hostNetwork{c.net.Host(m.name)}}, digest, &out)
	return out.String(), err
}

// survey is recoverAlone without a confirmation. It checks what that says, and returns the digest.
func (c *cluster) survey(m *member, says string) string {
	c.t.Helper()
	out, err := c.recoverAlone(m, "")
	digest := regexp.MustCompile(`--confirm (\w+)`).FindStringSubmatch(out)
	if err != nil || digest == nil || !strings.Contains(out, says) {
		c.t.Fatalf("%s: %v: want %q in\n%s", m.name, err, says, out)
	}
	return digest[1]
}

func (c *cluster) expect(m *member, database, sql, want string) {
	c.t.Helper()
	if got := c.in(m, database, sql); got != want {
		c.t.Errorf("%s: %s: got %q, want %q", m.name, sql, got, want)
	}
}

// TestLostMajority: of five nodes two are left, and one of them has a write that it does not know to be committed.
func TestLostMajority(t *testing.T) {
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, dir, 5)
		defer c.close()
		c.startVoters()
		leader, ahead, behind := c.members[0], c.members[1], c.members[2]
		c.expect(leader, "postgres", "CREATE DATABASE other", "")
		var clients []*session
		for _, database := range []string{"postgres", "other"} {
			c.expect(leader, database, "CREATE TABLE t(n int PRIMARY KEY); INSERT INTO t VALUES (1)", "")
			c.expect(leader, database, "BEGIN; INSERT INTO t VALUES (10); SELECT pg_advisory_xact_lock(2); PREPARE TRANSACTION '"+database+"'", "")
			conn, err := c.connectTo(t.Context(), leader, database)
			if err != nil {
				t.Fatal(err)
			}
			defer conn.Close(context.Background())
			clients = append(clients, &session{conn, t})
			clients[len(clients)-1].must("CREATE TYPE pair AS (a int); CREATE TEMP TABLE scratch (p pair); SELECT pg_advisory_lock(1)")
		}
		time.Sleep(1337 * time.Millisecond) // Periodic entries come near whole seconds, and the news of their commits some milliseconds later.
		c.crash(behind)
		c.survey(behind, "The cluster has a leader")

		// The survivor gets the write, which finds its majority only after the survivor has crashed.
		clients[1].must("BEGIN; INSERT INTO t VALUES (2)") // Without a lease, the statement itself needs a majority.
		for _, m := range c.members[3:] {
			c.net.CutOneWay(m.name, leader.name)
		}
		commit := clients[1].Exec(t.Context(), "COMMIT")
		time.Sleep(50 * time.Millisecond)
		c.crash(ahead)
		for _, m := range c.members[3:] {
			c.net.JoinOneWay(m.name, leader.name)
		}
		if err := commit.Close(); err != nil {
			t.Fatal(err)
		}
		lost := sqltest.Run(clients[0].PgConn, "INSERT INTO t VALUES (3) RETURNING pg_current_xact_id()")
		c.crash(leader)
		c.crash(c.members[3])
		c.crash(c.members[4])
		c.net.Heal()

		c.start(ahead)
		stale := c.survey(behind, "Node n1 at n1:7432 has more than this one")
		c.crash(ahead)
		if _, err := c.recoverAlone(ahead, stale); err == nil {
			t.Fatal("the digest of another node confirms")
		}
		if out, err := c.recoverAlone(ahead, c.survey(ahead, "does not answer")); err != nil {
			t.Fatal(out, err)
		}

		// The old members are even a majority again, and look for it where it was.
		c.members = []*member{ahead, behind, leader, c.members[3]}
		c.repair()
		c.expect(ahead, "postgres", "SELECT count(*) FROM polyreme_nodes", "1")
		c.expect(ahead, "postgres", "SELECT n FROM t", "1")
		c.expect(ahead, "other", "SELECT sum(n) FROM t", "3")
		c.expect(ahead, "postgres", fmt.Sprintf("SELECT pg_current_xact_id() > '%s'", lost), "t")
		c.expect(ahead, "postgres", fmt.Sprintf("SELECT pg_xact_status('%s')", lost), "aborted")
		time.Sleep(3 * time.Second)
		for _, database := range []string{"postgres", "other"} {
			c.expect(ahead, database, "SELECT (pg_try_advisory_lock(1), pg_try_advisory_lock(2), count(*)) FROM pg_class WHERE relname = 'scratch'", "(t,f,0)")
			c.expect(ahead, database, "COMMIT PREPARED '"+database+"'", "")
			c.expect(ahead, database, "SELECT max(n) FROM t", "10")
		}

		for _, m := range c.members[1:] {
			c.crash(m)
			if err := os.RemoveAll(m.dir); err != nil {
				t.Fatal(err)
			}
		}
		c.members = c.members[:nodes]
		c.repair()
		c.crash(ahead)
		time.Sleep(calm)
		c.expect(behind, "other", "INSERT INTO t VALUES (4); SELECT sum(n) FROM t", "17")
		c.repair()
		if equal, err := c.equal(t.Context()); err != nil || !equal {
			t.Errorf("the replicas are equal: %v, %v", equal, err)
		}
	})
}
