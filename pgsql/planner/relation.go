package planner

import (
	"polyreme/pgsql/exec"
	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/planner/distribution"
)

// relation is an operator of relational algebra.
type relation interface {
	props() *properties
	// plan returns the cheapest path for a request, each of whose conditions reads some of the relation's outputs.
	plan(p *planner, req request) *path
}

// properties are what every relation has.
type properties struct {
	outputs  expr.Slots // that it sets
	outer    expr.Slots // that it reads, and that others set
	volatile bool       // it calls a volatile function
}

func (r *properties) props() *properties { return r }

// above returns the properties of a relation over some inputs.
func above(inputs ...relation) (r properties) {
	for _, input := range inputs {
		in := input.props()
		r.outputs, r.outer, r.volatile = r.outputs.Union(in.outputs), r.outer.Union(in.outer), r.volatile || in.volatile
	}
	r.outer = r.outer.Without(r.outputs)
	return r
}

// computes notes that the relation computes some expressions, of which any may be nil.
func (r *properties) computes(xs ...*expr.Expr) {
	for _, x := range xs {
		if x != nil {
			r.outer, r.volatile = r.outer.Union(x.Reads().Without(r.outputs)), r.volatile || x.Volatile()
		}
	}
}

// sets notes more outputs.
func (r *properties) sets(slots ...expr.Slot) {
	more := expr.SlotsOf(slots...)
	r.outputs, r.outer = r.outputs.Union(more), r.outer.Without(more)
}

// repeatable tells whether a relation may be read in parts, and more than once. As in PostgreSQL, a volatile condition on the
// rows of a table, such as that of a policy, does not prevent that.
func repeatable(r relation) bool {
	switch r := r.(type) {
	case *barrier:
		return repeatable(r.input)
	case *filter:
		return repeatable(r.input)
	}
	return !r.props().volatile
}

// request is what is wanted of a relation.
type request struct {
	quals []*expr.Expr // conditions that the rows must meet
	order []sortKey    // in which the rows would be welcome
	rows  float64      // how many of the first rows are likely to be read; 0 for all
	bound expr.Slot    // in which a Limit tells how many are read at most, or Discard
	// repeated tells that the path runs many times, each time for other values of its outer slots.
	repeated bool
}

// sortKey is a key of an order.
type sortKey struct {
	x                *expr.Expr
	order            expr.Order
	desc, nullsFirst bool
	// loose tells that equal values only have to follow each other, in any order.
	loose bool
	// limit is the slot of the Limit that wants only the first rows in this order, or Discard. filtered tells that rows may be
	// left out on their way there. Both are for nearestscan.go.
	limit    expr.Slot
	filtered bool
	// collation is that of the key if EXPLAIN names it, and else 0.
	collation uint32
	// values is how many the key has by the statistics, or 0. Only a sort sets it.
	values float64
}

// path is one way to get the rows of a relation, with its estimates for one run.
type path struct {
	rows           float64
	startup, total float64   // the costs up to the first row, and up to the last
	sorted         int       // by how many of the first keys of the request's order the rows are sorted
	division       *division // nil unless workers can share the path
	empty, single  bool      // it is known to give no row, or at most one
	hashed         bool      // all its runs share one hash table (hashedLookup)
	// build makes the operators. need has the slots that those above read, and perhaps others.
	build func(need expr.Slots) *step
}

// costFor returns the cost of so many of the first rows, or for 0 that of all.
func (t *path) costFor(rows float64) float64 {
	if rows == 0 || rows >= t.rows {
		return t.total
	}
	return t.startup + (t.total-t.startup)*rows/t.rows
}

// price is what it costs to meet a request by a path, with the sort that it still needs.
func (req *request) price(t *path) float64 {
	if t.sorted >= len(req.order) {
		return t.costFor(req.rows)
	}
	sorted := sortEstimate(t, req.order, req.rows)
	return sorted.costFor(req.rows)
}

// cheaper returns the better of two paths, either of which may be nil. The first wins unless the second is clearly better.
func (req *request) cheaper(first, second *path) *path {
	const fuzz = 1.01
	if first == nil || second != nil && req.price(second)*fuzz < req.price(first) {
		return second
	}
	return first
}

