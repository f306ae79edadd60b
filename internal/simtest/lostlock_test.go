package simtest

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"polyreme/internal/sqltest"
)

// TestLostLockWritesNothing: a client whose node is cut off loses its lock to
// another. What it writes meanwhile reaches the leader when the network is whole
// again, perhaps before its own node knows that the lock is lost, and is refused.
func TestLostLockWritesNothing(t *testing.T) {
	template := t.TempDir()
	synctest.Test(t, func(t *testing.T) { makeTemplate(t, template) })
	for i := range nodes { // one of them leads
		t.Run(strconv.Itoa(i), func(t *testing.T) {
			dir := t.TempDir()
			if err := copyDir(template, dir); err != nil {
				t.Fatal(err)
			}
			synctest.Test(t, func(t *testing.T) { loseLock(t, dir, i) })
		})
	}
}

// loseLock cuts member i off.
func loseLock(t *testing.T, dir string, i int) {
	c := newCluster(t, dir, nodes)
	defer c.close()
	for _, m := range c.members {
		c.start(m)
	}
	c.number("SELECT n FROM counted")
	cut, other := c.members[i], c.members[(i+1)%nodes]
	loser, winner := c.session(cut), c.session(other)
	loser.must("SELECT pg_advisory_lock(1)")
	c.net.Isolate(cut.name, "n0", "n1", "n2")
	late := make(chan error, 1)
	go func() {
		_, err := loser.Exec(context.Background(), "INSERT INTO counted VALUES (100)").ReadAll()
		late <- err
	}()
	winner.must("SELECT pg_advisory_lock(1)")
	winner.must("UPDATE counted SET n = n + 1")
	time.Sleep(15 * time.Second) // the longer, the later raft tries the next append
	c.net.Heal()
	err := <-late
	var refused *pgconn.PgError
	if !errors.As(err, &refused) || refused.Severity != "FATAL" || refused.Code != "57P01" {
		t.Errorf("the loser was told %v", err)
	}
	if got := c.number("SELECT sum(n) FROM counted"); got != 1 {
		t.Errorf("the sum is %d, want 1", got)
	}
}

// session is a client of one member.
type session struct {
	*pgconn.PgConn
	t *testing.T
}

func (c *cluster) session(m *member) *session {
	c.t.Helper()
	conn, err := c.connect(context.Background(), m)
	if err != nil {
		c.t.Fatal(err)
	}
	return &session{conn, c.t}
}

func (s *session) must(sql string) {
	s.t.Helper()
	ctx, done := context.WithTimeout(context.Background(), time.Minute)
	defer done()
	if _, err := s.Exec(ctx, sql).ReadAll(); err != nil {
		s.t.Fatalf("%s: %v", sql, err)
	}
}

// TestWaitOutlivesItsTable: a query waits for a row while its node is cut off, and so loses the lock of the table.
// Others replace the table meanwhile. The query then reads the new one.
func TestWaitOutlivesItsTable(t *testing.T) {
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) { makeTemplate(t, dir) })
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, dir, nodes)
		defer c.close()
		for _, m := range c.members {
			c.start(m)
		}
		c.number("SELECT n FROM counted")
		waiter, holder := c.session(c.members[0]), c.session(c.members[1])
		holder.must("BEGIN; UPDATE counted SET n = 5")
		late := make(chan string, 1)
		go func() {
			results, err := waiter.Exec(context.Background(), "SELECT n FROM counted FOR UPDATE").ReadAll()
			if err != nil {
				late <- err.Error()
				return
			}
			late <- fmt.Sprintf("%s", results[0].Rows)
		}()
		time.Sleep(time.Second)
		c.isolate(c.members[0])
		time.Sleep(lockLossTime)
		holder.must("CREATE TABLE fresh AS TABLE counted; DROP TABLE counted; ALTER TABLE fresh RENAME TO counted; COMMIT")
		c.net.Heal()
		if got := <-late; got != "[[5]]" {
			t.Errorf("the query gives %s, want 5", got)
		}
	})
}

// An UPDATE whose column is dropped while it waits without its table lock fails with a conflict, and reads nothing by its old plan.
func TestWaitOutlivesItsColumn(t *testing.T) {
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) { makeTemplate(t, dir) })
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, dir, nodes)
		defer c.close()
		c.repair()
		waiter, holder := c.session(c.members[0]), c.session(c.members[1])
		holder.must("BEGIN; UPDATE counted SET n = 5")
		waiter.must("BEGIN")
		var waiting sync.WaitGroup
		waiting.Go(func() { sqltest.Expect(t, waiter.PgConn, "UPDATE counted SET n = n + 1", "ERROR 40001") })
		time.Sleep(time.Second)
		c.isolate(c.members[0])
		time.Sleep(lockLossTime)
		holder.must("ALTER TABLE counted DROP n, ADD n int; COMMIT")
		c.net.Heal()
		waiting.Wait()
	})
}

// TestCutOffNodeOvertakesNobody: what a node has written while it was cut off does not reach a row that a client of
// another node has locked meanwhile. A lone statement waits for that client, and a block that had the lock fails.
func TestCutOffNodeOvertakesNobody(t *testing.T) {
	const increment = "UPDATE counted SET n = n + 1 WHERE id = 1"
	template := t.TempDir()
	synctest.Test(t, func(t *testing.T) { makeTemplate(t, template) })
	for i := range nodes { // one of them leads
		for _, before := range []string{"", "BEGIN; " + increment} {
			dir := t.TempDir()
			if err := copyDir(template, dir); err != nil {
				t.Fatal(err)
			}
			synctest.Test(t, func(t *testing.T) {
				c := newCluster(t, dir, nodes)
				defer c.close()
				for _, m := range c.members {
					c.start(m)
				}
				c.number("SELECT n FROM counted")
				cut, holder := c.session(c.members[i]), c.session(c.members[(i+1)%nodes])
				holder.must("DROP TABLE counted; CREATE TABLE counted (id int PRIMARY KEY, n int); INSERT INTO counted VALUES (1, 0)")
				time.Sleep(lockLossTime) // the gates open
				cut.must("SET polyreme.commit_timeout = '1min'; SET polyreme.read_consistency = local")
				cut.must(increment)
				sql, want, sum := increment, "", 3
				if before != "" {
					cut.must(before)
					sql, want, sum = "COMMIT", "40001", 2
				}
				c.isolate(c.members[i])
				late := make(chan error, 1)
				go func() {
					_, err := cut.Exec(context.Background(), sql).ReadAll()
					late <- err
				}()
				holder.must("BEGIN; " + increment)
				c.net.Heal()
				time.Sleep(lockLossTime)
				holder.must("COMMIT")
				if err := <-late; (err != nil) != (want != "") || err != nil && errorCode(err) != want {
					t.Errorf("%s at n%d: %v, want %q", sql, i, err, want)
				}
				if got := c.number("SELECT n FROM counted"); got != sum {
					t.Errorf("%s at n%d: the row has %d, want %d", sql, i, got, sum)
				}
			})
		}
	}
}
