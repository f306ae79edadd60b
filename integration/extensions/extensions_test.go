package extensions

import (
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/jackc/pgx/v5/pgconn"

	"polyreme/integration/harness"
)

// debian has the extensions of Debian's PostgreSQL.
const debian = "/usr/share/postgresql/15/extension"

func run(t *testing.T, program string, args ...string) string {
	t.Helper()
	out, err := harness.Run(t, []string{"LC_ALL=C.UTF-8"}, program, args...)
	if err != nil {
		t.Fatalf("%s %s: %v\n%s", program, args, err, out)
	}
	return out
}

// psql returns all that a script prints. An error is shown by its first line.
func psql(t *testing.T, dsn, script string) string {
	t.Helper()
	return run(t, "psql", "-X", "-a", "-v", "VERBOSITY=terse", "-f", script, dsn)
}

// noise differs between any two dumps.
var noise = regexp.MustCompile(`(?m)^(\\(un)?restrict .*|-- Dumped .*)\n`)

func dump(t *testing.T, dsn string, args ...string) string {
	t.Helper()
	return noise.ReplaceAllString(run(t, "pg_dump", append(args, dsn)...), "")
}

func same(t *testing.T, what, want, got string) {
	t.Helper()
	if diff := cmp.Diff(strings.Split(want, "\n"), strings.Split(got, "\n")); diff != "" {
		t.Errorf("%s differs from PostgreSQL's (-):\n%s", what, diff)
	}
}

// restore loads a dump into a new database of a server, and returns the DSN of that.
func restore(t *testing.T, dsn, dump string) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "dump.sql")
	if err := os.WriteFile(file, []byte(dump), 0o600); err != nil {
		t.Fatal(err)
	}
	run(t, "psql", "-X", "-c", "CREATE DATABASE copy", dsn)
	at := strings.LastIndex(dsn, "/postgres")
	dsn = dsn[:at] + "/copy" + dsn[at+len("/postgres"):]
	run(t, "psql", "-X", "-v", "ON_ERROR_STOP=1", "-f", file, dsn)
	return dsn
}

// startWith returns two nodes, of which only the first has a directory of extensions.
func startWith(t *testing.T, dir string) (with, without *harness.Node) {
	c := harness.Prepare(t, 1)
	with = c.Nodes[0]
	with.Args = []string{"--extension-dir", dir}
	with.Start()
	with.WaitReady()
	return with, c.Add()
}

// TestMembers runs a script over the extensions of testdata/files here and on PostgreSQL, and compares the answers and the dumps.
func TestMembers(t *testing.T) {
	root, err := os.MkdirTemp("", "extensions") // PostgreSQL's user must be able to read it.
	if err != nil {
		t.Fatal(err)
	}
	defer os.RemoveAll(root)
	if err := errors.Join(os.Chmod(root, 0o755), os.CopyFS(root+debian, os.DirFS("testdata/files"))); err != nil {
		t.Fatal(err)
	}
	postgres := harness.StartPostgres(t, "15", "extension_destdir = '"+root+"'")
	n, other := startWith(t, root+debian)
	same(t, "the script", psql(t, postgres, "testdata/members.sql"), psql(t, n.DSN(), "testdata/members.sql"))

	other.Stop() // It reads its catalog anew.
	other.Start()
	other.WaitReady()
	want := dump(t, postgres)
	same(t, "the dump of a node without the files", want, dump(t, other.DSN()))
	same(t, "the restored dump", dump(t, restore(t, postgres, want)), dump(t, restore(t, n.DSN(), want)))

	for _, c := range []struct {
		node      *harness.Node
		sql, want string
	}{
		{n, "SELECT string_agg(version, ' ' ORDER BY version) FROM pg_available_extension_versions WHERE name = 'fleet' AND requires = '{citext,units}'", "1.0 1.1 1.2 1.3"},
		{n, "SELECT default_version || installed_version || comment FROM pg_available_extensions WHERE name = 'fleet'", "1.11.2the harbour's boats"},
		{n, "CREATE EXTENSION misspelt", `unrecognized parameter "default_versoin" in file "misspelt.control"`},
		{n, "CREATE EXTENSION absent", `extension "absent" is not available (SQLSTATE 0A000)`},
		{n, "CREATE FUNCTION f(bigint) RETURNS bool LANGUAGE c AS 'cron_unschedule'", "0A000"},
		{n, "ALTER TABLE port.boat DROP rig CASCADE", "cannot drop view port.sloops because extension fleet requires it"},
		{other, "ALTER EXTENSION fleet UPDATE TO '1.3'", `extension "fleet" is not available`},
		{other, "CREATE EXTENSION IF NOT EXISTS fleet; SELECT port.boats()", "2"},
		{other, "DROP TABLE port.boat", "extension fleet requires it"},
		{other, "DROP EXTENSION fleet, units, settled; SELECT count(*) FROM pg_class WHERE relname IN ('boat', 'unit', 'one')", "0"},
	} {
		if got, err := c.node.Query(c.sql); err == nil && got != c.want || err != nil && (len(c.want) < 5 || !strings.Contains(err.Error(), c.want)) {
			t.Errorf("%s: got %q, %v; want %s", c.sql, got, err, c.want)
		}
	}
}

