package backup

import (
	"bytes"
	"io/fs"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"polyreme/archive"
	"polyreme/integration/harness"
)

// contents returns all files below a directory.
func contents(dir string) map[string]string {
	files := map[string]string{}
	filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		if err == nil && !d.IsDir() {
			files[path] = string(must(os.ReadFile(path)))
		}
		return nil
	})
	return files
}

func write(t *testing.T, path string, data []byte) {
	t.Helper()
	if err := os.WriteFile(path, data, 0o600); err != nil {
		t.Fatal(err)
	}
}

// TestBadDays: each gets one clear line, and nothing is overwritten.
func TestBadDays(t *testing.T) {
	t.Parallel()
	plain, dir := program{t: t}, t.TempDir()
	key := "POLYREME_ARCHIVE_KEY=" + strings.TrimSpace(plain.run("backup", "keygen"))
	p, location, n := plain.with(key), filepath.Join(dir, "archive"), harness.NewNode(t, "n1")
	n.Env = p.env
	n.Start()
	n.WaitReady()
	n.MustQuery("CREATE TABLE t(word text); INSERT INTO t VALUES ('in the state')")
	p.archiveTo(n, location)
	for range 3 {
		n.MustQuery("INSERT INTO t VALUES ('in the log')")
		p.await(n)
	}
	for _, sql := range []string{"'relative/path'", "'s3://id:secret@bucket/path'", "'s3://bucket/path?secret_key=secret'", "'ftp://secret'"} {
		if _, err := n.Query("ALTER SYSTEM SET polyreme.archive = " + sql); err == nil || !strings.Contains(err.Error(), "22023") || strings.Contains(err.Error(), "secret") {
			t.Errorf("%s: %v", sql, err)
		}
	}
	n.Stop()
	whole := contents(location)
	for path, data := range contents(n.Dir) {
		if strings.Contains(data, "AGE-SECRET-KEY") {
			t.Errorf("%s has the key", path)
		}
	}
	for path, data := range whole {
		if !strings.HasSuffix(path, ".json") && !strings.HasPrefix(data, "plyrobj\x01age-encryption.org/v1\n") {
			t.Errorf("%s is not encrypted", path)
		}
	}

	data := filepath.Join(dir, "data")
	restore, verify := []string{"restore", "--from", location, "--data", data}, []string{"backup", "verify", "--from", location}
	plain.refuses("is encrypted: give its key", restore...)
	plain.with("POLYREME_ARCHIVE_KEY="+strings.TrimSpace(plain.run("backup", "keygen"))).refuses("encrypted with another key", restore...)
	plain.with("POLYREME_ARCHIVE_KEY=sesame").refuses("begins with AGE-SECRET-KEY-1", restore...)
	p.refuses("is outside of what the archive can restore: 20", append(restore, "--at", "1h ago")...)
	p.refuses("is outside of what the archive can restore: 20", append(restore, "--at", time.Now().Add(time.Hour).Format(time.RFC3339))...)
	p.refuses("and its zone", append(restore, "--at", "2026-01-01 12:00")...)
	p.refuses("is outside of", append(restore, "--before", "99999.1")...)
	p.refuses("no restore point", append(restore, "--point", "nowhere")...)
	p.refuses("names no moment", append(restore, "--point", "")...)
	p.refuses("only one of", append(restore, "--point", "a", "--at", "1s ago")...)
	p.refuses("there is no archive at", "restore", "--from", dir, "--data", data)
	p.refuses("is not empty", "restore", "--from", location, "--data", n.Dir)
	p.refuses("is not empty", "restore", "--from", location, "--data", location)

	segments := must(filepath.Glob(location + "/log/*"))
	for _, path := range []string{must(filepath.Glob(location + "/state/*"))[0], must(filepath.Glob(location + "/pages/*"))[0], segments[len(segments)-2]} {
		sound := []byte(whole[path])
		altered := bytes.Clone(sound)
		altered[len(altered)/2] ^= 4
		for want, damaged := range map[string][]byte{"is cut": sound[:len(sound)-7], "or altered": altered, "under another name": []byte(whole[segments[len(segments)-1]])} {
			write(t, path, damaged)
			p.refuses(want, restore...)
			p.refuses(want, verify...)
		}
		os.Remove(path)
		if want := "missing"; strings.Contains(path, "/state/") {
			p.refuses("has no base backup", restore...)
		} else {
			p.refuses(want, restore...)
			p.refuses(want, verify...)
		}
		write(t, path, sound)
		if left := contents(data); len(left) > 1 { // the lock
			t.Errorf("a restore that has failed leaves %d files", len(left))
		}
	}
	label := filepath.Join(location, "polyreme-archive.json")
	write(t, label, []byte(`{"format": 2}`))
	p.refuses("use a newer one", restore...)
	write(t, label, []byte(whole[label]))

	// What comes before a missing segment can be restored.
	os.Remove(segments[len(segments)-2])
	var o archive.Overview
	p.decode(&o, "backup", "list", "--from", location)
	back := p.restored(location, "--at", archive.FormatTime(o.Windows[0].To.Time))
	write(t, segments[len(segments)-2], []byte(whole[segments[len(segments)-2]]))
	expect(t, back, "postgres", "SELECT count(*) FROM t", "2")

	p.refuses("is that of another cluster", "backup", "create", "--http-addr", back.HTTP, "--to", location)
	p.refuses("holds other files", "backup", "create", "--http-addr", back.HTTP, "--to", dir)
	p.refuses("mistyped URL", "backup", "create", "--http-addr", back.HTTP, "--to", "s3:/bucket/x")
	p.refuses("within the data directory of a node", "backup", "create", "--http-addr", back.HTTP, "--to", filepath.Join(back.Dir, "scratch", "backup"))
	p.refuses("has no continuous archive", "restore", "--http-addr", back.HTTP, "--database", "postgres", "--as", "copy")
	if !maps.Equal(contents(location), whole) {
		t.Error("the archive has changed")
	}
}

