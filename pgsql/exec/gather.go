package exec

import (
	"math"

	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/exec/rowstore"
	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/types"
)

// Gather has several workers run its input. It cuts some tables into morsels, which are ranges of rowids, and the input runs
// once for each morsel (Leis and others, Morsel-Driven Parallelism, 2014). The rows come in the order of the morsels, and an
// error comes after the rows before it. So the result is the same for any number of workers. Without any, Gather runs the input itself.
//
// The input reads no slot from outside, and calls no volatile function.
type Gather struct {
	Input  Node
	Slots  []expr.Slot     // of the input that are passed on
	Tables []*storage.Tree // that the parallel SeqScans of the input read
	Morsel Morsel
	Pages  int // of a morsel
	// Shared are the joins of the input whose hash tables are built once, for all workers.
	Shared   []*HashJoin
	Workers  int
	Counters *Counters // nil unless the plan is measured
}

// Morsel is the slots that say which rows a run of a Gather's input is for.
type Morsel struct{ Table, First, Last expr.Slot }

// rowRange is the values of these slots.
type rowRange struct {
	table       int // its number in Gather.Tables
	first, last int64
}

func (m Morsel) set(r *Run, to rowRange) {
	r.Slots[m.Table], r.Slots[m.First], r.Slots[m.Last] = types.IntValue(int64(to.table)), types.IntValue(to.first), types.IntValue(to.last)
}

type gather struct {
	*Gather
	r     *Run
	begun bool
	rest  rowRange // of its table that no morsel has yet

	team    *team          // nil while it has no workers
	cutter  storage.Cursor // in the table of rest, or nil
	pending []*morsel      // that the workers have been given, in their order
	batch   batch          // of the first of these, that is being read
	at      int            // where its next record begins

	input   iterator // for want of workers; nil until it is needed
	running bool     // that input has a morsel
}

func (n *Gather) open(r *Run) iterator {
	it := &gather{Gather: n, r: r}
	r.gathers = append(r.gathers, it)
	return it
}

func (it *gather) rewind() {
	it.stop()
	it.begun, it.running, it.cutter = false, false, nil
	it.rest = rowRange{0, math.MinInt64, math.MaxInt64}
}

// stop ends the workers.
func (it *gather) stop() {
	if it.team != nil {
		it.team.dismiss()
	}
	it.team, it.pending, it.batch = nil, nil, batch{}
}

func (it *gather) next() bool {
	if !it.begun {
		it.begin()
	}
	if it.team == nil {
		return it.nextAlone()
	}
	for it.batch.rows == 0 {
		if it.handOut(); len(it.pending) == 0 {
			it.stop()
			return false
		}
		var more bool
		if it.batch, more = it.team.await(it.pending[0], it.batch); !more {
			it.pending = it.pending[1:]
		}
		it.at = 0
	}
	it.r.Charge(rowWork)
	rest := rowstore.Cut(it.batch.records[it.at:], it.r.Slots, it.Slots)
	it.at, it.batch.rows = len(it.batch.records)-len(rest), it.batch.rows-1
	return true
}

// begin builds the shared hash tables before it hires workers, since a Gather below one of these joins wants the same workers.
func (it *gather) begin() {
	if it.begun = true; it.r.Crew == nil {
		return
	}
	for _, join := range it.Shared {
		it.r.share(join)
	}
	if it.team = hire(it.r, it.Gather); it.team != nil && it.Counters != nil {
		it.Counters.Workers = len(it.team.workers)
	}
}

// nextAlone takes each table as one morsel.
func (it *gather) nextAlone() bool {
	if it.input == nil {
		it.input = it.Input.open(it.r)
	}
	for !it.running || !it.input.next() {
		if it.running = it.rest.table < len(it.Tables); !it.running {
			return false
		}
		it.Morsel.set(it.r, it.rest)
		it.input.rewind()
		it.rest.table++
	}
	return true
}

// handOut gives the workers as many morsels as they may be ahead.
func (it *gather) handOut() {
	for it.rest.table < len(it.Tables) && len(it.pending) < it.team.window() {
		it.pending = append(it.pending, it.team.give(it.cut()))
	}
}

// cut takes the next morsel off the tables.
func (it *gather) cut() rowRange {
	if it.cutter == nil {
		it.cutter = it.r.openCursor(it.Tables[it.rest.table], storage.Fetching)
	}
	morsel := it.rest
	if moved(it.cutter.Seek([]types.Value{types.IntValue(morsel.first)}, false, false)) {
		morsel.last = it.cutter.RowIDAhead(it.Pages)
	}
	if it.rest.first = morsel.last + 1; morsel.last == math.MaxInt64 {
		it.rest, it.cutter = rowRange{morsel.table + 1, math.MinInt64, math.MaxInt64}, nil
	}
	return morsel
}
