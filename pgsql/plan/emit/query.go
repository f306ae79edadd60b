package emit

import (
	"strings"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/plan/tree"
)

// Query writes the query of a constraint. It has nothing but tables in FROM, and
// no clauses but WHERE, ORDER BY and LIMIT. The executor runs all other queries.
func Query(c *tree.Common, q *tree.Query) string {
	e := newEmitter(c)
	e.query(q)
	return e.text()
}

// Row is the query for some values of the rows of a table that a condition finds.
func Row(c *tree.Common, r *tree.Entry, where tree.Expr, values ...tree.Expr) string {
	q := &tree.Query{From: []tree.FromItem{&tree.FromEntry{Entry: r}}, Where: where}
	for _, x := range values {
		q.Targets = append(q.Targets, tree.Target{X: x})
	}
	return Query(c, q)
}

func (e *emitter) query(q *tree.Query) {
	defer func(tests bool) { e.tests = tests }(e.tests)
	e.tests = false
	e.s("SELECT ")
	for i, t := range q.Visible() {
		e.comma(i)
		e.expr(t.X)
	}
	for i, r := range tree.Leaves(q.From...) {
		e.s(either(i == 0, " FROM ", ", "))
		e.table(r)
	}
	if q.Where != nil {
		e.s(" WHERE ")
		e.conjunction(q.Where)
	}
	for i := range q.Order {
		k := &q.Order[i]
		e.s(either(i == 0, " ORDER BY ", ", "))
		e.expr(k.X)
		e.collate(k.X)
		e.s(either(k.Desc, " DESC", ""))
	}
	if q.Limit != nil {
		e.s(" LIMIT ")
		e.expr(q.Limit)
	}
}

func either(first bool, a, b string) string {
	if first {
		return a
	}
	return b
}

// table writes a table with its alias.
func (w *writer) table(r *tree.Entry) {
	w.name(r.Relation.Physical)
	w.s(" AS ")
	w.alias(r)
}

// HasKey is SQL for whether a table has a row with some values in columns. A partitioned one is
// followed by its descendants. Each value may end in a COLLATE.
func HasKey(tables []*catalog.Relation, nums []int16, values []string, match catalog.KeyMatch) string {
	exists := func(table *catalog.Relation) string {
		same := make([]string, len(nums))
		for i, num := range table.Renumber(tables[0], nums) {
			same[i] = match.Operand(i, table.ColumnByNum(num).Physical) + " = " + match.Operand(i, values[i])
		}
		return "EXISTS (SELECT 1 FROM " + table.Physical + " WHERE " + strings.Join(same, " AND ") + ")"
	}
	if tables[0].Key == nil {
		return exists(tables[0])
	}
	var sql strings.Builder
	for _, table := range tables {
		sql.WriteString(" WHEN " + exists(table) + " THEN 1")
	}
	return "CASE" + sql.String() + " ELSE 0 END"
}
