package analyze

import (
	"slices"

	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
)

// A LATERAL sub-query that only joins, filters and computes is merged into the
// query around it (PostgreSQL's pull_up_subqueries): its tables become tables of
// the outer FROM, its condition part of the join's, its columns expressions.

// pulledUp is a LATERAL sub-query on its way into the query around it: the
// condition has yet to find its place.
type pulledUp struct {
	item tree.FromItem
	cond tree.Expr
}

func (*pulledUp) FromItem() {}

// pullUp merges the sub-query of r into the scope s, or answers ok = false.
func pullUp(s *Scope, r *tree.Entry) (p *pulledUp, it Item, ok bool) {
	q := r.Query
	if !tree.Simple(q) || tree.FromReads(q, &s.Level) || s.apart || s.nullable && !tree.OnlyColumns(q) {
		return nil, Item{}, false
	}
	// A constant, or a column of a query further out, would not tell which query an aggregate of it belongs to. Grouping sets change
	// a sub-query for all its uses.
	if slices.ContainsFunc(q.Targets, func(t tree.Target) bool {
		return !tree.ReadsOwner(t.X, q.Level) && !tree.ReadsOwner(t.X, &s.Level) || tree.HasQuery(t.X)
	}) {
		return nil, Item{}, false
	}
	item := q.From[0]
	for _, next := range q.From[1:] {
		item = &tree.Join{Kind: ast.JoinInner, Left: item, Right: next}
	}
	tree.Adopt(item, &s.Level)
	it = Item{name: r.Alias, from: item, hasCols: true, hasRel: true}
	targets := q.Visible()
	for i := range targets {
		it.cols = append(it.cols, itemColumn{r.Columns[i].Name, targets[i].X})
	}
	return &pulledUp{item, q.Where}, it, true
}
