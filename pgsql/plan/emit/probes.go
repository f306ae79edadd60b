package emit

import (
	"cmp"
	"fmt"
	"slices"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/plan/tree"
)

// This SQLite is built without counters for the steps of a plan, so under EXPLAIN ANALYZE conditions that are always true count.
// It tests each in the loop of the last table that it reads: in their order, but those with a correlated sub-query last.

func (e *emitter) probe(function string, r *tree.Entry, event builtin.Event, at tree.Expr) {
	e.expand(fmt.Sprintf("likelihood((%s(%d, %d, $1)), 1.0)", function, r.ID, event), []tree.Expr{at}, 0, false, false)
}

// probedWhere writes WHERE of a query that has a FROM.
func (e *emitter) probedWhere(q *tree.Query) {
	leaves := tree.Leaves(q.From...)
	each := func(function string, event builtin.Event) {
		for _, r := range leaves {
			if at := rowOf(r); at != nil {
				e.s(" AND ")
				e.probe(function, r, event, at)
			}
		}
	}
	e.s(" WHERE ")
	e.probe("pg_probe_start", leaves[0], builtin.Started, cmp.Or[tree.Expr](tree.Outside(q), &tree.Const{}))
	if each("pg_probe", builtin.Visited); q.Where != nil {
		e.s(" AND ")
		e.conjunction(q.Where, q.From...)
	}
	each("SELECT pg_probe", builtin.Passed)
}

// Probed tells whether the rows of an entry are counted.
func Probed(r *tree.Entry) bool { return rowOf(r) != nil }

// rowOf is something that SQLite has for each row of an entry, nil where that has no loop of its own.
func rowOf(r *tree.Entry) tree.Expr {
	switch {
	case r.Owner != nil && r.Owner.Query != nil && (r == r.Owner.Query.Sets || slices.ContainsFunc(r.Owner.Query.From, func(item tree.FromItem) bool { return nested(item, r) })):
		return nil
	case r.Plain() || r.Hashed():
		return &tree.Template{SQL: fmt.Sprintf("r%d.rowid", r.ID)}
	case r.Merged() || r.Family != nil || r.Lateral && r.Query != nil && tree.Inlined(r):
		return nil
	}
	return anchorIn(r)
}

// nested tells whether an entry is in a join in parentheses, which has run before WHERE sees its rows.
func nested(item tree.FromItem, r *tree.Entry) bool {
	j, ok := item.(*tree.Join)
	if !ok {
		return false
	}
	right := tree.Leaves(j.Right)
	return len(right) > 1 && slices.Contains(right, r) || nested(j.Left, r)
}

// probedHaving follows HAVING, or stands for it.
func (e *emitter) probedHaving(q *tree.Query) {
	if q.Having == nil {
		e.s(" HAVING 1")
	}
	e.s(" AND ")
	e.probe("pg_probe", tree.Leaves(q.From...)[0], builtin.Grouped, &tree.Template{SQL: "count(*)"})
}
