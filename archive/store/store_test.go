package store

import (
	"bytes"
	"context"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/minio/minio-go/v7"

	"polyreme/archive/location"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// environment has credentials, and some more variables as NAME=value.
func environment(variables ...string) func(string) string {
	return func(name string) string {
		for _, v := range append(variables, "AWS_ACCESS_KEY_ID=id", "AWS_SECRET_ACCESS_KEY=secret") {
			if value, is := strings.CutPrefix(v, name+"="); is {
				return value
			}
		}
		return ""
	}
}

// server answers requests in the place of a network.
type server func(*http.Request) (status int, body io.Reader)

func (s server) RoundTrip(r *http.Request) (*http.Response, error) {
	status, body := s(r)
	if body == nil {
		return nil, r.Context().Err()
	}
	header := http.Header{"Last-Modified": {"Mon, 02 Mar 2026 09:00:00 GMT"}}
	return &http.Response{StatusCode: status, Header: header, Body: io.NopCloser(body), Request: r}, nil
}

func (s server) bucket(where string, variables ...string) *bucket {
	getenv := environment(variables...)
	l := must(withDefaults(must(location.Parse(where)), getenv))
	return &bucket{client: minio.Core{Client: must(newClient(l, must((*Role)(nil).keys(getenv)), reporting{s}))}, name: l.Bucket, prefix: l.Prefix}
}

func refusal(code string) io.Reader {
	return strings.NewReader("<Error><Code>" + code + "</Code><Message>no</Message></Error>")
}

func TestEndpoints(t *testing.T) {
	for _, test := range []struct{ where, variables, want string }{
		{"s3://bucket", "", "s3.us-east-1.amazonaws.com us-east-1"},
		{"s3://bucket", "AWS_REGION=eu-west-1 AWS_DEFAULT_REGION=us-west-2", "s3.eu-west-1.amazonaws.com eu-west-1"},
		{"s3://bucket?region=us-west-2", "AWS_REGION=eu-west-1", "s3.us-west-2.amazonaws.com us-west-2"},
		{"s3://bucket", "AWS_ENDPOINT_URL=http://127.0.0.1:1", "127.0.0.1:1 us-east-1"},
		{"s3://bucket", "AWS_ENDPOINT_URL=http://127.0.0.1:1 AWS_ENDPOINT_URL_S3=http://127.0.0.1:2", "127.0.0.1:2 us-east-1"},
		{"s3://bucket?endpoint=http://127.0.0.1:3", "AWS_ENDPOINT_URL=http://127.0.0.1:1", "127.0.0.1:3 us-east-1"},
		{"s3://bucket?region=eu-west-1&endpoint=https://s3.dualstack.eu-west-1.amazonaws.com", "", "s3.dualstack.eu-west-1.amazonaws.com eu-west-1"},
	} {
		var got string
		s := server(func(r *http.Request) (int, io.Reader) {
			got = r.URL.Host + " " + strings.Split(r.Header.Get("Authorization"), "/")[2]
			return http.StatusOK, strings.NewReader("")
		})
		if _, err := s.bucket(test.where, strings.Fields(test.variables)...).Get(t.Context(), "a"); err != nil || got != test.want {
			t.Errorf("%s with %s goes to %s, want %s: %v", test.where, test.variables, got, test.want, err)
		}
	}
}

func TestCABundle(t *testing.T) {
	s3 := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusNoContent) }))
	s3.Config.ErrorLog = log.New(io.Discard, "", 0)
	s3.StartTLS()
	defer s3.Close()
	bundle := filepath.Join(t.TempDir(), "ca.pem")
	if err := os.WriteFile(bundle, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: s3.Certificate().Raw}), 0o600); err != nil {
		t.Fatal(err)
	}
	for file, want := range map[string]string{bundle: "<nil>", "": "certificate", bundle + ".none": "read AWS_CA_BUNDLE", os.DevNull: "has no certificate"} {
		s, err := Open(must(location.Parse("s3://bucket?endpoint="+s3.URL)), Options{Getenv: environment("AWS_CA_BUNDLE=" + file)})
		if err == nil {
			err = s.Delete(t.Context(), "a")
			s.Close()
		}
		if !strings.Contains(fmt.Sprint(err), want) || errors.Is(err, ErrUnavailable) {
			t.Errorf("with %q: %v, want %s", file, err, want)
		}
	}
}

