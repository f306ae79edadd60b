package planner

import (
	"slices"

	"polyreme/pgsql/exec"
	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
)

// window computes the window functions that have the same partitions and order. Its keys are columns of its input.
type window struct {
	properties
	input            relation
	partition, order []sortKey
	calls            []*windowCall
	name             string // that the query has given it, or ""
}

// windowCall is the call of a window function.
type windowCall struct {
	name string       // "" for an aggregate
	over *tree.Window // as it is written
	exec.AggregateFunction
	result  *expr.Expr
	filter  *expr.Expr // or nil
	args    []*expr.Expr
	frame   exec.Frame // without its offsets
	offsets [2]*expr.Expr
}

func (w *window) plan(p *planner, req request) *path {
	keys := append(slices.Clip(w.partition), w.order...)
	passes := onlyReads(w.partition, w)
	below := request{order: keys, repeated: req.repeated}
	var rest []*expr.Expr
	below.quals, rest = split(req.quals, passes)
	tested := len(rest)
	while, rest := w.runCondition(rest)
	req.order = withComputedDistance(req.order, w.input)
	follows := commonKeys(req.order, keys)
	if while != nil && len(w.partition) == 0 && len(w.order) > 0 {
		below.rows = max(p.countOf(while.Args[1], rowsMax), 1)
	} else if tested == 0 && follows == len(req.order) && !slices.ContainsFunc(w.calls, func(c *windowCall) bool { return !c.ranks() }) {
		below.rows, below.order = req.rows, underLimit(keys, request{order: req.order})
	}
	in := p.ordered(w.input, below)
	t := &path{rows: in.rows, startup: in.startup, total: in.total + in.rows*(2*storeCost+float64(len(w.calls))), sorted: follows}
	if len(rest) < tested {
		t.rows = max(1, t.rows*p.selectivity(expr.Conjuncts(while), w.outputs))
	}
	t.build = func(need expr.Slots) *step { return w.build(p.newStep("WindowAgg", t), in, while, need) }
	return p.filtered(t, rest, w.outputs)
}

func (c *windowCall) volatile() bool {
	return slices.ContainsFunc(c.args, (*expr.Expr).Volatile) || c.filter != nil && c.filter.Volatile()
}

// ranks tells whether the result never falls within a partition, and needs no later rows.
func (c *windowCall) ranks() bool {
	return c.name == "row_number" || c.name == "rank" || c.name == "dense_rank"
}

// counts tells whether the call is one of count.
func (c *windowCall) counts() bool { return c.name == "" && c.Routine == nil && c.Extreme == 0 }

// grows tells whether the result never falls within a partition. That is so for ranks and tiles, and for a count from the first row on.
// Such a count may leave out the row itself if it counts all other rows.
func (c *windowCall) grows() bool {
	allRows := c.args == nil && c.filter == nil && c.frame.Bounds[1] != ast.UnboundedFollowing && c.frame.Bounds[1] != ast.OffsetFollowing &&
		(c.frame.Mode == ast.FrameRows || c.frame.Bounds[1] == ast.CurrentRow)
	return c.ranks() || !c.volatile() && (c.name == "ntile" || c.counts() && c.frame.Bounds[0] == ast.UnboundedPreceding &&
		(c.frame.Exclude == ast.ExcludeNoOthers || c.frame.Exclude == ast.ExcludeCurrentRow && allRows))
}

// stays tells whether the call is a count of the whole partition, which all rows of a window without an order are.
func (c *windowCall) stays(w *window) bool {
	return c.counts() && !c.volatile() && w.order == nil && c.frame.Mode == ast.FrameRange && c.frame.Exclude == ast.ExcludeNoOthers
}

// runCondition returns an upper bound that one of some conditions puts on a result that grows, a comparison of one that stays, or nil.
// No row after one that fails it is wanted. rest are the conditions that the other rows still have to meet.
func (w *window) runCondition(quals []*expr.Expr) (while *expr.Expr, rest []*expr.Expr) {
	for i, x := range quals {
		r, ok := comparisonOf(x, w.outputs)
		if ok && slices.ContainsFunc(w.calls, func(c *windowCall) bool { return c.stays(w) && expr.Same(c.result, r.operand) }) {
			return x, slices.Concat(quals[:i], quals[i+1:])
		}
		if !ok || r.op&expr.Greater != 0 || !slices.ContainsFunc(w.calls, func(c *windowCall) bool { return c.grows() && expr.Same(c.result, r.operand) }) {
			continue
		}
		if r.equates() {
			return expr.Compared(r.operand, expr.LessOrEqual, r.values[0], r.order), quals
		}
		return expr.Compared(r.operand, r.op, r.values[0], r.order), slices.Concat(quals[:i], quals[i+1:])
	}
	return nil, quals
}

// build leaves out the calls whose results nobody needs.
func (w *window) build(s *step, in *path, while *expr.Expr, need expr.Slots) *step {
	need = need.Union(readsOf(expr.Conjuncts(while)))
	calls, _ := split(w.calls, func(c *windowCall) bool { return need.Has(c.result.Slot) || c.volatile() })
	if calls == nil {
		return in.build(need)
	}
	var read expr.Slots
	for _, c := range calls {
		read = read.Union(readsOf(c.args)).Union(readsOf(expr.Conjuncts(c.filter)))
	}
	input := in.build(need.Union(read).Union(slotsOfKeys(w.partition)).Union(slotsOfKeys(w.order)))
	node := &exec.WindowAgg{Input: s.input(input), Partition: groupKeys(w.partition), Order: groupKeys(w.order), Slots: input.kept(read)}
	node.Counters = s.counters()
	node.ArgumentSlots, node.Slots = len(node.Slots), append(node.Slots, input.kept(need.Without(read))...)
	for _, c := range calls {
		call := exec.WindowCall{
			Name: c.name, AggregateFunction: c.AggregateFunction, Slot: c.result.Slot, Filter: s.test(expr.Conjuncts(c.filter)), Args: s.values(c.args), Frame: c.frame,
			Volatile: c.volatile(),
		}
		call.Frame.Offsets = [2]expr.Eval{s.eval(c.offsets[0]), s.eval(c.offsets[1])}
		node.Calls = append(node.Calls, call)
		s.sets(c.result.Slot)
	}
	node.While, s.node = s.test(expr.Conjuncts(while)), node
	s.showWindow(w, calls)
	s.showConditions("Run Condition", expr.Conjuncts(while)...)
	return s
}
