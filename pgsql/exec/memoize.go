package exec

import (
	"slices"

	"polyreme/memory"
	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/exec/rowstore"
)

// Memoize keeps the rows of its input for each set of values that some outer slots have had. The values compare by their bytes. When
// work_mem is used up it forgets all.
type Memoize struct {
	Input       Node
	Keys, Slots []expr.Slot
	// First tells that nobody reads more than one row. Otherwise only rows that were read to their end are kept.
	First bool
}

// memo is some rows, one record after the other.
type memo struct {
	records []byte
	rows    int
}

// memoBytes is about what the map takes for each.
const memoBytes = 100

type memoize struct {
	*Memoize
	r     *Run
	input iterator
	known map[string]memo
	bytes int64
	hold  *memory.Hold

	key []byte
	// With hit, left has the rows that are still to give. Otherwise read has those that the input has given, until they are dropped for their size.
	hit, dropped bool
	left, read   memo
}

func (n *Memoize) open(r *Run) iterator {
	return &memoize{Memoize: n, r: r, hold: r.newHold(), input: n.Input.open(r), known: map[string]memo{}}
}

func (it *memoize) rewind() {
	it.key = append(it.key[:0], it.r.recordOf(it.Keys)...)
	if it.left, it.hit = it.known[string(it.key)]; !it.hit {
		it.read, it.dropped = memo{records: it.read.records[:0]}, false
		it.input.rewind()
	}
}

func (it *memoize) next() bool {
	if it.hit {
		if it.left.rows == 0 {
			return false
		}
		it.r.Charge(rowWork)
		it.left = memo{rowstore.Cut(it.left.records, it.r.Slots, it.Slots), it.left.rows - 1}
		return true
	}
	more := it.input.next()
	if it.dropped = it.dropped || !it.makeRoom(); it.dropped {
		return more
	}
	if more {
		it.read = memo{append(it.read.records, it.r.recordOf(it.Slots)...), it.read.rows + 1}
	}
	if !more || it.First {
		it.known[string(it.key)], it.bytes = memo{slices.Clone(it.read.records), it.read.rows}, it.bytes+it.readBytes()
	}
	return more
}

func (it *memoize) readBytes() int64 { return int64(len(it.key) + len(it.read.records) + memoBytes) }

// makeRoom tells whether the rows that were read so far fit, if need be in the place of all others.
func (it *memoize) makeRoom() bool {
	fits := func(size int64) bool {
		return size <= it.r.Env.SpillSpace().HashBytes && it.hold.Fits(it.r.Meter.Memory, size)
	}
	if fits(it.bytes + it.readBytes()) {
		return true
	}
	clear(it.known)
	it.bytes = 0
	return fits(it.readBytes())
}
