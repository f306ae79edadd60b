package drivers_test

import (
	"path/filepath"
	"testing"
)

// TestPgvector runs pgvector's client for Go. On PostgreSQL only a superuser may install the extension.
func TestPgvector(t *testing.T) {
	t.Setenv("PGUSER", "postgres")
	addrs, _ := servers(t, "postgres")
	runScript(t, nil, filepath.Join(buildGo(t), "pgvector"), addrs...)
}
