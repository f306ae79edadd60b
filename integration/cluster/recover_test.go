package cluster_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"polyreme/integration/harness"
)

// TestLastOfTwo: with TLS, the survivor of two nodes becomes a cluster of its own, wherever that is killed. The other
// one cannot join it with its data, and can without.
func TestLastOfTwo(t *testing.T) {
	c := harness.StartSecure(t, 2)
	lost, last := c.Nodes[0], c.Nodes[1]
	last.MustQuery("CREATE DATABASE other")
	last.MustQuery("CREATE TABLE t AS SELECT generate_series(1, 1000) AS n")
	args := []string{"recover", "--new-cluster", "--data", last.Dir}
	if out, err := harness.Run(t, nil, harness.Binary(t), args...); err == nil || !strings.Contains(out, "stop it first") {
		t.Errorf("on a running node: %v: %s", err, out)
	}
	last.Kill()
	out, err := harness.Run(t, nil, harness.Binary(t), args...)
	digest := regexp.MustCompile(`--confirm (\w+)`).FindStringSubmatch(out)
	if err != nil || digest == nil || !strings.Contains(out, "as usual") {
		t.Fatalf("while the other node runs: %v: %s", err, out)
	}
	lost.Kill()

	identity := func() string {
		text, _ := os.ReadFile(filepath.Join(last.Dir, "node.json"))
		return string(text)
	}
	// Each run is killed a little later after the decision, and goes on from where the last one was.
	before, kills, copied := identity(), 0, harness.NewNode(t, "copied")
	for limit := time.Duration(0); identity() == before || strings.Contains(identity(), "founding"); limit += limit/4 + time.Millisecond {
		var out strings.Builder
		cmd := exec.Command(harness.Binary(t), append(args, "--confirm", digest[1])...)
		cmd.Stderr = &out
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		for deadline := time.Now().Add(30 * time.Second); identity() == before && time.Now().Before(deadline); {
			time.Sleep(time.Millisecond)
		}
		time.Sleep(limit)
		cmd.Process.Kill()
		if cmd.Wait(); out.Len() > 0 || identity() == before {
			t.Fatalf("after %d kills: %s", kills, &out)
		}
		if kills++; kills == 1 {
			if err := os.CopyFS(copied.Dir, os.DirFS(last.Dir)); err != nil {
				t.Fatal(err)
			}
		}
	}
	t.Logf("%d kills", kills)
	copied.Secure("") // a start finishes it as well
	copied.Start()
	copied.WaitReady()
	if got := copied.MustQuery("INSERT INTO t VALUES (0); SELECT count(*) FROM t"); got != "1001" {
		t.Errorf("the node that was started after the first kill has %s rows", got)
	}

	lost.Join = last.Peer
	lost.Start()
	last.Start()
	last.WaitReady()
	if got := last.MustQuery("INSERT INTO t VALUES (0); SELECT count(*), (SELECT count(*) FROM polyreme_nodes) FROM t"); got != "1001|1" {
		t.Errorf("rows and nodes: %s", got)
	}
	waitForLog(t, lost, "a node of another cluster")
	lost.Kill()
	if err := os.RemoveAll(lost.Dir); err != nil {
		t.Fatal(err)
	}
	lost.Args = []string{"--token", last.Command("token")}
	lost.Start()
	lost.WaitReady()
	c.WaitVoters(2)
	if got := lost.MustQuery("SELECT count(*) FROM t"); got != "1001" {
		t.Errorf("the node that has joined has %s rows", got)
	}
}
