package session_test

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
	"testing/synctest"

	"polyreme/internal/golden"
	"polyreme/internal/sqltest"
)

// byOwner are run by a role without attributes, in a database of its own.
var byOwner = []string{"advisory", "settings_in_blocks", "xml", "plpgsql_functions"}

// TestTranscripts runs the scripts of integration/transcript on a node in this process; a second one
// must get the same results from the log.
func TestTranscripts(t *testing.T) {
	if golden.Oracle() != "" {
		t.Fatal("integration/transcript asks PostgreSQL")
	}
	golden.Files(t, "../integration/transcript/testdata/*.sql", func(t *testing.T, name, script string) {
		t.Parallel()
		want, err := os.ReadFile(name + ".out")
		if err != nil {
			t.Fatal(err)
		}
		synctest.Test(t, func(t *testing.T) {
			file := filepath.Base(name) + ".sql"
			n := sqltest.Start(t, 2).Nodes[0]
			config := n.Config()
			if slices.Contains(byOwner, filepath.Base(name)) {
				n.Query("CREATE USER app")
				n.Query("CREATE DATABASE app OWNER app")
				config.User, config.Database = "app", "app"
			}
			got := sqltest.Transcript(t, config, file, script)
			golden.Compare(t, file, sqltest.Undescribed(string(want), script), got)
		})
	})
}
