package exec

import (
	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/exec/rowstore"
)

// Sort sorts the rows of its input. If these come in the order of the first keys already, it is PostgreSQL's Incremental
// Sort: it sorts a batch at a time, and ends each batch where these keys change.
type Sort struct {
	Input     Node
	Sorting   *rowstore.Sorting
	Presorted []GroupKey
	// Bound, unless it is Discard, is the slot in which a Limit tells how many rows it wants, or 0.
	Bound    expr.Slot
	Counters *Counters // nil unless the plan is measured
}

// batchRowsMin is how many rows an incremental sort takes at least, so that many small groups share one sort.
const batchRowsMin = 32

type sort struct {
	*Sort
	r       *Run
	input   iterator
	sorter  *rowstore.Sorter
	wanted  int64 // how many more rows; 0 for all
	sorted  bool  // the sorter has a batch
	pending stash // the first row of the next batch
	touched []expr.Slot
	last    savedKeys
}

func (n *Sort) open(r *Run) iterator {
	return &sort{Sort: n, r: r, input: n.Input.open(r), sorter: r.newSorter(n.Sorting), touched: n.Sorting.Slots()}
}

func (it *sort) rewind() {
	it.input.rewind()
	if it.sorted, it.pending.full, it.wanted = false, false, 0; it.Bound != expr.Discard {
		it.wanted = it.r.Slots[it.Bound].Int64()
	}
}

func (it *sort) next() bool {
	for !it.sorted || !it.sorter.Next(it.r.Slots) {
		if it.sorted && !it.pending.full {
			return false
		}
		it.sortBatch()
	}
	it.wanted = max(it.wanted-1, 0)
	return true
}

func (it *sort) sortBatch() {
	it.sorter.Close()
	it.sorter.Bound = it.wanted
	least, more := int64(batchRowsMin), it.pending.full
	if it.wanted > 0 {
		least = min(least, it.wanted)
	}
	it.pending.restore(it.r, it.touched)
	for count := int64(0); more || it.input.next(); count, more = count+1, false {
		if it.Presorted != nil && count >= least && !it.last.same(it.r, it.Presorted) {
			it.pending.save(it.r, it.touched)
			break
		}
		if it.sorter.Add(it.r.Slots); it.Presorted != nil && count == least-1 {
			it.last.save(it.r, it.Presorted)
		}
	}
	bounded := it.sorter.Bounded()
	it.sorter.Sort()
	if it.sorted = true; it.Counters != nil {
		c := it.r.counters(it.Counters)
		c.Spilled, c.Bounded, c.Bytes = c.Spilled || it.sorter.Spilled(), c.Bounded || bounded, max(c.Bytes, it.sorter.Bytes())
	}
}
