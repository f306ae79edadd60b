package session_test

import (
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"

	"polyreme/internal/golden"
	"polyreme/internal/sqltest"
)

// TestTranscripts runs the scripts of integration/transcript on a node in this process; a second one
// must get the same results from the log.
func TestTranscripts(t *testing.T) {
	if golden.Oracle() != "" {
		t.Skip("integration/transcript asks PostgreSQL")
	}
	golden.Files(t, "../integration/transcript/testdata/*.sql", func(t *testing.T, name, script string) {
		t.Parallel()
		want, err := os.ReadFile(name + ".out")
		if err != nil {
			t.Fatal(err)
		}
		synctest.Test(t, func(t *testing.T) {
			file := filepath.Base(name) + ".sql"
			got := sqltest.Transcript(t, sqltest.Start(t, 2).Nodes[0].Config(), file, script)
			golden.Compare(t, file, sqltest.Undescribed(string(want), script), got)
		})
	})
}
