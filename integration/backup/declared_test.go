package backup

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"polyreme/integration/harness"
)

// TestRestoreByDeclaration starts three new nodes alike, as the Helm chart does. Only a cluster that does not exist is restored.
func TestRestoreByDeclaration(t *testing.T) {
	t.Parallel()
	p, old, location := program{t: t}, harness.Start(t, 1).Nodes[0], filepath.Join(t.TempDir(), "archive")
	old.MustQuery("CREATE TABLE t AS SELECT 1 AS n")
	old.MustQuery("CREATE DATABASE shop")
	p.run("backup", "create", "--http-addr", old.HTTP, "--to", location)
	old.Kill()

	c := harness.Prepare(t, 3)
	for _, n := range c.Nodes {
		n.Join = strings.Join([]string{c.Nodes[0].Peer, c.Nodes[1].Peer, c.Nodes[2].Peer}, ",")
		n.Args = []string{"--bootstrap-expect=3", "--restore-from", location, "--encryption-key-command", "echo " + p.run("encryption", "keygen")}
	}
	pages := must(filepath.Glob(location + "/pages/*"))[0]
	must(0, os.Rename(pages, location+".away"))
	for _, n := range c.Nodes {
		n.Start()
	}
	var founder *harness.Node
	eventually(t, "the founder gives up", func() bool {
		for _, n := range c.Nodes {
			if !n.Running() {
				founder = n
			}
		}
		return founder != nil
	})
	if !strings.Contains(founder.Log(), "--restore-from: the archive is damaged") {
		t.Errorf("the founder has said: %s", founder.Log())
	}
	must(0, os.Rename(location+".away", pages))
	founder.Start()
	c.WaitVoters(3)
	c.Nodes[2].WaitReady()
	expect(t, c.Nodes[2], "postgres", "UPDATE t SET n = n + 1 RETURNING n", "2")
	expect(t, c.Nodes[2], "shop", "SELECT 1", "1")

	founder.Stop()
	founder.Start()
	founder.WaitReady()
	expect(t, founder, "postgres", "TABLE t", "2")
}
