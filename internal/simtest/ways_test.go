package simtest

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"polyreme/internal/sqltest"
)

// writeWays are those of a write (package txn). Each adds 1 to the one row of the table t.
var writeWays = []struct {
	name, setUp, write string
	explained          string // what EXPLAIN says of it
	inBlock            bool
}{
	{name: "optimistic", write: "UPDATE t SET n = n + 1 WHERE id = 1", explained: "the executor and the write buffer, then the log; optimistic"},
	{name: "executor", write: "UPDATE t SET n = n + 1 WHERE id > 0", explained: "the executor and the write buffer, then the log"},
	{name: "executor in a block", write: "UPDATE t SET n = n + 1 WHERE id = 1", explained: "the write buffer, then the log", inBlock: true},
	{
		name: "executor with a trigger", write: "UPDATE t SET n = n + 1 WHERE id = 1", explained: "the executor and the write buffer, then the log",
		setUp: "CREATE TRIGGER pass BEFORE UPDATE ON t FOR EACH ROW EXECUTE FUNCTION pass()",
	},
}

// hazards are what a write may meet. It waits for the rival's block, if there is one, and then adds to what that has left.
var hazards = []struct {
	name, setUp, rival string
	meanwhile          func(c *cluster, leader *member) // while it waits or, without a rival, just before it is sent
	want               string
}{
	{name: "a row lock", rival: "UPDATE t SET n = 10 WHERE id = 1", want: "11"},
	{name: "a shared row lock", rival: "SELECT FROM t FOR SHARE", want: "1"},
	{name: "a table lock", rival: "LOCK TABLE t IN SHARE MODE", want: "1"},
	{name: "a rewrite of the table", rival: "ALTER TABLE t ALTER n TYPE bigint USING n + 10", want: "11"},
	{name: "another table of the name", rival: "DROP TABLE t; CREATE TABLE t (id int PRIMARY KEY, n int); INSERT INTO t VALUES (1, 10)", want: "11"},
	{name: "a new trigger", rival: "CREATE TRIGGER twice BEFORE UPDATE ON t FOR EACH ROW EXECUTE FUNCTION twice()", want: "2"},
	{name: "a costly function", setUp: "ALTER TABLE t ADD CHECK (repeat('a', n * 2000) !~ '(x?){255}(x?){255}(x?){255}y')", want: "1"},
	{name: "a dead leader", meanwhile: (*cluster).crash, want: "1"},
	{name: "a dead leader amid a wait for a row", rival: "UPDATE t SET n = 10 WHERE id = 1", meanwhile: (*cluster).crash, want: "11"},
	{name: "a lost leader amid a wait for a table", rival: "ALTER TABLE t ALTER n TYPE bigint USING n + 10", meanwhile: (*cluster).isolate, want: "11"},
}

// TestWaysAndHazards has every way of a write meet every hazard. The writer and its rival are on the two followers.
func TestWaysAndHazards(t *testing.T) {
	template := t.TempDir()
	synctest.Test(t, func(t *testing.T) { makeTemplate(t, template) })
	for _, way := range writeWays {
		t.Run(way.name, func(t *testing.T) {
			dir := t.TempDir()
			if err := copyDir(template, dir); err != nil {
				t.Fatal(err)
			}
			synctest.Test(t, func(t *testing.T) {
				c := newCluster(t, dir, nodes)
				defer c.close()
				c.repair()
				c.exec(c.members[0], `CREATE FUNCTION pass() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NEW; END';
					CREATE FUNCTION twice() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN NEW.n = 2 * NEW.n; RETURN NEW; END'`)
				for _, hazard := range hazards {
					expect := func(conn *pgconn.PgConn, sql, want string) {
						if got := sqltest.Run(conn, sql); got != want {
							t.Errorf("%s: %s gives %q, want %q", hazard.name, sql, got, want)
						}
					}
					leader := c.leader()
					followers := slices.DeleteFunc(slices.Clone(c.members), func(m *member) bool { return m == leader })
					writer, rival := c.session(followers[0]), c.session(followers[1])
					writer.must(fmt.Sprintf("DROP TABLE IF EXISTS t; CREATE TABLE t (id int PRIMARY KEY, n int); INSERT INTO t VALUES (1, 0); %s; %s", way.setUp, hazard.setUp))
					if way.inBlock {
						writer.must("BEGIN")
					}
					if hazard.setUp == "" && !way.inBlock && !strings.Contains(sqltest.Run(writer.PgConn, "EXPLAIN (VERBOSE) "+way.write), "Way: "+way.explained) {
						t.Errorf("%s goes another way", way.write)
					}
					if hazard.rival != "" {
						rival.must("BEGIN; " + hazard.rival)
					} else if hazard.meanwhile != nil {
						hazard.meanwhile(c, leader)
					}
					answer := make(chan string, 1)
					go func() { answer <- sqltest.Run(writer.PgConn, way.write+" RETURNING n") }()
					if hazard.rival != "" {
						if time.Sleep(time.Second); hazard.meanwhile != nil {
							hazard.meanwhile(c, leader)
						}
						if time.Sleep(lockLossTime); len(answer) > 0 {
							t.Errorf("%s: the write does not wait", hazard.name)
						}
						expect(rival.PgConn, "COMMIT", "")
					}
					if got := <-answer; got != hazard.want {
						t.Errorf("%s: the write gives %q, want %q", hazard.name, got, hazard.want)
					}
					expect(writer.PgConn, "COMMIT", "")
					expect(rival.PgConn, "SELECT n FROM t", hazard.want)
					writer.Close(context.Background())
					rival.Close(context.Background())
					c.repair()
				}
				c.compare()
				c.checkNoLocks()
			})
		})
	}
}

// repair ends all faults.
func (c *cluster) repair() {
	c.net.Heal()
	for _, m := range c.members {
		if m.run == nil {
			c.start(m)
		}
	}
	time.Sleep(calm)
}

func (c *cluster) leader() *member {
	for _, m := range c.members {
		if c.number("SELECT count(*) FROM polyreme_nodes WHERE role = 'leader' AND name = '"+m.name+"'") == 1 {
			return m
		}
	}
	c.t.Fatal("no member leads")
	return nil
}

// startVoters starts all members, and waits until they have become voters.
func (c *cluster) startVoters() {
	for _, m := range c.members {
		c.start(m)
	}
	time.Sleep(30 * time.Second)
}
