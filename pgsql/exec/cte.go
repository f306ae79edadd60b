package exec

import (
	"polyreme/memory"
	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/exec/rowstore"
	"polyreme/pgsql/types"
)

// With has a query of WITH computed once for all CTEScans in its input, and only as far as these read it.
type With struct {
	Input, Query Node
	Slots        []expr.Slot // of the query's columns
	Dependence   Dependence  // of the query
	// Version names the rows. The slot gets another value whenever they are computed anew, so what was made of them depends on it.
	Version expr.Slot
	// Writes tells that the query changes rows. It runs once, and to its end, whether or not anything reads it.
	Writes bool
}

type with struct {
	*With
	iterator
	dependent
	rows    *sharedRows
	version int64
}

// sharedAs returns the rows that a slot names. Whichever operator asks first makes them.
func (r *Run) sharedAs(version expr.Slot) *sharedRows {
	if r.shared == nil {
		r.shared = map[expr.Slot]*sharedRows{}
	}
	if r.shared[version] == nil {
		r.shared[version] = &sharedRows{r: r, list: r.newList()}
	}
	return r.shared[version]
}

func (n *With) open(r *Run) iterator {
	rows := r.sharedAs(n.Version)
	if n.Writes {
		rows.input, rows.slots, r.writes = n.Query.open(r), n.Slots, append(r.writes, rows)
	}
	return &with{With: n, iterator: n.Input.open(r), rows: rows}
}

func (it *with) rewind() {
	r := it.rows.r
	if it.Dependence.keepValid(r); !it.Writes && it.changed(r, &it.Dependence) {
		if it.version == 0 {
			it.rows.input, it.rows.slots = it.Query.open(r), it.Slots
		}
		it.rows.forget()
		it.version++
	}
	r.Slots[it.Version] = types.IntValue(it.version)
	it.iterator.rewind()
}

// CTEScan reads the rows of a With, or the working table of a RecursiveUnion, that Version names.
type CTEScan struct {
	Version expr.Slot
	Slots   []expr.Slot // for each column where it goes
}

func (n *CTEScan) open(r *Run) iterator {
	return &sharedReader{rows: r.sharedAs(n.Version), into: n.Slots}
}

// RecursiveUnion gives the rows of First. Then it runs Step again and again over the rows of the round before, the working
// table, until a round gives none. Both inputs set Slots.
type RecursiveUnion struct {
	First, Step Node
	Slots       []expr.Slot
	Version     expr.Slot  // names the working table
	Distinct    []GroupKey // for UNION without ALL
	Dedupes     bool
}

type recursiveUnion struct {
	*RecursiveUnion
	r           *Run
	first, step iterator
	input       iterator
	working     *sharedRows
	fresh       *rowstore.List // the rows of this round
	seen        groupTable
	hold        *memory.Hold // of seen
	version     int64
}

func (n *RecursiveUnion) open(r *Run) iterator {
	return &recursiveUnion{
		RecursiveUnion: n, r: r, first: n.First.open(r), step: n.Step.open(r),
		working: r.sharedAs(n.Version), fresh: r.newList(), hold: r.newHold(), seen: groupTable{r: r, keys: n.Distinct},
	}
}

func (it *recursiveUnion) rewind() {
	it.fresh.Close()
	it.seen.Reset()
	it.input = it.first
	it.input.rewind()
}

func (it *recursiveUnion) next() bool {
	for {
		if !it.input.next() {
			if it.fresh.Len() == 0 {
				return false
			}
			it.beginRound()
		} else if it.isNew() {
			it.fresh.Add(it.r.recordOf(it.Slots))
			return true
		}
	}
}

func (it *recursiveUnion) beginRound() {
	it.working.list, it.fresh = it.fresh, it.working.list
	it.fresh.Close()
	it.version++
	it.r.Slots[it.Version], it.input = types.IntValue(it.version), it.step
	it.input.rewind()
}

func (it *recursiveUnion) isNew() bool {
	if !it.Dedupes {
		return true
	}
	hash, group := it.seen.find()
	if group != 0 {
		return false
	}
	it.seen.Insert(hash, it.r.recordOf(it.Slots))
	expr.Check(it.hold.Need(it.r.Meter.Memory, it.seen.Bytes()))
	return true
}
