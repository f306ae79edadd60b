package locks

import (
	"cmp"
	"slices"
)

// Locks of ranges of rows
//
// A statement that changes very many rows locks ranges of their rowids, so that memory stays bounded and the other rows stay free.
// A range excludes the rows within it and the ranges that overlap it, as the lock of all rows would.
//
// Every wait is still one for a single lock in the table, so queues and the search for deadlocks know nothing of ranges. An owner that
// wants a row waits for the lock of the range around it, and an owner that wants a range waits for each busy row within it. Such a lock
// is a detour: the owner has not asked for it, and keeps it for as long as the lock that it was taken for.

// OnRange is the lock of the rows of a table from one rowid to another, both included.
func OnRange(relation uint32, first, last int64, m Mode) Item {
	return Item{Key: Key{Relation: relation, Scope: RowRange, Row: first, Last: last}, Mode: m}
}

// ofRows tells whether the key is of a row or a range, whose lock needs an intention lock on all rows.
func (k Key) ofRows() bool { return k.Scope == OneRow || k.Scope == RowRange }

// allRows is the key of all rows of the same relation.
func (k Key) allRows() Key { return Key{Relation: k.Relation, Scope: AllRows} }

// widened is the key under which the history and pg_locks know a lock. For a range that is the key of all rows.
func (k Key) widened() Key {
	if k.Scope == RowRange {
		return k.allRows()
	}
	return k
}

// span is some rowids in a row.
type span struct{ first, last int64 }

func (k Key) span() span {
	if k.Scope == RowRange {
		return span{k.Row, k.Last}
	}
	return span{k.Row, k.Row}
}

func (s span) overlaps(other span) bool { return s.first <= other.last && other.first <= s.last }

// detour returns a lock that another owner holds, and that keeps o from a row or a range although it has another key.
func (t *Table) detour(o *owner, it Item) (next Item, found bool) {
	wanted, intention := it.Key.span(), it.Mode.intention()
	for _, l := range t.ranges[it.Key.Relation] {
		if l.key != it.Key && l.key.span().overlaps(wanted) && l.heldByOthers(o)&conflicts[intention] != 0 {
			return Item{Key: l.key, Mode: intention}, true
		}
	}
	all := t.locks[it.Key.allRows()]
	if it.Key.Scope != RowRange || all == nil {
		return next, false
	}
	for _, h := range all.holders {
		if h.owner == o || h.modes&conflicts[it.Mode] == 0 {
			continue
		}
		for key, l := range h.owner.holds { // the lowest row comes first, as in a statement that locks row after row
			if key.Scope == OneRow && key.Relation == it.Key.Relation && key.span().overlaps(wanted) && (!found || key.Row < next.Key.Row) &&
				l.heldByOthers(o)&conflicts[it.Mode] != 0 {
				next, found = Item{Key: key, Mode: it.Mode}, true
			}
		}
	}
	return next, found
}

// noteDetour takes down that an owner is about to wait for one lock in order to get another.
func (o *owner) noteDetour(wanted, next Item) {
	if l := o.holds[next.Key]; next.Key == wanted.Key || !next.Key.ofRows() || l != nil && l.heldBy(o, next.Mode) {
		return
	}
	if o.detours == nil {
		o.detours = map[Item][]Item{}
	}
	o.detours[wanted] = append(o.detours[wanted], next)
}

// forgetRange takes a lock that nobody holds or wants out of the list of its relation.
func (t *Table) forgetRange(l *lock) {
	relation := l.key.Relation
	if t.ranges[relation] = slices.DeleteFunc(t.ranges[relation], func(other *lock) bool { return other == l }); len(t.ranges[relation]) == 0 {
		delete(t.ranges, relation)
	}
}

// tellRange adds to a grant the last commits of those who have held single rows of a range.
func (t *Table) tellRange(it Item, g *Grant) {
	if len(t.lingering) > 0 { // the history lacks these rows as yet
		t.history.tell(Item{Key: it.Key.allRows(), Mode: it.Mode}, g)
		return
	}
	for _, key := range t.history.commits.order {
		if key.Relation == it.Key.Relation && key.Scope == OneRow && key.span().overlaps(it.Key.span()) {
			g.committed = max(g.committed, t.history.of(key).last(conflicts[it.Mode]))
		}
	}
}

// heldRanges finds rows in the ranges that a Holder has. The zero value has none.
type heldRanges struct {
	count int
	spans map[Item][]span // by the lock of all rows in the same mode; ascending, and none overlaps another
}

func rangesAmong(items []Item) (r heldRanges) {
	for _, it := range items {
		if it.Key.Scope == RowRange {
			r.add(it)
		}
	}
	return r
}

func (r *heldRanges) add(it Item) {
	if r.spans == nil {
		r.spans = map[Item][]span{}
	}
	all, s := OnAllRows(it.Key.Relation, it.Mode), it.Key.span()
	spans := r.spans[all]
	from := firstReaching(spans, s.first)
	to := from
	for ; to < len(spans) && spans[to].overlaps(s); to++ {
		s = span{min(s.first, spans[to].first), max(s.last, spans[to].last)}
	}
	r.spans[all], r.count = slices.Replace(spans, from, to, s), r.count+1
}

// firstReaching returns the number of the first span that ends at a rowid or after it.
func firstReaching(spans []span, row int64) int {
	at, _ := slices.BinarySearchFunc(spans, row, func(s span, row int64) int { return cmp.Compare(s.last, row) })
	return at
}

// Ranges is how many locks of ranges the Holder has.
func (h *Holder) Ranges() int { return h.ranges.count }

// InRange tells whether the Holder has a row by the lock of a range, in the mode of an item or a stronger one.
func (h *Holder) InRange(it Item) bool {
	for m := it.Mode; h.ranges.count > 0 && m <= ForUpdate; m++ {
		spans := h.ranges.spans[OnAllRows(it.Key.Relation, m)]
		if at := firstReaching(spans, it.Key.Row); at < len(spans) && spans[at].first <= it.Key.Row {
			return true
		}
	}
	return false
}
