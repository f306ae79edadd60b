package planner

import (
	"slices"

	"polyreme/pgsql/exec"
	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/exec/rowstore"
	"polyreme/pgsql/planner/distribution"
)

// group is GROUP BY, DISTINCT, or aggregates over all rows. Its keys are columns of its input. All columns of the input stay,
// with the values of the group's first row.
type group struct {
	properties
	input relation
	keys  []sortKey
	calls []*aggregateCall
	stage exec.Stage
	// within is the order that the rows of each group must have for the calls that are presorted.
	within  []sortKey
	written bool // it is GROUP BY
	fixed   bool // all rows have the same keys, which only tell one group from none
}

// aggregateCall is the call of an aggregate.
type aggregateCall struct {
	exec.AggregateFunction
	result *expr.Expr // the column that has it
	filter *expr.Expr // or nil
	args   []*expr.Expr
	// With ORDER BY or DISTINCT: the values that are sorted with the slots that they get, and the keys among these.
	slots    []expr.Slot
	inputs   []*expr.Expr
	order    []sortKey
	distinct bool
	// presorted tells that the rows come in that order. They never do for an ordered set, which WITHIN GROUP is.
	presorted, orderedSet bool
}

// overRows returns what the call computes for each row.
func (c *aggregateCall) overRows() []*expr.Expr {
	xs := slices.Clip(c.args)
	if c.order != nil {
		xs = slices.Clip(c.inputs)
	}
	return append(xs, expr.Conjuncts(c.filter)...)
}

func newGroup(input relation, keys []sortKey, calls []*aggregateCall) *group {
	g := &group{properties: above(input), input: input, calls: calls}
	for _, k := range keys {
		g.keys = withKeys(g.keys, []sortKey{{x: k.x, order: k.order.ForEquality(), loose: true}})
	}
	for _, c := range calls {
		g.computes(c.overRows()...)
		g.sets(c.result.Slot)
	}
	return g
}

func (g *group) plan(p *planner, req request) *path {
	below, rest := request{repeated: req.repeated}, req.quals
	if len(g.keys) == 0 {
		below.order = g.within
		t := g.inStages(p, p.sortedFor(p.best(g.input, below), below), func(g *group, in *path) *path { return g.bySorted(p, in, nil) })
		t = (&request{}).cheaper(t, g.byExtremes(p, below))
		t.sorted, t.single = len(req.order), true
		return p.filtered(t, rest, g.outputs)
	}
	below.quals, rest = split(req.quals, onlyReads(g.keys, g))
	if varying := varyingKeys(g.keys, g.input, below.quals); len(varying) == 0 {
		return p.filtered(g.asOne(p, below, len(req.order)), rest, g.outputs)
	} else if len(varying) < len(g.keys) {
		g = new(*g)
		g.keys = varying
	}
	if rest != nil {
		req.rows /= p.selectivity(rest, g.outputs)
	}
	var best *path
	perKey := float64(rowsPerKey)
	mustSort := slices.ContainsFunc(g.calls, func(c *aggregateCall) bool { return c.order != nil }) ||
		slices.ContainsFunc(g.keys, func(k sortKey) bool { return !k.order.Hashable() }) || p.Facts.Shuns(distribution.HashAggregates)
	if !mustSort {
		in := p.best(g.input, below)
		// Like PostgreSQL it sorts a few rows, which a UNION of some values then shows in their order.
		const fewRows = 5
		if mustSort = in.rows <= fewRows && g.calls == nil; !mustSort {
			best = g.inStages(p, in, func(g *group, in *path) *path { return g.byHashing(p, in) })
			perKey = min(perKey, 2*in.rows/best.rows)
			best = g.inKeyOrder(p, best, req, rest == nil)
		}
	}
	if mustSort || p.effort < effortMax {
		var sorted int
		keys := g.keys
		if !p.Facts.Shuns(reorderingOf(g)) {
			keys = p.inOrderOfInput(keys, g.input)
		}
		keys, sorted = orderFor(keys, req.order)
		if below.order = append(slices.Clip(keys), g.within...); sorted == len(req.order) {
			below.rows = req.rows * perKey
		}
		// A sort loses the order of the rows within a group. A hash table keeps it, and is seldom slower.
		if in := p.best(g.input, below); mustSort || in.sorted == len(below.order) || in.sorted > 0 && below.rows > 0 {
			t := g.bySorted(p, p.sortedFor(in, request{order: below.order}), keys)
			t.sorted = sorted
			best = req.cheaper(best, t)
		}
	}
	return p.filtered(best, rest, g.outputs)
}

