package builtin

import (
	"fmt"

	"polyreme/pgsql/types"
)

// InRowSQL is the template for a row that has only an array, and is NULL where that is. SQLite compares an array by its bytes, but
// has a collation for rows, which looks at the elements.
func InRowSQL(array types.OID) string {
	field := types.AppendRecordField(nil, types.RecordField{Type: array, Typmod: -1})
	return fmt.Sprintf("nullif(row_value(x'%02x%x', $1) COLLATE BINARY, row_value(x'%02[1]x%[2]x', NULL))", len(field), field)
}

// FromRowSQL undoes InRowSQL.
const FromRowSQL = "row_field($1, 0)"