// TestPartman installs pg_partman from Debian's files, and has it keep two partitioned tables.
func TestPartman(t *testing.T) {
	postgres := harness.StartPostgres(t, "15")
	n, other := startWith(t, debian)
	want := psql(t, postgres, "testdata/partman.sql")
	if !strings.Contains(want, "ticket_p50") {
		t.Fatalf("run make setup-long:\n%s", want)
	}
	same(t, "the script", want, psql(t, n.DSN(), "testdata/partman.sql"))
	same(t, "the dump", dump(t, postgres), dump(t, other.DSN()))

	n.MustQuery("CREATE EXTENSION pg_cron; INSERT INTO ticket VALUES (55, 0); SELECT cron.schedule('1 second', 'CALL partman.run_maintenance_proc()')")
	harness.Await(t, "a job makes the next partition", func() bool { return other.MustQuery("SELECT to_regclass('ticket_p60') IS NOT NULL") == "t" })
	n.MustQuery("DROP EXTENSION pg_cron")
	restored := restore(t, n.DSN(), dump(t, postgres))
	run(t, "psql", "-X", "-v", "ON_ERROR_STOP=1", "-c", "SELECT partman.run_maintenance()", "-c", "DROP EXTENSION pg_partman", restored)

	if _, err := n.Query("CREATE EXTENSION dblink"); !strings.Contains(detailOf(err), "It is code in C") {
		t.Errorf("an extension with a library: %v", err)
	}
}

func detailOf(err error) string {
	if e, ok := errors.AsType[*pgconn.PgError](err); ok {
		return e.Detail
	}
	return ""
}

// TestCron compares the functions of pg_cron with those of Debian's, and moves the jobs from there to here and back by dumps.
func TestCron(t *testing.T) {
	const library = "shared_preload_libraries = pg_cron"
	postgres, n := harness.StartPostgres(t, "15", library), harness.Start(t, 1).Nodes[0]
	same(t, "the script", psql(t, postgres, "testdata/cron.sql"), psql(t, n.DSN(), "testdata/cron.sql"))

	const jobs = "SELECT jobid, schedule, command, database, username, active, jobname FROM cron.job ORDER BY 1"
	want := run(t, "psql", "-X", "-c", jobs, postgres)
	n.MustQuery("ALTER SYSTEM SET cron.database_name = 'copy'")
	here := restore(t, n.DSN(), dump(t, postgres))
	same(t, "the restored jobs", want, run(t, "psql", "-X", "-c", jobs, here))
	back := restore(t, harness.StartPostgres(t, "15", library, "cron.database_name = 'copy'"), dump(t, here, "--no-privileges"))
	same(t, "the jobs that have gone back", want, run(t, "psql", "-X", "-c", jobs, back))
}
