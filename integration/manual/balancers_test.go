package manual

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"polyreme/integration/harness"
)

// configuration returns the block of connecting.md that has a language.
func configuration(language string) string {
	for _, m := range blocks.FindAllStringSubmatch(readFile(root+"/docs/connecting.md"), -1) {
		if m[2] == language {
			return m[3]
		}
	}
	panic("connecting.md has no block of " + language)
}

// balance runs the manual's HAProxy, and its PgBouncer before that, while one node after the other is down.
func (o *operator) balance() {
	t, m := o.t, o.n1
	dir := must(os.MkdirTemp("", "balancers")) // PgBouncer does not run as root, and its user has to reach the files.
	defer os.RemoveAll(dir)
	must(0, os.Chmod(dir, 0o755))
	m.addrs["5000"], m.addrs["6432"] = harness.FreeAddr(t), harness.FreeAddr(t)
	port := func(m *machine, usual string) string { return strings.TrimPrefix(m.addrs[usual], "127.0.0.1:") }
	o.values["THE_MONITOR_TOKEN"] = strings.TrimSpace(m.mustRun("polyreme cluster token --config /etc/polyreme/polyreme.conf --monitor"))
	checked := regexp.MustCompile(`server (n\d) .*`).ReplaceAllStringFunc(configuration("haproxy"), func(line string) string {
		return line + " port " + port(o.machine(strings.Fields(line)[1]), "8432")
	})
	move := strings.NewReplacer("/etc/haproxy", dir, "/etc/pgbouncer", dir, "port=5000", "port="+port(m, "5000"), "port = 6432", "port = "+port(m, "6432"), "/var/run/postgresql", "")
	for name, text := range map[string]string{
		"haproxy.cfg": checked, "pgbouncer.ini": configuration("ini"), "polyreme-ca.crt": m.mustRun("cat /var/lib/polyreme/tls/ca.crt"), "userlist.txt": `"shop" "THE_PASSWORD"` + "\n",
	} {
		must(0, os.WriteFile(filepath.Join(dir, name), []byte(m.localize(move.Replace(text))), 0o644))
	}
	bouncer := []string{dir + "/pgbouncer.ini"}
	if os.Geteuid() == 0 {
		bouncer = append([]string{"-u", "nobody"}, bouncer...)
	}
	said := harness.Background(t, nil, "/usr/sbin/haproxy", "-f", dir+"/haproxy.cfg")
	harness.Background(t, nil, "/usr/sbin/pgbouncer", bouncer...)
	awaitPort(t, m.addrs["5000"])
	awaitPort(t, m.addrs["6432"])
	for _, down := range o.machines {
		down.mustRun("systemctl stop polyreme")
		harness.Await(t, "HAProxy finds "+down.name+" down", func() bool { return strings.Contains(said(), "nodes/"+down.name+" is DOWN") })
		for _, through := range []string{port(m, "5000"), port(m, "6432")} {
			o.expect(m.mustRun("for i in 1 2 3; do psql -h 127.0.0.1 -p "+through+" -U shop shop -c 'BEGIN; CREATE TABLE b (n int); DROP TABLE b; COMMIT'; done"), "COMMIT")
		}
		down.mustRun("systemctl start polyreme")
		harness.Await(t, "HAProxy finds "+down.name+" up", func() bool { return strings.Contains(said(), "nodes/"+down.name+" is UP") })
		m.mustRun(waitForAll)
	}
}
