package builtin

import (
	"strings"

	"polyreme/pgsql/types"
)

// registerStatements has the session serve the extension pg_stat_statements. What that does not count is 0.
func registerStatements(r *registry) {
	registerCalled(r, 0, "pg_stat_statements_reset(oid,oid,int8)", "pg_stat_statements_info()")
	columns := outColumns(statementsSource)
	r.set("pg_stat_statements(bool)", "$1", columns, listing(statementsSource, columns, func(column string) types.Value {
		switch {
		case strings.HasSuffix(column, "_time"):
			return types.FloatValue(0)
		case column == "wal_bytes":
			return types.TextValue("0")
		}
		return types.IntValue(0)
	}))
}

const statementsSource = "pg_stat_statements_1_10"
