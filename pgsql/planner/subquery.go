package planner

import (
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
