package exec

import (
	"slices"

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

	key []byte
	// With hit, left has the rows that are still to give. Otherwise read has those that the input has given, as long as they fit.
	hit        bool
	left, read memo
}

func (n *Memoize) open(r *Run) iterator {
	return &memoize{Memoize: n, r: r, input: n.Input.open(r), known: map[string]memo{}}
}

func (it *memoize) rewind() {
	it.key = append(it.key[:0], it.r.recordOf(it.Keys)...)
	if it.left, it.hit = it.known[string(it.key)]; !it.hit {
		it.read = memo{records: it.read.records[:0]}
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
	more, room := it.input.next(), it.r.Env.SpillSpace().HashBytes
	if it.readBytes() > room {
		return more
	}
	if more {
		it.read = memo{append(it.read.records, it.r.recordOf(it.Slots)...), it.read.rows + 1}
	}
	if !more || it.First {
		it.keep(room)
	}
	return more
}

func (it *memoize) readBytes() int64 { return int64(len(it.key) + len(it.read.records) + memoBytes) }

func (it *memoize) keep(room int64) {
	if it.bytes += it.readBytes(); it.bytes > room {
		clear(it.known)
		it.bytes = it.readBytes()
	}
	it.known[string(it.key)] = memo{slices.Clone(it.read.records), it.read.rows}
}
