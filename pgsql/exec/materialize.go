package exec

import (
	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/exec/rowstore"
)

// Materialize keeps the rows of its input, so that it can give them again without computing them again.
type Materialize struct {
	Input      Node
	Slots      []expr.Slot
	Dependence Dependence
	// Eager has all rows read before the first is given.
	Eager bool
	// Counters is nil unless the size of the rows is measured.
	Counters *Counters
}

// sharedRows are the rows of an input as far as any of their readers has asked for them.
type sharedRows struct {
	r        *Run
	input    iterator // nil for rows that are added from outside
	slots    []expr.Slot
	list     *rowstore.List
	stash    stash
	state    inputState
	counters *Counters // or nil
}

type inputState uint8

const (
	notBegun inputState = iota
	begun
	exhausted
)

// forget drops the rows, so that the next reader begins the input anew.
func (s *sharedRows) forget() {
	s.list.Close()
	s.state, s.stash.full = notBegun, false
}

// has tells whether there is a row with a number, from 0. It reads the input up to that row.
func (s *sharedRows) has(n int) bool {
	for n >= s.list.Len() {
		if s.state == exhausted || s.input == nil {
			return false
		} else if s.state == notBegun {
			s.input.rewind()
		}
		s.state = begun
		if s.stash.restore(s.r, s.slots); !s.input.next() {
			s.state = exhausted
			return false
		}
		s.stash.save(s.r, s.slots)
		s.list.Add(s.r.recordOf(s.slots))
		s.counters.holds(s.list)
	}
	return true
}

func (s *sharedRows) readAll() {
	for s.has(s.list.Len()) {
	}
}

// sharedReader gives shared rows in slots of its own choice.
type sharedReader struct {
	rows   *sharedRows
	into   []expr.Slot
	cursor rowstore.Cursor
	at     int
}

func (it *sharedReader) rewind() { it.at = 0 }

func (it *sharedReader) next() bool {
	if !it.rows.has(it.at) {
		return false
	}
	it.rows.r.Charge(rowWork)
	rowstore.Cut(it.cursor.At(it.rows.list, it.at), it.rows.r.Slots, it.into)
	it.at++
	return true
}

type materialize struct {
	*Materialize
	sharedReader
	dependent
}

func (n *Materialize) open(r *Run) iterator {
	rows := &sharedRows{r: r, input: n.Input.open(r), slots: n.Slots, list: r.newList(), counters: r.counters(n.Counters)}
	if n.Eager && r.Found != nil {
		rows.list.Space = r.Found
	}
	return &materialize{Materialize: n, sharedReader: sharedReader{rows: rows, into: n.Slots}}
}

func (it *materialize) rewind() {
	it.Dependence.keepValid(it.rows.r)
	if it.at = 0; it.changed(it.rows.r, &it.Dependence) {
		it.rows.forget()
	}
	if it.Eager {
		it.rows.readAll()
	}
}
