package planner

import (
	"slices"

	"polyreme/pgsql/exec"
	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/tree"
)

// bindInner binds a sub-query of an expression. In PostgreSQL, one that reads no row of the query directly around it is an InitPlan,
// which runs once for each row further out that it does read. That shows if it is volatile. Then it gets to depend on the counter of
// the query which runs once for each such row.
func (p *planner) bindInner(q *tree.Query) (relation, []*expr.Expr) {
	rows, columns := p.bindQuery(q)
	in := rows.props()
	reads := in.outer.Union(readsOf(columns)).Without(in.outputs).Without(p.versions)
	if !in.volatile || p.settled(reads) {
		return rows, columns
	}
	innermost := slices.Max(reads.List())
	at := slices.IndexFunc(p.levels, func(l *level) bool { return l.first > innermost })
	if at < 0 {
		return rows, columns
	}
	l := p.levels[at]
	l.countedBy, p.counters = max(l.countedBy, innermost), p.counters.Union(expr.SlotsOf(l.counter))
	r := &perRun{above(rows), rows, l.counter}
	r.outer = r.outer.Union(expr.SlotsOf(l.counter))
	return r, columns
}

// countingRuns has the rows of a query set its counter first.
func (p *planner) countingRuns(l *level, rows relation, columns []*expr.Expr) (relation, []*expr.Expr) {
	rows, columns = p.projecting(rows, columns, func(_ int, x *expr.Expr) bool { return x.Reads().Has(l.counter) })
	counting := newProject(&oneRow{}, []expr.Slot{l.counter}, []*expr.Expr{expr.New(expr.Expr{Kind: expr.Counter, Slot: l.countedBy})})
	return newJoin(exec.InnerJoin, counting, rows, nil), columns
}

// perRun has the rows of its input, which are to be computed anew when a counter changes.
type perRun struct {
	properties
	input   relation
	counter expr.Slot
}

func (r *perRun) plan(p *planner, req request) *path {
	in := p.best(r.input, req)
	t := *in
	t.build = func(need expr.Slots) *step {
		s := in.build(need)
		s.reads = s.reads.Union(expr.SlotsOf(r.counter))
		return s
	}
	return &t
}
