package cluster_test

import (
	"net/http"
	"strings"
	"testing"

	"polyreme/integration/harness"
)

// TestBootstrapExpect: four nodes with TLS have the same flags. Two wait, also over a restart; with the third they are
// a cluster, which the fourth joins.
func TestBootstrapExpect(t *testing.T) {
	token, err := harness.Run(t, nil, harness.Binary(t), "cluster", "token", "--new-cluster")
	if err != nil {
		t.Fatal(err, token)
	}
	c := harness.Prepare(t, 4)
	var peers []string
	for _, n := range c.Nodes {
		peers = append(peers, n.Peer)
	}
	for _, n := range c.Nodes {
		n.Join, n.Args = strings.Join(peers, ","), []string{"--bootstrap-expect", "3"}
		n.Secure(strings.TrimSpace(token))
	}
	first := c.Nodes[2]
	first.Start()
	c.Nodes[1].Start()
	waitForLog(t, first, "2 of 3 nodes are there")
	for path, want := range map[string]int{"/healthz": http.StatusOK, "/readyz": http.StatusServiceUnavailable} {
		if body, code, err := first.Get(path); code != want {
			t.Errorf("%s of a node that waits: %d %s %v", path, code, body, err)
		}
	}
	if code := first.Stop(); code != 0 {
		t.Errorf("a node that waits ends with %d", code)
	}
	flags := first.Args
	first.Args = nil
	if first.Start(); first.WaitExit() == 0 || !strings.Contains(first.Log(), "has yet to find its cluster") {
		t.Error("a node that has waited starts without --bootstrap-expect")
	}
	first.Args = flags
	first.Start()
	c.Nodes[0].Start()
	c.WaitVoters(3)
	first.WaitReady()
	first.MustQuery("CREATE TABLE t AS SELECT 42 AS n")
	c.Nodes[3].Start()
	c.WaitVoters(4)
	if got := c.Nodes[3].MustQuery("TABLE t"); got != "42" {
		t.Errorf("the last node has %q", got)
	}
}

func waitForLog(t *testing.T, n *harness.Node, want string) {
	t.Helper()
	waitFor(t, "the log of "+n.Name+" says "+want, func() bool { return strings.Contains(n.Log(), want) })
}
