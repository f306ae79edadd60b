package planner

import (
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/exec/expr"
)

// inOrder returns some inputs in such a sequence that their rows have the order of a request if those of each input have it. Then
// no merge is needed, and a LIMIT may spare the later partitions. It returns nil where there is no such sequence, and for a t that is
// nil. own are the slots of the table.
func (t *partitioning) inOrder(p *planner, numbers []int, req request, own expr.Slots) []int {
	if t == nil || t.root.table.Key.Strategy == catalog.ByHash {
		return nil
	}
	if t.prepare(p); !t.leadsWithKeys(req.order, p.restrictionsOf(req.quals, own)) {
		return nil
	}
	first := req.order[0]
	var last []catalog.Datum // the greatest key of the partitions so far
	var sequence []int
	for _, child := range t.root.children {
		if _, wanted := slices.BinarySearch(numbers, child.input); !wanted {
			continue
		}
		b := child.table.Bound
		if b.Default {
			return nil
		}
		least, greatest := endsOf(b)
		if last != nil && b.Order(last, least) > 0 || b.From == nil && greatest[0].Value.IsNull() && first.nullsFirst != first.desc {
			return nil
		}
		last, sequence = greatest, append(sequence, child.input)
	}
	if len(sequence) < len(numbers) { // some are partitions of partitions
		return nil
	}
	if first.desc {
		slices.Reverse(sequence)
	}
	return sequence
}

// endsOf returns the ends of a range, or the least and the greatest value of a list. NULL is the greatest.
func endsOf(b *catalog.Bound) (least, greatest []catalog.Datum) {
	if b.From != nil {
		return b.From, b.To
	}
	byValue := func(x, y catalog.Datum) int { return b.Order([]catalog.Datum{x}, []catalog.Datum{y}) }
	return []catalog.Datum{slices.MinFunc(b.In, byValue)}, []catalog.Datum{slices.MaxFunc(b.In, byValue)}
}

// leadsWithKeys tells whether an order and the keys of the table agree as far as both go, all in one direction. A key that some
// restrictions fix may be missing from the order.
func (t *partitioning) leadsWithKeys(order []sortKey, restrictions []restriction) bool {
	desc := order[0].desc
	for _, number := range t.root.keys {
		switch key := &t.keys[number]; {
		case len(order) == 0:
		case order[0].desc == desc && key.serves(&restriction{operand: order[0].x, op: expr.Less, order: order[0].order}):
			order = order[1:]
		case !slices.ContainsFunc(restrictions, func(r restriction) bool { return r.fixes() && key.serves(&r) }):
			return false
		}
	}
	return true
}
