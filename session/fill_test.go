package session_test

import (
	"testing"

	"polyreme/internal/sqltest"
)

// The rows of CREATE TABLE AS wait in a spool, which has to end with the statement.
func TestFailedFillKeepsNoMemory(t *testing.T) {
	conn := sqltest.Start(t, 1).Nodes[0].Connect()
	must(t, conn, "SET temp_file_limit = '1MB'")
	sqltest.Expect(t, conn, "CREATE TABLE t AS SELECT repeat('x', 900) || generate_series(1, 20000)", "ERROR 53400")
	sqltest.Expect(t, conn, "SELECT sum(held_bytes) FROM polyreme_memory()", "0")
}
