package emit

import (
	"bytes"
	"slices"
	"strings"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/plan/tree"
)

// dropCollate takes COLLATE out of the comparison that has been written from an offset on, if its left side is a table's column
// which has that collation anyway. SQLite uses no index for an OR with COLLATE anywhere in it, and numeric has one, too.
func (e *emitter) dropCollate(from int, comparison, left tree.Expr) {
	const word = " COLLATE "
	v, ok := tree.WithoutRelabel(left).(*tree.Var)
	if !ok || e.bare != nil || bytes.Count(e.buf[from:], []byte(word)) != 1 || tree.Contains(comparison, mayBringCollate) {
		return
	}
	table := v.Entry.Relation
	c := table.ColumnByNum(v.Entry.Columns[v.Col].Num)
	if c == nil || table.System || slices.ContainsFunc(table.Indexes, func(i *catalog.Index) bool { return strings.Contains(i.Where, " OR ") }) {
		return // a partial index is found by the text of its condition
	}
	var column writer
	column.alias(v.Entry)
	column.s(".")
	column.columnName(v.Entry, v.Col)
	clause := word + e.common.Collations.Catalog.Order(c.Type, c.Collation).Collation(c.Type)
	if bytes.HasPrefix(e.buf[from:], []byte("("+string(column.buf)+clause+" ")) {
		at := from + len("(") + len(column.buf)
		e.buf = slices.Delete(e.buf, at, at+len(clause))
	}
}

// mayBringCollate tells whether SQLite may put an expression with COLLATE in the place of x, which would then win over a column.
func mayBringCollate(x tree.Expr) bool {
	v, ok := x.(*tree.Var)
	return ok && !v.Entry.Plain() || tree.HasQuery(x)
}
