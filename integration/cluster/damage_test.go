package cluster_test

import (
	"bytes"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"polyreme/integration/harness"
)

// flip changes one byte of the last place where a file of the node has the text, and
// tells whether it has it.
func flip(t *testing.T, n *harness.Node, pattern, text string) bool {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(n.Dir, pattern))
	if err != nil {
		t.Fatal(err)
	}
	for _, path := range files {
		data, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		if at := bytes.LastIndex(data, []byte(text)); at >= 0 {
			overwrite(t, path, int64(at)+2, "#")
			return true
		}
	}
	return false
}

// fillTable makes a table whose row 100 is in the database files only: the write-ahead
// logs, which would bring it back, have been written over since.
func fillTable(t *testing.T, c *harness.Cluster) {
	t.Helper()
	c.Leader().MustQuery(`CREATE TABLE t(id int PRIMARY KEY, v text);
		INSERT INTO t SELECT i, 'value' || i || repeat('-', 400) FROM generate_series(1, 10000) i;
		CREATE TABLE filler AS SELECT '' AS v`)
	for _, n := range c.Nodes {
		waitFor(t, "the write-ahead log to be written over", func() bool {
			n.MustQuery("UPDATE filler SET v = repeat(md5(random()::text), 15000)")
			log, err := os.ReadFile(filepath.Join(n.Dir, "db.sqlite-wal"))
			return err == nil && !bytes.Contains(log, []byte("value100-"))
		})
	}
	c.Leader().MustQuery("INSERT INTO t VALUES (0, 'last')")
	for _, n := range c.Nodes {
		n.MustQuery("SELECT v FROM t WHERE id = 0")
	}
}

const bulkSum = "SELECT count(*), min(v), max(v), sum(length(v)) FROM t"

// healed is how often a node has mended its data.
func healed(n *harness.Node) int { return strings.Count(n.Log(), "damaged data are replaced") }

// TestDamageHeals: a follower whose files were damaged while it was stopped finds that
// by itself, heals, and gives right answers.
func TestDamageHeals(t *testing.T) {
	c := harness.Start(t, 3)
	fillTable(t, c)
	want := c.Nodes[0].MustQuery(bulkSum)
	for _, damage := range []struct {
		name, files, text string
		end               func(n *harness.Node)
	}{
		{"a row", "db.sqlite", "value100-", func(n *harness.Node) { n.Stop() }},
		// Nobody can say where the log had ended.
		{"the log", "log/*.wal", "last", func(n *harness.Node) { n.Kill() }},
	} {
		name := damage.name
		n := c.Nodes[0]
		if n == c.Leader() {
			n = c.Nodes[1]
		}
		damage.end(n)
		if !flip(t, n, damage.files, damage.text) {
			t.Fatalf("%s: the text is not in the files", name)
		}
		c.Leader().MustQuery("UPDATE t SET v = 'changed' WHERE id = 0")
		before := healed(n)
		n.Start()
		waitFor(t, name+" to be healed", func() bool { return healed(n) > before })
		n.WaitReady()
		c.WaitVoters(3)
		if got := n.MustQuery("SELECT v FROM t WHERE id = 0"); got != "changed" {
			t.Errorf("%s: the healed node answers %q", name, got)
		}
		if got := n.MustQuery("SELECT substr(v, 1, 9) FROM t WHERE id = 100"); got != "value100-" {
			t.Errorf("%s: the damaged row reads %q", name, got)
		}
		s, err := n.Status()
		if err != nil || len(s.Nodes) != 3 {
			t.Fatalf("%s: %+v, %v", name, s, err)
		}
		noted := false
		for _, m := range s.Nodes {
			noted = noted || m.PeerAddr == n.Peer && strings.Contains(m.Note, "damaged")
		}
		if !noted {
			t.Errorf("%s: the status does not say so: %+v", name, s)
		}
		c.Leader().MustQuery("UPDATE t SET v = 'last' WHERE id = 0")
		for _, n := range c.Nodes {
			if got := n.MustQuery(bulkSum); got != want {
				t.Errorf("%s: node %s has %s, want %s", name, n.Name, got, want)
			}
		}
		waitFor(t, name+": the damaged files to be gone", func() bool {
			_, err := os.Stat(filepath.Join(n.Dir, "damaged"))
			return err != nil
		})
	}
}

// TestReadOfDamage: the client that finds the damage is sent to another node.
func TestReadOfDamage(t *testing.T) {
	c := harness.Start(t, 1)
	fillTable(t, c)
	n := c.Nodes[0]
	n.Stop()
	if !flip(t, n, "db.sqlite", "value100-") {
		t.Fatal("the row is not in the file")
	}
	n.Start()
	n.WaitReady()
	if got, err := n.Query("SELECT sum(length(v)) FROM t"); err == nil || !strings.Contains(err.Error(), "57P03") {
		t.Errorf("the damaged table reads %q, %v", got, err)
	}
}

