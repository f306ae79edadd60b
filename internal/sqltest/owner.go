package sqltest

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// Owner is a role that is no superuser, and the name of its database. Transcripts and programs run as it, too.
// The name is as long as "postgres", so that psql's tables keep their widths.
const Owner = "resident"

// CreateOwner are the statements that make both.
var CreateOwner = []string{"CREATE USER " + Owner, "CREATE DATABASE " + Owner + " OWNER " + Owner}

// AsPostgres turns what was printed for Owner into what is expected for the superuser.
func AsPostgres(printed string) string { return strings.ReplaceAll(printed, Owner, "postgres") }

// NeedsSuperuser tells whether a script is listed in superuser.list beside it: PostgreSQL itself answers Owner otherwise.
func NeedsSuperuser(t testing.TB, script string) bool {
	t.Helper()
	list, err := os.ReadFile(filepath.Join(filepath.Dir(script), "superuser.list"))
	if err != nil {
		t.Fatal(err)
	}
	return slices.Contains(strings.Split(string(list), "\n"), strings.TrimSuffix(filepath.Base(script), ".sql"))
}
