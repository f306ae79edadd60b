package planner

import (
	"slices"

	"polyreme/pgsql/exec"
	"polyreme/pgsql/exec/expr"
)

// subquery is a sub-query in an expression. It implements expr.Query.
type subquery struct {
	p     *planner
	kind  exec.SubPlanKind
	rows  relation
	value *expr.Expr // nil for Exists
	keys  []hashKey  // for HashedAny
	paths [2]*path   // for one run, and for many
	// number is its place among the plan's, from 1. It is 0 until it is built.
	number int

	// For EXPLAIN of ANY or ALL: the comparison as it was written, and the slots that stand in it for the columns.
	written *expr.Expr
	fields  []expr.Slot
	all     bool
}

// Reads implements expr.Query.
func (q *subquery) Reads() expr.Slots {
	if q.value == nil {
		return q.rows.props().outer
	}
	return q.rows.props().outer.Union(q.value.Reads().Without(q.rows.props().outputs))
}

// Volatile implements expr.Query.
func (q *subquery) Volatile() bool {
	return (q.rows.props().volatile || q.value != nil && q.value.Volatile()) && !q.p.settled(q.Reads())
}

// path plans the rows. One that is correlated may be planned for many runs.
func (q *subquery) path(repeated bool) *path {
	req, at := request{repeated: repeated && !q.rows.props().outer.Empty()}, 0
	if req.repeated {
		at = 1
	}
	if q.paths[at] != nil {
		return q.paths[at]
	}
	if q.kind == exec.Exists || q.kind == exec.First {
		req.rows = 1
	}
	defer func(outer *scan) { q.p.scanned = outer }(q.p.scanned)
	q.p.scanned = nil
	if q.paths[at] = q.p.gathered(q.p.best(q.rows, req), req); q.kind == exec.Any && q.p.settled(q.rows.props().outer) && !isConstantRow(q.rows) {
		q.paths[at] = q.p.materialized(q.paths[at])
	}
	return q.paths[at]
}

// cost is that of one of many runs.
func (q *subquery) cost() float64 {
	switch t := q.path(true); {
	case q.kind == exec.HashedAny:
		return hashProbeCost
	case q.kind == exec.Any && q.p.settled(q.rows.props().outer):
		return t.rows * rereadCost
	case q.kind == exec.Exists || q.kind == exec.First:
		return t.costFor(1)
	default:
		return t.total
	}
}

// orHashed has EXISTS turn to a hash table of all its rows once its runs have cost as much as that table. So it costs at most twice as much as
// the better of the two. That needs a query which reads the outer row only in equalities of its WHERE, and that fails for no other rows.
func (q *subquery) orHashed(each *path) *path {
	p := q.p
	where, filters := q.rows.(*filter)
	if !filters || each.hashed || where.volatile || !where.input.props().outer.Empty() || p.hashJoinsOff() || p.effort > effortMax ||
		len(p.ctes) > 0 { // a query of WITH has one plan
		return each
	}
	local, correlated := split(where.quals, func(x *expr.Expr) bool { return x.Reads().Within(where.outputs) })
	keys, others := hashKeysOf(correlated, expr.Slots{}, where.outputs)
	mayFail := func(x *expr.Expr) bool { return !p.cannotFail(x, where.outputs) }
	if keys == nil || others != nil || slices.ContainsFunc(where.quals, mayFail) ||
		slices.ContainsFunc(keys, func(k hashKey) bool { return !k.inner.Reads().Within(where.outputs) }) {
		return each
	}
	all := undivided(p.best(newFilter(where.input, local), request{}))
	later := p.hashJoin(joining{outer: p.best(&oneRow{}, request{}), inner: all, keys: keys, rows: 1}, 1)
	saved := each.costFor(1) - 2*hashProbeCost*hashFactor(all.rows)
	if saved <= 0 {
		return each
	}
	t := *each
	t.build = func(need expr.Slots) *step {
		s, hashed := each.build(need), later.build(need)
		s.node = &exec.Alternatives{First: s.node, Later: s.input(hashed), Runs: int64(min(later.total/saved, rowsMax)) + 1}
		if hashed.shown != nil {
			hashed.shown.Pruned = true // It is shown only if it has run.
		}
		return s
	}
	return &t
}

// computingFor says for how many rows the expressions are computed that are compiled until done is called.
func (p *planner) computingFor(rows float64) (done func()) {
	before := p.seldom
	p.seldom = rows <= 2 && !p.nested
	return func() { p.seldom = before }
}

// Number implements expr.Query.
func (q *subquery) Number() int {
	if q.number != 0 {
		return q.number - 1
	}
	p := q.p
	t := q.path(!p.seldom)
	if q.kind == exec.Exists && !p.seldom {
		t = q.orHashed(t)
	}
	defer func(seldom, nested bool) { p.seldom, p.nested = seldom, nested }(p.seldom, p.nested)
	p.seldom, p.nested = false, true
	var need expr.Slots
	if q.value != nil {
		need = q.value.Reads()
	}
	s := t.build(need)
	plan := exec.SubPlan{Kind: q.kind, Slots: s.kept(need)}
	if q.kind == exec.HashedAny {
		var inner []*expr.Expr
		for _, k := range q.keys {
			inner = append(inner, k.inner)
		}
		plan.Rows = s.dependence(inner...)
		plan.Keys, plan.Rechecks = s.hashKeys(q.keys), rechecksOf(q.keys) != nil
	}
	if q.kind == exec.First || q.kind == exec.Only {
		plan.Value = s.value(q.value)
	} else {
		plan.Value = s.eval(q.value)
	}
	plan.Input, plan.Dependence = s.finish(), s.dependence()
	p.query.SubPlans = append(p.query.SubPlans, plan)
	if q.number = len(p.query.SubPlans); s.shown != nil {
		q.showAs(s, need.List())
		p.subPlans = append(p.subPlans, s.shown)
	}
	return q.number - 1
}
