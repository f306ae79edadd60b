package rowlocks

import (
	"slices"

	"polyreme/locks"
	"polyreme/sqlfsm"
)

// Very many rows
//
// Locks take memory, on the client's node and on the leader. So a statement whose changes come in parts locks all rows of a
// relation in the place of more than locks.RowsMax, and waits for everybody who holds one. A transaction that holds heldMax
// locks does so for any number.

const heldMax = 8 * locks.RowsMax

// tally is what a Finder has met in the parts so far.
type tally struct {
	rows   map[uint32]int     // that have changed, by table
	counts map[locks.Item]int // of single locks, by the lock of all rows that would stand for them
	kept   []locks.Item
	known  map[locks.Item]bool // the same
}

// Part is Find for changes after which more come.
func (f *Finder) Part(changes sqlfsm.Changes) error {
	f.begin()
	return f.Find(changes, nil)
}

func (f *Finder) begin() {
	if f.tally == nil {
		f.tally = &tally{rows: map[uint32]int{}, counts: map[locks.Item]int{}, known: map[locks.Item]bool{}}
	}
}

// Crowded tells whether the transaction has so many locks that Items leaves out those which it holds.
func (f *Finder) Crowded() bool { return f.Holder != nil && len(f.Holder.Items()) > heldMax }

// Condensed returns the locks of some rows, or those of all rows of their tables if the transaction holds too many for more single
// ones, or the query has locked too many earlier.
func Condensed(held *locks.Holder, earlier int, rows []locks.Item) []locks.Item {
	if len(held.Items()) <= heldMax && earlier < locks.RowsMax {
		return rows
	}
	var all []locks.Item
	for _, it := range rows {
		if !slices.Contains(all, allRows(it)) {
			all = append(all, allRows(it))
		}
	}
	return all
}

// many tells whether the statement has changed more rows of a table than it locks the new keys of.
func (f *Finder) many(t *sqlfsm.TableChanges) bool {
	rows := len(t.Rows)
	if f.tally != nil {
		f.tally.rows[t.Relation] += rows
		rows = f.tally.rows[t.Relation]
	}
	return f.Earlier+rows > locks.RowsMax || f.Crowded()
}

// condense adds the locks of the last changes, which are all that Items has, to those of the parts before.
func (f *Finder) condense() {
	most := locks.RowsMax
	if f.Crowded() || f.Earlier > locks.RowsMax {
		most = 0
		f.begin()
	}
	t := f.tally
	if t == nil {
		return
	}
	for _, it := range f.Items {
		all := allRows(it)
		switch {
		case t.counts[all] > most || t.known[it]:
		case it.Key.Scope != locks.OneRow:
			t.kept, t.known[it] = append(t.kept, it), true
		case most == 0 && f.Holder.Covers(it):
		case t.counts[all] < most:
			t.counts[all]++
			t.kept, t.known[it] = append(t.kept, it), true
		default:
			t.counts[all]++
			t.kept = slices.DeleteFunc(t.kept, func(other locks.Item) bool { return other.Key.Scope == locks.OneRow && allRows(other) == all })
			if all.Mode <= locks.ForUpdate {
				t.kept = append(t.kept, all)
			}
		}
	}
	f.Items, f.Changed = t.kept, f.Changed[:min(len(f.Changed), most)]
}

// allRows is the lock that stands for those of many rows like one. Fresh keys and marks of changed rows need none.
func allRows(it locks.Item) locks.Item {
	if it.Mode == locks.AwaitChange { // it waits for those who take keys away
		it.Mode = locks.ForKeyShare
	}
	return locks.OnAllRows(it.Key.Relation, it.Mode)
}
