package exec

import (
	"polyreme/pgsql/exec/expr"
)

// MergeJoin reads two inputs side by side that ascend in the keys of the join. It holds only the inner rows with the keys of
// one outer row. The join is no right or full one, and InnerSlots has the inner keys.
type MergeJoin struct {
	Join
	Keys []MergeKey
}

// MergeKey is an equality of an outer and an inner column. Both inputs have NULL last.
type MergeKey struct {
	Outer, Inner expr.Slot
	Order        expr.Order
}

// matchingRows is the inner side of a MergeJoin as a nested loop sees it: each time that it is rewound, it has the rows with the
// keys of the outer row.
type matchingRows struct {
	*MergeJoin
	sharedReader // of these rows
	r            *Run
	inner        iterator
	outerKeys    []GroupKey
	keys         savedKeys  // of the rows, if there are any
	state        inputState // of inner
	ahead        stash      // its first row beyond them
}

type mergeJoin struct {
	nestedLoop
	matching *matchingRows
}

func (n *MergeJoin) open(r *Run) iterator {
	m := &matchingRows{MergeJoin: n, r: r, inner: n.Inner.open(r)}
	m.sharedReader = sharedReader{rows: &sharedRows{r: r, list: r.newList()}, into: n.InnerSlots}
	for _, k := range n.Keys {
		m.outerKeys = append(m.outerKeys, GroupKey{k.Outer, k.Order})
	}
	return &mergeJoin{nestedLoop{Join: &n.Join, r: r, outer: n.Outer.open(r), inner: m}, m}
}

func (it *mergeJoin) rewind() {
	it.nestedLoop.rewind()
	it.matching.rows.forget()
	it.matching.state, it.matching.ahead.full = notBegun, false
}

func (it *matchingRows) rewind() {
	it.sharedReader.rewind()
	rows := it.rows.list
	if rows.Len() > 0 && it.keys.same(it.r, it.outerKeys) {
		return
	}
	it.rows.forget()
	for _, k := range it.Keys {
		if it.r.Slots[k.Outer].IsNull() {
			return
		}
	}
	if it.ahead.restore(it.r, it.InnerSlots); it.state == notBegun {
		it.inner.rewind()
		it.advance()
	}
	for ; it.state == begun; it.advance() {
		if order := it.compare(); order > 0 {
			it.ahead.save(it.r, it.InnerSlots)
			break
		} else if order == 0 {
			rows.Add(it.r.recordOf(it.InnerSlots))
		}
	}
	it.keys.save(it.r, it.outerKeys)
}

func (it *matchingRows) advance() {
	if it.state = begun; !it.inner.next() {
		it.state = exhausted
	}
}

// compare tells whether the inner row comes before (negative) or after the outer one. One with a NULL is passed like one before it.
func (it *matchingRows) compare() int {
	for i := range it.Keys {
		k := &it.Keys[i]
		inner := &it.r.Slots[k.Inner]
		if it.r.Charge(rowWork + len(inner.Bytes)); inner.IsNull() {
			return -1
		} else if order := k.Order.Compare(inner, &it.r.Slots[k.Outer]); order != 0 {
			return order
		}
	}
	return 0
}