// TestAnswers: only the store itself can say that an object is missing, and only some refusals are worth another try.
func TestAnswers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for _, test := range []struct {
			status             int
			body               io.Reader
			missing, transient bool
		}{
			{http.StatusNotFound, refusal("NoSuchKey"), true, false},
			{http.StatusNotFound, strings.NewReader("404 page not found"), false, true},
			{http.StatusNotFound, strings.NewReader("<html><body>Not Found</body></html>"), false, true},
			{http.StatusNotFound, strings.NewReader(""), false, true},
			{http.StatusNotFound, refusal("NoSuchBucket"), false, false},
			{http.StatusForbidden, refusal("AccessDenied"), false, false},
			{http.StatusServiceUnavailable, refusal("SlowDown"), false, true},
			{http.StatusBadGateway, strings.NewReader("bad gateway"), false, true},
			{http.StatusInsufficientStorage, refusal("StorageFull"), false, false},
		} {
			_, err := server(func(*http.Request) (int, io.Reader) { return test.status, test.body }).bucket("s3://bucket").Get(t.Context(), "a")
			if err == nil || errors.Is(err, fs.ErrNotExist) != test.missing || errors.Is(err, ErrUnavailable) != test.transient {
				t.Errorf("status %d gives %v", test.status, err)
			}
		}
	})
}

// TestCreateIsExclusive: one of two rivals succeeds, whatever the server makes of a condition.
func TestCreateIsExclusive(t *testing.T) {
	for _, conditions := range []string{"obeyed", "ignored", "refused"} {
		synctest.Test(t, func(t *testing.T) {
			var mu sync.Mutex
			var stored []byte
			b := server(func(r *http.Request) (int, io.Reader) {
				time.Sleep(100 * time.Millisecond)
				mu.Lock()
				defer mu.Unlock()
				switch conditional := r.Header.Get("If-None-Match") == "*"; {
				case r.Method == http.MethodGet:
					return http.StatusOK, bytes.NewReader(stored)
				case conditional && conditions == "refused":
					return http.StatusNotImplemented, refusal("NotImplemented")
				case conditional && conditions == "obeyed" && stored != nil:
					return http.StatusPreconditionFailed, refusal("PreconditionFailed")
				}
				stored = must(io.ReadAll(r.Body))
				return http.StatusOK, strings.NewReader("")
			}).bucket("s3://bucket")
			var errs [2]error
			var rivals sync.WaitGroup
			for i := range errs {
				rivals.Go(func() { errs[i] = b.Create(t.Context(), "label", []byte{byte(i)}) })
				time.Sleep(time.Second)
			}
			rivals.Wait()
			if winner := stored[0]; errs[winner] != nil || !errors.Is(errs[1-winner], fs.ErrExist) {
				t.Errorf("where conditions are %s: %v, and the object is of rival %d", conditions, errs, winner)
			}
		})
	}
}

// trickle gives a byte each second, and stalls after some until its context ends.
type trickle struct {
	ctx         context.Context
	left, stall int
}

func (r *trickle) Read(p []byte) (int, error) {
	if r.left == r.stall {
		<-r.ctx.Done()
		return 0, r.ctx.Err()
	} else if r.left == 0 {
		return 0, io.EOF
	}
	time.Sleep(time.Second)
	r.left--
	return copy(p, "x"), nil
}

