package transcript

import (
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
		{"app_shop", "tr_shop", nil},
		{"functions_in_definitions_describe", "described_definitions", nil},
		{"rules", "ruled", nil},
		{"user_objects", "own", nil},
		{"extension_tables", "ext_tables", []string{"--extension", "*"}},
	} {
		t.Run(c.script, func(t *testing.T) { dumpAndRestore(t, target, c.script, c.schema, c.more) })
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

	golden.Transcript(t, "testdata/"+name+"_dump", dump(t, target, schema, append(more, "--schema-only")...))

	whole := dump(t, target, schema, more...)
	psql(t, target, []byte("SET client_min_messages = warning; DROP SCHEMA "+schema+" CASCADE;"))
	psql(t, target, []byte("\\set ON_ERROR_STOP on\n"+whole))
	if diff := cmp.Diff(whole, dump(t, target, schema, more...)); diff != "" {
		t.Errorf("the dump changes when restored:\n%s", diff)
	}
}

func dump(t *testing.T, dsn, schema string, more ...string) string {
	t.Helper()
	args := append([]string{"--schema", schema, "-d", dsn}, more...)
	out, err := harness.Run(t, []string{"LC_ALL=C"}, "pg_dump", args...)
	if err != nil {
		t.Fatalf("pg_dump: %v\n%s", err, out)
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
