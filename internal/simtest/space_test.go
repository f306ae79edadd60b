package simtest

import (
	"context"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"polyreme/sqlfsm/replay"
)

// spaceCluster starts three nodes, with a table of about 8 MB and after it one of 2 MB.
func spaceCluster(t *testing.T, dir string) *cluster {
	c := newCluster(t, dir, nodes)
	c.startVoters()
	c.want(c.members[0], "CREATE TABLE first (id int PRIMARY KEY, pad text); CREATE TABLE register (LIKE first INCLUDING ALL)", "")
	c.want(c.members[0], "INSERT INTO first SELECT n, repeat('x', 4000) FROM generate_series(1, 2000) n", "")
	c.want(c.members[0], "INSERT INTO register SELECT n, repeat('y', 1000) FROM generate_series(1, 2000) n", "")
	return c
}

// want runs statements once, which must end with a SQLSTATE, "" for none.
func (c *cluster) want(m *member, sql, code string) {
	c.t.Helper()
	ctx, done := context.WithTimeout(context.Background(), readyLimit)
	defer done()
	conn, err := c.connect(ctx, m)
	if err != nil {
		c.t.Fatal(err)
	}
	defer conn.Close(ctx)
	if _, err := conn.Exec(ctx, sql).ReadAll(); (err == nil) != (code == "") || err != nil && errorCode(err) != code {
		c.t.Errorf("%s: %v, want %q", sql, err, code)
	}
}

// Each node is killed while it frees pages and while it moves some, the leader too, and clients write meanwhile.
func TestNodesKilledWhileTheyGiveSpaceBack(t *testing.T) {
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		c := spaceCluster(t, dir)
		defer c.close()
		c.want(c.members[0], "ALTER TABLE register ADD n int DEFAULT 0; TRUNCATE first", "")
		for phase, pause := range []time.Duration{time.Millisecond / 2, 20 * time.Second} {
			for i, m := range c.members {
				// The nodes are in step, so the first is met in the middle. The others are at other points of their work.
				for waited := time.Duration(0); waited < pause && !m.parks(); waited += time.Millisecond {
					time.Sleep(min(pause, time.Millisecond))
				}
				if phase == 1 && i == 0 && !m.parks() {
					t.Error("no node was moving pages")
				}
				c.crash(m)
				c.start(m)
				if pause = 0; phase == 0 {
					continue
				}
				if err := c.exec(m, fmt.Sprintf("UPDATE register SET n = %d WHERE id %% 100 = %[1]d", i+1)); err != nil {
					t.Fatal(err)
				}
			}
		}
		time.Sleep(time.Minute)
		c.compare()
		for _, m := range c.members {
			if says, size := m.checkFile(), m.ask("PRAGMA page_count"); says != "ok" || len(size) > 4 || m.run.Store().First().Stats().FreeBytes > 1<<20 {
				t.Errorf("%s has %s pages, %+v: %.200s", m.name, size, m.run.Store().First().Stats(), says)
			}
			if n := c.numberOn(m, "SELECT sum(n) + count(*) FROM register"); n != 2120 {
				t.Errorf("%s sums up to %d", m.name, n)
			}
		}
	})
}

// ask returns what SQLite answers on a node, or its error.
func (m *member) ask(sql string) string {
	r, err := m.run.Store().First().Reader(context.Background())
	if err != nil {
		return err.Error()
	}
	defer r.Release()
	text, err := r.Conn.QueryText(sql)
	if err != nil {
		return err.Error()
	}
	return text
}

// parks tells whether a node is moving pages.
func (m *member) parks() bool {
	return m.run.Store().First().Stats().Steps > 0 && m.ask("PRAGMA application_id") != "0"
}

// The disk of one follower is nearly full. What would fill it fails at every node, and deleting makes room again.
func TestDiskNearlyFull(t *testing.T) {
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		c := spaceCluster(t, dir)
		defer c.close()
		client, full := c.members[1], c.members[2]
		c.want(client, "VACUUM FULL first", "")
		time.Sleep(10 * time.Second)
		full.diskBytes.Store(full.run.Store().Size(0) + diskReserve + 3<<20)
		time.Sleep(10 * time.Second)
		for _, sql := range []string{
			"INSERT INTO register SELECT id + 5000, pad FROM first", "UPDATE first SET pad = upper(pad)", "CREATE TABLE copy AS TABLE first",
			"CREATE INDEX ON register (pad)", "ALTER TABLE first ALTER id TYPE text", "ALTER TABLE first ADD r float DEFAULT random()",
			"BEGIN; CREATE INDEX ON register (pad); COMMIT", "CREATE DATABASE copy TEMPLATE postgres",
		} {
			c.want(client, sql, "53100")
		}
		c.want(client, "CREATE INDEX ON first (length(pad)); INSERT INTO register VALUES (0, 'fits')", "")

		full.diskBytes.Add(-4 << 20)
		time.Sleep(10 * time.Second)
		if n := c.numberOn(client, "SELECT count(*) FROM register"); n != 2001 {
			t.Errorf("a query counts %d rows", n)
		}
		for _, m := range c.members {
			c.want(m, "INSERT INTO register VALUES (-1, 'does not fit')", "53100")
		}
		c.want(client, "DELETE FROM register WHERE id = 1", "")
		c.want(client, "DELETE FROM register WHERE id < 500", "")
		c.want(client, littleMemory+"; DELETE FROM first WHERE id <= 150", "")    // it would be a patch
		c.want(client, littleMemory+"; DELETE FROM register WHERE id > 1000", "") // and this would replace its table
		c.want(client, "ALTER TABLE register DROP pad", "")
		c.want(client, "DROP TABLE first", "")
		time.Sleep(15 * time.Second)
		c.want(client, "INSERT INTO register VALUES (-1)", "")
		c.compare()
	})
}

// checkFile returns "ok", or what is wrong with the pages or the indexes of a node.
func (m *member) checkFile() string {
	r, err := m.run.Store().First().Reader(context.Background())
	if err == nil {
		defer r.Release()
		err = replay.Check(r.Conn, r.Env, m.run.Store().First().NewSpace())
	}
	if err != nil {
		return err.Error()
	}
	return "ok"
}
