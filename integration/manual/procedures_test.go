package manual

import (
	"fmt"
	"strings"
	"testing"

	"polyreme/integration/harness"
)

const (
	waitForAll = "polyreme cluster wait --config /etc/polyreme/polyreme.conf --voters 3"
	roll       = "polyreme cluster restart --config /etc/polyreme/polyreme.conf --command "
	wipe       = "find /var/lib/polyreme -mindepth 1 -delete"
)

// operator takes one cluster through the manual. Each method is a chapter, and leaves three sound nodes.
type operator struct {
	*site
	n1, n2, n3 *machine
	rows       int // of the table t
}

// TestProcedures installs the package on three machines, and follows every example of the operator's pages on them.
func TestProcedures(t *testing.T) {
	t.Parallel()
	s := newSite(t, "install.md", "operations.md", "security.md", "monitoring.md", "connecting.md", "kubernetes.md", "encryption.md")
	o := &operator{site: s, n1: s.machines[0], n2: s.machines[1], n3: s.machines[2]}
	for _, chapter := range []func(){
		o.install, o.watch, o.restart, o.startAfterStop, o.loseOne, o.loseMajority, o.skipEntry, o.loseAll, o.admitClients, o.rotate,
		o.encrypt, o.balance, o.place,
	} {
		chapter()
		o.checkCluster()
	}
	o.checkAllRun()
}

func (o *operator) checkAllRun() {
	for _, e := range o.examples {
		o.t.Errorf("this example of %s was not run:\n%s", e.place, e.commands)
	}
}

// checkCluster makes sure that there are three voters with all rows, and adds a row.
func (o *operator) checkCluster() {
	o.t.Helper()
	o.n1.mustRun(waitForAll)
	o.n2.query("INSERT INTO t VALUES (1)")
	o.rows++
	if got, want := o.n3.query("SELECT count(*), (SELECT count(*) FROM polyreme_nodes) FROM t"), fmt.Sprint(o.rows, "|3"); got != want {
		o.t.Fatalf("the rows and the nodes are %s, want %s", got, want)
	}
}

func (o *operator) expect(text, want string) {
	o.t.Helper()
	if !strings.Contains(text, want) {
		o.t.Fatalf("%q is missing in:\n%s", want, text)
	}
}

// expectFailure runs commands that must fail, and say something.
func (o *operator) expectFailure(m *machine, commands, want string) {
	o.t.Helper()
	out, err := m.run(commands)
	if o.expect(out, want); err == nil {
		o.t.Fatalf("%s has succeeded", commands)
	}
}

func (o *operator) install() {
	o.take("THE_TOKEN", `(\S+)`, o.follow("install.md#three-machines"))
	o.follow("install.md#three-machines")
	o.follow("install.md#three-machines")
	o.n1.query("CREATE TABLE t (n int)")
}

func (o *operator) watch() {
	o.expect(o.follow("operations.md#first-look"), "format in force")
	o.follow("monitoring.md#polyreme-doctor")
	o.follow("monitoring.md#health-checks")
	o.follow("security.md#your-own-certificates")
	harness.Await(o.t, "the reload is logged", func() bool { return strings.Contains(readFile(o.n1.journal()), "certificates reloaded") })
}

func (o *operator) restart() {
	o.follow("operations.md#restart-all-nodes")
	pids := func() [3]int {
		return [3]int{o.n1.service.process.Process.Pid, o.n2.service.process.Process.Pid, o.n3.service.process.Process.Pid}
	}
	before := pids()
	o.expect(o.follow("operations.md#restart-all-nodes"), "(leader)\n3 nodes are restarted")
	if after := pids(); after[0] == before[0] || after[1] == before[1] || after[2] == before[2] {
		o.t.Errorf("the processes were %v, and are %v", before, after)
	}
	o.expectFailure(o.n1, roll+"false", "no further node is restarted")
	o.expectFailure(o.n1, roll+"true --timeout 2s", "has not restarted: check the command")
	o.follow("operations.md#where-the-leader-is")
	o.expect(o.n1.query("SELECT name FROM polyreme_nodes WHERE role = 'leader'"), "n2")
	o.follow("operations.md#where-the-leader-is")
}

// startAfterStop also starts one node alone. That is not ready, and still knows the names of the others.
func (o *operator) startAfterStop() {
	o.follow("operations.md#stop-and-start-the-whole-cluster")
	o.expect(o.n3.service.told(), "STOPPING=1")
	o.n1.mustRun("systemctl start --no-block polyreme")
	harness.Await(o.t, "the node says what it waits for", func() bool { return strings.Contains(o.n1.service.told(), "STATUS=waiting for a leader") })
	o.expectFailure(o.n1, "polyreme doctor --config /etc/polyreme/polyreme.conf", o.n1.localize("n3 at 10.9.0.3:7432 does not answer"))
	o.expectFailure(o.n1, waitForAll+" --timeout 1s", "gave up waiting")
	if told := o.n1.service.told(); strings.Contains(told, "READY=1") {
		o.t.Errorf("a node without a majority has told systemd: %s", told)
	}
	o.follow("operations.md#stop-and-start-the-whole-cluster")
}

