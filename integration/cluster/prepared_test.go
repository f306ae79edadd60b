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
