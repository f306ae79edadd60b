package exec

import (
	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/exec/rowstore"
	"polyreme/pgsql/types"
)

// WindowAgg computes window functions over an input that is sorted by the keys of the partition, and then by those of the
// order. It reads the input only as far ahead as the functions have to look.
type WindowAgg struct {
	Input            Node
	Partition, Order []GroupKey
	// Slots are those that it keeps of each row. Calls read only the first ArgumentSlots of them.
	Slots         []expr.Slot
	ArgumentSlots int
	Calls         []WindowCall
	// While, unless it is nil, is a condition on the results that never holds again in a partition once it has failed.
	While expr.Test
	// Counters is nil unless the size of the partitions is measured.
	Counters *Counters
}

// partition has the rows of one partition, as far as they were read. A record is the number of the row's group of peers, its
// first key of the order, and the slots.
type partition struct {
	*WindowAgg
	r      *Run
	input  iterator
	list   *rowstore.List
	stash  stash // what the input has set for the last row that was read
	keys   savedKeys
	peers  savedKeys
	groups int64 // of peers so far
	whole  bool  // the list has all rows
	more   bool  // the input stands on the first row of the next partition
	record []byte
}

// The places of the values in a record.
const (
	groupPlace = iota
	keyPlace
	slotsPlace
)

// begin starts the partition of the row that the input stands on.
func (p *partition) begin() {
	p.stash.restore(p.r, p.Slots)
	p.list.Close()
	p.keys.save(p.r, p.Partition)
	p.groups, p.whole, p.more = 0, false, false
	p.add()
}

func (p *partition) add() {
	r := p.r
	if p.groups == 0 || !p.peers.same(r, p.Order) {
		p.peers.save(r, p.Order)
		p.groups++
	}
	group, key := types.IntValue(p.groups), types.Value{}
	if len(p.Order) > 0 {
		key = r.Slots[p.Order[0].Slot]
	}
	p.record = rowstore.AppendValue(rowstore.AppendValue(p.record[:0], &group), &key)
	p.record = rowstore.Append(r.Meter, p.record, r.Slots, p.Slots)
	r.Charge(rowWork + len(p.record))
	p.list.Add(p.record)
	r.counters(p.Counters).holds(p.list)
	p.stash.save(r, p.Slots)
}

// read moves the input to its next row, and reports whether that belongs to the partition.
func (p *partition) read() bool {
	if p.whole {
		return false
	}
	p.stash.restore(p.r, p.Slots)
	more := p.input.next()
	if more && p.keys.same(p.r, p.Partition) {
		return true
	}
	if p.whole, p.more = true, more; more {
		p.stash.save(p.r, p.Slots)
	}
	return false
}

// has tells whether the partition has a row with a number, from 0.
func (p *partition) has(n int) bool {
	for n >= p.list.Len() && p.read() {
		p.add()
	}
	return n >= 0 && n < p.list.Len()
}

// clamp returns a number of rows, or that of all rows if the partition has fewer.
func (p *partition) clamp(n int) int {
	if n <= 0 || p.has(n-1) {
		return max(n, 0)
	}
	return p.list.Len()
}

// rowPointer reads the rows of a partition.
type rowPointer struct {
	cursor rowstore.Cursor
	head   [slotsPlace]types.Value // the values before the slots
	rest   []byte
}

// at moves the pointer to a row, and returns the values before its slots. They are valid until the pointer moves again.
func (w *rowPointer) at(p *partition, n int) []types.Value {
	w.rest = w.cursor.At(p.list, n)
	for i := range w.head {
		w.rest = rowstore.CutValue(w.rest, &w.head[i])
	}
	p.r.Charge(rowWork)
	return w.head[:]
}

func (w *rowPointer) groupAt(p *partition, n int) int64 { return w.at(p, n)[groupPlace].Int64() }

// load sets the slots that the calls read to those of the row at the pointer.
func (w *rowPointer) load(p *partition) { rowstore.Cut(w.rest, p.r.Slots, p.Slots[:p.ArgumentSlots]) }

type windowAgg struct {
	partition
	functions []*windowFunction
	current   int
	pointer   rowPointer
	begun     bool
}

func (n *WindowAgg) open(r *Run) iterator {
	it := &windowAgg{partition: partition{WindowAgg: n, r: r, input: n.Input.open(r), list: r.newList()}}
	for i := range n.Calls {
		it.functions = append(it.functions, &windowFunction{WindowCall: &n.Calls[i], p: &it.partition, args: make([]types.Value, len(n.Calls[i].Args))})
	}
	return it
}

func (it *windowAgg) rewind() {
	it.input.rewind()
	it.begun, it.stash.full = false, false
}

func (it *windowAgg) next() bool {
	for it.advance() {
		row := it.pointer.at(&it.partition, it.current)
		for _, f := range it.functions {
			it.r.Slots[f.Slot] = f.compute(it.current, row)
		}
		if rowstore.Cut(it.pointer.rest, it.r.Slots, it.Slots); it.r.passes(it.While) {
			return true
		} else if len(it.Partition) == 0 {
			return false
		}
		for it.read() {
		}
		it.current = it.list.Len()
	}
	return false
}

// advance makes the next row the current one, and reports whether there is one.
func (it *windowAgg) advance() bool {
	if !it.begun {
		it.begun, it.more = true, it.input.next()
		for _, f := range it.functions {
			f.computeOffsets()
		}
	} else if it.current++; it.has(it.current) {
		return true
	}
	if !it.more {
		return false
	}
	it.begin()
	it.current = 0
	for _, f := range it.functions {
		f.beginPartition()
	}
	return true
}
