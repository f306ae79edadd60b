package security

import (
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"polyreme/cluster/trust"
	"polyreme/integration/harness"
)

// psql requires a text in what psql prints for a statement.
func psql(t *testing.T, dsn, sql, want string) {
	t.Helper()
	if out, _ := harness.Run(t, []string{"LC_ALL=C"}, "psql", "-XwAt", dsn, "-c", sql); !strings.Contains(out, want) {
		t.Errorf("%s: %s: got %q, want %q", dsn, sql, out, want)
	}
}

const who = "SELECT 'in as ' || current_user"

func TestTwoApplications(t *testing.T) {
	t.Parallel()
	nodes := harness.StartSecure(t, 3).Nodes
	nodes[0].MustQuery("ALTER SYSTEM SET log_statement = 'all'")
	for _, name := range []string{"shop", "blog"} {
		nodes[0].MustQuery("CREATE USER " + name + " PASSWORD 'swordfish'")
		nodes[1].MustQuery("CREATE DATABASE " + name + " OWNER " + name)
		psql(t, nodes[2].DSNAs(name+":swordfish", name)+"&channel_binding=require", "CREATE TABLE t AS SELECT 1 a", "SELECT 1")
	}
	n := nodes[1]
	psql(t, n.DSNAs("blog:swordfish", "shop"), "TABLE t", "permission denied for table t")
	psql(t, nodes[0].DSNAs("shop:swordfish", "shop"), "REVOKE CONNECT ON DATABASE shop FROM PUBLIC", "REVOKE")
	psql(t, n.DSNAs("blog:swordfish", "shop"), who, "permission denied for database")
	psql(t, n.DSNAs("blog:swordfish", "blog"), "DROP DATABASE shop", "must be owner")
	psql(t, n.DSNAs("blog:swordfish", "blog"), "SET SESSION AUTHORIZATION shop", "permission denied")
	psql(t, n.DSNAs("blog:swordfish", "blog")+"&options=-crole%3Dpostgres", who, "permission denied")
	psql(t, n.DSNAs("blog:swordfish", "blog")+"&options=-csession_replication_role%3Dreplica", who, "permission denied")
	psql(t, n.DSNAs("blog:swordfish", "none"), who, `database "none" does not exist`)
	psql(t, n.DSNAs("blog:swordfish", "blog")+"&sslmode=disable", who, "no encryption")
	psql(t, n.DSNAs("postgres", "postgres"), who, "no password supplied")
	psql(t, n.DSNAs("blog:rosebud", "none"), who, "password authentication failed")
	psql(t, n.DSNAs("nobody:rosebud", "blog"), who, "password authentication failed")
	nodes[0].MustQuery("ALTER ROLE blog VALID UNTIL '2020-01-01'; GRANT pg_monitor TO shop")
	psql(t, n.DSNAs("blog:swordfish", "blog"), who, "password authentication failed")
	for _, c := range []struct {
		who, path string
		allowed   bool
	}{
		{"", "/healthz", true},
		{"", "/metrics", false},
		{"postgres:rosebud", "/status", false},
		{"shop:swordfish", "/metrics", true},
		{"shop:swordfish", "/debug/pprof/", false},
	} {
		if _, code, err := n.GetAs(c.who, c.path); err != nil || (code == http.StatusOK) != c.allowed {
			t.Errorf("%v: %d, %v", c, code, err)
		}
	}
	n.MustQuery("LOAD 'auto_explain'; SET auto_explain.log_min_duration = 0; SELECT FROM pg_am WHERE amname || '' = 'rosebud'")
	psql(t, n.DSNAs("shop:swordfish", "shop"), "DO $$ BEGIN RAISE internal_error; END $$", "internal_error")
	log := nodes[0].Log() + n.Log()
	if !strings.Contains(log, `level=ERROR msg="internal error"`) {
		t.Error("an XX000 is not in the log")
	}
	if strings.Contains(log, "swordfish") || strings.Contains(log, "rosebud") || !strings.Contains(log, "CREATE USER shop") || !strings.Contains(log, "on pg_am") {
		t.Errorf("the log has a password, or lacks a statement:\n%s", log)
	}
}

func TestRules(t *testing.T) {
	t.Parallel()
	n := harness.StartSecure(t, 1).Nodes[0]
	n.MustQuery("CREATE USER ann; CREATE USER bob; CREATE USER cy; CREATE USER plain PASSWORD 'x'; SET password_encryption = md5; CREATE USER old PASSWORD 'x'")
	psql(t, n.DSNAs("old:x", "postgres"), who, "password authentication failed")
	psql(t, n.DSN(), "ALTER SYSTEM SET polyreme.hba = 'host all all all nonsense'", "nonsense")
	n.MustQuery("ALTER SYSTEM SET polyreme.ident = 'staff /^an.$ bob'")
	n.MustQuery(`ALTER SYSTEM SET polyreme.hba = '
hostssl all ann,cy all cert
hostssl all bob all cert map=staff
hostssl all plain all password
host all all 127.0.0.0/8 md5'`)
	psql(t, n.DSN(), "SELECT string_agg(auth_method, ' ') FROM pg_hba_file_rules", "cert cert password md5")
	file := filepath.Join(t.TempDir(), "ann.pem")
	if err := os.WriteFile(file, []byte(n.Command("certificate", "--user", "ann")), 0o600); err != nil {
		t.Fatal(err)
	}
	for user, want := range map[string]string{
		"ann": "in as ann", "bob": "in as bob", "cy": "certificate authentication failed",
		"old:x": "in as old", "old:y": "failed", "plain:x": "in as plain", "plain:y": "failed",
	} {
		psql(t, n.DSNAs(user, "postgres")+"&sslcert="+file+"&sslkey="+file, who, want)
	}
	psql(t, n.DSNAs("ann", "postgres"), who, "requires a valid client certificate")
	// The certificate of another CA is as good as none.
	foreign := writeCertificate(t, must(must(trust.NewAuthority()).Client("ann", time.Hour)))
	for user, want := range map[string]string{"plain:x": "in as plain", "plain:y": "failed", "ann": "requires a valid client certificate"} {
		psql(t, n.DSNAs(user, "postgres")+"&sslcert="+foreign+"&sslkey="+foreign, who, want)
	}
	for _, secret := range []string{"a\u200bb", "\u00ad", "\u1d2c", "\u00aa\u2003"} {
		n.MustQuery("ALTER USER old PASSWORD '" + secret + "'")
		psql(t, n.DSNAs("old:"+url.QueryEscape(secret), "postgres"), who, "in as old")
	}
	old := n.DSN() + "&ssl_max_protocol_version=TLSv1.2"
	psql(t, old, "SELECT version FROM pg_stat_ssl", "TLSv1.2")
	n.MustQuery("ALTER SYSTEM SET ssl_min_protocol_version = 'TLSv1.3'")
	psql(t, old, who, "protocol version")

	n.MustQuery("ALTER SYSTEM SET polyreme.hba = 'host all all all reject'")
	psql(t, n.DSN(), who, "rejects connection")
	n.Stop()
	n.Args = []string{"--trust-local"}
	n.Start()
	n.WaitReady()
	psql(t, n.DSNAs("postgres", "postgres"), who, "in as postgres")
}
