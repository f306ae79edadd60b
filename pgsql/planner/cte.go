package planner

import (
	"polyreme/pgsql/exec"
	"polyreme/pgsql/exec/expr"
)

// cte is a query of WITH whose rows are kept, or the working table of a recursive one.
type cte struct {
	name    string
	version expr.Slot // names the rows in a run
	query   relation  // nil for a working table
	slots   []expr.Slot
	writes  bool
	path    *path // of the query, once it is planned
}

// workingRows is how many rows a round of a recursion is taken to have, and rounds how many rounds there are.
const (
	workingRows = 10
	rounds      = 10
)

func (c *cte) planned(p *planner) *path {
	if c.path == nil {
		defer func(outer *scan) { p.scanned = outer }(p.scanned)
		p.scanned = nil
		c.path = p.gathered(p.best(c.query, request{}), request{})
	}
	return c.path
}

// with computes a cte for the cteScans in its input.
type with struct {
	properties
	*cte
	input relation
}

func newWith(c *cte, input relation) relation {
	r := &with{above(input), c, input}
	r.outer, r.volatile = r.outer.Union(c.query.props().outer).Without(expr.SlotsOf(c.version)), r.volatile || c.query.props().volatile
	return r
}

func (r *with) plan(p *planner, req request) *path {
	query, in := r.planned(p), p.gathered(p.best(r.input, req), req)
	t := &path{rows: in.rows, startup: in.startup + query.startup, total: in.total + query.total + query.rows*storeCost, sorted: in.sorted}
	t.build = func(need expr.Slots) *step {
		s, own := in.build(need), query.build(expr.SlotsOf(r.slots...))
		s.node = &exec.With{Input: s.node, Query: own.finish(), Slots: r.slots, Dependence: own.dependence(), Version: r.version, Writes: r.writes}
		s.reads, s.volatile = s.reads.Union(own.reads.Without(own.writes)), s.volatile || own.volatile
		if s.sets(r.version); s.shown != nil {
			own.showSubPlan("InitPlan", "CTE "+r.name, r.slots)
			s.shown.SubPlans = append(s.shown.SubPlans, own.shown)
		}
		s.estimate(t)
		return s
	}
	return t
}

// cteScan reads a cte.
type cteScan struct {
	properties
	of    *cte
	label *label // nil unless the plan is explained
	slots []expr.Slot
}

func (r *cteScan) plan(p *planner, req request) *path {
	t, kind := &path{rows: workingRows}, "WorkTable Scan"
	if r.of.query != nil {
		t.rows, kind = r.of.planned(p).rows, "CTE Scan"
	}
	t.total = t.rows * rereadCost
	t.build = func(need expr.Slots) *step {
		s, slots := p.newStep(kind, t), make([]expr.Slot, 0, len(r.slots))
		for i, slot := range r.slots {
			if need.Has(slot) { // the columns after the last that is needed are not read
				slots = append(slots[:i], slot)
			}
		}
		s.node, s.reads, s.writes = &exec.CTEScan{Version: r.of.version, Slots: slots}, r.outer, r.outputs.Intersect(need)
		if s.showScanOf(r.label); s.shown != nil {
			s.shown.CTE = r.of.name
		}
		return s
	}
	return p.filtered(t, req.quals, r.outputs)
}

// recursion is the query of a recursive cte. Both terms set the slots of its keys.
type recursion struct {
	properties
	first, step relation
	working     *cte
	keys        []sortKey // its columns
	distinct    bool
}

func (r *recursion) plan(p *planner, req request) *path {
	first, next := p.best(r.first, request{}), p.best(r.step, request{repeated: true})
	t := &path{rows: first.rows + rounds*next.rows, startup: first.startup, total: first.total + rounds*next.total}
	t.build = func(expr.Slots) *step {
		s, columns := p.newStep("Recursive Union", t), slotsOfKeys(r.keys)
		s.node = &exec.RecursiveUnion{
			First: s.input(first.build(columns)), Step: s.input(next.build(columns)), Slots: slotList(r.keys), Version: r.working.version,
			Distinct: groupKeys(r.keys), Dedupes: r.distinct,
		}
		s.sets(r.working.version)
		return s
	}
	return p.filtered(t, req.quals, r.outputs)
}
