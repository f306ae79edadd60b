package ddl

import (
	"strconv"
	"strings"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/plan/emit"
	"polyreme/pgsql/plan/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// RaiseIf is a statement that fails with the error where the query finds a row.
// detail is SQL over the query's columns, "" for that of the error.
func RaiseIf(e *pgerr.Error, detail, query string) string {
	return "SELECT " + raiseSQL(e, detail) + " FROM (" + query + " LIMIT 1)"
}

// raiseSQL is an expression that fails with the error.
func raiseSQL(e *pgerr.Error, detail string) string {
	if detail == "" {
		detail = sqliteText(e.Detail)
	}
	args := []string{sqliteText(e.Code), sqliteText(e.Message), detail}
	for _, field := range [...]string{e.Schema, e.Table, e.Column, e.Constraint} {
		args = append(args, sqliteText(field))
	}
	return "pg_raise(" + strings.Join(args, ", ") + ")"
}

func sqliteText(s string) string { return "'" + strings.ReplaceAll(s, "'", "''") + "'" }

// MixedNulls is the detail of a violation of MATCH FULL.
const MixedNulls = "MATCH FULL does not allow mixing of null and nonnull key values."

// keyDetail is SQL for "Key (a)=(1) " and what is said of it, over the physical
// names of the columns.
func keyDetail(columns []*catalog.Column, says string) string {
	var names, values []string
	for _, c := range columns {
		names, values = append(names, c.Name), append(values, valueText(c.Type, c.Physical))
	}
	return "'Key ' || " + keyText(strings.Join(names, ", "), values) + " || " + sqliteText(" "+says)
}

// keyOf returns some columns of a table, and their values where that is called t.
func keyOf(r *catalog.Relation, nums []int16) (columns []*catalog.Column, values []string) {
	for _, num := range nums {
		columns, values = append(columns, r.ColumnByNum(num)), append(values, "t."+r.ColumnByNum(num).Physical)
	}
	return columns, values
}

func keyText(names string, values []string) string {
	return sqliteText("("+names+")=(") + " || " + strings.Join(values, " || ', ' || ") + " || ')'"
}

func valueText(oid types.OID, column string) string {
	sql, _ := builtin.CastSQL(oid, types.TextOID, -1, true, column)
	if oid == types.BoolOID {
		sql = "(CASE " + column + " WHEN 1 THEN 't' WHEN 0 THEN 'f' END)"
	}
	return "ifnull(" + sql + ", 'null')"
}

// raiseConflict is a statement that fails where rows violate an EXCLUDE constraint or a deferrable key.
func (d *Planner) raiseConflict(r *catalog.Relation, i *catalog.Index) string {
	var pair *tree.Query
	d.names.WithoutUse(func() { pair = NewExclusion(d.analyzer, r, i).Pair(nil) })
	var columns, values []string
	for n, t := range pair.Targets {
		columns = append(columns, "m"+strconv.Itoa(n))
		values = append(values, valueText(t.X.Type(), columns[n]))
	}
	printer := catalog.Printer{Catalog: d.names.Catalog, Path: d.names.Options.SearchPath}
	names, half := printer.KeyNames(r, i), len(i.Columns)
	e := pgerr.New(pgerr.ExclusionViolation, "could not create exclusion constraint \"%s\"", i.Name)
	says := "' conflicts with key ' || " + keyText(names, values[half:]) + " || '.'"
	if i.Unique {
		e, says = pgerr.New(pgerr.UniqueViolation, "could not create unique index \"%s\"", i.Name), "' is duplicated.'"
	}
	e.Schema, e.Table, e.Constraint = r.SchemaName, r.Name, i.Name
	return RaiseIf(e, "'Key ' || "+keyText(names, values[:half])+" || "+says,
		"WITH pair("+strings.Join(columns, ", ")+") AS ("+emit.Query(&d.names.Common, pair)+") SELECT * FROM pair")
}
