package manual

import (
	"strings"
	"testing"

	"polyreme/integration/harness"
)

// TestStandby follows the page from one machine to a second, and back.
func TestStandby(t *testing.T) {
	t.Parallel()
	s := newSite(t, "standby.md")
	o := startAlone(s, `archive = /mnt/backup/east\n`)
	o.n2 = s.machines[1]
	o.n2.mustRun(listenOnLoopback)
	has := func(m *machine, rows string) {
		t.Helper()
		harness.Await(t, m.name+" has "+rows+" rows", func() bool {
			out, _ := m.run("psql -qAt -h /run/polyreme -U postgres -c 'SELECT count(*) FROM t'")
			return strings.TrimSpace(out) == rows
		})
	}
	harness.Await(t, "the archive is set", func() bool { return o.n1.query("SHOW polyreme.archive") != "" })
	o.n1.query("CREATE TABLE t AS SELECT 1 AS n")
	o.n1.mustRun("polyreme backup status --config /etc/polyreme/polyreme.conf --wait")
	o.follow("standby.md#start-a-standby")
	has(o.n2, "1")
	o.checkSessionAttributes()

	const archived = "; polyreme backup status --config /etc/polyreme/polyreme.conf --wait; "
	o.n2.mustRun("systemctl stop polyreme")
	o.n1.mustRun("psql -h /run/polyreme -U postgres -c 'INSERT INTO t VALUES (0)'" + archived + "lost=$(ls /mnt/backup/east/log/*)\n" +
		"psql -h /run/polyreme -U postgres -c 'UPDATE t SET n = 2 WHERE n = 0'" + archived + "rm $lost")
	o.n2.mustRun("systemctl start polyreme")
	harness.Await(t, "the standby has looked at its archive", func() bool { return strings.Contains(readFile(o.n2.journal()), "does not follow") })
	o.follow("standby.md#a-gap-in-the-archive")
	o.follow("standby.md#a-gap-in-the-archive")
	has(o.n2, "2")
	o.expectFailure(o.n2, "polyreme promote --config /etc/polyreme/polyreme.conf", "the node runs")

	o.n1.mustRun("polyreme cluster demote --config /etc/polyreme/polyreme.conf; polyreme cluster demote --config /etc/polyreme/polyreme.conf --undo")
	o.n1.query("INSERT INTO t VALUES (3)")
	o.expectFailure(o.n2, "systemctl stop polyreme; polyreme promote --config /etc/polyreme/polyreme.conf", "nothing is promoted")
	o.n2.mustRun("cp -a /var/lib/polyreme trial; polyreme promote --data trial --trial; systemctl start polyreme")
	o.follow("standby.md#a-planned-switch")
	o.expectFailure(o.n1, "psql -h /run/polyreme -U postgres -c 'INSERT INTO t VALUES (0)'", "this cluster is demoted")
	o.n2.query("INSERT INTO t VALUES (4)")
	o.follow("standby.md#the-way-back")
	has(o.n1, "4")

	o.n2.service.kill()
	o.follow("standby.md#when-the-region-is-lost")
	o.n1.query("INSERT INTO t VALUES (5)")
	has(o.n1, "5")
	o.n2.mustRun("systemctl start polyreme")
	harness.Await(t, "the old cluster has stopped its writes", func() bool {
		out, _ := o.n2.run("psql -h /run/polyreme -U postgres -c 'INSERT INTO t VALUES (0)'")
		return strings.Contains(out, "this cluster is demoted")
	})
	o.checkAllRun()
}

// checkSessionAttributes has libpq choose between the cluster of n1 and its standby n2, in either order.
func (o *operator) checkSessionAttributes() {
	for attribute, inRecovery := range map[string]string{"read-write": "f", "primary": "f", "read-only": "t", "standby": "t", "prefer-standby": "t"} {
		for _, hosts := range []string{"10.9.0.1:5432,10.9.0.2:5432", "10.9.0.2:5432,10.9.0.1:5432"} {
			dsn := "postgres://postgres@" + hosts + "/postgres?target_session_attrs=" + attribute
			if got := strings.TrimSpace(o.n1.mustRun("psql -Atc 'SELECT pg_is_in_recovery()' '" + dsn + "'")); got != inRecovery {
				o.t.Errorf("%s: pg_is_in_recovery() is %s", dsn, got)
			}
		}
	}
}
