package session_test

import (
	"strings"
	"testing"

	"polyreme/internal/sqltest"
)

// Query builders nest a level for each condition.
func TestDeepStatements(t *testing.T) {
	conn := sqltest.Start(t, 1).Nodes[0].Connect()
	many := func(text string) string { return strings.Repeat(text, 2000) }
	sqltest.Expect(t, conn, "SELECT count(*) FROM generate_series(0, 2) a WHERE "+many("(")+"a = 0"+many(" OR a = 1)"), "2")
	sqltest.Expect(t, conn, "SELECT length(a::text"+many(" || 'x'")+") FROM generate_series(1, 1) a", "2001")
	sqltest.Expect(t, conn, "SELECT count(*) FROM (SELECT 1"+many(" UNION ALL SELECT 1")+") rows", "2001")
}
