package security

import (
	"bytes"
	"context"
	"crypto/sha256"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"polyreme/integration/harness"
)

// marker is in the rows and in the names of these tests.
const marker = "topsecret"

// polyreme runs a command that must succeed.
func polyreme(t *testing.T, args ...string) string {
	t.Helper()
	out, err := harness.Run(t, nil, harness.Binary(t), args...)
	if err != nil {
		t.Fatalf("polyreme %s: %v\n%s", strings.Join(args, " "), err, out)
	}
	return strings.TrimSpace(out)
}

func keyFile(t *testing.T, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "master.key")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// eachFile gives the content of the files in a directory. Those that vanish meanwhile are left out.
func eachFile(dir string, do func(name string, data []byte)) {
	filepath.WalkDir(dir, func(path string, _ fs.DirEntry, _ error) error {
		if data, err := os.ReadFile(path); err == nil {
			do(strings.TrimPrefix(path, dir+"/"), data)
		}
		return nil
	})
}

// search returns the names of the files in a data directory that show the marker or a private key. With the process of a
// node it also reads that node's temporary files, which have no name, and counts them.
func search(dir string, pid int) (plain []string, temporaries int) {
	look := func(name string, data []byte) {
		if bytes.Contains(data, []byte(marker)) || bytes.Contains(data, []byte("PRIVATE KEY")) {
			plain = append(plain, name)
		}
	}
	eachFile(dir, look)
	descriptors, _ := filepath.Glob(fmt.Sprintf("/proc/%d/fd/*", pid))
	for _, path := range descriptors {
		if target, _ := os.Readlink(path); strings.HasSuffix(target, " (deleted)") {
			if data, _ := os.ReadFile(path); len(data) > 0 {
				look(filepath.Base(target), data)
				temporaries++
			}
		}
	}
	return plain, temporaries
}

// watch searches a data directory again and again, and once more when the returned function is called.
func watch(t *testing.T, dir string, pid int) (stop func()) {
	ctx, cancel := context.WithCancel(t.Context())
	var searching sync.WaitGroup
	searching.Go(func() {
		for last := false; !last; time.Sleep(20 * time.Millisecond) {
			last = ctx.Err() != nil
			if plain, _ := search(dir, pid); len(plain) > 0 {
				t.Errorf("these files of %s are not encrypted: %v", dir, plain)
				return
			}
		}
	})
	t.Cleanup(searching.Wait)
	return func() { cancel(); searching.Wait() }
}

// largeTransaction has its pages, its rows and a sort in temporary files, and calls during before it commits.
func largeTransaction(t *testing.T, n *harness.Node, during func()) {
	t.Helper()
	conn := n.Connect()
	for _, sql := range []string{
		"SET work_mem = '64kB'; SET polyreme.workspace_mem = '16MB'; BEGIN",
		"INSERT INTO " + marker + " SELECT i || repeat(' " + marker + "', 50) FROM generate_series(1, 15000) i",
		"DECLARE sorted CURSOR FOR SELECT v FROM " + marker + " ORDER BY v; FETCH 1 FROM sorted",
		"MOVE ALL IN sorted; COMMIT",
	} {
		if strings.HasSuffix(sql, "COMMIT") {
			during()
		}
		if _, err := conn.Exec(t.Context(), sql).ReadAll(); err != nil {
			t.Fatalf("%s: %v", sql, err)
		}
	}
}

// TestNothingIsPlain encrypts a node that has crashed. It then searches the files during a large transaction, the copy of a
// database, two kinds of restore, and a snapshot.
func TestNothingIsPlain(t *testing.T) {
	t.Parallel()
	n := harness.StartSecure(t, 1).Nodes[0]
	n.MustQuery("CREATE TABLE " + marker + " (v text)")
	n.MustQuery("CREATE DATABASE " + marker)
	largeTransaction(t, n, func() { // The search is not blind.
		plain, _ := search(n.Dir, n.PID())
		for _, want := range []string{"db.sqlite", "log/", "spill-", "tls/ca.key"} {
			if !slices.ContainsFunc(plain, func(name string) bool { return strings.HasPrefix(name, want) }) {
				t.Errorf("the search of a plain node finds %v, and not %s", plain, want)
			}
		}
	})
	n.Kill()
	key := "--encryption-key-file=" + keyFile(t, polyreme(t, "encryption", "keygen"))
	n.Args = append(n.Args, key)
	n.Start()
	n.WaitReady()

	stop, archive := watch(t, n.Dir, n.PID()), t.TempDir()
	largeTransaction(t, n, func() {
		if plain, temporaries := search(n.Dir, n.PID()); len(plain) > 0 || temporaries < 2 {
			t.Errorf("the node has %d temporary files, and these are not encrypted: %v", temporaries, plain)
		}
	})
	n.MustQuery("CREATE DATABASE copied TEMPLATE " + marker)
	polyreme(t, "backup", "create", "--http-addr", n.HTTP, "--data", n.Dir, key, "--to", archive)
	polyreme(t, "restore", "--http-addr", n.HTTP, "--data", n.Dir, key, "--from", archive, "--database", "postgres", "--as", "before")
	stop()

	c := harness.Prepare(t, 2)
	restored, joined := c.Nodes[0], c.Nodes[1]
	stop = watch(t, restored.Dir, 0)
	polyreme(t, "restore", "--from", archive, "--data", restored.Dir, key)
	restored.Args = []string{key}
	restored.Start()
	restored.WaitReady()
	restored.MustQuery("CREATE DATABASE other TEMPLATE copied")
	stop()
	stop = watch(t, joined.Dir, 0)
	joined.Join, joined.Args = restored.Peer, []string{"--encryption-key-command", "echo " + polyreme(t, "encryption", "keygen")}
	joined.Start()
	joined.WaitReady()
	if stop(); !strings.Contains(joined.Log(), "snapshot installed") {
		t.Error("the node has joined without a snapshot")
	}
	for _, dsn := range []string{n.DSN(), n.DSNAs("postgres:"+harness.Password, "before"), joined.DSN()} {
		if out, err := harness.Run(t, nil, "psql", "-XAt", dsn, "-c", "SELECT count(*) FROM "+marker+" WHERE v LIKE '%"+marker+"'"); out != "30000\n" {
			t.Errorf("%s has %q rows: %v", dsn, out, err)
		}
	}
}

