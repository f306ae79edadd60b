package plan_test

import (
	"iter"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"polyreme/internal/golden"
	"polyreme/internal/sqltest"
	"polyreme/pgsql/plan"
)

// TestExec runs the statements of testdata/exec on a node and compares with what
// PostgreSQL 15 answers (package golden).
func TestExec(t *testing.T) { answerCases(t, "testdata/exec/*.txt") }

// TestDDL does the same for statements that change and describe the schema.
func TestDDL(t *testing.T) { answerCases(t, "testdata/ddl/*.txt") }

func answerCases(t *testing.T, files string) {
	golden.Cases(t, files, func(t *testing.T, cases iter.Seq[*golden.Case]) {
		var conn *pgconn.PgConn
		if golden.Oracle() == "" {
			conn = sqltest.Start(t, 1).Nodes[0].Connect()
		} else {
			conn = golden.Connect(t)
		}
		for c := range cases {
			c.Answer(plan.OracleAnswer(t.Context(), conn, c.Question))
		}
	})
}
