package trust

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func TestWhoIsANode(t *testing.T) {
	ours, theirs := must(NewAuthority()), must(NewAuthority())
	for want, c := range map[string]tls.Certificate{
		"<nil>": must(ours.Node(nil, time.Hour)), "expired": must(ours.Node(nil, -time.Hour)),
		"another cluster": must(theirs.Node(nil, time.Hour)), "a client's": must(ours.Client("postgres", time.Hour)),
	} {
		if err := verifyNode([]*x509.Certificate{c.Leaf, theirs[0].Leaf}, ours.Pool()); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}

func TestForgedToken(t *testing.T) {
	a := must(NewAuthority())
	token := a.Token(Monitor, time.Hour, 1)
	must(a.Check(token.String(), Monitor))
	token.Purpose = Join
	if _, err := a.Check(token.String(), Join); err == nil {
		t.Error("it is accepted")
	}
}

func TestRenewalAndReload(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a, file := must(NewAuthority()), filepath.Join(t.TempDir(), "own.pem")
		write := func(host string) error {
			certificate, key := PEM(must(a.Node([]string{host}, time.Hour)))
			return os.WriteFile(file, append(certificate, key...), 0o600)
		}
		k := &Keeper{Clients: Files{Cert: file, Key: file}, Logger: slog.New(slog.DiscardHandler)}
		shows := func(host string) error { return k.ForClients().Certificates[0].Leaf.VerifyHostname(host) }
		const second = "second.example.org"
		if err := errors.Join(write("a"), k.Adopt(a), shows("a"), write(second), shows(second), os.Truncate(file, 9), shows(second)); err != nil {
			t.Error(err)
		}
		time.Sleep(2 * nodeLife)
		if err := verifyNode([]*x509.Certificate{k.forPeers().Certificates[0].Leaf}, a.Pool()); err != nil {
			t.Error(err)
		}
	})
}
