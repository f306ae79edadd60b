package optimize

import (
	"slices"

	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan/emit"
	"polyreme/pgsql/plan/tree"
)

// chooseSemiJoins writes each [NOT] EXISTS and IN of WHERE as the cheaper of the two. SQLite asks EXISTS for each row of the query. Of IN it
// gathers all values first, and may begin with them.
func (o optimizer) chooseSemiJoins(q *tree.Query) (changed bool) {
	conjuncts := tree.Conjuncts(q.Where)
	for i, x := range conjuncts {
		not, negated := x.(*tree.Bool)
		if negated = negated && not.Kind == tree.Not; negated {
			x = not.Args[0]
		}
		link, ok := x.(*tree.SubLink)
		if !ok || link.Not || negated && link.Kind != ast.ExistsSubLink || !o.analyzedJoin(link.Query) {
			continue
		}
		in, exists := link, link
		if link.Kind == ast.ExistsSubLink {
			in = emit.Membership(link)
		} else {
			exists = existence(link)
		}
		if in == nil || exists == nil || !standsAlone(in.Query) {
			continue
		}
		other := in
		switch gathering, asking := o.semiJoinCosts(q, in, exists); {
		case link == in && 2*asking < gathering: // the estimate of a LIMIT may be wrong by much
			other = exists
		case link == in || gathering >= asking:
			continue
		}
		*link.Query, other.Query = *other.Query, link.Query // its entries know it by its address
		if *link, changed = *other, true; negated {
			conjuncts[i] = notTrue(link)
			q.Where = allOf(conjuncts)
		}
	}
	return changed
}

// analyzedJoin tells whether a query is over an inner join of tables whose costs are known.
func (o optimizer) analyzedJoin(q *tree.Query) bool {
	leaves := tree.Leaves(q.From...)
	return len(leaves) > 0 && len(leaves) <= joinedMax && !slices.ContainsFunc(joins(q.From...), isOuter) &&
		!slices.ContainsFunc(leaves, func(r *tree.Entry) bool { return !o.analyzed(r) || special(r) })
}

// existence returns the EXISTS that an IN amounts to, but for false in place of NULL; nil where there is none.
func existence(in *tree.SubLink) *tree.SubLink {
	if in.Kind != ast.AnySubLink || !tree.Simple(in.Query) {
		return nil
	}
	rows := *in.Query
	rows.Targets = nil
	for i, op := range in.Ops {
		column, plain := in.Compared[i].(*tree.SubVar)
		if !plain || !tree.NativeOp(op, "=") || varOf(in.Tests[i]) == nil || varOf(in.Query.Output(column.Col).X) == nil {
			return nil
		}
		rows.Where = tree.Both(rows.Where, &tree.Op{Base: tree.TypedBool(-1), Op: op, Args: []tree.Expr{in.Tests[i], in.Query.Output(column.Col).X}})
	}
	return &tree.SubLink{Base: in.Base, Kind: ast.ExistsSubLink, Query: &rows}
}

func (o optimizer) semiJoinCosts(q *tree.Query, in, exists *tree.SubLink) (gathering, asking float64) {
	leaves := tree.Leaves(in.Query.From...)
	all, each := NewEstimator(in.Query, o.facts).cheapest(leaves), NewEstimator(exists.Query, o.facts).cheapest(leaves)
	asked := o.Joined(scanned(q.From...))
	if !q.Grouping && !q.HasWindow && (len(q.Order) == 0 || len(leading(varOf(q.Order[0].X))) > 0) { // it ends at its LIMIT
		asked = min(asked, o.wanted(q)*max(o.values(in.Tests[0])/all.rows, 1))
	}
	return all.cost + SortCost*all.rows, asked * each.cost / each.rows // EXISTS ends at its first row
}
