package exec

import (
	"math"

	"polyreme/pgsql/builtin/inverted"
	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/exec/rowstore"
	"polyreme/pgsql/types"
)

// RingScan reads the rows of a table in the order of their distance from a value. Postings have no tree to descend, so it searches an
// inverted index for ever wider rings around that value, and sorts the new rows of each. The last ring is the whole table. The order is exact.
type RingScan struct {
	// Scan has the columns of Distance among the early ones.
	Scan
	Search   InvertedSearch
	Distance expr.Eval
	// Sorting orders by the slot Key, which gets the distance, and keeps the slot RowID.
	Sorting    *rowstore.Sorting
	Key, RowID expr.Slot
}

type ringScan struct {
	*RingScan
	r          *Run
	candidates bitmapHeapScan
	sorter     *rowstore.Sorter
	rings      []inverted.Ring // that are left
	state      inputState      // exhausted once the sorter has the last ring
	passed     float64         // all nearer rows were in earlier rings
}

func (n *RingScan) open(r *Run) iterator {
	candidates := bitmapHeapScan{BitmapHeapScan: &BitmapHeapScan{n.Scan, make([]BitmapIndexScan, 1)}, rowReader: rowReader{r: r}}
	return &ringScan{RingScan: n, r: r, candidates: candidates, sorter: r.newSorter(n.Sorting)}
}

func (it *ringScan) rewind() {
	it.sorter.Close()
	it.state, it.passed = notBegun, math.Inf(-1)
}

func (it *ringScan) next() bool {
	for !it.sorter.Next(it.r.Slots) {
		if it.state == exhausted {
			return false
		}
		it.sortRing(it.searchRing())
	}
	rows := &it.candidates
	it.r.mustFetch(rows.table, it.r.Slots[it.RowID].Int64(), &rows.rowid)
	expr.Check(rows.early.Read(it.r.Slots))
	rows.readLate()
	return true
}

// searchRing finds the candidates of the next ring, and returns its radius.
func (it *ringScan) searchRing() (radius float64) {
	if it.state == notBegun {
		rings, err := it.Search.Rings(it.r.Env, *it.Search.Value(&it.r.Frame))
		expr.Check(err)
		it.rings, it.state = rings, begun
	}
	found := &it.candidates
	if found.clear(); len(it.rings) > 0 {
		ring := it.rings[0]
		it.rings = it.rings[1:]
		if found.searchInverted(&it.Search, ring.Query(), &found.searches[0]); !found.rows.open {
			return ring.Radius
		}
	}
	found.rows, it.state = bitmap{from: math.MinInt64, open: true}, exhausted
	return math.Inf(1)
}

func (it *ringScan) sortRing(radius float64) {
	it.sorter.Close()
	for rows := &it.candidates; rows.move(); {
		if !rows.readEarly() {
			continue
		}
		v := it.Distance(&it.r.Frame)
		within := func(radius float64) bool { return !v.IsNull() && v.Float8() < radius }
		if !within(it.passed) && (within(radius) || it.state == exhausted) {
			it.r.Slots[it.Key], it.r.Slots[it.RowID] = *v, types.IntValue(rows.table.RowID())
			it.sorter.Add(it.r.Slots)
		}
	}
	it.sorter.Sort()
	it.passed = radius
}
