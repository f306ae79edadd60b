package planner

import (
	"slices"

	"polyreme/pgsql/analyze/typeconv"
	"polyreme/pgsql/builtin"
	"polyreme/pgsql/exec"
	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
)

// bindWhere returns the rows that meet a condition, which may be nil. EXISTS, NOT EXISTS and IN among its parts become joins.
func (p *planner) bindWhere(rows relation, where tree.Expr) relation {
	defer p.enterCondition()()
	return p.bindConditions(rows, tree.Conjuncts(where), nil)
}

// bindCondition returns the parts of a condition, which may be nil.
func (p *planner) bindCondition(x tree.Expr) []*expr.Expr {
	defer p.enterCondition()()
	return expr.Conjuncts(p.bindOrNil(x))
}

func (p *planner) enterCondition() (leave func()) {
	before := p.inCondition
	p.inCondition = true
	return func() { p.inCondition = before }
}

// bindConditions is bindWhere for rows that meet some other conditions already. What a policy or a view guards is tested behind a barrier.
func (p *planner) bindConditions(rows relation, conditions, met []tree.Expr) relation {
	var quals []*expr.Expr
	for i, x := range conditions {
		link, not := subLinkOf(x)
		switch guard, guarded := tree.Guarded(x); {
		case guard != nil && allAmong(tree.Conjuncts(guard), slices.Concat(met, conditions[:i])):
			rows, quals = newFilter(rows, quals), nil
			rows = p.bindConditions(&barrier{above(rows), rows}, tree.Conjuncts(guarded), slices.Concat(met, conditions[:i]))
		case link != nil && link.Kind == ast.ExistsSubLink:
			inner := p.bindExists(link.Query)
			if in := inner.props(); in.volatile || !in.outer.Meets(rows.props().outputs) {
				quals = append(quals, negatedIf(not, p.subquery(exec.Exists, inner, nil, types.BoolOID)))
			} else if not {
				rows = semiJoin(exec.AntiJoin, rows, inner, nil)
			} else {
				rows = semiJoin(exec.SemiJoin, rows, inner, nil)
			}
		case link != nil && link.Kind == ast.AnySubLink && !not && !link.Not:
			if in := p.bindValuesList(link); in != nil {
				quals = append(quals, in)
				break
			}
			left := p.bindAll(link.Tests)
			inner, columns := p.bindInner(link.Query)
			if slices.ContainsFunc(left, (*expr.Expr).Volatile) || !readsOf(left).Meets(rows.props().outputs) || inner.props().volatile && !p.settled(inner.props().outer) {
				quals = append(quals, p.quantified(link, left, inner, columns))
			} else {
				correlated := inner.props().outer.Meets(rows.props().outputs)
				rows = semiJoin(exec.SemiJoin, rows, inner, expr.Conjuncts(p.comparisonWith(link, left, columns)))
				if j, ok := rows.(*join); ok {
					j.correlated = correlated
				}
			}
		default:
			quals = append(quals, expr.Conjuncts(p.bind(x))...)
		}
	}
	return newFilter(rows, quals)
}

func allAmong(some, list []tree.Expr) bool {
	return !slices.ContainsFunc(some, func(x tree.Expr) bool {
		return !slices.ContainsFunc(list, func(y tree.Expr) bool { return x == y || tree.Equal(x, y) })
	})
}

// subLinkOf returns the sub-query that a condition is, or that it is the negation of.
func subLinkOf(x tree.Expr) (link *tree.SubLink, not bool) {
	if b, ok := x.(*tree.Bool); ok && b.Kind == tree.Not {
		link, not = subLinkOf(b.Args[0])
		return link, !not
	}
	link, _ = x.(*tree.SubLink)
	return link, false
}

// semiJoin joins rows with those of a sub-query. The conditions at the top of that which read the rows become those of the join.
func semiJoin(kind exec.JoinKind, rows, inner relation, on []*expr.Expr) relation {
	if f, ok := inner.(*filter); ok && !f.volatile {
		correlated, own := split(f.quals, func(x *expr.Expr) bool { return x.Reads().Meets(rows.props().outputs) })
		inner, on = newFilter(f.input, own), append(correlated, on...)
	}
	return newJoin(kind, rows, inner, on)
}

