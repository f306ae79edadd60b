package manual

import (
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"polyreme/cluster/trust"
	"polyreme/integration/harness"
)

// directory is an OpenLDAP server on loopback.
type directory struct {
	plain, secure string // its addresses
	ca            []byte
}

func startDirectory(t *testing.T) directory {
	dir, ca := t.TempDir(), must(trust.NewAuthority())
	d := directory{plain: harness.FreeAddr(t), secure: harness.FreeAddr(t)}
	d.ca, _ = ca.Encode()
	entries := "dn: dc=example,dc=org\nobjectClass: domain\ndc: example\n"
	for name, mail := range map[string]string{"polyreme": "none", "ann": "ann", "twin1": "twin", "twin2": "twin"} {
		entries += fmt.Sprintf("\ndn: uid=%s,dc=example,dc=org\nobjectClass: inetOrgPerson\nuid: %[1]s\ncn: x\nsn: x\nmail: %s@example.org\nuserPassword: %[1]s-secret\n", name, mail)
	}
	for name, text := range map[string]string{
		"entries.ldif": entries, "own.pem": string(slices.Concat(trust.PEM(must(ca.Node([]string{"127.0.0.1"}, time.Hour))))),
		"slapd.conf": strings.ReplaceAll(`include /etc/ldap/schema/core.schema
include /etc/ldap/schema/cosine.schema
include /etc/ldap/schema/inetorgperson.schema
modulepath /usr/lib/ldap
moduleload back_mdb
TLSCertificateFile DIR/own.pem
TLSCertificateKeyFile DIR/own.pem
allow bind_anon_dn
database mdb
suffix dc=example,dc=org
directory DIR
access to * by users read by anonymous auth
`, "DIR", dir),
	} {
		must(0, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600))
	}
	if out, err := harness.Run(t, nil, "/usr/sbin/slapadd", "-f", dir+"/slapd.conf", "-l", dir+"/entries.ldif"); err != nil {
		t.Fatalf("slapadd: %v: run scripts/setup.sh --long\n%s", err, out)
	}
	harness.Background(t, nil, "/usr/sbin/slapd", "-d", "0", "-f", dir+"/slapd.conf", "-h", "ldap://"+d.plain+" ldaps://"+d.secure)
	awaitPort(t, d.secure)
	return d
}

func awaitPort(t *testing.T, addr string) {
	t.Helper()
	harness.Await(t, "a server listens at "+addr, func() bool {
		conn, err := net.Dial("tcp", addr)
		return err == nil && conn.Close() == nil
	})
}

const listenOnLoopback = `printf 'sql-addr = 127.0.0.1:5432\npeer-addr = 127.0.0.1:7432\nhttp-addr = 127.0.0.1:8432\n' >> /etc/polyreme/polyreme.conf`

// startAlone makes a cluster of the first machine, which has some further lines in its configuration.
func startAlone(s *site, lines string) *operator {
	o := &operator{site: s, n1: s.machines[0]}
	o.n1.mustRun(listenOnLoopback + `; echo POLYREME_PASSWORD=THE_PASSWORD >> /etc/polyreme/environment
		printf '` + lines + `' >> /etc/polyreme/polyreme.conf
		systemctl start polyreme`)
	return o
}

