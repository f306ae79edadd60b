package security

import (
	"context"
	"crypto"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"math/big"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"polyreme/cluster/trust"
	"polyreme/integration/harness"
)

// logIn connects with a token, which it gives by OAUTHBEARER or as the password. It returns "in", or the error.
func logIn(n *harness.Node, user, database, token string) string {
	config := must(pgconn.ParseConfig(n.DSNAs(user, database)))
	config.Password, config.OAuthTokenProvider = token, func(context.Context) (string, error) { return token, nil }
	conn, err := pgconn.ConnectConfig(context.Background(), config)
	if err != nil {
		return err.Error()
	}
	conn.Close(context.Background())
	return "in"
}

func startWith(t *testing.T, flags ...string) *harness.Node {
	n := harness.NewNode(t, "n1")
	n.Args = append(flags, "--bootstrap-expect=1", "--join", n.Peer)
	n.Secure(polyreme(t, "cluster", "token", "--new-cluster"))
	n.Start()
	n.WaitReady()
	return n
}

func TestTokensOfAnIssuer(t *testing.T) {
	t.Parallel()
	issuer, other := harness.StartIssuer(t), harness.StartIssuer(t)
	n := startWith(t, "--login-ca", issuer.CA)
	n.MustQuery("CREATE USER ann; CREATE USER analyst; CREATE USER mail")
	n.MustQuery("CREATE DATABASE old")
	n.MustQuery(`ALTER SYSTEM SET polyreme.ident = E'groups analysts analyst\nmails ann@example.org mail'`)
	n.MustQuery(strings.ReplaceAll(`ALTER SYSTEM SET polyreme.hba = '
		hostssl all postgres all scram-sha-256
		hostssl all analyst all OAUTH claim=groups map=groups
		hostssl all mail all OAUTH claim=email map=mails
		hostssl old all all OAUTH scope="openid sql" token=password
		hostssl all all all OAUTH scope="openid sql"'`, "OAUTH", "oauth issuer="+issuer.URL+" audience="+harness.Audience))
	ann := func(name string, value any) string {
		return issuer.Token(harness.Claims{"sub": "ann", "scope": "mail sql", name: value})
	}
	good := ann("padding", strings.Repeat("x", 10_000))
	_, rest, _ := strings.Cut(good, ".")
	payload, _, _ := strings.Cut(rest, ".")
	for name, token := range map[string]string{
		"expired": ann("exp", time.Now().Add(-time.Hour).Unix()), "early": ann("nbf", time.Now().Add(time.Hour).Unix()), "endless": ann("exp", nil),
		"other audience": ann("aud", "shop"), "other issuer": ann("iss", other.URL), "other scope": ann("scope", "mail"), "other holder": ann("sub", "bob"),
		"other key": other.Token(harness.Claims{"sub": "ann", "scope": "sql", "iss": issuer.URL}),
		"unsigned":  "eyJhbGciOiJub25lIn0." + payload + ".", "altered": strings.Replace(good, payload, payload[:len(payload)-8], 1), "junk": "junk",
	} {
		for _, database := range []string{"postgres", "old"} {
			if got := logIn(n, "ann", database, token); !strings.Contains(got, "authentication failed") {
				t.Errorf("%s token for %s: %s", name, database, got)
			}
		}
	}
	for _, c := range []struct{ user, database, token, want string }{
		{"ann", "postgres", good, "in"},
		{"ann", "old", good, "in"},
		{"ann", "postgres", "", "invalid_token"},
		{"nobody", "postgres", ann("sub", "nobody"), `role "nobody" does not exist`},
		{"analyst", "postgres", ann("groups", []string{"staff", "analysts"}), "in"},
		{"analyst", "postgres", ann("groups", []string{"staff"}), "authentication failed"},
		{"mail", "postgres", ann("email", "ann@example.org"), "in"},
		{"mail", "postgres", issuer.Token(harness.Claims{"email": "ann@example.org", "email_verified": false}), "authentication failed"},
	} {
		if got := logIn(n, c.user, c.database, c.token); got != c.want && (c.want == "in" || !strings.Contains(got, c.want)) {
			t.Errorf("%s to %s: %s, want %s", c.user, c.database, got, c.want)
		}
	}
	psql(t, n.DSNAs("ann:"+good, "old"), who, "in as ann")
	browser := http.Client{Transport: &http.Transport{TLSClientConfig: n.TLS(), DisableKeepAlives: true}}
	for token, admitted := range map[string]bool{good: true, ann("exp", 1): false} {
		answer := must(browser.Post("https://"+n.HTTP+"/console/login", "application/json", strings.NewReader(`{"user":"ann","database":"postgres","password":"`+token+`"}`)))
		if answer.Body.Close(); (answer.StatusCode == http.StatusOK) != admitted {
			t.Errorf("the console answers %s, want a login: %v", answer.Status, admitted)
		}
	}
	if log := n.Log(); strings.Contains(log, payload[:40]) || !strings.Contains(log, "token is expired") || other.Asked.Load() > 0 {
		t.Errorf("the log has a token or lacks a reason, or a token has chosen whom the node asks:\n%s", log)
	}

	issuer.Rotate()
	harness.Await(t, "the new key counts", func() bool { return logIn(n, "ann", "postgres", ann("sub", "ann")) == "in" })
	if got := logIn(n, "ann", "postgres", good); got == "in" {
		t.Error("the key that was withdrawn still counts")
	}
}

