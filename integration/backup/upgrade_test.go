package backup

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"polyreme/archive"
	"polyreme/integration/harness"
	"polyreme/raftlog"
)

// An archivingRelease is one that writes archives.
type archivingRelease struct {
	version, commit string
	// takesBareRetention is set if the release stores a retention without a unit, which is seconds and may be meant as days.
	takesBareRetention bool
	// allAtOnce is set if all nodes of the release have to be stopped for the upgrade.
	allAtOnce bool
}

var archivingReleases = []archivingRelease{
	{version: "0.2.0", commit: "ac4a97279785a803daeabd6db466edece3e52b01", takesBareRetention: true, allAtOnce: true},
	{version: "0.3.0", commit: "3d63f76df1b6c29c81de7815948159f2490282ad"},
}

// TestArchivesThroughUpgrades has the binary of a release write a manual backup and a continuous archive. Both are
// restored. Then the cluster is upgraded, and goes on with its archive without a gap, and
// does not let it expire by a retention that lacks its unit.
func TestArchivesThroughUpgrades(t *testing.T) {
	t.Parallel()
	for _, r := range archivingReleases {
		t.Run(r.version, r.archiveThroughUpgrade)
	}
}

func (r archivingRelease) archiveThroughUpgrade(t *testing.T) {
	t.Parallel()
	p, release, dir := program{t: t}, harness.ReleaseBinary(t, r.commit), t.TempDir()
	continuous, manual := filepath.Join(dir, "continuous"), filepath.Join(dir, "manual")
	c := harness.StartProgram(t, release, 3)
	first := c.Nodes[0]
	released := func(args ...string) {
		t.Helper()
		if out, err := harness.Run(t, nil, release, append(args, "--http-addr", first.HTTP)...); err != nil {
			t.Fatalf("polyreme %s of release %s: %v\n%s", strings.Join(args, " "), r.version, err, out)
		}
	}
	first.MustQuery("CREATE DATABASE shop")
	in(t, first, "shop", "CREATE TABLE t(n int PRIMARY KEY); INSERT INTO t VALUES (1)")
	released("backup", "create", "--to", manual)
	first.MustQuery("ALTER SYSTEM SET polyreme.archive_verify_interval = 0")
	if r.takesBareRetention {
		first.MustQuery("ALTER SYSTEM SET polyreme.archive_retention = 7")
	}
	first.MustQuery("ALTER SYSTEM SET polyreme.archive = '" + continuous + "'")
	released("backup", "status", "--wait")
	in(t, first, "shop", "INSERT INTO t VALUES (2)")
	first.MustQuery("SELECT pg_create_restore_point('released')")
	released("backup", "status", "--wait")
	const rows = "SELECT n FROM t ORDER BY n"
	for location, want := range map[string]string{manual: "1", continuous: "1 2"} {
		p.run("backup", "verify", "--from", location)
		back := p.restored(location)
		expect(t, back, "shop", rows, want)
		back.Kill()
	}

	upgrade := func(nodes ...*harness.Node) {
		for _, n := range nodes {
			n.Stop()
		}
		for _, n := range nodes {
			n.Program = ""
			n.Start()
		}
	}
	if r.allAtOnce {
		upgrade(c.Nodes...)
	}
	for i, n := range c.Nodes {
		if !r.allAtOnce {
			upgrade(n)
		}
		n.WaitReady()
		in(t, n, "shop", fmt.Sprintf("INSERT INTO t VALUES (%d)", 3+i))
		p.await(n)
	}
	eventually(t, "a base backup in the newest format", func() bool {
		a := must(archive.Open(t.Context(), continuous, archive.Options{}))
		defer a.Close()
		return must(a.ReadState(t.Context(), *must(a.Head(t.Context())).State)).Format == raftlog.Newest
	})
	in(t, first, "shop", "INSERT INTO t VALUES (6)")
	p.await(first)
	if r.takesBareRetention {
		eventually(t, "a warning of the retention", func() bool {
			return strings.Contains(p.run("backup", "status", "--http-addr", first.HTTP), "archive_retention = 7, which is seconds")
		})
	}
	var o archive.Overview
	if p.decode(&o, "backup", "list", "--from", continuous); len(o.Windows) != 1 {
		t.Errorf("the upgrade has left gaps: %v", o.Windows)
	}
	p.run("backup", "verify", "--from", continuous)
	expect(t, p.restored(continuous), "shop", rows, "1 2 3 4 5 6")
	p.run("restore", "--http-addr", first.HTTP, "--database", "shop", "--as", "earlier", "--point", "released")
	expect(t, first, "earlier", rows, "1 2")
}
