package trust

import (
	"crypto/tls"
	"crypto/x509"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

const day = 24 * time.Hour

// TestWarnings: what will make new connections fail is said a month before, or as soon as it is so.
func TestWarnings(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dir := t.TempDir()
		own, ca := filepath.Join(dir, "own.pem"), filepath.Join(dir, "ca.pem")
		write := func(path string, text []byte) {
			time.Sleep(time.Second)
			must(0, os.WriteFile(path, text, 0o600))
			must(0, os.Chtimes(path, time.Now(), time.Now()))
		}
		show := func(c tls.Certificate, err error) { write(own, slices.Concat(PEM(must(c, err)))) }
		theirs := Authority{must(Authority{}.sign(&x509.Certificate{IsCA: true, KeyUsage: x509.KeyUsageCertSign}, time.Now(), time.Now().Add(400*day)))}
		root, _ := theirs.Encode()
		unrelated, _ := must(NewAuthority()).Encode()
		write(ca, slices.Concat(root, unrelated))
		show(theirs.Node(nil, 100*day))
		k := &Keeper{Peers: Files{Cert: own, Key: own, CA: ca}, Logger: slog.New(slog.DiscardHandler)}
		must(0, k.Adopt(must(NewAuthority())))
		expect := func(want string) {
			t.Helper()
			if got := k.Warnings(); want == "" && len(got) > 0 || want != "" && (len(got) != 1 || !strings.Contains(got[0], want)) {
				t.Errorf("got %q, want %q", got, want)
			}
		}
		time.Sleep(69 * day)
		expect("")
		time.Sleep(2 * day)
		expect("--peer-cert expires at 2000-04-10")
		time.Sleep(30 * day)
		expect("--peer-cert expired")
		show(theirs.Client("postgres", 1000*day))
		expect("a client's")
		show(must(NewAuthority()).Node(nil, 1000*day))
		expect("another cluster")
		show(theirs.Node(nil, 1000*day))
		expect("")
		write(own, []byte("half a file"))
		expect("would not start again")
		show(theirs.Node(nil, 1000*day))
		time.Sleep(280 * day)
		expect("--peer-ca expires")
	})
}

// TestClockJumps: a certificate that a node made while its clock was wrong is made anew.
func TestClockJumps(t *testing.T) {
	for _, jump := range []time.Duration{60 * day, -100 * day} {
		var offset time.Duration
		a := must(NewAuthority())
		k := &Keeper{Logger: slog.New(slog.DiscardHandler), clock: func() time.Time { return time.Now().Add(offset) }}
		must(0, k.Adopt(a))
		for _, offset = range []time.Duration{jump, 0} {
			leaf := k.forPeers().Certificates[0].Leaf
			if _, err := leaf.Verify(x509.VerifyOptions{Roots: a.Pool(), CurrentTime: k.now()}); err != nil {
				t.Errorf("jump of %v, now %v: %v", jump, offset, err)
			}
		}
	}
}
