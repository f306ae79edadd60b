package planner

import (
	"slices"

	"polyreme/pgsql/exec"
	"polyreme/pgsql/exec/expr"
)

// project computes values for each row of its input, which keeps its own columns.
type project struct {
	properties
	input  relation
	slots  []expr.Slot
	values []*expr.Expr
}

// newProject returns a relation that has some values in some slots.
func newProject(input relation, slots []expr.Slot, values []*expr.Expr) relation {
	if len(slots) == 0 {
		return input
	}
	r := &project{above(input), input, slots, values}
	r.computes(values...)
	r.sets(slots...)
	return r
}

// projecting gives the expressions for which wanted answers true slots of their own. It returns what stands for each of them then.
func (p *planner) projecting(input relation, xs []*expr.Expr, wanted func(i int, x *expr.Expr) bool) (relation, []*expr.Expr) {
	var slots []expr.Slot
	var values []*expr.Expr
	xs = slices.Clone(xs)
	for i, x := range xs {
		if isOutput(x, input) || !wanted(i, x) {
			continue
		}
		slots, values = append(slots, p.newSlot()), append(values, x)
		xs[i] = expr.ColumnAt(slots[len(slots)-1], x.Type)
	}
	if p.computed == nil && slots != nil {
		p.computed = map[expr.Slot]*expr.Expr{}
	}
	for i, slot := range slots {
		p.computed[slot] = values[i]
	}
	p.noteValues(slots, values)
	return newProject(input, slots, values), xs
}

func isOutput(x *expr.Expr, of relation) bool {
	return x.Kind == expr.Column && of.props().outputs.Has(x.Slot)
}

// inSlots is projecting for all expressions that are not columns of the input already.
func (p *planner) inSlots(input relation, xs []*expr.Expr) (relation, []*expr.Expr) {
	return p.projecting(input, xs, func(int, *expr.Expr) bool { return true })
}

// overInput returns an expression as one over the input, or nil if a value in it may be computed only once.
func (r *project) overInput(x *expr.Expr) *expr.Expr {
	own := expr.SlotsOf(r.slots...)
	if !x.Reads().Meets(own) {
		return x
	}
	y := expr.Replace(x, func(y *expr.Expr) *expr.Expr {
		if !y.Reads().Meets(own) {
			return y
		} else if y.Kind != expr.Column {
			return nil
		} else if value := r.values[slices.Index(r.slots, y.Slot)]; !value.Volatile() && !value.Costly() && value.Size() <= inlinedSizeMax {
			return value.As(y.Type)
		}
		return y
	})
	if y.Reads().Meets(own) {
		return nil
	}
	return y
}

func (r *project) plan(p *planner, req request) *path {
	below, rest := req, []*expr.Expr(nil)
	below.quals, below.order = nil, nil
	for _, x := range req.quals {
		if y := r.overInput(x); y != nil && !y.Volatile() {
			below.quals = append(below.quals, expr.Conjuncts(withoutConstants(y))...)
		} else {
			rest = append(rest, x)
		}
	}
	for _, key := range req.order {
		if key.x = r.keyOverInput(key); key.x == nil {
			break
		}
		below.order = append(below.order, key)
	}
	if rest != nil {
		below.rows, below.bound = below.rows/p.selectivity(rest, r.outputs), expr.Discard
		below.order = filteredAbove(below.order)
	}
	if len(below.order) == 0 && len(req.order) > 0 { // all rows go into a sort
		below.rows, below.bound = 0, expr.Discard
	}
	return p.filtered(r.over(p, p.best(r.input, below)), rest, r.outputs)
}

