package psql_test

import (
	"os"
	"testing"

	"polyreme/integration/harness"
)

// TestImport has libpq send function calls.
func TestImport(t *testing.T) {
	want, err := os.ReadFile("doc.go")
	if err != nil {
		t.Fatal(err)
	}
	got, err := harness.Run(t, nil, "psql", "-Xq", harness.Start(t, 1).Nodes[0].DSN(), "-c", `\lo_import doc.go`, "-c", `\lo_export :LASTOID /dev/stdout`)
	if err != nil || got != string(want) {
		t.Errorf("%v: %s", err, got)
	}
}
