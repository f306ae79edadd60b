package backup

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"polyreme/archive/location"
	"polyreme/archive/store"
	"polyreme/integration/harness"
)

// TestS3 has all that needs the server, which takes some seconds to start.
func TestS3(t *testing.T) {
	t.Parallel()
	server := harness.StartS3(t)
	var running sync.WaitGroup // they mostly wait, so all run at once
	defer running.Wait()
	for name, test := range map[string]func(*testing.T, *gateway){
		"Store": testBucket, "Transfers": testTransfers, "Refusals": testRefusals, "Troubles": testTroubles,
		"KilledCommands": testKilledCommands, "KilledArchiver": testKilledArchiver, "Role": testRole,
	} {
		running.Go(func() { t.Run(name, func(t *testing.T) { test(t, newGateway(t, server)) }) })
	}
}

// gateway stands before the server, so that a test can see requests and make them fail.
type gateway struct {
	location string // of an archive behind it
	server   http.Handler
	fault    atomic.Pointer[fault]
}

// fault answers a request in the place of the server, or has it do so.
type fault func(w http.ResponseWriter, r *http.Request, server http.Handler)

func newGateway(t *testing.T, server string) *gateway {
	proxy := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: server})
	proxy.ErrorLog = log.New(io.Discard, "", 0)
	g := &gateway{server: proxy}
	front := httptest.NewServer(g)
	t.Cleanup(front.Close)
	g.location = fmt.Sprintf("s3://%s/%s?endpoint=%s", harness.S3Bucket, t.Name(), front.URL)
	return g
}

func (g *gateway) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if f := g.fault.Load(); f != nil && *f != nil {
		(*f)(w, r, g.server)
	} else {
		g.server.ServeHTTP(w, r)
	}
}

func (g *gateway) suffer(f fault) { g.fault.Store(&f) }

func answering(status int, code string) fault {
	return func(w http.ResponseWriter, r *http.Request, _ http.Handler) {
		io.Copy(io.Discard, r.Body)
		w.WriteHeader(status)
		fmt.Fprintf(w, "<Error><Code>%s</Code><Message>as the test wants</Message></Error>", code)
	}
}

// full takes no more objects.
func full(w http.ResponseWriter, r *http.Request, server http.Handler) {
	if r.Method == http.MethodPut {
		answering(http.StatusInsufficientStorage, "StorageFull")(w, r, server)
	} else {
		server.ServeHTTP(w, r)
	}
}

func hangingUp(http.ResponseWriter, *http.Request, http.Handler) { panic(http.ErrAbortHandler) }

// breakingOff does what is asked, and gives half of the answer or none.
func breakingOff(w http.ResponseWriter, r *http.Request, server http.Handler) {
	answer := httptest.NewRecorder()
	if server.ServeHTTP(answer, r); answer.Body.Len() > 1 {
		for name, values := range answer.Header() {
			w.Header()[name] = values
		}
		w.WriteHeader(answer.Code)
		w.Write(answer.Body.Bytes()[:answer.Body.Len()/2])
		http.NewResponseController(w).Flush()
	}
	panic(http.ErrAbortHandler)
}

// everyOther lets each second request through.
func everyOther(f fault) fault {
	var requests atomic.Int64
	return func(w http.ResponseWriter, r *http.Request, server http.Handler) {
		if requests.Add(1)%2 == 0 {
			server.ServeHTTP(w, r)
		} else {
			f(w, r, server)
		}
	}
}

func names(t *testing.T, s store.Store, folder, after string) (all []string) {
	t.Helper()
	for o, err := range s.List(t.Context(), folder, after) {
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, o.Name)
	}
	return all
}

