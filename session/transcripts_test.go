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
// must get the same results from the log. Each script also runs as an ordinary role, and with little memory unless it has thousands of rows.
func TestTranscripts(t *testing.T) {
	if golden.Oracle() != "" {
		t.Fatal("integration/transcript asks PostgreSQL")
	}
	owned := sqltest.Prepare(t, sqltest.CreateOwner...)
	golden.Files(t, "../integration/transcript/testdata/*.sql", func(t *testing.T, name, script string) {
		t.Parallel()
		printed, err := os.ReadFile(name + ".out")
		if err != nil {
			t.Fatal(err)
		}
		file, want := filepath.Base(name)+".sql", sqltest.Undescribed(string(printed), script)
		run := func(t *testing.T, nodes int, options sqltest.Options) {
			synctest.Test(t, func(t *testing.T) {
				n := sqltest.StartWith(t, nodes, options).Nodes[0]
				if sqltest.NeedsLevel18(name) {
					n.Query(sqltest.RaiseLevel)
				}
				golden.Compare(t, file, want, sqltest.Transcript(t, n.Config(), file, script))
			})
		}
		t.Run("roomy", func(t *testing.T) { run(t, 2, sqltest.Options{}) })
		if !makesManyRows.MatchString(script) {
			t.Run("cramped", func(t *testing.T) { run(t, 1, sqltest.Options{Cramped: true}) })
		}
		if sqltest.NeedsSuperuser(t, name) || sqltest.NeedsLevel18(name) {
			return
		}
		t.Run("owner", func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				config := sqltest.StartWith(t, 1, sqltest.Options{Data: owned}).Nodes[0].Config()
				config.User, config.Database = sqltest.Owner, sqltest.Owner
				golden.Compare(t, file+" as "+sqltest.Owner, want, sqltest.AsPostgres(sqltest.Transcript(t, config, file, script)))
			})
		})
	})
}
