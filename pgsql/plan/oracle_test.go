package plan

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/jackc/pgx/v5/pgconn"

	"polyreme/pgsql/types"
)

// OracleAnswer is for TestExec, which needs a whole node and so is in package plan_test.
var OracleAnswer = oracleAnswer

// oracleAnswer runs one statement with the extended protocol.
func oracleAnswer(ctx context.Context, conn *pgconn.PgConn, sql string) string {
	r := conn.ExecParams(ctx, sql, nil, nil, nil, nil)
	var out strings.Builder
	fields := r.FieldDescriptions()
	for i, f := range fields {
		if i > 0 {
			out.WriteString(" | ")
		}
		name := types.FormatType(types.OID(f.DataTypeOID), f.TypeModifier)
		if name == "???" {
			name = "record" // the row type of a table
		}
		fmt.Fprintf(&out, "%s %s", f.Name, name)
	}
	if len(fields) > 0 {
		out.WriteString("\n")
	}
	for r.NextRow() {
		for i, v := range r.Values() {
			if i > 0 {
				out.WriteString(" | ")
			}
			if v == nil {
				out.WriteString("∅")
				continue
			}
			out.Write(v)
		}
		out.WriteString("\n")
	}
	tag, err := r.Close()
	var pe *pgconn.PgError
	if errors.As(err, &pe) {
		text := fmt.Sprintf("ERROR %s: %s", pe.Code, pe.Message)
		if pe.Position > 0 {
			text += fmt.Sprintf(" at %d", pe.Position)
		}
		return text + "\n"
	}
	if err != nil {
		return err.Error() + "\n"
	}
	return out.String() + tag.String() + "\n"
}
