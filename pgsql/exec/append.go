package exec

import (
	"container/heap"

	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/exec/rowstore"
)

// Append gives the rows of its inputs, one input after the other. All inputs set the same slots.
type Append struct {
	Inputs []Node
	// Prune, unless it is nil, appends the numbers of the inputs that may have rows for the values that parameters and outer
	// rows have now.
	Prune func(f *expr.Frame, numbers []int) []int
	// NeedsFirst tells that the other inputs are not read if the first has no rows.
	NeedsFirst bool
}

// appendedInputs are the inputs of an Append in a run. Each is opened when it is first needed.
type appendedInputs struct {
	*Append
	r       *Run
	inputs  []iterator
	numbers []int // of those that are read
}

func (a *appendedInputs) choose() {
	if a.inputs == nil {
		a.inputs = make([]iterator, len(a.Inputs))
	}
	if a.Prune != nil {
		a.numbers = a.Prune(&a.r.Frame, a.numbers[:0])
		return
	}
	for n := len(a.numbers); n < len(a.Inputs); n++ {
		a.numbers = append(a.numbers, n)
	}
}

// begin returns an input that is rewound.
func (a *appendedInputs) begin(number int) iterator {
	if a.r.Charge(rowWork); a.inputs[number] == nil {
		a.inputs[number] = a.Inputs[number].open(a.r)
	}
	a.inputs[number].rewind()
	return a.inputs[number]
}

type appended struct {
	appendedInputs
	at      int
	current iterator
	found   bool // any row
}

func (n *Append) open(r *Run) iterator {
	return &appended{appendedInputs: appendedInputs{Append: n, r: r}}
}

func (it *appended) rewind() {
	it.choose()
	it.at, it.current, it.found = 0, nil, false
}

func (it *appended) next() bool {
	for it.current == nil || !it.current.next() {
		if it.at == len(it.numbers) || it.NeedsFirst && it.at > 0 && !it.found {
			return false
		}
		it.current = it.begin(it.numbers[it.at])
		it.at++
	}
	it.found = true
	return true
}

// MergeAppend is an Append of sorted inputs that keeps their order.
type MergeAppend struct {
	Append
	Keys []rowstore.Key
	// Slots are those that the inputs set, with the slots of Keys first.
	Slots []expr.Slot
}

type mergeAppend struct {
	appendedInputs
	keys  []rowstore.Key
	slots []expr.Slot
	heads []*mergeHead // a heap, with the input of the least row on top
	begun bool
}

// mergeHead is an input with its next row.
type mergeHead struct {
	input  iterator
	number int
	row    stash
}

func (n *MergeAppend) open(r *Run) iterator {
	return &mergeAppend{appendedInputs: appendedInputs{Append: &n.Append, r: r}, keys: n.Keys, slots: n.Slots}
}

func (it *mergeAppend) rewind() {
	it.choose()
	it.heads, it.begun = it.heads[:0], false
}

func (it *mergeAppend) next() bool {
	if !it.begun {
		for _, number := range it.numbers {
			if head := (&mergeHead{input: it.begin(number), number: number}); it.advance(head) {
				it.heads = append(it.heads, head)
			}
		}
		heap.Init(it)
	} else if it.advance(it.heads[0]) {
		heap.Fix(it, 0)
	} else {
		heap.Pop(it)
	}
	if it.begun = true; len(it.heads) == 0 {
		return false
	}
	it.heads[0].row.restore(it.r, it.slots)
	return true
}

func (it *mergeAppend) advance(head *mergeHead) bool {
	if !head.input.next() {
		return false
	}
	head.row.save(it.r, it.slots)
	return true
}

// The methods of heap.Interface.

func (it *mergeAppend) Len() int { return len(it.heads) }

func (it *mergeAppend) Less(a, b int) bool {
	x, y := it.heads[a], it.heads[b]
	for i := range it.keys {
		if order := it.keys[i].Compare(&x.row.values[i], &y.row.values[i]); order != 0 {
			return order < 0
		}
	}
	return x.number < y.number
}

func (it *mergeAppend) Swap(a, b int) { it.heads[a], it.heads[b] = it.heads[b], it.heads[a] }

func (it *mergeAppend) Push(head any) { it.heads = append(it.heads, head.(*mergeHead)) }

func (it *mergeAppend) Pop() any {
	it.heads = it.heads[:len(it.heads)-1]
	return nil
}