// bindExists binds the query of EXISTS, without what cannot change whether it has a row.
func (p *planner) bindExists(q *tree.Query) relation {
	if count, constant := tree.ConstInt(tree.WithoutImplicit(q.Limit)); q.Marks == nil && q.Op == ast.SetOpNone && q.Values == nil && q.Sets == nil && !q.Grouping &&
		q.Offset == nil && (q.Limit == nil || constant && count > 0) {
		q = &tree.Query{Level: q.Level, CTEs: q.CTEs, From: q.From, Where: q.Where}
	}
	rows, _ := p.bindInner(q)
	return rows
}

func (p *planner) subquery(kind exec.SubPlanKind, rows relation, value *expr.Expr, result types.OID) *expr.Expr {
	return expr.New(expr.Expr{Kind: expr.Subquery, Type: result, Query: &subquery{p: p, kind: kind, rows: rows, value: value}})
}

func (p *planner) bindSubLink(x *tree.SubLink) *expr.Expr {
	if x.Kind == ast.ExistsSubLink {
		return p.subquery(exec.Exists, p.bindExists(x.Query), nil, x.OID)
	}
	left := p.bindAll(x.Tests)
	rows, columns := p.bindInner(x.Query)
	switch x.Kind {
	case ast.ExprSubLink:
		if x.Query.SingleRow {
			return p.subquery(exec.First, rows, columns[0], x.OID)
		}
		return p.subquery(exec.Only, rows, columns[0], x.OID)
	case ast.ArraySubLink:
		return expr.Node(expr.Coalesce, x.OID, p.arrayOf(rows, columns[0], x.OID), emptyArray(x.OID))
	case ast.RowSubLink:
		return negatedIf(x.Not, p.compareWithRow(x, left, rows, columns))
	}
	return negatedIf(x.Not, p.quantified(x, left, rows, columns))
}

// arrayOf is the array of a column's values, or NULL for no rows.
func (p *planner) arrayOf(rows relation, column *expr.Expr, result types.OID) *expr.Expr {
	name := "array_agg_anynonarray"
	if typeconv.Elem(column.Type) != 0 {
		name = "array_agg_anyarray"
	}
	c := &aggregateCall{AggregateFunction: exec.AggregateFunction{Routine: builtin.AggregateNamed(name)}, result: expr.ColumnAt(p.newSlot(), result), args: []*expr.Expr{column}}
	return p.subquery(exec.First, newGroup(rows, nil, []*aggregateCall{c}), c.result, result)
}

// compareWithRow compares values with the only row of a sub-query. If that runs once, each of its columns is a sub-query of its
// own, so that an index can serve the comparison.
func (p *planner) compareWithRow(x *tree.SubLink, left []*expr.Expr, rows relation, columns []*expr.Expr) *expr.Expr {
	if in := rows.props(); in.volatile || !in.outer.Empty() || slices.ContainsFunc(columns, (*expr.Expr).Costly) || len(p.ctes) > 0 { // a query of WITH has one plan
		return p.shareAll(left, func(left []*expr.Expr) *expr.Expr {
			return p.subquery(exec.Only, rows, p.comparisonWith(x, left, columns), types.BoolOID)
		})
	}
	fields := make([]*expr.Expr, len(x.Tests))
	for i := range fields {
		fields[i] = p.subquery(exec.Only, rows, columns[i], columns[i].Type)
	}
	if x.Equals == nil {
		return p.comparisonWith(x, left, fields)
	}
	return p.shareAll(left, func(left []*expr.Expr) *expr.Expr { return p.comparisonWith(x, left, fields) }) // each is compared twice
}

