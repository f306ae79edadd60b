package cluster_test

import (
	"strings"
	"testing"

	"polyreme/integration/harness"
)

// TestUnfinishedWorkOutlivesAllNodes: a prepared transaction, and an index that is still to be filled.
func TestUnfinishedWorkOutlivesAllNodes(t *testing.T) {
	c := harness.Start(t, 3)
	c.Nodes[1].MustQuery("CREATE TABLE t (id int PRIMARY KEY); CREATE TABLE doc AS SELECT ARRAY[i % 100, -i] tags FROM generate_series(1, 20000) i")
	c.Nodes[1].MustQuery("BEGIN; INSERT INTO t VALUES (1); PREPARE TRANSACTION 'one'")
	c.Nodes[1].MustQuery("CREATE INDEX ON doc USING gin (tags)")
	for _, n := range c.Nodes {
		n.Kill()
	}
	for _, n := range c.Nodes {
		n.Start()
	}
	c.Nodes[2].WaitReady()
	l := newLocker(t, c.Nodes[2])
	const count = "SELECT (SELECT count(*) FROM t), count(*) FROM doc WHERE tags @> '{7}'"
	l.want("0|200", count)
	l.must("COMMIT PREPARED 'one'")
	waitFor(t, "the index", func() bool {
		return strings.Contains(c.Nodes[0].Log()+c.Nodes[1].Log()+c.Nodes[2].Log(), "index filled")
	})
	l.want("1|200", count)
}

// TestPreparedTransactionKeepsItsLocks over a change of leader, and over a restart of all nodes.
func TestPreparedTransactionKeepsItsLocks(t *testing.T) {
	c := harness.Start(t, 3)
	first := c.Leader()
	first.MustQuery("CREATE TABLE t (id int PRIMARY KEY, n int); INSERT INTO t VALUES (1, 0), (2, 0); CREATE TABLE locked ()")
	first.MustQuery(`BEGIN; SELECT FROM t WHERE id = 1 FOR UPDATE; INSERT INTO t VALUES (3, 0); LOCK locked;
		SELECT pg_advisory_xact_lock(1); PREPARE TRANSACTION 'one'`)
	check := func() {
		t.Helper()
		c.Leader()
		for _, n := range c.Nodes {
			if !n.Running() {
				continue
			}
			n.WaitReady()
			l := newLocker(t, n)
			l.must("SET lock_timeout = '20ms'")
			for _, sql := range []string{"TABLE locked", "UPDATE t SET n = 1 WHERE id = 1", "INSERT INTO t VALUES (3, 1)", "ALTER TABLE t ADD note text"} {
				l.refused("55P03", sql)
			}
			l.want("f", "SELECT pg_try_advisory_xact_lock(1)")
			l.want("2", "SELECT id FROM t FOR UPDATE SKIP LOCKED")
		}
	}
	first.Kill()
	check()
	for _, n := range c.Nodes {
		if n.Running() {
			n.Kill()
		}
	}
	for _, n := range c.Nodes {
		n.Start()
	}
	check()
	waiter, l := newLocker(t, c.Nodes[0]), newLocker(t, c.Nodes[1])
	done := waiter.start("BEGIN; INSERT INTO t VALUES (3, 0) ON CONFLICT (id) DO UPDATE SET n = 7; COMMIT")
	waitFor(t, "the wait", func() bool { return l.must("SELECT count(*) FROM pg_locks WHERE NOT granted") == "1" })
	l.must("COMMIT PREPARED 'one'")
	if err := <-done; err != nil {
		t.Fatal(err)
	}
	l.want("7|0", "SELECT n, (SELECT count(*) FROM pg_locks WHERE pid IS NULL) FROM t WHERE id = 3")
}
