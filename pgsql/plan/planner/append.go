package planner

import (
	"slices"

	"polyreme/pgsql/exec"
	"polyreme/pgsql/exec/expr"
)

// appended is UNION ALL, or a table with its partitions or children. All inputs set the same slots.
type appended struct {
	properties
	inputs     []relation
	partitions *partition // nil unless the inputs are the partitions of a table
}

// newAppended returns the rows of some inputs. columns are the slots that they share.
func newAppended(columns expr.Slots, inputs ...relation) *appended {
	r := &appended{inputs: inputs}
	for _, input := range inputs {
		r.outer, r.volatile = r.outer.Union(input.props().outer), r.volatile || input.props().volatile
	}
	r.outputs = columns
	return r
}

func (r *appended) plan(p *planner, req request) *path {
	rest, quals := split(p.simplified(req.quals), (*expr.Expr).Volatile)
	pruned := r.prune(p, quals)
	if len(pruned.numbers) == 0 {
		return p.nothing(len(req.order))
	}
	below := request{quals: quals, repeated: req.repeated}
	if len(pruned.numbers) == 1 && pruned.atRunTime == nil {
		below.order, below.rows = req.order, req.rows
		return p.filtered(p.best(r.inputs[pruned.numbers[0]], below), rest, r.outputs)
	}
	if req.order == nil {
		below.rows = req.rows
	}
	best := r.path(p, pruned, below)
	if len(req.order) > 0 && p.effort < effortMax && !slices.ContainsFunc(req.order, func(k sortKey) bool { return !isOutput(k.x, r) }) {
		below.order, below.rows = slices.Clone(req.order), req.rows
		for i := range below.order {
			below.order[i].loose = false // the merge compares the rows of different inputs
		}
		best = req.cheaper(best, r.path(p, pruned, below))
	}
	return p.filtered(best, rest, r.outputs)
}

// path is that of an Append, or for a request with an order that of a Merge Append. It is nil if all inputs would have to be sorted.
func (r *appended) path(p *planner, pruned pruning, req request) *path {
	t := &path{sorted: len(req.order)}
	inputs, presorted := make([]*path, len(pruned.numbers)), len(req.order) == 0
	for i, n := range pruned.numbers {
		in := p.best(r.inputs[n], req)
		presorted = presorted || in.sorted > 0 && in.rows > 1
		inputs[i] = p.sortedFor(in, req)
		if t.rows, t.total = t.rows+inputs[i].rows, t.total+inputs[i].total; i == 0 || req.order != nil {
			t.startup += inputs[i].startup
		}
	}
	if !presorted {
		return nil
	}
	if req.order == nil {
		t.division = divisionOfAll(inputs)
	}
	choosing := operatorCost * float64(len(inputs))
	t.rows = max(1, t.rows*pruned.share)
	t.startup, t.total = t.startup*pruned.share+choosing, t.total*pruned.share+choosing+t.rows*compareCost*float64(len(req.order))
	t.build = func(need expr.Slots) *step {
		kind, keys := "Append", slotsOfKeys(req.order)
		if req.order != nil {
			kind = "Merge Append"
		}
		s := p.newStep(kind, t)
		node := exec.Append{Prune: pruned.compile(s)}
		for _, in := range inputs {
			node.Inputs = append(node.Inputs, s.input(in.build(need.Union(keys))))
		}
		if s.node = &node; req.order != nil {
			s.node = &exec.MergeAppend{Append: node, Keys: storeKeys(req.order), Slots: append(slotList(req.order), s.kept(need.Without(keys))...)}
			s.showKeys("Sort Key", req.order)
		}
		return s
	}
	return t
}
