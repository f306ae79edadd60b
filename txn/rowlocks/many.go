package rowlocks

import (
	"cmp"
	"slices"

	"polyreme/locks"
	"polyreme/sqlfsm"
)

// Very many rows
//
// Locks take memory, on the client's node and on the leader. So after locks.RowsMax single rows a query locks ranges of rowids
// around the rows that it finds. Other locks of a statement whose changes come in parts, such as those of keys, give way to the lock of
// all rows of their relation. A transaction whose Holder is Crowded does both for any number.

const (
	// The rows of one request are split into up to rangesEach ranges, or into one if the transaction holds a quarter of rangesMax.
	// With rangesMax it locks all rows.
	rangesEach = 8
	rangesMax  = 8192
)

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
func (f *Finder) Crowded() bool { return f.Holder != nil && f.Holder.Crowded() }

// Condensed returns the locks of some rows, or fewer that include them if the transaction holds too many for more single ones, or the query
// has locked too many earlier. Without byRanges these are the locks of all rows of their tables. Locks of all rows stay as they are.
func Condensed(held *locks.Holder, earlier int, rows []locks.Item, byRanges bool) []locks.Item {
	if !held.Crowded() && earlier < locks.RowsMax || len(rows) > 0 && rows[0] == allRows(rows[0]) {
		return rows
	}
	var tables, all []locks.Item
	rowids := map[locks.Item][]int64{}
	for _, it := range rows {
		table := allRows(it)
		if held.InRange(it) || held.Has(table) {
			continue
		} else if rowids[table] == nil {
			tables = append(tables, table)
		}
		rowids[table] = append(rowids[table], it.Key.Row)
	}
	if !byRanges || held.Ranges() >= rangesMax {
		return tables
	}
	most := rangesEach
	if held.Ranges() >= rangesMax/4 {
		most = 1
	}
	for _, table := range tables {
		all = appendRanges(all, table, rowids[table], most)
	}
	return all
}

// appendRanges appends up to so many ranges that include some rowids, and leave out the widest gaps between them. It sorts the rowids.
func appendRanges(ranges []locks.Item, table locks.Item, rowids []int64, most int) []locks.Item {
	slices.Sort(rowids)
	gap := func(before int) uint64 { return uint64(rowids[before]) - uint64(rowids[before-1]) }
	var cuts []int
	for i := 1; i < len(rowids); i++ {
		if gap(i) > 1 {
			cuts = append(cuts, i)
		}
	}
	slices.SortStableFunc(cuts, func(a, b int) int { return cmp.Compare(gap(b), gap(a)) })
	cuts = cuts[:min(len(cuts), most-1)]
	slices.Sort(cuts)
	from := 0
	for _, to := range append(cuts, len(rowids)) {
		ranges, from = append(ranges, locks.OnRange(table.Key.Relation, rowids[from], rowids[to-1], table.Mode)), to
	}
	return ranges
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