// checkStore is what both kinds have to do alike.
func checkStore(t *testing.T, s store.Store) {
	t.Helper()
	ctx, data := t.Context(), bytes.Repeat([]byte("0123456789"), 1000)
	if _, err := s.Get(ctx, "log/b"); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("Get of what is not there: %v", err)
	}
	// A busy S3 server answers 500 to a conditional write now and then, and the archive sends that again as well.
	create := func(content []byte) (err error) {
		for range 10 {
			if err = s.Create(ctx, "label", content); !errors.Is(err, store.ErrUnavailable) {
				break
			}
			time.Sleep(time.Second)
		}
		return err
	}
	if err := errors.Join(s.Delete(ctx, "label"), create(data)); err != nil {
		t.Errorf("Create: %v", err)
	}
	if err := create([]byte("second")); !errors.Is(err, fs.ErrExist) {
		t.Errorf("a second Create: %v", err)
	}
	err := errors.Join(s.Put(ctx, "log/b", []byte("first")), s.Put(ctx, "log/b", data), s.Put(ctx, "log/a", data), s.Put(ctx, "logs/c", data))
	if got, failure := s.Get(ctx, "log/b"); err != nil || failure != nil || !bytes.Equal(got, data) {
		t.Errorf("Put: %v; Get: %d bytes, %v", err, len(got), failure)
	}
	if all, later := names(t, s, "log/", ""), names(t, s, "log/", "log/a"); !slices.Equal(all, []string{"log/a", "log/b"}) || !slices.Equal(later, all[1:]) {
		t.Errorf("listed %v, and after the first %v", all, later)
	}
	if top := names(t, s, "", ""); len(top) != 3 {
		t.Errorf("the folders are %v", top)
	}
	if err := errors.Join(s.Delete(ctx, "log/a"), s.Delete(ctx, "log/a"), s.Delete(ctx, "log/b")); err != nil || names(t, s, "log/", "") != nil {
		t.Errorf("Delete: %v", err)
	}
}

func openStore(where string) store.Store {
	return must(store.Open(must(location.Parse(where)), store.Options{Getenv: os.Getenv}))
}

func TestDirectory(t *testing.T) { checkStore(t, openStore(filepath.Join(t.TempDir(), "a", "b"))) }

func testBucket(t *testing.T, g *gateway) {
	s := openStore(g.location)
	defer s.Close()
	checkStore(t, s)
	var want []string
	for i := range 1100 { // a page of a listing has a thousand
		want = append(want, fmt.Sprintf("many/%04d", i))
	}
	var putting sync.WaitGroup
	for part := range slices.Chunk(want, 275) {
		putting.Go(func() {
			for _, name := range part {
				if err := s.Put(t.Context(), name, []byte(name)); err != nil {
					t.Error(err)
				}
			}
		})
	}
	putting.Wait()
	if all, later := names(t, s, "many/", ""), names(t, s, "many/", "many/004"); !slices.Equal(all, want) || !slices.Equal(later, want[40:]) {
		t.Errorf("listed %d of %d, and %d from the fortieth on", len(all), len(want), len(later))
	}
}

// notFound is a proxy that has lost its route to the server.
func notFound(w http.ResponseWriter, r *http.Request, _ http.Handler) { http.NotFound(w, r) }

// forAWhile has a fault begin at the first request for a pack, and last for some time.
func forAWhile(d time.Duration, f fault) fault {
	var began atomic.Pointer[time.Time]
	return func(w http.ResponseWriter, r *http.Request, server http.Handler) {
		if strings.Contains(r.URL.Path, "/pages/") {
			began.CompareAndSwap(nil, new(time.Now()))
		}
		if at := began.Load(); at != nil && time.Since(*at) < d {
			f(w, r, server)
		} else {
			server.ServeHTTP(w, r)
		}
	}
}