// TestLogins follows the page with a real directory, and with an issuer of the test's own.
func TestLogins(t *testing.T) {
	t.Parallel()
	s, d, issuer := newSite(t, "logins.md"), startDirectory(t), harness.StartIssuer(t)
	s.servers = []string{"ldap1.example.org", harness.FreeAddr(t), "ldap2.example.org", d.secure, "https://login.example.org", issuer.URL}
	s.values["THE_SEARCH_PASSWORD"], s.values["THE_LDAP_PASSWORD"] = "polyreme-secret", "ann-secret"
	s.values["THE_ACCESS_TOKEN"] = issuer.Token(harness.Claims{"groups": []string{"analysts"}})
	must(0, os.WriteFile(s.machines[0].localize("/etc/polyreme/company-ca.crt"), append(d.ca, readFile(issuer.CA)...), 0o600))
	o := startAlone(s, "")
	o.follow("logins.md#ldap")
	o.checkDirectory(d)
	o.follow("logins.md#openid-connect")
	s.values["THE_EXPIRED_TOKEN"] = issuer.Token(harness.Claims{"groups": []string{"analysts"}, "exp": 1})
	o.follow("logins.md#openid-connect")
	o.follow("logins.md#when-a-provider-is-down")
	o.follow("logins.md#revoke-a-client-certificate")
	o.follow("logins.md#the-audit-log")
	o.checkAllRun()
}

// checkDirectory tries the other options of the method ldap, and its failures.
func (o *operator) checkDirectory(d directory) {
	o.n1.query("CREATE USER twin")
	const bind, search = ` ldapprefix=uid= ldapsuffix=\",dc=example,dc=org\"`, ` ldapbinddn=\"uid=polyreme,dc=example,dc=org\"`
	const base, failed, down = ` ldapbasedn=\"dc=example,dc=org\"`, "LDAP authentication failed", "cannot be asked"
	o.servers = append(o.servers, "PLAIN", d.plain, "NAMED", strings.Replace(d.plain, "127.0.0.1", "localhost", 1))
	for _, c := range []struct{ options, user, password, want string }{
		{"ldapserver=PLAIN" + bind, "ann", "ann-secret", "in as ann"},
		{"ldapserver=PLAIN ldaptls=1" + bind, "ann", "ann-secret", "in as ann"},
		{"ldapserver=NAMED ldaptls=1" + bind, "ann", "ann-secret", down}, // The certificate lacks that name.
		{"ldapserver=PLAIN" + bind, "ann", "wrong", failed},
		{"ldapserver=PLAIN" + bind, "twin1", "twin1-secret", `role "twin1" does not exist`},
		{"ldapserver=ldap1.example.org" + bind, "ann", "ann-secret", down},
		{`ldapurl=\"ldap://PLAIN/dc=example,dc=org?uid?sub\"` + search, "ann", "ann-secret", "in as ann"},
		{"ldapserver=PLAIN" + base + search, "a*", "ann-secret", failed},
		{"ldapserver=PLAIN ldapbindpasswd=wrong" + base + search, "ann", "ann-secret", down},
		{`ldapserver=PLAIN ldapsearchfilter=\"(mail=\$username@example.org)\"` + base + search, "ann", "ann-secret", "in as ann"},
		{`ldapserver=PLAIN ldapsearchfilter=\"(mail=\$username@example.org)\"` + base + search, "twin", "twin1-secret", failed},
	} {
		o.n1.query("ALTER SYSTEM SET polyreme.hba = 'hostssl all postgres all scram-sha-256\nhostssl all all all ldap " + c.options + "'")
		out, _ := o.n1.run(fmt.Sprintf(`PGPASSWORD=%s psql -h /run/polyreme -U '%s' postgres -Atc "SELECT 'in as ' || current_user"`, c.password, c.user))
		if !strings.Contains(out, c.want) || c.want == failed && strings.Contains(out, down) {
			o.t.Errorf("%s with %s: %s; want %s", c.user, c.options, out, c.want)
		}
	}
	// This server takes a name without a password for an anonymous bind. psql would send no empty password.
	o.n1.query("ALTER SYSTEM SET polyreme.hba = 'hostssl all postgres all scram-sha-256\nhostssl all all all ldap ldapserver=PLAIN" + bind + "'")
	config := must(pgconn.ParseConfig("postgres://ann@" + o.n1.addrs["5432"] + "/postgres?sslmode=require"))
	config.Password = ""
	_, err := pgconn.ConnectConfig(o.t.Context(), config)
	o.expect(fmt.Sprint(err), failed)
}
