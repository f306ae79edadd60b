package session_test

import (
	"strings"
	"testing"
	"testing/synctest"

	"polyreme/internal/sqltest"
)

// Rows for a permanent table that follow rows for a temporary one are committed, also once the block's changes have gone to a file.
func TestRowsBehindTemporaryRowsAreStored(t *testing.T) {
	const many = "INSERT INTO line SELECT n, repeat('x', 1000) FROM generate_series(1, 100) n;"
	for name, temporary := range map[string]string{
		"CREATE TABLE AS": "CREATE TEMP TABLE s AS SELECT 1",
		"SELECT INTO":     "SELECT 1 INTO TEMP s",
		"INSERT":          "CREATE TEMP TABLE s (n int); INSERT INTO s VALUES (1)",
		"WITH":            "CREATE TEMP TABLE s (n int); WITH w AS (INSERT INTO s VALUES (1) RETURNING n) INSERT INTO line SELECT n FROM w WHERE n > 1",
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := sqltest.Start(t, 2)
				conn := c.Nodes[1].Connect()
				sqltest.Expect(t, conn, "CREATE TABLE head (n int); CREATE TABLE line (n int, filler text); SET polyreme.workspace_mem = '1MB'", "")
				sqltest.Expect(t, conn, "BEGIN; "+temporary+"; INSERT INTO head VALUES (1);"+strings.Repeat(many, 5)+"COMMIT", "")
				sqltest.Expect(t, conn, "TABLE s", "1")
				sqltest.Expect(t, c.Nodes[0].Connect(), "SELECT n FROM head UNION ALL SELECT count(*) FROM line", "1 500")
			})
		})
	}
}