// comparisonWith binds the comparison of some values with the columns of a sub-query.
func (p *planner) comparisonWith(x *tree.SubLink, left, columns []*expr.Expr) *expr.Expr {
	defer func(outer []*expr.Expr) { p.compared = outer }(p.compared)
	p.compared = columns
	right := p.bindAll(x.Compared)
	tests := make([]*expr.Expr, len(left))
	for i := range tests {
		if x.Ops == nil {
			tests[i] = expr.Compared(left[i], expr.Equal, right[i], p.orderOf(x.Tests[i]))
		} else {
			tests[i] = p.operator(x.Ops[i], types.BoolOID, left[i], right[i])
		}
	}
	switch {
	case len(tests) == 1 || x.OpName == "=" || x.Ops == nil:
		return expr.All(tests...)
	case x.OpName == "<>":
		return expr.Any(tests...)
	case x.Equals == nil:
		return p.rowCompare(x.OpName, x.Ops, left, right)
	}
	result := tests[len(x.Equals)] // the first fields that are not equal decide
	for i, equal := range slices.Backward(x.Equals) {
		result = expr.Node(expr.Case, types.BoolOID, p.operator(equal, types.BoolOID, left[i], right[i]), result, tests[i])
	}
	return result
}

// quantified binds ANY over a sub-query, and ALL as NOT (NOT test ANY).
func (p *planner) quantified(x *tree.SubLink, left []*expr.Expr, rows relation, columns []*expr.Expr) *expr.Expr {
	all := x.Kind == ast.AllSubLink
	slots, operands := p.newColumns(len(left), func(i int) types.OID { return left[i].Type })
	q := &subquery{p: p, kind: exec.Any, rows: rows, value: negatedIf(all, p.comparisonWith(x, operands, columns))}
	p.noteComparison(q, x, operands, columns)
	// A hash table pays if the rows stay the same while the rows of the query around them go by.
	own, steady := p.levels[len(p.levels)-1].first, true
	for slot := range rows.props().outer.Union(readsOf(columns)).Without(rows.props().outputs).All() {
		steady = steady && (slot < own || p.versions.Has(slot))
	}
	keys, others := hashKeysOf(expr.Conjuncts(q.value), expr.SlotsOf(slots...), rows.props().outputs)
	if steady && keys != nil && others == nil && (!q.Volatile() || p.settled(rows.props().outer)) {
		q.kind, q.keys = exec.HashedAny, keys
	} else {
		p.reduceToExtremes(q)
	}
	result := expr.New(expr.Expr{Kind: expr.Subquery, Type: types.BoolOID, Query: q})
	for i, value := range slices.Backward(left) {
		result = expr.New(expr.Expr{Kind: expr.Let, Type: types.BoolOID, Slot: slots[i], Args: []*expr.Expr{value, result}})
	}
	return negatedIf(all, result)
}

// reduceToExtremes has ANY with an inequality look at one row, which has the least and the greatest value, if its rows are always the same.
func (p *planner) reduceToExtremes(q *subquery) {
	in := q.rows.props()
	r, ok := comparisonOf(q.value, in.outputs)
	if !ok || r.equates() || r.op == expr.Distinct || !p.settled(in.outer) || !r.operand.Reads().Within(in.outputs) {
		return
	}
	rows, values := p.inSlots(q.rows, []*expr.Expr{r.operand})
	var calls []*aggregateCall
	aggregate := func(f exec.AggregateFunction, result types.OID, args ...*expr.Expr) *expr.Expr {
		calls = append(calls, &aggregateCall{AggregateFunction: f, result: expr.ColumnAt(p.newSlot(), result), args: args})
		return calls[len(calls)-1].result
	}
	all, notNull := aggregate(exec.AggregateFunction{}, types.Int8OID), aggregate(exec.AggregateFunction{}, types.Int8OID, values...)
	tests := []*expr.Expr{expr.All(expr.Compared(all, expr.Greater, notNull, expr.Order{}), expr.Null)}
	for _, side := range []expr.Comparison{expr.Less, expr.Greater} {
		if r.op&side != 0 {
			extreme := aggregate(exec.AggregateFunction{Extreme: side, Order: r.order}, r.operand.Type, values...)
			tests = append(tests, expr.Compared(extreme, r.op, r.values[0], r.order))
		}
	}
	q.rows, q.value = newGroup(rows, nil, calls), expr.All(expr.Compared(all, expr.Greater, integer(0), expr.Order{}), expr.Any(tests...))
}