func (o *operator) loseOne() {
	o.n1.mustRun("polyreme cluster transfer-leader --config /etc/polyreme/polyreme.conf --node n1")
	o.n3.service.kill()
	o.expectFailure(o.n1, waitForAll+" --timeout 2s", "2 of 3 voters are ready; n3 does not answer")
	o.expectFailure(o.n1, roll+"false --timeout 2s", "stopped after 0 nodes")
	o.follow("operations.md#a-node-is-down")

	o.n3.service.kill()
	o.expectFailure(o.n3, wipe+"; systemctl start polyreme", "ended before it was ready")
	o.expect(readFile(o.n3.journal()), "polyreme cluster leave")
	o.follow("operations.md#a-node-is-down")
	o.expect(o.n1.query("SELECT voter FROM polyreme_nodes WHERE name = 'n3'"), "t") // A node is not started before it votes.
}

func (o *operator) loseMajority() {
	const place = "operations.md#when-the-majority-is-lost"
	o.n1.query("TABLE t") // The survivor has all rows after that.
	o.n2.service.kill()
	o.n3.service.kill()
	o.take("DIGEST", `--confirm (\w+)`, o.follow(place))
	o.follow(place)
	o.follow(place)
}

// skipEntry puts the databases back to before an entry, as if applying that had ended all nodes.
func (o *operator) skipEntry() {
	const place = "operations.md#a-transaction-crashes-every-node"
	onAll := func(commands string) {
		for _, m := range o.machines {
			m.mustRun(commands)
		}
	}
	onAll("systemctl stop polyreme; mkdir before; cp -R /var/lib/polyreme/db.sqlite* before")
	onAll("systemctl start --no-block polyreme")
	o.n1.mustRun(waitForAll)
	o.n1.query("INSERT INTO t VALUES (666)")
	o.n1.mustRun(waitForAll)
	onAll("systemctl stop polyreme; rm -r /var/lib/polyreme/db.sqlite*; mv before/* /var/lib/polyreme")
	o.take("INDEX", `entry (\d+) \(.*\n.*\n.*INSERT`, o.follow(place))
	o.take("DIGEST", `--confirm (\w+)`, o.follow(place))
	o.follow(place)
}

func (o *operator) loseAll() {
	o.n1.mustRun("polyreme backup create --config /etc/polyreme/polyreme.conf --to /mnt/backup/shop")
	ca := o.n1.mustRun("cat /var/lib/polyreme/tls/ca.crt")
	for _, m := range o.machines {
		m.service.kill()
		m.mustRun(wipe)
	}
	o.follow("operations.md#all-nodes-are-lost")
	o.expect(o.n1.mustRun("cat /var/lib/polyreme/tls/ca.crt"), ca)
}

func (o *operator) admitClients() {
	o.follow("security.md#clients")
	o.expect(o.follow("security.md#clients"), "map=services")
	o.n1.query("ALTER SYSTEM SET polyreme.hba = 'hostssl all all all reject'")
	o.expectFailure(o.n1, "psql -h /run/polyreme -U postgres -c ''", "rejects")
	o.follow("security.md#locked-out")
	o.expectFailure(o.n1, "PGPASSWORD=wrong psql -h /run/polyreme -U postgres -c ''", "password authentication failed")
}

// rotate removes a node, rotates the CA, and adds the node again with a new token.
func (o *operator) rotate() {
	o.follow("operations.md#remove-a-node")
	o.follow("security.md#rotate-the-ca")
	o.follow("security.md#rotate-the-ca")
	o.take("THE_TOKEN", `(\S+)`, o.follow("security.md#tokens"))
	o.n3.mustRun(wipe + "; sed -i 's|^POLYREME_TOKEN=.*|POLYREME_TOKEN=THE_TOKEN|' /etc/polyreme/environment; systemctl start polyreme")
}

// encrypt also starts a node without its key, and after the rotation with the new key alone.
func (o *operator) encrypt() {
	o.follow("encryption.md#encrypt-the-nodes")
	o.follow("encryption.md#where-the-key-comes-from")
	o.follow("encryption.md#rotate-the-master-key")
	o.expectFailure(o.n3, "cp /etc/polyreme/polyreme.conf kept; sed -i /^encryption/d /etc/polyreme/polyreme.conf; systemctl restart polyreme", "ended before it was ready")
	o.expect(readFile(o.n3.journal()), "is encrypted: give its master key")
	o.n3.mustRun("cp kept /etc/polyreme/polyreme.conf; systemctl start polyreme")
}

func (o *operator) place() {
	o.follow("operations.md#zones")
	harness.Await(o.t, "the leader is in its zone", func() bool { return o.n1.query("SELECT name FROM polyreme_nodes WHERE role = 'leader'") == "n3" })
}
