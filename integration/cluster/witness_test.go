package cluster_test

import (
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"polyreme/integration/harness"
)

// TestWitness: two nodes with data and a witness, which is damaged once.
func TestWitness(t *testing.T) {
	c := harness.Start(t, 2)
	a, b, w := c.Nodes[0], c.Nodes[1], harness.NewNode(t, "w")
	a.MustQuery("CREATE TABLE t AS SELECT generate_series(1, 1000) AS n")
	w.Join, w.Args, c.Nodes = a.Peer, []string{"--witness"}, append(c.Nodes, w)
	w.Start()
	c.WaitVoters(3)
	w.WaitReady()
	if files, _ := filepath.Glob(filepath.Join(w.Dir, "*sqlite*")); len(files) > 0 {
		t.Errorf("the witness has %v", files)
	}
	if _, err := w.Query("SELECT 1"); err == nil || !strings.Contains(err.Error(), "is a witness") || !strings.Contains(err.Error(), "57P03") {
		t.Errorf("a client of the witness gets %v", err)
	}
	if out, err := harness.Run(t, nil, "psql", "-XAtc", "SELECT count(*) FROM t", "postgres://postgres@"+w.SQL+","+b.SQL); out != "1000\n" {
		t.Errorf("psql does not go on to the next host: %v: %s", err, out)
	}
	if got := b.MustQuery("SELECT role, voter FROM polyreme_nodes WHERE name = 'w'"); got != "witness|t" {
		t.Errorf("polyreme_nodes has %q", got)
	}
	for path, want := range map[string]string{"/metrics": "polyreme_witness 1", "/healthz": "ok", "/status": `"role": "leader"`} {
		if body, code, err := w.Get(path); code != http.StatusOK || !strings.Contains(body, want) {
			t.Errorf("%s: %d %v: no %q", path, code, err, want)
		}
	}

	w.Stop()
	w.Args = nil
	if w.Start(); w.WaitExit() == 0 || !strings.Contains(w.Log(), "belongs to a witness") {
		t.Error("the witness starts as a node with data")
	}
	if out, err := harness.Run(t, nil, harness.Binary(t), "recover", "--new-cluster", "--data", w.Dir); err == nil || !strings.Contains(out, "is a witness") {
		t.Errorf("a new cluster of the witness: %v: %s", err, out)
	}
	if err := os.WriteFile(filepath.Join(w.Dir, "log", "meta.json"), []byte("damaged"), 0o600); err != nil {
		t.Fatal(err)
	}
	w.Args = []string{"--witness"}
	w.Start()
	waitForLog(t, w, "damaged data are replaced")
	w.WaitReady()
	c.WaitVoters(3)

	b.Stop()
	a.MustQuery("INSERT INTO t VALUES (0)")
	a.Kill()
	b.Start()
	b.WaitReady()
	if got := b.MustQuery("INSERT INTO t VALUES (0); SELECT count(*) FROM t"); got != "1002" {
		t.Errorf("the node that was away has %s rows", got)
	}
}

// TestWitnessWithTLS: it takes part in a rotation of the CA, and lets nobody in by a password.
func TestWitnessWithTLS(t *testing.T) {
	c := harness.StartSecure(t, 1)
	a, w := c.Nodes[0], harness.NewNode(t, "w")
	w.Join, w.Args = a.Peer, []string{"--witness"}
	w.Secure(a.Command("token"))
	w.Start()
	c.WaitVoters(2)
	w.Command("rotate-ca", "--http-addr", w.HTTP)
	a.Command("rotate-ca", "--http-addr", a.HTTP, "--finish")
	w.Stop()
	w.Start()
	a.WaitReady()
	waitForLog(t, w, "leader changed")
	if body, code, err := w.Get("/status"); code != http.StatusUnauthorized || !strings.Contains(body, "a token is needed") {
		t.Errorf("a password gets %d %s %v", code, body, err)
	}
	if _, err := w.Query("SELECT 1"); err == nil || !strings.Contains(err.Error(), "is a witness") {
		t.Errorf("a client of the witness gets %v", err)
	}
	if out := w.Command("status", "--http-addr", w.HTTP); !strings.Contains(out, "witness") {
		t.Errorf("cluster status:\n%s", out)
	}
}
