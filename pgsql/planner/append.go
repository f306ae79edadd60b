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
	table      *tableEntry   // nil for UNION ALL
	partitions *partitioning // nil unless the inputs are the partitions of a table
	children   []*child      // nil unless the inputs are a table and those that inherit from it
	// needed counts the first inputs without whose rows the others are of no use: one for EXCEPT, and both for INTERSECT.
	needed int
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
	if len(pruned.numbers) == 1 {
		below.order, below.rows = req.order, req.rows
		return p.filtered(p.best(r.inputs[pruned.numbers[0]], below), rest, r.outputs)
	}
	if req.order == nil {
		below.rows = req.rows
	}
	best := r.path(p, pruned, below, false)
	if len(req.order) > 0 && p.effort < effortMax {
		below.order, below.rows = slices.Clone(req.order), req.rows
		for i := range below.order {
			below.order[i].loose = false // the order has to hold across the inputs
		}
		if numbers := r.partitions.inOrder(p, pruned.numbers, below, r.outputs); numbers != nil {
			pruned.numbers = numbers
			best = req.cheaper(best, r.path(p, pruned, below, false))
		} else if r.hasKeys(req.order) {
			best = req.cheaper(best, r.path(p, pruned, below, true))
		} else if req.order[0].byDistance() {
			best = req.cheaper(best, r.mergedByDistance(p, pruned, below))
		}
	}
	return p.filtered(best, rest, r.outputs)
}

// hasKeys tells whether the keys of an order are columns, as a sort and a merge need them.
func (r *appended) hasKeys(order []sortKey) bool {
	return !slices.ContainsFunc(order, func(k sortKey) bool { return !isOutput(k.x, r) })
}

// path is that of an Append or a Merge Append of inputs that each have the order of a request. It is nil if all would have to be sorted.
func (r *appended) path(p *planner, pruned pruning, req request, merges bool) *path {
	t := &path{sorted: len(req.order)}
	var inputs []*path
	var numbers []int
	presorted := len(req.order) == 0
	for _, n := range pruned.numbers {
		in := p.best(r.inputs[n], req)
		if in.empty && n < r.needed {
			return p.nothing(len(req.order))
		} else if in.empty {
			continue
		}
		if in.sorted < len(req.order) && !r.hasKeys(req.order) {
			return nil
		}
		presorted = presorted || in.sorted > 0 && in.rows > 1
		in = p.sortedFor(in, req)
		if t.rows, t.total = t.rows+in.rows, t.total+in.total; inputs == nil || merges {
			t.startup += in.startup
		}
		inputs, numbers = append(inputs, in), append(numbers, n)
	}
	switch pruned.numbers = numbers; {
	case inputs == nil:
		return p.nothing(len(req.order))
	case !presorted:
		return nil
	case len(inputs) == 1 && pruned.tests == nil:
		return inputs[0]
	}
	const fewer = 10 // times as many rows, for which it pays to do without workers
	needsFirst := r.needed > 0 && fewer*inputs[0].rows < t.rows
	if req.order == nil && !needsFirst {
		t.division = divisionOfAll(inputs)
	}
	choosing := operatorCost * float64(len(inputs))
	t.rows = max(1, t.rows*pruned.share)
	t.startup, t.total = t.startup*pruned.share+choosing, t.total*pruned.share+choosing
	var merged []sortKey
	if merges {
		merged, t.total = req.order, t.total+t.rows*compareCost*float64(len(req.order))
	}
	t.build = func(need expr.Slots) *step {
		kind, keys := "Append", slotsOfKeys(merged)
		if merges {
			kind = "Merge Append"
		}
		s := p.newStep(kind, t)
		node := exec.Append{Prune: pruned.compile(s), NeedsFirst: needsFirst}
		restore := p.keepingValues(r.outputs)
		for _, in := range inputs {
			member := in.build(need.Union(keys))
			if node.Inputs = append(node.Inputs, s.input(member)); r.table != nil {
				s.members = append(s.members, member)
			}
		}
		if restore(); r.table != nil {
			s.showWhole(r.table.label)
			s.showPruned(&pruned)
		}
		if s.node = &node; merges {
			s.node = &exec.MergeAppend{Append: node, Keys: storeKeys(req.order), Slots: append(slotList(req.order), s.kept(need.Without(keys))...)}
			s.showKeys("Sort Key", req.order)
		}
		return s
	}
	return t
}
