package transcript

import (
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"polyreme/integration/harness"
	"polyreme/internal/golden"
)

// dumpNoise is what differs between any two dumps.
var dumpNoise = regexp.MustCompile(`(?m)^(\\(un)?restrict .*|-- Dumped .*)\n`)

// TestDump dumps the schemas of scripts with pg_dump, as PostgreSQL's own were
// dumped, and restores the whole dumps.
func TestDump(t *testing.T) {
	target := golden.Oracle()
	if target == "" {
		target = harness.Start(t, 1).Nodes[0].DSN()
	}
	for _, c := range []struct {
		script, schema string
		more           []string
	}{
		{"18_vector_tables", "vector_tables", []string{"--extension", "*"}},
		{"app_shop", "tr_shop", nil},
		{"functions_in_definitions_describe", "described_definitions", nil},
		{"rules", "ruled", nil},
		{"user_objects", "own", nil},
		{"extension_tables", "ext_tables", []string{"--extension", "*"}},
		{"18_definitions", "later_definitions", nil},
	} {
		if isLater(c.script) && golden.Oracle() != "" {
			continue // pg_dump 15 dumps no later server
		}
		t.Run(c.script, func(t *testing.T) { dumpAndRestore(t, target, c.script, c.schema, c.more) })
	}
}

// TestDumpOfDatabase is the same for what is in no schema: a tablespace, and a whole database.
func TestDumpOfDatabase(t *testing.T) {
	target := golden.Oracle()
	if target == "" {
		target = harness.Start(t, 1).Nodes[0].DSN()
	}
	script, err := os.ReadFile("testdata/database/objects.sql")
	if err != nil {
		t.Fatal(err)
	}
	address, err := url.Parse(target)
	if err != nil {
		t.Fatal(err)
	}
	address.Path = "/dumped"
	psql(t, target, []byte("SET allow_in_place_tablespaces = on; CREATE TABLESPACE dumped LOCATION '' WITH (seq_page_cost = 2);"))
	t.Cleanup(func() { psql(t, target, []byte("DROP TABLESPACE dumped;")) })
	load := func(sql string) string {
		psql(t, target, []byte("CREATE DATABASE dumped;"))
		defer psql(t, target, []byte("DROP DATABASE dumped;"))
		psql(t, address.String(), []byte("\\set ON_ERROR_STOP on\n"+sql))
		return dumpBy(t, "pg_dump", "-d", address.String())
	}
	whole := load(string(script))
	shared := regexp.MustCompile(`pg_tblspc/\d+`).ReplaceAllString(dumpBy(t, "pg_dumpall", "--tablespaces-only", "-d", target), "pg_tblspc/OID")
	golden.Transcript(t, "testdata/database/objects", shared+whole)
	if diff := cmp.Diff(whole, load(whole)); diff != "" {
		t.Errorf("the dump changes when restored:\n%s", diff)
	}
}

func dumpAndRestore(t *testing.T, target, name, schema string, more []string) {
	script, err := os.ReadFile("testdata/" + name + ".sql")
	if err != nil {
		t.Fatal(err)
	}
	script = []byte(strings.ReplaceAll(string(script), "DROP SCHEMA "+schema+" CASCADE;", ""))
	psql(t, target, script)
	t.Cleanup(func() { psql(t, target, []byte("SET client_min_messages = warning; DROP SCHEMA "+schema+" CASCADE;")) })

	if !isLater(name) {
		golden.Transcript(t, "testdata/"+name+"_dump", dump(t, target, schema, append(more, "--schema-only")...))
	}

	whole := dump(t, target, schema, more...)
	psql(t, target, []byte("SET client_min_messages = warning; DROP SCHEMA "+schema+" CASCADE;"))
	psql(t, target, []byte("\\set ON_ERROR_STOP on\n"+whole))
	if diff := cmp.Diff(whole, dump(t, target, schema, more...)); diff != "" {
		t.Errorf("the dump changes when restored:\n%s", diff)
	}
}

func dump(t *testing.T, dsn, schema string, more ...string) string {
	t.Helper()
	return dumpBy(t, "pg_dump", append([]string{"--schema", schema, "-d", dsn}, more...)...)
}

func dumpBy(t *testing.T, program string, args ...string) string {
	t.Helper()
	out, err := harness.Run(t, []string{"LC_ALL=C"}, program, args...)
	if err != nil {
		t.Fatalf("%s: %v\n%s", program, err, out)
	}
	return dumpNoise.ReplaceAllString(out, "")
}

// psql runs a script and fails when psql does.
func psql(t *testing.T, dsn string, script []byte) {
	t.Helper()
	file := filepath.Join(t.TempDir(), "script.sql")
	if err := os.WriteFile(file, script, 0o600); err != nil {
		t.Fatal(err)
	}
	if out, err := harness.Run(t, []string{"LC_ALL=C"}, "psql", "-X", "-q", "-d", dsn, "-f", file); err != nil {
		t.Fatalf("psql: %v\n%s", err, out)
	}
}