// testTroubles: a backup and a restore outlast them, and say so.
func testTroubles(t *testing.T, g *gateway) {
	p, n := program{t: t}, harness.Start(t, 1).Nodes[0]
	n.MustQuery("CREATE TABLE t AS SELECT 7 AS n")
	slowDown := answering(http.StatusServiceUnavailable, "SlowDown")
	for _, trouble := range []struct {
		lasts time.Duration
		fault fault
	}{{4 * time.Second, slowDown}, {time.Second, notFound}, {time.Second, breakingOff}} {
		for _, command := range [][]string{
			{"backup", "create", "--http-addr", n.HTTP, "--to", g.location}, {"restore", "--from", g.location, "--data", t.TempDir()},
		} {
			g.suffer(forAWhile(trouble.lasts, trouble.fault))
			if out := p.run(command...); !strings.Contains(out, "; trying again\n") || strings.Contains(out, "damaged") {
				t.Errorf("polyreme %s prints:\n%s", command[0], out)
			}
		}
	}
	g.suffer(forAWhile(time.Hour, notFound))
	p.refuses("404 Not Found is not one of S3", "restore", "--from", g.location, "--data", t.TempDir(), "--retry-for", "0")
	g.suffer(nil)
	keyed := p.with("POLYREME_ARCHIVE_KEY=" + strings.TrimSpace(p.run("backup", "keygen")))
	expect(t, keyed.restored(g.location), "postgres", "SELECT n FROM t", "7")
}

// testRefusals: a store that does not take a backup gives one line. One that does not take the archive is loud, and stops no write.
func testRefusals(t *testing.T, g *gateway) {
	p, n := program{t: t}, harness.Start(t, 1).Nodes[0]
	create := []string{"backup", "create", "--http-addr", n.HTTP, "--to"}
	p.with("AWS_SECRET_ACCESS_KEY=wrong").refuses("SignatureDoesNotMatch", append(create, g.location)...)
	p.with("AWS_ACCESS_KEY_ID=").refuses("no credentials for S3", append(create, g.location)...)
	p.refuses("NoSuchBucket", append(create, strings.Replace(g.location, harness.S3Bucket, "nowhere", 1))...)
	g.suffer(full)
	p.refuses("StorageFull", append(create, g.location)...)
	g.suffer(nil)

	file := filepath.Join(t.TempDir(), "credentials")
	keys := "[default]\naws_access_key_id = other\n\n[backup]\naws_access_key_id = " + harness.S3AccessKey + "\naws_secret_access_key=" + harness.S3SecretKey + "\n"
	if err := os.WriteFile(file, []byte(keys), 0o600); err != nil {
		t.Fatal(err)
	}
	p.with("AWS_ACCESS_KEY_ID=", "AWS_SHARED_CREDENTIALS_FILE="+file, "AWS_PROFILE=backup").run(append(create, g.location)...)

	n.MustQuery("CREATE TABLE t(n int)")
	p.archiveTo(n, g.location)
	g.suffer(full)
	n.MustQuery("INSERT INTO t VALUES (1)")
	eventually(t, "a warning", func() bool {
		out := p.run("cluster", "status", "--http-addr", n.HTTP)
		return strings.Contains(out, "warning: the archive fails: write log/") && strings.Contains(out, "\narchive: restorable up to 20")
	})
	n.MustQuery("INSERT INTO t VALUES (2)")
	metrics, _, _ := n.Get("/metrics")
	if out, err := harness.Run(t, nil, harness.Binary(t), "backup", "status", "--http-addr", n.HTTP); err == nil || !strings.Contains(out, "StorageFull") ||
		!strings.Contains(metrics, "\npolyreme_archive_failing 1\n") || !strings.Contains(n.Log(), `level=ERROR msg="the archive fails`) {
		t.Errorf("a full store is not loud: %s", out)
	}
	g.suffer(nil)
	n.MustQuery("INSERT INTO t VALUES (3)")
	n.Stop() // it archives its last writes
	expect(t, p.restored(g.location), "postgres", "SELECT sum(n) FROM t", "6")
	if strings.Contains(n.Log(), harness.S3SecretKey) {
		t.Error("the log has the secret")
	}
}
