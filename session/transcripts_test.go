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
		t.Fatal("integration/transcript asks PostgreSQL")
	}
	golden.Files(t, "../integration/transcript/testdata/*.sql", func(t *testing.T, name, script string) {
		t.Parallel()
		printed, err := os.ReadFile(name + ".out")
		if err != nil {
			t.Fatal(err)
		}
		file, want := filepath.Base(name)+".sql", sqltest.Undescribed(string(printed), script)
		synctest.Test(t, func(t *testing.T) {
			n := sqltest.Start(t, 2).Nodes[0]
			if sqltest.NeedsLevel18(name) {
				n.Query(sqltest.RaiseLevel)
			}
			golden.Compare(t, file, want, sqltest.Transcript(t, n.Config(), file, script))
		})
		if sqltest.NeedsSuperuser(t, name) || sqltest.NeedsLevel18(name) {
			return
		}
		synctest.Test(t, func(t *testing.T) {
			n := sqltest.Start(t, 1).Nodes[0]
			for _, sql := range sqltest.CreateOwner {
				n.Query(sql)
			}
			config := n.Config()
			config.User, config.Database = sqltest.Owner, sqltest.Owner
			golden.Compare(t, file+" as "+sqltest.Owner, want, sqltest.AsPostgres(sqltest.Transcript(t, config, file, script)))
		})
	})
}
