package harness

import (
	"cmp"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// SuiteVersion is the major version of PostgreSQL whose test suites are run, on databases of that level. PG_VERSION chooses it.
var SuiteVersion = cmp.Or(os.Getenv("PG_VERSION"), "15")

// SuiteDir returns where scripts/pg-regress-sources.sh has put the suites of SuiteVersion.
func SuiteDir(t testing.TB) string {
	t.Helper()
	dir := os.Getenv("POLYREME_PG_REGRESS_DIR")
	if dir == "" {
		cache, err := os.UserCacheDir()
		if err != nil {
			t.Fatal(err)
		}
		dir = filepath.Join(cache, "polyreme", "pg-regress")
	}
	return filepath.Join(dir, strings.TrimPrefix(SuiteVersion, "15"))
}
