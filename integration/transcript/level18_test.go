//go:build postgres18

package transcript

import (
	"path/filepath"
	"strings"
	"testing"

	"polyreme/integration/harness"
	"polyreme/internal/golden"
	"polyreme/internal/sqltest"
)

// TestLevel18 runs the scripts for a database at level 18 with psql of that version.
func TestLevel18(t *testing.T) {
	scripts, err := filepath.Glob("testdata/18_level_*.sql")
	if err != nil || len(scripts) == 0 {
		t.Fatalf("no scripts: %v", err)
	}
	psql, target := filepath.Join(harness.PostgresBin(t, "18"), "psql"), golden.Oracle()
	if target == "" {
		node := harness.Start(t, 1).Nodes[0]
		node.MustQuery(sqltest.RaiseLevel)
		target = node.DSN()
	}
	for _, script := range scripts {
		name := strings.TrimSuffix(script, ".sql")
		t.Run(filepath.Base(name), func(t *testing.T) { golden.Transcript(t, name, run(t, psql, target, script)) })
	}
}
