package analyze

import (
	"slices"

	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// groupBy analyzes GROUP BY.
func (c *selection) groupBy(sel *ast.SelectStmt) {
	c.s.hasSets = slices.ContainsFunc(sel.GroupBy, func(e ast.Expr) bool { _, ok := e.(*ast.GroupingSet); return ok })
	for _, e := range sel.GroupBy {
		c.q.GroupItems = append(c.q.GroupItems, c.groupItem(e))
	}
	c.q.HasAgg = c.q.HasAgg || len(c.q.Group) == 0 && len(sel.GroupBy) > 0 // the empty set
}

// groupItem analyzes an item of GROUP BY.
func (c *selection) groupItem(e ast.Expr) tree.GroupItem {
	if g, ok := e.(*ast.GroupingSet); ok {
		item := tree.GroupItem{Set: true, Kind: g.Kind}
		for _, inner := range g.Content {
			item.Items = append(item.Items, c.groupItem(inner))
		}
		if g.Kind == ast.Cube && len(item.Items) > cubeMax {
			c.failf(g.Pos(), pgerr.TooManyColumns, "CUBE is limited to %d elements", cubeMax)
		}
		return item
	}
	row, ok := e.(*ast.RowExpr)
	if !ok || row.Explicit {
		return tree.GroupItem{Keys: []int{c.groupKey(e)}}
	}
	item := tree.GroupItem{}
	for _, f := range row.Args {
		item.Keys = append(item.Keys, c.groupKey(f))
	}
	return item
}

// grouping analyzes GROUPING (…).
func (a *Analyzer) grouping(s *Scope, e *ast.GroupingFunc) tree.Expr {
	if len(e.Args) > 31 {
		a.failf(e.Pos(), pgerr.TooManyArguments, "GROUPING must have fewer than 32 arguments")
	}
	x := &tree.GroupingCall{Base: tree.Typed(types.Int4OID, -1, e.Pos())}
	for _, arg := range e.Args {
		x.Args = append(x.Args, a.expr(s, arg))
	}
	owner := ownerOf(s, x.Args)
	a.placeIn(s, owner, "grouping operations", e.Pos())
	x.Owner, owner.asksSet = &owner.Level, true
	return x
}