// TestWhoMayAsk: the data are for superusers, as far as the node knows who asks.
func TestWhoMayAsk(t *testing.T) {
	t.Parallel()
	p, n := program{t: t}, harness.StartSecure(t, 1).Nodes[0]
	n.MustQuery("CREATE USER watcher PASSWORD 'eyes' IN ROLE pg_monitor")
	watcher := p.with("PGUSER=watcher", "PGPASSWORD=eyes")
	location := filepath.Join(t.TempDir(), "backup")
	create := []string{"backup", "create", "--http-addr", n.HTTP, "--to", location}
	p.refuses("uses TLS", create...)
	watcher.refuses("permission denied", append(create, "--ca", n.CA())...)
	watcher.refuses("permission denied", "restore", "--http-addr", n.HTTP, "--ca", n.CA(), "--from", location, "--database", "postgres", "--as", "copy")
	for _, sql := range []string{"ALTER SYSTEM SET polyreme.archive = '" + location + "'", "SELECT pg_create_restore_point('p')"} {
		if out, _ := harness.Run(t, nil, "psql", "-X", n.DSNAs("watcher:eyes", "postgres"), "-c", sql); !strings.Contains(out, "permission denied") {
			t.Errorf("%s: %s", sql, out)
		}
	}
	p.run(append(create, "--data", n.Dir)...)

	// The restored node has the roles, and no TLS.
	back := p.restored(location)
	create = []string{"backup", "create", "--http-addr", back.HTTP, "--to", filepath.Join(t.TempDir(), "backup")}
	request := must(http.NewRequest(http.MethodPost, "http://"+back.HTTP+"/backup/pages", nil))
	request.Header.Set("Origin", "http://"+back.HTTP)
	if answer := must(http.DefaultClient.Do(request)); answer.Body.Close() != nil || answer.StatusCode != http.StatusUnauthorized {
		t.Errorf("a browser gets %s", answer.Status)
	}
	back.MustQuery("ALTER SYSTEM SET polyreme.hba = 'host all all all scram-sha-256'")
	p.refuses("give a superuser", create...)
	watcher.refuses("permission denied", create...)
	p.with("PGPASSWORD=" + harness.Password).run(create...)
}

