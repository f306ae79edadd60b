package transcript

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"polyreme/integration/harness"
	"polyreme/internal/golden"
	"polyreme/internal/sqltest"
)

func TestTranscripts(t *testing.T) {
	scripts, err := filepath.Glob("testdata/*.sql")
	if err != nil || len(scripts) == 0 {
		t.Fatalf("no scripts: %v", err)
	}
	target := golden.Oracle()
	if target == "" {
		target = harness.Start(t, 1).Nodes[0].DSN()
	}
	oracleIsLater := golden.Oracle() != "" && !strings.HasPrefix(golden.Connect(t).ParameterStatus("server_version"), "15.")
	owner := harness.As(t, target, sqltest.Owner)
	for _, script := range scripts {
		name := strings.TrimSuffix(script, ".sql")
		text, err := os.ReadFile(script)
		if err != nil {
			t.Fatal(err)
		}
		if sqltest.NeedsLevel18(name) {
			continue // TestLevel18 runs it
		} else if golden.Oracle() == "" && !sqltest.Describes(string(text)) {
			continue // package session's tests run it, without psql
		} else if golden.Oracle() != "" && isLater(name) != oracleIsLater {
			continue // the other version of PostgreSQL writes its answers
		}
		t.Run(filepath.Base(name), func(t *testing.T) {
			golden.Transcript(t, name, run(t, "psql", target, script))
			if !golden.Rewriting() && !sqltest.NeedsSuperuser(t, script) {
				t.Run(sqltest.Owner, func(t *testing.T) { golden.Transcript(t, name, sqltest.AsPostgres(run(t, "psql", owner, script))) })
			}
		})
	}
}

// isLater tells whether PostgreSQL 18 writes the answers to a script, and not PostgreSQL 15.
func isLater(script string) bool { return strings.HasPrefix(filepath.Base(script), "18_") }

// run runs a script and returns what psql printed, statements included.
func run(t *testing.T, psql, dsn, script string) string {
	t.Helper()
	out, err := harness.Run(t, []string{"PGOPTIONS=-c timezone=UTC", "PGTZ=UTC", "LC_ALL=C"},
		psql, "-X", "-a", "-q", "-d", dsn, "-f", script)
	if err != nil {
		t.Fatalf("psql: %v\n%s", err, out)
	}
	return sqltest.Comparable(strings.ReplaceAll(out, script, filepath.Base(script)))
}