// asOne is the path for rows that all have the same keys. It has the order of any request with so many keys.
func (g *group) asOne(p *planner, below request, sorted int) *path {
	if g.calls == nil && !g.volatile {
		below.rows = 1
		return p.firstRow(p.gathered(p.best(g.input, below), below), sorted)
	}
	below.order = g.within
	whole := *g
	whole.fixed = true
	t := whole.bySorted(p, p.gathered(p.sortedFor(p.best(g.input, below), below), request{}), g.keys)
	t.rows, t.sorted, t.single = 1, sorted, true
	return t
}

// firstRow gives only the first row of a path. It has the order of any request with so many keys.
func (p *planner) firstRow(in *path, sorted int) *path {
	t := &path{rows: 1, startup: in.costFor(1), total: in.costFor(1), sorted: sorted, single: true}
	t.build = func(need expr.Slots) *step {
		s := p.newStep("Limit", t)
		s.node = &exec.Limit{Input: s.input(in.build(need)), Count: s.eval(integer(1))}
		return s
	}
	return t
}

// inKeyOrder sorts hashed groups by all keys if a request wants them by some. Groups that are equal in these then come in
// the same order as from sorted rows. whole tells that all groups go to the request.
func (g *group) inKeyOrder(p *planner, groups *path, req request, whole bool) *path {
	order, sorted := orderFor(g.keys, req.order)
	if sorted == 0 || sorted < len(req.order) || len(order) <= sorted {
		return groups
	}
	if req.order = order; !whole {
		req.bound = expr.Discard
	}
	t := *p.sortedFor(groups, req)
	t.sorted = sorted
	return &t
}

// orderFor arranges the keys of groups so that they begin with as many keys of a wanted order as can be, and returns how many that is.
func orderFor(keys, wanted []sortKey) (order []sortKey, sorted int) {
	for _, w := range wanted {
		if !slices.ContainsFunc(keys, func(k sortKey) bool {
			return expr.Same(k.x, w.x) && k.order.Collation == w.order.ForEquality().Collation
		}) {
			break
		}
		order, sorted = withKeys(order, []sortKey{w}), sorted+1
	}
	if len(order) == len(keys) { // no two groups agree in these
		sorted = len(wanted)
	}
	return withKeys(order, keys), sorted
}

// work is the cost of the calls for one row.
func (g *group) work(p *planner) (cost float64) {
	for _, c := range g.calls {
		if cost += compareCost + p.costOf(c.overRows()...); c.order != nil {
			cost += 4 * storeCost
		}
	}
	return cost
}

// bySorted aggregates a path that is sorted by the keys, in the order that they have here.
func (g *group) bySorted(p *planner, in *path, keys []sortKey) *path {
	if g.calls == nil && keys != nil {
		return p.unique(in, keys, g.written)
	}
	t := &path{rows: p.groups(expressionsOf(keys), in.rows), total: in.total + in.rows*(compareCost+g.work(p))}
	t.startup = in.startup + (t.total-in.startup)/t.rows
	t.build = func(need expr.Slots) *step {
		kind := "GroupAggregate"
		if keys == nil {
			kind = "Aggregate"
		}
		if keys == nil && !g.volatile && g.wanted(need) == nil { // its one row is all that counts
			return p.best(&oneRow{}, request{}).build(need)
		}
		s := p.newStep(kind, t)
		s.node = new(g.build(s, in, keys, need))
		return s
	}
	return t
}

func (g *group) byHashing(p *planner, in *path) *path {
	t := &path{rows: p.groups(expressionsOf(g.keys), in.rows)}
	t.total = in.total + hashSetupCost + in.rows*(hashProbeCost+g.work(p)) + t.rows*hashBuildCost
	if t.rows > hashedRowsMax {
		t.total += sortEstimate(&path{rows: in.rows}, nil, 0).total
	}
	if t.startup = t.total - t.rows*rereadCost; g.calls == nil {
		t.startup = in.startup + hashSetupCost
	}
	t.build = func(need expr.Slots) *step {
		s := p.newStep("HashAggregate", t)
		node := &exec.HashAggregate{Aggregate: g.build(s, in, g.keys, need), Counters: s.counters()}
		held := expr.SlotsOf(node.Kept...)
		for _, c := range g.calls {
			held = held.Union(readsOf(c.overRows()).Intersect(s.writes))
		}
		s.markDisabled(distribution.HashAggregates)
		node.Serial = p.newSlot()
		node.Overflow, s.node = rowstore.NewSorting(append(storeKeys(g.keys), rowstore.Key{Slot: node.Serial}), held), node
		return s
	}
	return t
}

// wanted leaves out the calls whose results nobody needs.
func (g *group) wanted(need expr.Slots) []*aggregateCall {
	calls, _ := split(g.calls, func(c *aggregateCall) bool {
		return need.Has(c.result.Slot) || slices.ContainsFunc(c.overRows(), (*expr.Expr).Volatile)
	})
	return calls
}

