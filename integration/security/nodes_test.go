package security

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"polyreme/integration/harness"
)

func TestJoinRefused(t *testing.T) {
	t.Parallel()
	c, other := harness.StartSecure(t, 2), harness.StartSecure(t, 1).Nodes[0]
	for want, token := range map[string]string{
		"--token": "", "used up": c.Nodes[1].Args[1], "another cluster": other.Command("token"),
		"expired": c.Nodes[0].Command("token", "--ttl", "-1m"), "for something else": c.Nodes[0].Command("token", "--monitor"),
	} {
		n := harness.NewNode(t, "stranger")
		n.Join, n.Args = c.Nodes[1].Peer, []string{"--token", token}
		if n.Start(); n.WaitExit() == 0 || !strings.Contains(n.Log(), want) {
			t.Errorf("want %q in:\n%s", want, n.Log())
		}
	}
	if got := c.Nodes[0].MustQuery("SELECT count(*) FROM polyreme_nodes"); got != "2" {
		t.Errorf("%s members", got)
	}
}

func TestRotation(t *testing.T) {
	t.Parallel()
	nodes := harness.StartSecure(t, 3).Nodes
	keep := func() string {
		dir := t.TempDir()
		if err := os.CopyFS(dir, os.DirFS(filepath.Dir(nodes[0].CA()))); err != nil {
			t.Fatal(err)
		}
		return nodes[2].DSN() + "&sslrootcert=" + filepath.Join(dir, filepath.Base(nodes[0].CA()))
	}
	before := keep()
	nodes[1].Command("rotate-ca", "--http-addr", nodes[1].HTTP)
	between := keep()
	psql(t, before, who, "in as")
	nodes[1].Command("rotate-ca", "--http-addr", nodes[1].HTTP, "--finish")
	psql(t, before, who, "certificate verify failed")
	for _, n := range nodes {
		n.Kill()
		n.Start()
		n.WaitReady()
	}
	psql(t, between, "CREATE TABLE t ()", "CREATE TABLE")
}
