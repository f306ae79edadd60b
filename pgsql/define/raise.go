package define

import (
	"strings"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// RaiseIf is a statement that fails with the error where the query finds a row.
// detail is SQL over the query's columns, "" for none.
func RaiseIf(e *pgerr.Error, detail, query string) string {
	if detail == "" {
		detail = "NULL"
	}
	args := []string{sqliteText(e.Code), sqliteText(e.Message), detail}
	for _, field := range [...]string{e.Schema, e.Table, e.Column, e.Constraint} {
		args = append(args, sqliteText(field))
	}
	return "SELECT pg_raise(" + strings.Join(args, ", ") + ") FROM (" + query + " LIMIT 1)"
}

// KeyDetail is SQL for "Key (a)=(1) " and what is said of it, over the physical
// names of the columns.
func KeyDetail(columns []*catalog.Column, says string) string {
	var names, values []string
	for _, c := range columns {
		names = append(names, c.Name)
		sql, _ := builtin.CastSQL(c.Type, types.TextOID, -1, true, c.Physical)
		if c.Type == types.BoolOID {
			sql = "(CASE " + c.Physical + " WHEN 1 THEN 't' WHEN 0 THEN 'f' END)"
		}
		values = append(values, "ifnull("+sql+", 'null')")
	}
	return sqliteText("Key ("+strings.Join(names, ", ")+")=(") + " || " + strings.Join(values, " || ', ' || ") +
		" || " + sqliteText(") "+says)
}

func sqliteText(s string) string { return "'" + strings.ReplaceAll(s, "'", "''") + "'" }