// TestSilentProviders has logins wait for an issuer and a directory that never answer. Others get in meanwhile.
func TestSilentProviders(t *testing.T) {
	t.Parallel()
	silent, sound := harness.StartIssuer(t), harness.StartIssuer(t)
	silent.Silent.Store(true)
	directory := must(net.Listen("tcp", "127.0.0.1:0"))
	defer directory.Close()
	n := startWith(t, "--login-ca", sound.CA) // The two have one certificate.
	n.MustQuery("CREATE USER ann")
	n.MustQuery(fmt.Sprintf(`ALTER SYSTEM SET polyreme.hba = '
		hostssl all postgres all scram-sha-256
		hostssl all ann all oauth issuer=%s audience=polyreme
		hostssl all bob all oauth issuer=%s audience=polyreme
		hostssl all cy all ldap ldapserver=%s ldapprefix=cn='`, sound.URL, silent.URL, directory.Addr()))
	const each = 20
	var waiting sync.WaitGroup
	var answered atomic.Int64
	for range each {
		for _, user := range []string{"bob", "cy"} {
			waiting.Go(func() {
				if got := logIn(n, user, "postgres", silent.Token(harness.Claims{"sub": user})); !strings.Contains(got, "authentication failed") {
					t.Errorf("%s: %s", user, got)
				}
				answered.Add(1)
			})
		}
	}
	defer must(directory.Accept()).Close()
	harness.Await(t, "the issuer is asked", func() bool { return silent.Asked.Load() > 0 })
	if got := logIn(n, "ann", "postgres", sound.Token(harness.Claims{"sub": "ann"})); got != "in" || n.MustQuery("SELECT 1") != "1" || answered.Load() == 2*each {
		t.Errorf("ann: %s, after %d of the others were answered", got, answered.Load())
	}
	if waiting.Wait(); !strings.Contains(n.Log(), "the provider of logins cannot be asked") {
		t.Errorf("the log says nothing:\n%s", n.Log())
	}
}

func TestRevocationList(t *testing.T) {
	t.Parallel()
	ca, file := must(trust.NewAuthority()), filepath.Join(t.TempDir(), "crl.pem")
	first, second := must(ca.Client("ann", time.Hour)), must(ca.Client("ann", time.Hour))
	revoke := func(serials ...*big.Int) {
		list, signer := &x509.RevocationList{Number: big.NewInt(1), NextUpdate: time.Now().Add(time.Hour)}, *ca[0].Leaf
		for _, serial := range serials {
			list.RevokedCertificateEntries = append(list.RevokedCertificateEntries, x509.RevocationListEntry{SerialNumber: serial, RevocationTime: time.Now()})
		}
		signer.KeyUsage |= x509.KeyUsageCRLSign
		der := must(x509.CreateRevocationList(rand.Reader, list, &signer, ca[0].PrivateKey.(crypto.Signer)))
		must(0, os.WriteFile(file, pem.EncodeToMemory(&pem.Block{Type: "X509 CRL", Bytes: der}), 0o600))
	}
	revoke()
	n := startWith(t, "--tls-client-ca", writeCertificate(t, ca[0]), "--tls-client-crl", file)
	n.MustQuery("CREATE USER ann")
	n.MustQuery("ALTER SYSTEM SET polyreme.hba = E'hostssl all ann all cert\\nhostssl all all all scram-sha-256'")
	with := func(file string) string { return n.DSNAs("ann", "postgres") + "&sslcert=" + file + "&sslkey=" + file }
	one, two := with(writeCertificate(t, first)), with(writeCertificate(t, second))
	psql(t, one, "SELECT client_serial FROM pg_stat_ssl WHERE pid = pg_backend_pid()", first.Leaf.SerialNumber.String())
	revoke(first.Leaf.SerialNumber)
	psql(t, one, who, "certificate is revoked")
	must(0, os.WriteFile(file, []byte("junk"), 0o600)) // The last list stays in force.
	psql(t, one, who, "certificate is revoked")
	psql(t, two, who, "in as ann")
	psql(t, n.DSN(), "ALTER SYSTEM SET polyreme.revoked_certificates = '1F'", "not the serial number")
	n.MustQuery("ALTER SYSTEM SET polyreme.revoked_certificates = '1, " + second.Leaf.SerialNumber.String() + "'")
	psql(t, two, who, "certificate is revoked")
}