// build makes the part of the operator that both ways have.
func (g *group) build(s *step, in *path, keys []sortKey, need expr.Slots) exec.Aggregate {
	calls := g.wanted(need)
	below := need.Union(slotsOfKeys(keys))
	for _, c := range calls {
		below = below.Union(readsOf(c.overRows()))
	}
	input := in.build(below)
	node := exec.Aggregate{Input: s.input(input), Keys: groupKeys(keys), Kept: append(slotList(keys), input.kept(need.Without(slotsOfKeys(keys)))...)}
	if node.Stage = g.stage; s.shown != nil {
		s.shown.Stage = g.stage.String()
	}
	for _, c := range calls {
		call := exec.AggregateCall{AggregateFunction: c.AggregateFunction, Slot: c.result.Slot, Filter: s.test(expr.Conjuncts(c.filter))}
		if c.Routine != nil && c.Routine.OverNumerics() && g.stage != exec.FinalStage {
			call.Numeric = s.numeric(c.args[0])
		} else {
			call.Args = s.values(c.args)
		}
		if call.Collects = c.Routine != nil && c.Routine.Collects(); c.order != nil {
			for i, x := range c.inputs {
				call.Inputs = append(call.Inputs, exec.Assignment{Slot: c.slots[i], Value: s.value(x)})
			}
			if !c.presorted {
				call.Sorting = rowstore.NewSorting(storeKeys(c.order), expr.SlotsOf(c.slots...))
			}
			if c.distinct {
				call.Distinct = groupKeys(c.order)
			}
		}
		s.sets(append(slices.Clip(c.slots), c.result.Slot)...)
		node.Calls = append(node.Calls, call)
	}
	if !g.fixed {
		s.showKeys("Group Key", keys)
	}
	return node
}

// byExtremes computes each min and max from the first row in the order of its argument, if indexes have these orders and there is
// no other aggregate. Otherwise it returns nil.
func (g *group) byExtremes(p *planner, below request) (t *path) {
	if !repeatable(g.input) || p.effort > effortMax || len(g.calls) > 1 && len(p.ctes) > 0 { // a query of WITH has one plan
		return nil
	}
	for _, c := range g.calls {
		if c.Extreme == 0 || c.filter != nil || c.order != nil || c.args[0].Volatile() {
			return nil
		}
	}
	for _, c := range g.calls {
		below.quals, below.rows = expr.Conjuncts(expr.Negated(expr.NullTest(c.args[0]))), 1
		below.order = []sortKey{{x: c.args[0], order: c.Order, desc: c.Extreme == expr.Greater}}
		in := p.best(g.input, below)
		if in.sorted == 0 {
			return nil
		}
		one := (&group{calls: []*aggregateCall{c}}).bySorted(p, p.firstRow(in, 0), nil)
		if t == nil {
			t = one
		} else {
			t = p.nestedLoop(joining{outer: t, inner: one, rows: 1}, one.total)
		}
	}
	return t
}

// copies is INTERSECT or EXCEPT over a group that counts the rows of both sides.
type copies struct {
	properties
	input       *group
	left, right expr.Slot // the counts
	intersect   bool
	all         bool
}

func (r *copies) plan(p *planner, req request) *path {
	req.bound = expr.Discard
	onKeys := onlyReads(r.input.keys, r)
	passes := func(x *expr.Expr) bool { return r.intersect && onKeys(x) } // the rows that EXCEPT takes away must not meet a condition
	return p.passDown(r, r.input, req, passes, func(in *path) *path {
		t := &path{rows: in.rows, startup: in.startup, total: in.total + in.rows*operatorCost, sorted: in.sorted}
		t.build = func(need expr.Slots) *step {
			s := p.newStep("SetOp", t)
			s.node = &exec.SetOp{Input: s.input(in.build(need.Union(expr.SlotsOf(r.left, r.right)))), Copies: r.count()}
			if s.shown != nil {
				s.shown.Command = map[bool]string{true: "Intersect", false: "Except"}[r.intersect] + map[bool]string{true: " All"}[r.all]
			}
			return s
		}
		return t
	})
}

// count returns the function that tells how often a row is given.
func (r *copies) count() func(*expr.Frame) int64 {
	leftSlot, rightSlot, intersect, all := r.left, r.right, r.intersect, r.all
	return func(f *expr.Frame) int64 {
		left, right := f.Slots[leftSlot].Int64(), f.Slots[rightSlot].Int64()
		if !all {
			left, right = min(left, 1), min(right, 1)
		}
		if intersect {
			return min(left, right)
		}
		return left - right
	}
}
