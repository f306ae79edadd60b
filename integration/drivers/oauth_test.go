package drivers_test

import (
	"path/filepath"
	"strings"
	"testing"

	"polyreme/integration/harness"
)

// TestOAuthOfLibpq has libpq 18 learn the issuer and the scope from a node, and log in with a token of a mock on loopback.
func TestOAuthOfLibpq(t *testing.T) {
	must := func(name string, args ...string) string {
		t.Helper()
		out, err := harness.Run(t, nil, name, args...)
		if err != nil {
			t.Fatalf("%s: %v\n%s", name, err, out)
		}
		return strings.TrimSpace(out)
	}
	root, client := filepath.Dir(must("../../scripts/postgres-bin.sh", "18")), filepath.Join(t.TempDir(), "oauth")
	must("gcc", "-o", client, "testdata/oauth.c", "-I"+root+"/include", "-L"+root+"/lib", "-Wl,-rpath,"+root+"/lib", "-lpq")

	issuer, n := harness.StartIssuer(t), harness.NewNode(t, "n1")
	n.Args = []string{"--login-ca", issuer.CA, "--bootstrap-expect=1", "--join", n.Peer}
	n.Secure(must(harness.Binary(t), "cluster", "token", "--new-cluster"))
	n.Start()
	n.WaitReady()
	n.MustQuery("CREATE USER ann")
	n.MustQuery(`ALTER SYSTEM SET polyreme.hba = 'hostssl all postgres all scram-sha-256
		hostssl all all all oauth issuer=` + issuer.URL + ` audience=` + harness.Audience + ` scope="openid sql"'`)

	discovery := issuer.URL + "/.well-known/openid-configuration"
	good, expired := issuer.Token(harness.Claims{"sub": "ann", "scope": "sql"}), issuer.Token(harness.Claims{"sub": "ann", "scope": "sql", "exp": 1})
	for _, c := range []struct{ issuer, token, want string }{
		{issuer.URL, good, "asked for openid sql by " + discovery + "\nin as ann"},
		{discovery, good, "in as ann"}, // libpq sends the token with its first message.
		{issuer.URL, expired, `OAuth bearer authentication failed for user "ann"`},
		{issuer.URL + "/other", good, "is incompatible with oauth_issuer"},
	} {
		if got := must(client, n.DSNAs("ann", "postgres")+"&require_auth=oauth&oauth_client_id=test&oauth_issuer="+c.issuer, c.token); !strings.Contains(got, c.want) {
			t.Errorf("with the issuer %s: %s\nwant %s", c.issuer, got, c.want)
		}
	}
}
