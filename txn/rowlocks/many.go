package rowlocks

import (
	"cmp"
	"slices"

	"polyreme/locks"
)

// Very many rows
//
// Locks take memory, on the client's node and on the leader. So after locks.RowsMax single rows a query locks ranges of rowids
// around the rows that it finds. A transaction whose Holder is Crowded does so for any number.

const (
	// The rows of one request are split into up to rangesEach ranges, or into one if the transaction holds a quarter of rangesMax.
	// With rangesMax it locks all rows.
	rangesEach = 8
	rangesMax  = 8192
)

// Condensed returns the locks of some rows, or fewer that include them if the transaction holds too many for more single ones, or the query
// has locked too many earlier.
func Condensed(held *locks.Holder, earlier int, rows []locks.Item) []locks.Item {
	if !held.Crowded() && earlier < locks.RowsMax {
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
	if held.Ranges() >= rangesMax {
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

// allRows is the lock that stands for those of many rows like one.
func allRows(it locks.Item) locks.Item { return locks.OnAllRows(it.Key.Relation, it.Mode) }