// effortMax is how many paths a statement may ask for before the planner stops trying alternatives for nested relations.
const effortMax = 20_000

// best returns the cheapest path of a relation for a request.
func (p *planner) best(r relation, req request) *path {
	p.Common.Check()
	p.effort++
	own, others := split(req.quals, func(x *expr.Expr) bool { return x.Reads().Meets(r.props().outputs) })
	each, once := split(others, (*expr.Expr).Volatile)
	if neverMet(once) {
		return p.nothing(len(req.order))
	}
	if req.quals = own; each != nil {
		req.bound = expr.Discard
	}
	t := r.plan(p, req)
	if t.division != nil && readsOutside(r, own) {
		t = undivided(t)
	}
	if req.repeated {
		t = req.cheaper(t, p.hashedLookup(r, req, t))
	}
	return p.gated(p.filtered(t, each, r.props().outputs), once)
}

// split divides a list into the items for which a test holds and the others.
func split[T any](list []T, test func(T) bool) (with, without []T) {
	for _, item := range list {
		if test(item) {
			with = append(with, item)
		} else {
			without = append(without, item)
		}
	}
	return with, without
}

// readsOf returns the slots that some expressions read.
func readsOf(xs []*expr.Expr) (slots expr.Slots) {
	for _, x := range xs {
		slots = slots.Union(x.Reads())
	}
	return slots
}

// passDown plans the input of a relation with the conditions that may be tested there. finish makes the relation's path of
// that one, and the other conditions are tested after it.
func (p *planner) passDown(r, input relation, req request, passes func(*expr.Expr) bool, finish func(*path) *path) *path {
	var rest []*expr.Expr
	if req.quals, rest = split(req.quals, passes); rest != nil {
		req.rows, req.bound = req.rows/p.selectivity(rest, r.props().outputs), expr.Discard
		req.order = filteredAbove(req.order)
	}
	return p.filtered(finish(p.best(input, req)), rest, r.props().outputs)
}

func unchanged(t *path) *path { return t }

// nothing is the path without rows.
func (p *planner) nothing(sorted int) *path {
	t := &path{rows: 1, sorted: sorted, empty: true}
	t.build = func(expr.Slots) *step {
		s := p.newStep("Result", &path{})
		s.node = &exec.Result{Empty: true}
		s.detail("One-Time Filter", "false")
		return s
	}
	return t
}

// filtered tests conditions on the rows of a path, which sets some slots.
func (p *planner) filtered(in *path, quals []*expr.Expr, own expr.Slots) *path {
	if len(quals) == 0 || in.empty {
		return in
	}
	t := &path{rows: max(1, in.rows*p.selectivity(quals, own)), startup: in.startup, total: in.total + in.rows*p.costOf(quals...), sorted: in.sorted}
	t.division, t.single = in.division, in.single
	t.build = func(need expr.Slots) *step {
		s := in.build(need.Union(readsOf(quals)))
		if scan := p.subqueryScan(s, quals, t); scan != nil {
			return scan
		}
		s.addFilter(quals)
		s.estimate(t)
		return s
	}
	return t
}

// gated tests conditions that read nothing of a path before that runs.
func (p *planner) gated(in *path, quals []*expr.Expr) *path {
	if len(quals) == 0 {
		return in
	}
	in, cost := p.gathered(in, request{}), p.costOf(quals...)
	t := &path{rows: in.rows, startup: in.startup + cost, total: in.total + cost, sorted: in.sorted}
	t.build = func(need expr.Slots) *step {
		s := p.newStep("Result", t)
		s.node = &exec.Gate{Input: s.input(in.build(need)), If: s.filter("One-Time Filter", quals)}
		return s
	}
	return t
}

// markDisabled has EXPLAIN say that the step runs in a way that a setting has turned off.
func (s *step) markDisabled(way distribution.Ways) {
	if s.shown != nil {
		s.shown.Disabled = s.p.Facts.Shuns(way)
	}
}

// disabled returns the cost that keeps a way of running from being chosen, if a setting has turned that way off.
func (p *planner) disabled(way distribution.Ways) float64 {
	if p.Facts.Shuns(way) {
		return disabledCost
	}
	return 0
}
