package simtest

import (
	"context"
	"testing"
	"testing/synctest"
	"time"
)

// TestNodeBehind: a node that does not have a table yet, which was acknowledged elsewhere,
// does not say that there is none: it catches up, or says that it cannot.
func TestNodeBehind(t *testing.T) {
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, dir, nodes)
		defer c.close()
		c.startVoters()
		ctx, done := context.WithTimeout(context.Background(), readyLimit)
		defer done()
		behind := c.members[2]
		conn, err := c.connect(ctx, behind)
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close(ctx)
		statements := []string{
			"SELECT * FROM late", "INSERT INTO late VALUES (1)", "PREPARE p AS SELECT n FROM late", "BEGIN; LOCK TABLE late",
			"ANALYZE late", "SELECT 'late'::regclass", "DROP TABLE late",
		}
		for _, reachable := range []bool{true, false} {
			for _, sql := range statements {
				if reachable {
					behind.slow.Store(int64(slowMax))
				} else {
					c.net.Isolate(behind.name, c.members[0].name, c.members[1].name)
				}
				if err := c.exec(c.members[0], "CREATE TABLE late(n int)"); err != nil {
					t.Fatal(err)
				}
				_, err := conn.Exec(ctx, sql).ReadAll()
				if code := errorCode(err); reachable && err != nil || !reachable && code != "57P03" {
					t.Errorf("%s, reachable %v: %v", sql, reachable, err)
				}
				behind.slow.Store(0)
				c.net.Heal()
				time.Sleep(10 * time.Second)
				conn.Exec(ctx, "ROLLBACK; DEALLOCATE ALL").ReadAll()
				if err := c.exec(c.members[0], "DROP TABLE IF EXISTS late"); err != nil {
					t.Fatal(err)
				}
				time.Sleep(time.Second)
			}
		}
	})
}

// TestNodeBehindADetach: a node that has not yet heard that a partition is being detached does not wait for that
// partition, whose lock DETACH holds while it waits for this very transaction.
func TestNodeBehindADetach(t *testing.T) {
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, dir, nodes)
		defer c.close()
		c.startVoters()
		ctx, done := context.WithTimeout(context.Background(), readyLimit)
		defer done()
		behind := c.members[2]
		conn, err := c.connect(ctx, behind)
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close(ctx)
		for _, level := range []string{"READ COMMITTED", "REPEATABLE READ"} {
			if err := c.exec(c.members[0], `DROP TABLE IF EXISTS child, whole, part;
				CREATE TABLE whole (a int PRIMARY KEY) PARTITION BY LIST (a); CREATE TABLE part PARTITION OF whole FOR VALUES IN (1);
				CREATE TABLE child (a int REFERENCES whole); INSERT INTO whole VALUES (1)`); err != nil {
				t.Fatal(err)
			}
			time.Sleep(5 * time.Second)
			if _, err := conn.Exec(ctx, "BEGIN ISOLATION LEVEL "+level+"; TABLE child").ReadAll(); err != nil {
				t.Fatal(err)
			}
			behind.slow.Store(int64(slowMax))
			detached := make(chan error)
			go func() { detached <- c.exec(c.members[0], "ALTER TABLE whole DETACH PARTITION part CONCURRENTLY") }()
			time.Sleep(slowMax / 2)
			if _, err := conn.Exec(ctx, "INSERT INTO child VALUES (1)").ReadAll(); errorCode(err) != "23503" {
				t.Errorf("%s: the INSERT ends with %v, want 23503", level, err)
			}
			behind.slow.Store(0)
			conn.Exec(ctx, "ROLLBACK").ReadAll()
			if err := <-detached; err != nil {
				t.Errorf("%s: %v", level, err)
			}
		}
	})
}
