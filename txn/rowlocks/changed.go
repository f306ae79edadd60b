// Package rowlocks finds out which locks a transaction needs for what it changes.
package rowlocks

import (
	"slices"

	"polyreme/locks"
	"polyreme/sqlfsm"
)

// KeysMax is how many rows a write may have whose keys are claimed. Of more the log
// finds out who was first.
const KeysMax = 256

// Changed are rows that a block has updated or deleted without having their locks.
type Changed struct {
	items []locks.Item // may repeat
	whole []uint32     // tables of which so much has changed that they are claimed as a whole

	Target  uint32  // of the write that runs, if it gives unique keys or foreign ones
	Columns []int   // of an UPDATE, those that are in them
	Keyed   []int64 // the rows that have new ones, at most KeysMax and one

	Touched []locks.Key // that the newest write has changed, at most locks.ItemsMax and one
	AtOnce  bool        // it claims them as soon as it has run
}

// Note takes down a change. It returns the row if the block has changed it without its
// lock, and does not ask for that at once. Of very many rows it does not: the lock of the table
// would hold up those who want others.
func (o *Changed) Note(c sqlfsm.RowChange, claimed *locks.Claimed) (it locks.Item, unclaimed bool) {
	if c.Relation == o.Target && len(o.Keyed) <= KeysMax && c.Sets(o.Columns) {
		o.Keyed = append(o.Keyed, c.New)
	}
	if c.Inserted {
		return it, false
	}
	if len(o.Touched) <= locks.ItemsMax {
		o.Touched = append(o.Touched, locks.Key{Relation: c.Relation, Row: c.Row})
	}
	if slices.Contains(o.whole, c.Relation) {
		return it, false
	}
	if c.All {
		o.fold(c.Relation)
		return it, false
	}
	it = locks.Item{Key: locks.Key{Relation: c.Relation, Row: c.Row}, Mode: locks.ForNoKeyUpdate}
	if c.Deleted {
		it.Mode = locks.ForUpdate
	}
	if claimed.Covers(it) {
		return it, false
	}
	if o.items = append(o.items, it); len(o.items) > locks.ItemsMax {
		o.fold(c.Relation)
		return it, false
	}
	return it, !o.AtOnce
}

// fold replaces the rows of a table by the table.
func (o *Changed) fold(relation uint32) {
	o.items = slices.DeleteFunc(o.items, func(it locks.Item) bool { return it.Key.Relation == relation })
	o.whole = append(o.whole, relation)
}

// Forget begins anew: what has changed is undone.
func (o *Changed) Forget() { o.items, o.whole = o.items[:0], o.whole[:0] }

// Of returns what to claim for the rows of some relations, in an order in which all
// blocks claim; whole tables only if that is asked for, since it holds up many.
func (o *Changed) Of(relations func(uint32) bool, whole bool) []locks.Item {
	var out []locks.Item
	for _, relation := range o.whole {
		if whole && relations(relation) {
			out = append(out, locks.WholeTable(relation))
		}
	}
	last, wanted := uint32(0), false
	for i, it := range o.items {
		if relation := it.Key.Relation; i == 0 || relation != last {
			last, wanted = relation, relations(relation)
			if wanted {
				out = append(out, locks.Item{Key: locks.Key{Relation: relation, Whole: true}, Mode: locks.RowExclusive})
			}
		}
		if wanted {
			out = append(out, it)
		}
	}
	slices.SortFunc(out, locks.CompareItems)
	return slices.Compact(out)
}

// Claimed drops the rows whose locks the block has now.
func (o *Changed) Claimed(c *locks.Claimed) {
	o.items = slices.DeleteFunc(o.items, c.Covers)
	o.whole = slices.DeleteFunc(o.whole, func(relation uint32) bool { return c.Has(locks.WholeTable(relation)) })
}

// None tells whether the block has all locks of what it has changed.
func (o *Changed) None() bool { return len(o.items)+len(o.whole) == 0 }
