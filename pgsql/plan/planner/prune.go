package planner

import (
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/types"
)

// partition is a partitioned table or one of its partitions. Only the first column of a key rules partitions out.
type partition struct {
	bound *catalog.Bound // nil for the root
	// Of a partitioned table:
	key      expr.Slot // Discard where the key begins with an expression
	children []*partition
	// Of a table with rows: which input of the appended relation it is. Otherwise -1.
	input int
}

// pruning says which inputs of an appended relation may have rows.
type pruning struct {
	root      *partition
	numbers   []int         // of those that constants do not rule out
	atRunTime []restriction // that rule out more when their values are known
	share     float64       // of those inputs that is expected to be left then
}

// keyValues is a restriction of a partition key with its values.
type keyValues struct {
	key       expr.Slot
	op        expr.Comparison
	collation string
	values    []types.Value
}

func (r *appended) prune(p *planner, quals []*expr.Expr) pruning {
	pruned := pruning{root: r.partitions, share: 1}
	if r.partitions == nil {
		for n := range r.inputs {
			pruned.numbers = append(pruned.numbers, n)
		}
		return pruned
	}
	var constant []keyValues
	equates := false
	for _, s := range p.restrictionsOf(quals, r.outputs) {
		if s.operand.Kind != expr.Column || s.op&expr.NotEqual == expr.NotEqual || s.op == expr.NotDistinct || !r.partitions.hasKey(s.operand.Slot) {
			continue
		}
		if !s.constant() {
			pruned.atRunTime, equates = append(pruned.atRunTime, s), equates || s.equates()
			continue
		}
		asked := keyValues{key: s.operand.Slot, op: s.op, collation: s.order.Collation}
		for _, v := range s.values {
			asked.values = append(asked.values, v.Value)
		}
		constant = append(constant, asked)
	}
	pruned.numbers = r.partitions.survivors(constant, nil)
	if count := float64(max(len(pruned.numbers), 1)); equates {
		pruned.share = 1 / count
	} else if pruned.atRunTime != nil {
		pruned.share = max(inequalShare, 1/count)
	}
	return pruned
}

func (t *partition) hasKey(slot expr.Slot) bool {
	return t.key == slot || slices.ContainsFunc(t.children, func(child *partition) bool { return child.hasKey(slot) })
}

// compile returns exec.Append.Prune for a step, or nil.
func (pruned *pruning) compile(s *step) func(*expr.Frame, []int) []int {
	if pruned.atRunTime == nil {
		return nil
	}
	root := pruned.root
	places := map[int]int{}
	for place, n := range pruned.numbers {
		places[n] = place
	}
	shapes, lists, arrays := make([]keyValues, len(pruned.atRunTime)), make([][]expr.Eval, len(pruned.atRunTime)), make([]expr.Eval, len(pruned.atRunTime))
	for i, r := range pruned.atRunTime {
		shapes[i], lists[i], arrays[i] = keyValues{key: r.operand.Slot, op: r.op, collation: r.order.Collation}, s.evals(r.values), s.eval(r.array)
	}
	return func(f *expr.Frame, numbers []int) []int {
		asked, count := slices.Clone(shapes), 0
		for i := range asked {
			for _, value := range lists[i] {
				asked[i].values = append(asked[i].values, *value(f))
			}
			if arrays[i] != nil {
				asked[i].values = expr.Elements(asked[i].values, *arrays[i](f))
			}
			count += len(asked[i].values)
		}
		f.Charge(20 * len(places) * count)
		numbers = root.survivors(asked, numbers)
		kept := numbers[:0]
		for _, n := range numbers {
			if place, there := places[n]; there {
				kept = append(kept, place)
			}
		}
		return kept
	}
}

// survivors appends the inputs below a table that may have rows for all of some restrictions.
func (t *partition) survivors(asked []keyValues, numbers []int) []int {
	if t.input >= 0 {
		return append(numbers, t.input)
	}
	for _, child := range t.children {
		if !slices.ContainsFunc(asked, func(r keyValues) bool { return r.key == t.key && !t.mayHave(child.bound, &r) }) {
			numbers = child.survivors(asked, numbers)
		}
	}
	return numbers
}

// mayHave tells whether the partition of t with a bound may have rows for a restriction of the key.
func (t *partition) mayHave(b *catalog.Bound, r *keyValues) bool {
	order, oid := b.OrderOf(0), b.Types[0]
	if r.op == expr.Equal && order.Deterministic() {
		if types.Collation(oid) != r.collation {
			return true
		}
	} else if order.Collation(oid) != r.collation || order.ByKeys(oid) {
		return true
	}
	for _, v := range r.values {
		holds := func(d catalog.Datum, op expr.Comparison) bool { // whether d op v
			return d.Infinite != 0 || !d.Value.IsNull() && op.Holds(order.Compare(oid, d.Value, v))
		}
		switch {
		case v.IsNull():
		case b.Default || b.Modulus > 0:
			if r.op != expr.Equal || len(b.Types) > 1 || t.takes(b, v) {
				return true
			}
		case b.From == nil:
			if slices.ContainsFunc(b.In, func(d catalog.Datum) bool { return holds(d, r.op) }) {
				return true
			}
		default:
			from, to := expr.LessOrEqual, expr.Greater
			if r.op == expr.Less {
				from = expr.Less
			}
			if len(b.To) > 1 { // the next column decides at the upper bound
				to = expr.GreaterOrEqual
			}
			if (r.op&expr.Greater != 0 || holds(b.From[0], from)) && (r.op&expr.Less != 0 || holds(b.To[0], to)) {
				return true
			}
		}
	}
	return false
}

// takes tells whether the partition of t with a bound is the one for a key of one column.
func (t *partition) takes(b *catalog.Bound, v types.Value) bool {
	key := []catalog.Datum{{Value: v}}
	return b.Holds(key) || b.Default && !slices.ContainsFunc(t.children, func(other *partition) bool { return other.bound.Holds(key) })
}
