package analyze

import (
	"slices"

	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
)

// A query with several grouping sets reads its rows once for each set. All sets have to see the same rows with the same values, or a
// total would not be the sum of its groups. So where these may vary, a materialized query of WITH computes them first.

// inputVaries tells whether the rows of the query, its keys or the arguments of its aggregates may be others when they are read again.
func (g *spreading) inputVaries() bool {
	varies := tree.VolatileQuery(&tree.Query{From: g.q.From, Where: g.q.Where}) || slices.ContainsFunc(g.q.Group, tree.IsVolatile)
	g.walk(func(x tree.Expr) bool {
		call, ok := x.(*tree.Aggregate)
		varies = varies || ok && call.Owner == g.q.Level && tree.Varies(call)
		return !varies
	})
	return varies
}

// keepInput has all that computed once. The conditions of FILTER come first, because an argument is computed only where they hold.
func (g *spreading) keepInput() {
	q := g.q
	if slices.ContainsFunc(q.Group, tree.IsVolatile) && !tree.GroupsBySet(q) {
		g.lowerKeys(q)
	}
	g.lowerAggregates(lowerFilter)
	rows := g.lowerAggregates(lowerArguments)
	kept := &tree.CTE{
		Name: "grouped rows", ID: g.names.Common.NewCTEID(), Query: rows.Query, Columns: slices.Clone(rows.Columns), Refs: 1, Ref: rows,
		Materialize: ast.MaterializeAlways,
	}
	rows.Kind, rows.CTE, rows.Query, rows.Alias = tree.CTEEntry, kept, nil, kept.Name
	q.CTEs = append(slices.Clip(q.CTEs), kept)
}

// lowerAggregates puts FROM and WHERE into a sub-query, and returns its entry. move has it compute parts of an aggregate, too.
func (g *spreading) lowerAggregates(move func(lowering, *tree.Aggregate)) *tree.Entry {
	q, l := g.q, g.lower(g.q)
	moved := map[*tree.Aggregate]*tree.Aggregate{}
	g.substitute(func(x tree.Expr) tree.Expr {
		call, ok := x.(*tree.Aggregate)
		if !ok || call.Owner != q.Level {
			return nil
		} else if moved[call] == nil {
			moved[call] = call.Copied().(*tree.Aggregate)
			move(l, moved[call])
		}
		return moved[call]
	})
	byColumns := tree.Substitute(l.variable)
	for i, x := range q.Group {
		q.Group[i] = byColumns.In(x)
	}
	byColumns.AfterGrouping(q)
	byColumns.SetCalls(q)
	return l.rows
}

// lowerFilter moves the condition of an aggregate if it varies, or has a sub-query, which lowerArguments could not use on two levels.
// That of a hypothetical-set aggregate also has values of the group, which stay.
func lowerFilter(l lowering, call *tree.Aggregate) {
	call.Filter = tree.Rewrite(call.Filter, func(x tree.Expr) tree.Expr {
		if isDirect(x) || !tree.Varies(x) && !tree.HasQuery(x) {
			return x
		} else if tree.Contains(x, isDirect) {
			return nil
		}
		return l.column(x)
	})
}

// lowerArguments moves the arguments and the sort keys of an aggregate. A key that is an argument, too, stays the same as that.
func lowerArguments(l lowering, call *tree.Aggregate) {
	written := slices.Clone(call.Args)
	column := func(x tree.Expr) tree.Expr {
		if !tree.Varies(x) {
			return x
		} else if call.Filter != nil && !tree.Contains(call.Filter, isDirect) {
			as := tree.Typed(x.Type(), x.Mod(), x.Position())
			x = &tree.Case{Base: as, Whens: []tree.When{{When: call.Filter, Then: x}}, Else: &tree.Const{Base: as}}
		}
		return l.column(x)
	}
	for i, arg := range written {
		call.Args[i] = column(arg)
	}
	for i, k := range call.Order {
		if at := slices.IndexFunc(written, func(arg tree.Expr) bool { return tree.Equal(arg, k.X) }); at >= 0 {
			call.Order[i].X = call.Args[at]
		} else {
			call.Order[i].X = column(k.X)
		}
	}
}