// TestRestoredCluster: it has nothing of the old one's clients, and others join it. Its database can come from another cluster's archive.
func TestRestoredCluster(t *testing.T) {
	t.Parallel()
	p, n, location := program{t: t}, harness.Start(t, 1).Nodes[0], filepath.Join(t.TempDir(), "backup")
	n.MustQuery("CREATE ROLE ann; CREATE TABLE t(id serial PRIMARY KEY); ALTER TABLE t OWNER TO ann; INSERT INTO t DEFAULT VALUES")
	n.MustQuery("ALTER SYSTEM SET work_mem = '9MB'")
	client := n.Connect()
	must(client.Exec(t.Context(), "CREATE TEMP VIEW scratch AS SELECT t FROM t; SELECT pg_advisory_lock(1); COMMIT; BEGIN; INSERT INTO t DEFAULT VALUES").ReadAll())
	p.run("backup", "create", "--http-addr", n.HTTP, "--to", location)

	back, second := p.restored(location), harness.NewNode(t, "second")
	second.Join = back.Peer
	second.Start()
	second.WaitReady()
	expect(t, second, "postgres", `INSERT INTO t DEFAULT VALUES;
		SELECT (count(*), pg_try_advisory_lock(1), current_setting('work_mem'), (SELECT count(*) FROM polyreme_nodes)) FROM t`, "(2,t,9MB,2)")
	eventually(t, "the end of the temporary view", func() bool {
		return in(t, second, "postgres", "SELECT count(*) FROM pg_class WHERE relname = 'scratch'") == "0"
	})

	stranger := harness.Start(t, 1).Nodes[0]
	stranger.MustQuery("CREATE ROLE eve")
	load := []string{"restore", "--http-addr", stranger.HTTP, "--from", location, "--database", "postgres", "--as", "branch"}
	p.refuses(`role "ann" of the archive's cluster has the OID that "eve" has here`, load...)
	stranger.MustQuery("DROP ROLE eve")
	if out := p.run(load...); !strings.Contains(out, `notice: role "ann"`) {
		t.Error(out)
	}
	expect(t, stranger, "branch", "BEGIN; LOCK t; INSERT INTO t DEFAULT VALUES; COMMIT; SELECT (count(*), (SELECT tableowner FROM pg_tables WHERE tablename = 't')) FROM t", "(2,ann)")
	stranger.MustQuery("DROP DATABASE branch")
}

// A backup outlasts a restart of its node.
func TestNodeIsLostDuringBackup(t *testing.T) {
	t.Parallel()
	p, n := program{t: t}, harness.Start(t, 1).Nodes[0]
	n.MustQuery("CREATE TABLE t AS SELECT generate_series(1, 1000) n")
	var requests atomic.Int32
	node := httputil.NewSingleHostReverseProxy(must(url.Parse("http://" + n.HTTP)))
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		number := requests.Add(1)
		if number == 2 {
			http.Error(w, "not ready: starting", http.StatusServiceUnavailable)
			return
		}
		// The answer is not streamed: the server closes the request's body at the first write, and the proxy may still be reading it.
		whole := httptest.NewRecorder()
		node.ServeHTTP(whole, r)
		answer := whole.Body.Bytes()
		if number != 3 {
			answer = answer[:len(answer)/2]
		}
		w.Write(answer)
	}))
	defer proxy.Close()
	location := filepath.Join(t.TempDir(), "backup")
	create := []string{"backup", "create", "--http-addr", proxy.Listener.Addr().String(), "--to", location}
	p.run(create...)
	p.refuses("has broken off", append(create, "--retry-for", "0s")...)
	expect(t, p.restored(location), "postgres", "SELECT sum(n) FROM t", "500500")
}