// TestDamageOfTheOnlyNode: a node without others heals what it can prove to have, and
// says what to do where it cannot.
func TestDamageOfTheOnlyNode(t *testing.T) {
	n := used(t)
	if !flip(t, n, "log/*.wal", "CREATE TABLE") {
		t.Fatal("the log does not have the text")
	}
	n.Start()
	n.WaitReady()
	if got := n.MustQuery("SELECT count(*) FROM t"); got != "1000" {
		t.Errorf("%s rows after the log was damaged", got)
	}
	n.MustQuery("INSERT INTO t VALUES (1)")
	n.Stop()
	if !flip(t, n, "snapshot.json", `"Index": `) {
		t.Fatal("no snapshot is recorded")
	}
	n.Start()
	n.WaitReady()
	n.MustQuery("COMMENT ON TABLE t IS 'the last write'")
	n.Kill() // nobody can say now where the log had ended
	if !flip(t, n, "log/*.wal", "the last write") {
		t.Fatal("the log does not have the text")
	}
	badStart(t, startArgs(t), n, "damaged", "the log", "backup")
}

// TestRecover: an entry is taken out of the logs of two nodes. The third has applied it,
// finds that it differs, and gets the data of the others, as does one that joins later.
func TestRecover(t *testing.T) {
	c := harness.Start(t, 3)
	c.Leader().MustQuery("CREATE TABLE t(a int); INSERT INTO t VALUES (1)")
	all := func(do func(n *harness.Node)) {
		for _, n := range c.Nodes {
			do(n)
		}
	}
	recoverNode := func(n *harness.Node, args ...string) string {
		out, err := harness.Run(t, nil, harness.Binary(t), append([]string{"recover", "--data", n.Dir}, args...)...)
		if err != nil {
			out = "failed: " + out
		}
		return out
	}
	all((*harness.Node).WaitReady)
	if out := recoverNode(c.Nodes[0]); !strings.Contains(out, "stop it first") {
		t.Errorf("recover beside a running node: %s", out)
	}
	all(func(n *harness.Node) { n.Stop() })
	before := make(map[*harness.Node]map[string][]byte)
	for _, n := range c.Nodes[:2] {
		before[n] = databaseFiles(t, n)
	}
	all((*harness.Node).Start)
	all((*harness.Node).WaitReady)
	c.Leader().MustQuery("INSERT INTO t VALUES (666)")
	c.Leader().MustQuery("INSERT INTO t VALUES (2)")
	all((*harness.Node).WaitReady)
	all(func(n *harness.Node) { n.Stop() })
	for n, files := range before { // as if applying the entry had ended them
		for name := range databaseFiles(t, n) {
			if err := os.Remove(filepath.Join(n.Dir, name)); err != nil {
				t.Fatal(err)
			}
		}
		for name, data := range files {
			if err := os.WriteFile(filepath.Join(n.Dir, name), data, 0o600); err != nil {
				t.Fatal(err)
			}
		}
	}
	pending := recoverNode(c.Nodes[0])
	match := regexp.MustCompile(`entry (\d+) \((\w+), .*\n.*\n.*INSERT`).FindStringSubmatch(pending)
	if match == nil {
		t.Fatalf("the entry is not shown:\n%s", pending)
	}
	index, digest := match[1], match[2]
	if out := recoverNode(c.Nodes[0], "--skip-entry", index); !strings.Contains(out, "--confirm "+digest) {
		t.Errorf("what to do is not said:\n%s", out)
	}
	for _, n := range c.Nodes[:2] {
		if out := recoverNode(n, "--skip-entry", index, "--confirm", digest); !strings.Contains(out, "is skipped on this node") {
			t.Fatal(out)
		}
	}
	if out := recoverNode(c.Nodes[2], "--skip-entry", index, "--confirm", digest); !strings.Contains(out, "has applied entry "+index) {
		t.Errorf("a node that has applied it: %s", out)
	}
	all((*harness.Node).Start)
	waitFor(t, "the third node to be healed", func() bool { return strings.Contains(c.Nodes[2].Log(), "from the other nodes") })
	all((*harness.Node).WaitReady)
	c.Add()
	c.WaitVoters(4)
	all(func(n *harness.Node) {
		n.WaitReady()
		if got := n.MustQuery("SELECT string_agg(a::text, ' ' ORDER BY a) FROM t"); got != "1 2" {
			t.Errorf("node %s has %s", n.Name, got)
		}
	})
}

// databaseFiles returns the files of the database of a stopped node.
func databaseFiles(t *testing.T, n *harness.Node) map[string][]byte {
	t.Helper()
	paths, err := filepath.Glob(filepath.Join(n.Dir, "db.sqlite*"))
	if err != nil {
		t.Fatal(err)
	}
	files := make(map[string][]byte)
	for _, path := range paths {
		if files[filepath.Base(path)], err = os.ReadFile(path); err != nil {
			t.Fatal(err)
		}
	}
	return files
}