// TestWrongMasterKeys: each command that opens a data directory says in one line what is wrong, and changes nothing.
func TestWrongMasterKeys(t *testing.T) {
	t.Parallel()
	right, wrong := polyreme(t, "encryption", "keygen"), polyreme(t, "encryption", "keygen")
	n, key := harness.NewNode(t, "n1"), "--encryption-key-file="+keyFile(t, "# A comment.\r\n"+right+"\r\n")
	n.Args = []string{"--bootstrap-expect=1", "--join", n.Peer, key}
	n.Secure(polyreme(t, "cluster", "token", "--new-cluster"))
	n.Start()
	n.WaitReady()
	n.MustQuery("CREATE TABLE t AS SELECT 7 AS n")
	n.Kill()
	digests := func() map[string][sha256.Size]byte {
		all := map[string][sha256.Size]byte{}
		eachFile(n.Dir, func(name string, data []byte) { all[name] = sha256.Sum256(data) })
		return all
	}
	before := digests()
	start := "start --sql-addr " + n.SQL + " --peer-addr " + n.Peer + " --http-addr " + n.HTTP
	refused := func(command, want string, flags ...string) {
		t.Helper()
		out, err := harness.Run(t, nil, harness.Binary(t), slices.Concat(strings.Fields(command), []string{"--data", n.Dir}, flags)...)
		if err == nil || !strings.Contains(out, want) || strings.Count(out, "\n") != 1 || strings.Contains(out, wrong[:20]) {
			t.Errorf("%s %v: %v, %q; want one line with %q", command, flags, err, out, want)
		}
	}
	for _, command := range []string{start, "recover", "recover --new-cluster", "cluster token", "cluster certificate", "cluster status --http-addr " + n.HTTP, "encryption rotate"} {
		refused(command, "is encrypted: give its master key")
		refused(command, "wrong key", "--encryption-key-file", keyFile(t, wrong))
	}
	refused(start, "line 1 of", "--encryption-key-file", keyFile(t, wrong[:40]))
	refused(start, "has no key", "--encryption-key-file", keyFile(t, "\n"))
	refused(start, "no such file", "--encryption-key-file", filepath.Join(t.TempDir(), "none"))
	refused(start, "within the data directory", "--encryption-key-file", filepath.Join(n.Dir, "key"))
	refused(start, `(exit status 3): "the vault is sealed"`, "--encryption-key-command", "echo "+wrong+"; printf 'one\nthe vault is sealed\n' >&2; exit 3")
	refused(start, "has failed", "--encryption-key-command", "yes")
	refused(start, "only one of", key, "--encryption-key-command", "true")
	dataKey := filepath.Join(n.Dir, "data-key.json")
	os.Rename(dataKey, n.Dir+".key")
	refused(start, "data-key.json is missing", key)
	os.Rename(n.Dir+".key", dataKey)
	if !maps.Equal(before, digests()) {
		t.Fatal("the data directory has changed")
	}

	if out := polyreme(t, "recover", "--data", n.Dir, key); !strings.Contains(out, "has applied entry") {
		t.Errorf("recover has printed %s", out)
	}
	advice := strings.Fields(polyreme(t, "recover", "--data", n.Dir, key, "--new-cluster"))
	polyreme(t, "recover", "--data", n.Dir, key, "--new-cluster", "--confirm", advice[slices.Index(advice, "--confirm")+1])
	n.Start()
	n.WaitReady()
	if got := n.MustQuery("TABLE t"); got != "7" {
		t.Errorf("the table has %q", got)
	}
}

// TestEncryptedNodeHeals damages a page of an encrypted node, which then makes its database anew from its log.
func TestEncryptedNodeHeals(t *testing.T) {
	t.Parallel()
	n := harness.NewNode(t, "n1")
	n.Args = []string{"--encryption-key-file", keyFile(t, polyreme(t, "encryption", "keygen"))}
	n.Start()
	n.WaitReady()
	n.MustQuery("CREATE TABLE t AS SELECT '" + marker + "' AS v")
	n.Stop()
	os.Remove(filepath.Join(n.Dir, "db.sqlite-wal"))
	if err := os.WriteFile(filepath.Join(n.Dir, "db.sqlite"), bytes.Repeat([]byte{1}, 8192), 0o600); err != nil {
		t.Fatal(err)
	}
	n.Start()
	n.WaitReady()
	plain, _ := search(n.Dir, n.PID())
	if got := n.MustQuery("TABLE t"); got != marker || len(plain) > 0 || !strings.Contains(n.Log(), "damaged data are replaced") {
		t.Errorf("the table has %q, and these files are not encrypted: %v", got, plain)
	}
}
