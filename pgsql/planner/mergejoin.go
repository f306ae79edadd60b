package planner

import (
	"slices"

	"polyreme/pgsql/exec"
	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/planner/distribution"
	"polyreme/pgsql/types"
)

// mergeCost is for each row that a merge join reads.
const mergeCost = 1.0

// merging returns the path of a merge join of an item with a set, or nil. j has the keys of a hash join.
func (s *joinSearch) merging(j joining, set *joined, it *item) *path {
	p := s.p
	fitsMemory := min(j.outer.rows, j.inner.rows) <= hashedRowsMax && !p.hashJoinsOff() // then a hash join costs less
	if fitsMemory || p.Facts.Shuns(distribution.MergeJoins) || p.effort > effortMax || it.props().volatile || j.outer != set.cheapest {
		return nil
	}
	var others []hashKey
	if j.keys, others = split(j.keys, hashKey.merges); j.keys == nil {
		return nil
	}
	for _, k := range others {
		j.on = append(slices.Clip(j.on), k.condition())
	}
	var outer, inner []sortKey
	for _, k := range j.keys {
		outer, inner = append(outer, sortKey{x: k.outer, order: k.qual.Order}), append(inner, sortKey{x: k.inner, order: k.qual.Order})
	}
	unsorted := *j.outer
	unsorted.sorted = 0 // whatever order it has is that of the request
	j.outer = p.sortedFor(&unsorted, request{order: outer})
	if first := set.alone; first != nil && !first.props().volatile {
		j.outer = (&request{}).cheaper(j.outer, p.ordered(first.relation, request{quals: first.local, order: outer}))
	}
	j.inner = p.ordered(it.relation, request{quals: it.local, order: inner})
	t := p.mergeJoin(j)
	t.sorted = commonKeys(s.req.order, outer)
	return t
}

// merges tells whether both sides can be sorted by the key in the same way.
func (k hashKey) merges() bool {
	return k.recheck == nil && k.qual.Op == expr.Equal && k.outer.Kind == expr.Column && k.inner.Kind == expr.Column &&
		(k.outer.Type == k.inner.Type || types.IsInteger(k.outer.Type) && types.IsInteger(k.inner.Type))
}

// mergeJoin joins two paths that ascend in the keys.
func (p *planner) mergeJoin(j joining) *path {
	t := &path{rows: j.rows, startup: j.outer.startup + j.inner.startup}
	t.total = j.outer.total + j.inner.total + (j.outer.rows+j.inner.rows)*mergeCost + j.rows*(emitCost+storeCost+p.costOf(j.on...))
	t.build = func(need expr.Slots) *step {
		s, node, need := p.newStep("Merge Join", t), &exec.MergeJoin{}, need.Union(readsOf(j.on))
		var quals []*expr.Expr
		for _, k := range j.keys {
			node.Keys, quals = append(node.Keys, exec.MergeKey{Outer: k.outer.Slot, Inner: k.inner.Slot, Order: k.qual.Order}), append(quals, k.condition())
		}
		need = need.Union(readsOf(quals))
		node.Join, s.node = s.join(j, j.outer.build(need), j.inner.build(need), need), node
		s.showConditions("Merge Cond", quals...)
		return s
	}
	return t
}
