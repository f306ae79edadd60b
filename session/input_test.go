package session_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"polyreme/internal/sqltest"
)

// Short texts can stand for gigabytes of digits, or for millions of nodes. The work on them ends with the statement.
func TestLongInputIsCanceled(t *testing.T) {
	conn := sqltest.Start(t, 1).Nodes[0].Connect()
	must(t, conn, "CREATE TABLE t (j jsonb); CREATE VIEW v0 AS SELECT 1 AS a")
	for i := range 10 {
		must(t, conn, fmt.Sprintf("CREATE VIEW v%d AS SELECT a FROM v%d UNION ALL SELECT a FROM v%[2]d", i+1, i))
	}
	must(t, conn, "SET statement_timeout = 50")
	canceled := func(what string, err error) {
		if e, ok := errors.AsType[*pgconn.PgError](err); !ok || e.Code != "57014" {
			t.Errorf("%.40s: %v", what, err)
		}
	}
	numbers := strings.Repeat("1e131000,", 400) + "0"
	for _, sql := range []string{"SELECT '[" + numbers + "]'::jsonb", "SELECT '{" + numbers + "}'::numeric[]", "SELECT " + numbers, strings.Repeat("TABLE v10 UNION ALL ", 200) + "TABLE v0"} {
		_, err := conn.Prepare(t.Context(), "", sql, nil)
		canceled(sql, err)
	}
	canceled("a parameter", conn.ExecParams(t.Context(), "SELECT $1::jsonb IS NULL", [][]byte{[]byte("[" + numbers + "]")}, nil, nil, nil).Read().Err)
	_, err := conn.CopyFrom(t.Context(), strings.NewReader("["+numbers+"]\n"), "COPY t FROM STDIN")
	canceled("COPY", err)
}
