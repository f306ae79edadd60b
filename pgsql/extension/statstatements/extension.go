// Package statstatements is the extension pg_stat_statements: the counts of statements. Sessions keep these, and serve its functions.
package statstatements

import (
	_ "embed"
	"strings"

	// the rows

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/extension"
	"polyreme/pgsql/types"
)

//go:embed 11-pg_stat_statements.txt
var rows string

// Extension is pg_stat_statements.
var Extension = &extension.Extension{
	Name: "pg_stat_statements", Rows: rows, Functions: register,
	Views:      map[string]string{"pg_stat_statements": "true", "pg_stat_statements_info": ""},
	Restricted: []string{"pg_stat_statements_reset"},
}

// Source is the name by which a builtin.Lister is asked for the rows of pg_stat_statements.
const Source = "pg_stat_statements_1_10"

// register has the session serve the functions. What that does not count is 0.
func register(r builtin.Registry) {
	r.BySession("pg_stat_statements_reset(oid,oid,int8)", "pg_stat_statements_info()")
	r.Listed("pg_stat_statements(bool)", "$1", Source, func(column string) types.Value {
		switch {
		case strings.HasSuffix(column, "_time"):
			return types.FloatValue(0)
		case column == "wal_bytes":
			return types.TextValue("0")
		}
		return types.IntValue(0)
	})
}