// over computes the values for the rows of a path of the input.
func (r *project) over(p *planner, in *path) *path {
	t := &path{rows: in.rows, startup: in.startup, total: in.total + in.rows*p.costOf(r.values...), sorted: in.sorted, division: in.division, empty: in.empty, single: in.single}
	t.build = func(need expr.Slots) *step {
		var computed []int
		for i, x := range r.values {
			if need.Has(r.slots[i]) || x.Volatile() {
				computed = append(computed, i)
			}
		}
		for _, i := range computed {
			need = need.Union(r.values[i].Reads())
		}
		assertOnce(r.values...)
		p.noteValues(r.slots, r.values)
		s := in.build(need)
		if computed == nil {
			return s
		}
		node, slots := &exec.Project{Input: s.node}, make([]expr.Slot, len(computed))
		defer p.computingFor(in.rows)()
		for n, i := range computed {
			node.Values, slots[n] = append(node.Values, exec.Assignment{Slot: r.slots[i], Value: s.value(r.values[i])}), r.slots[i]
		}
		s.sets(slots...)
		s.estimate(t)
		s.node = node
		return s
	}
	return t
}

// barrier keeps the conditions of the query around it from the rows that a policy or a view with security_barrier is about to
// hide, unless they can tell nothing about these.
type barrier struct {
	properties
	input relation
}

func (r *barrier) plan(p *planner, req request) *path {
	_, req.quals = split(p.simplified(req.quals), func(x *expr.Expr) bool { return !x.Volatile() && isTestedIn(r.input, x) })
	return p.passDown(r, r.input, req, func(x *expr.Expr) bool { return expr.Leakproof(x, r.outputs) }, unchanged)
}

// isTestedIn tells whether the filters at the top of a relation have a condition. The policies for several commands often repeat one.
func isTestedIn(r relation, x *expr.Expr) bool {
	switch r := r.(type) {
	case *barrier:
		return isTestedIn(r.input, x)
	case *filter:
		return hasSame(r.quals, x) || isTestedIn(r.input, x)
	}
	return false
}

// projectSet gives for each row of its input the rows of the set-returning functions of a select list.
type projectSet struct {
	properties
	input relation
	sets  relation
}

func (r *projectSet) plan(p *planner, req request) *path {
	sets := p.best(r.sets, request{})
	req.rows, req.bound, req.order = req.rows/sets.rows, expr.Discard, orderWithin(req.order, r.sets.props().outputs)
	passes := func(x *expr.Expr) bool { return known(x, r.sets.props().outputs) }
	return p.passDown(r, r.input, req, passes, func(in *path) *path {
		t := &path{rows: in.rows * sets.rows, startup: in.startup + sets.startup, total: in.total + in.rows*sets.total, sorted: in.sorted}
		t.build = func(need expr.Slots) *step {
			s, inner := p.newStep("ProjectSet", t), sets.build(need)
			s.node = &exec.NestedLoop{Join: exec.Join{Outer: s.input(in.build(need.Union(inner.reads))), Inner: inner.node}}
			s.reads, s.writes, s.volatile = s.reads.Union(inner.reads), s.writes.Union(inner.writes), s.volatile || inner.volatile
			if s.noteReads(inner.reads); s.shown != nil {
				s.shown.SubPlans = inner.shown.SubPlans
			}
			return s
		}
		return t
	})
}

// orderWithin returns the first keys of an order as far as they read none of some slots.
func orderWithin(order []sortKey, without expr.Slots) []sortKey {
	if end := slices.IndexFunc(order, func(k sortKey) bool { return !known(k.x, without) }); end >= 0 {
		return order[:end]
	}
	return order
}

// buildEager builds a path so that all its rows are read before the first is given.
func (p *planner) buildEager(in *path, need expr.Slots) *step {
	s := in.build(need)
	s.node = &exec.Materialize{Input: s.node, Slots: s.kept(need), Dependence: s.dependence(), Eager: true}
	return s
}

// materialized keeps the rows of a path for when it runs again.
func (p *planner) materialized(in *path) *path {
	if in.empty {
		return in
	}
	t := &path{rows: in.rows, startup: in.startup, total: in.total + in.rows*storeCost, sorted: in.sorted}
	t.build = func(need expr.Slots) *step {
		s, input := p.newStep("Materialize", t), in.build(need)
		s.node = &exec.Materialize{Input: s.input(input), Slots: input.kept(need), Dependence: input.dependence(), Counters: s.counters()}
		return s
	}
	return t
}
