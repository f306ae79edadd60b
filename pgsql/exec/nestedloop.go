package exec

import "polyreme/pgsql/exec/expr"

// JoinKind says which rows a join gives.
type JoinKind uint8

// The kinds of joins. The left side is the outer one.
const (
	InnerJoin JoinKind = iota
	LeftJoin
	RightJoin
	FullJoin
	SemiJoin // each outer row that has a match, once
	AntiJoin // each outer row that has none
	// RightSemiJoin and RightAntiJoin are these with their sides swapped. Only a HashJoin can be one.
	RightSemiJoin
	RightAntiJoin
)

func (k JoinKind) String() string {
	return [...]string{"Inner", "Left", "Right", "Full", "Semi", "Anti", "Right Semi", "Right Anti"}[k]
}

// keepsOuter tells whether the join gives the outer rows that have no match.
func (k JoinKind) keepsOuter() bool { return k == LeftJoin || k == FullJoin || k == AntiJoin }

// keepsInner tells the same of the inner rows.
func (k JoinKind) keepsInner() bool { return k == RightJoin || k == FullJoin || k == RightAntiJoin }

// MarksInner tells whether the join has to know which inner rows have had a match.
func (k JoinKind) MarksInner() bool { return k.keepsInner() || k == RightSemiJoin }

// Join is what all joins have in common.
type Join struct {
	Kind         JoinKind
	Outer, Inner Node
	On           expr.Test
	// InnerSlots are those of the inner side that anything reads after that side has set them.
	InnerSlots []expr.Slot
}

// NestedLoop runs its inner side for each row of the outer one. The inner side may read that row. The join is no right or full one.
type NestedLoop struct{ Join }

type nestedLoop struct {
	*Join
	r                *Run
	outer, inner     iterator
	joining, matched bool // the inner side is being read for an outer row, and one of its rows has matched
}

func (n *NestedLoop) open(r *Run) iterator {
	return &nestedLoop{Join: &n.Join, r: r, outer: n.Outer.open(r), inner: n.Inner.open(r)}
}

func (it *nestedLoop) rewind() {
	it.outer.rewind()
	it.joining = false
}

func (it *nestedLoop) next() bool {
	for {
		if !it.joining {
			if !it.outer.next() {
				return false
			}
			it.inner.rewind()
			it.joining, it.matched = true, false
		}
		switch {
		case !it.inner.next():
			if it.joining = false; !it.matched && it.Kind.keepsOuter() {
				it.r.setNull(it.InnerSlots)
				return true
			}
		case it.r.passes(it.On):
			if it.matched, it.joining = true, it.Kind < SemiJoin; it.Kind != AntiJoin {
				return true
			}
		}
	}
}