// TestWatchdog: a request may take long, but may not stand still.
func TestWatchdog(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const size = 600
		for stall, want := range map[int]time.Duration{-1: size * time.Second, size - 30: 30*time.Second + StallLimit} {
			s := new(Watchdog).Watch(server(func(r *http.Request) (int, io.Reader) {
				if r.Method == http.MethodGet {
					return http.StatusOK, &trickle{r.Context(), size, stall}
				}
				if _, err := io.Copy(io.Discard, io.TeeReader(&trickle{r.Context(), size, stall}, skipper{r.Body})); err != nil {
					return 0, nil
				}
				return http.StatusOK, strings.NewReader("")
			}).bucket("s3://bucket"))
			for name, request := range map[string]func() error{
				"Get": func() error { _, err := s.Get(t.Context(), "a"); return err },
				"Put": func() error { return s.Put(t.Context(), "a", make([]byte, size)) },
			} {
				began := time.Now()
				if err := request(); time.Since(began) != want || errors.Is(err, ErrStalled) != (stall > 0) || err != nil && !errors.Is(err, ErrUnavailable) {
					t.Errorf("%s ends after %v, want %v: %v", name, time.Since(began), want, err)
				}
			}
		}
	})
}

// TestUploadOnASlowLink: the kernel has taken all bytes at once, and the answer comes when they have arrived.
func TestUploadOnASlowLink(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := new(Watchdog).Watch(server(func(r *http.Request) (int, io.Reader) {
			time.Sleep(time.Duration(must(io.Copy(io.Discard, r.Body))/slowestRate) * time.Second)
			return http.StatusOK, strings.NewReader("")
		}).bucket("s3://bucket"))
		if err := s.Put(t.Context(), "a", make([]byte, bufferedBytes)); err != nil {
			t.Error(err)
		}
	})
}

// skipper reads as much of a body as is written to it.
type skipper struct{ body io.Reader }

func (s skipper) Write(p []byte) (int, error) { return s.body.Read(make([]byte, len(p))) }

// hanging is a store whose system calls do not return.
type hanging struct {
	Store
	back chan struct{}
}

func (h hanging) Delete(context.Context, string) error { <-h.back; return nil }

func TestWatchdogBoundsWhatHangs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		share, dog := hanging{back: make(chan struct{})}, new(Watchdog)
		for range runningMax + 10 {
			if err := dog.Watch(share).Delete(t.Context(), "a"); !errors.Is(err, ErrStalled) {
				t.Fatal(err)
			}
		}
		hung := dog.running.Load()
		close(share.back)
		synctest.Wait()
		if err := dog.Watch(share).Delete(t.Context(), "a"); err != nil || hung != runningMax {
			t.Errorf("%d requests have hung; afterwards: %v", hung, err)
		}
	})
}

// TestDirectoryModes: files are private, unless the group of the directory may write it.
func TestDirectoryModes(t *testing.T) {
	for root, want := range map[fs.FileMode]string{0o700: "700 600", 0o755: "700 600", 0o770: "770 660", 0o777: "770 660"} {
		dir := t.TempDir()
		if err := errors.Join(os.Chmod(dir, root), directory{root: dir}.Put(t.Context(), "log/a", nil)); err != nil {
			t.Fatal(err)
		}
		if got := fmt.Sprintf("%o %o", must(os.Stat(dir+"/log")).Mode().Perm(), must(os.Stat(dir+"/log/a")).Mode().Perm()); got != want {
			t.Errorf("under %o: %s, want %s", root, got, want)
		}
	}
}

func TestListingInBatches(t *testing.T) {
	dir := t.TempDir()
	for i := range firstBatch + 5 {
		if err := os.WriteFile(fmt.Sprintf("%s/%04d", dir, i), nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	next := 2
	for o, err := range new(Watchdog).Watch(directory{root: dir}).List(t.Context(), "", "0001") {
		if err != nil || o.Name != fmt.Sprintf("%04d", next) {
			t.Fatalf("got %v, %v; want %d", o, err, next)
		}
		next++
	}
	if next != firstBatch+5 {
		t.Errorf("the listing ends before %d", next)
	}
}
