package backup

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"polyreme/integration/harness"
	"polyreme/internal/golden"
	"polyreme/node"
)

// releaseKey encrypts the archives in testdata, and nothing else.
const releaseKey = "POLYREME_ARCHIVE_KEY=AGE-SECRET-KEY-1GKMFMZGSSKS6FPPNJKR7NTS6ZXXTH7VEUW625M6FNLG7MD0M0RYQ5HCTP6"

// TestArchivesOfReleases: what each release has written is verified and restored. -rewrite writes that of this one,
// which must not be done once it is released.
func TestArchivesOfReleases(t *testing.T) {
	t.Parallel()
	own := must(filepath.Abs(filepath.Join("testdata", node.Version)))
	if golden.Rewriting() {
		writeRelease(program{t, []string{releaseKey}}, own)
	}
	if _, err := os.Stat(own); err != nil {
		t.Fatalf("%v: write it with -rewrite", err)
	}
	for _, location := range must(filepath.Glob("testdata/*")) {
		t.Run(filepath.Base(location), func(t *testing.T) {
			p := program{t, []string{releaseKey}}
			if out := p.run("backup", "verify", "--from", location); !strings.Contains(out, "gives the same rows") {
				t.Error(out)
			}
			if out := p.run("backup", "log", "--from", location, "--within", "1h"); !strings.Contains(out, "DELETE public.item: 100 rows") {
				t.Error(out)
			}
			const summary = "SELECT (count(*), sum(price), max(name), (SELECT tableowner FROM pg_tables WHERE tablename = 'item')) FROM item"
			expect(t, p.restored(location, "--point", "filled"), "shop", summary, `(300,45150.00,"item 99",ann)`)
			expect(t, p.restored(location), "shop", summary, `(201,40201.00,"new one",ann)`)
		})
	}
}

// writeRelease makes an archive with a full state, an incremental one, and log after each.
func writeRelease(p program, location string) {
	t, n := p.t, harness.NewNode(p.t, "n1")
	if err := os.RemoveAll(location); err != nil {
		t.Fatal(err)
	}
	n.Env = p.env
	n.Start()
	n.WaitReady()
	n.MustQuery("CREATE DATABASE shop")
	p.archiveTo(n, location)
	first := statusOf(n).State
	n.MustQuery("CREATE ROLE ann")
	in(t, n, "shop", `CREATE TABLE item(id serial PRIMARY KEY, name text UNIQUE, price numeric(8, 2), tags text[]); ALTER TABLE item OWNER TO ann;
		CREATE INDEX ON item USING gin(tags); INSERT INTO item(name, price, tags) SELECT 'item ' || g, g, ARRAY['t' || g % 7] FROM generate_series(1, 300) g`)
	n.MustQuery("SELECT pg_create_restore_point('filled')")
	in(t, n, "shop", "DELETE FROM item WHERE id <= 100")
	n.MustQuery("ALTER SYSTEM SET polyreme.archive_state_interval = 1")
	eventually(t, "a second state", func() bool { return statusOf(n).State.Index > first.Index })
	n.MustQuery("ALTER SYSTEM RESET polyreme.archive_state_interval")
	in(t, n, "shop", "UPDATE item SET price = price + 100 WHERE id = 101")
	in(t, n, "shop", "INSERT INTO item(name, price) VALUES ('new one', 1)")
	n.Stop()
}
