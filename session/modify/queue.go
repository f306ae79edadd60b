package modify

import (
	"errors"
	"slices"
	"strings"

	"polyreme/pgsql/plan"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/txn"
	"polyreme/txn/rowlocks"
	"polyreme/txn/tablewriter"
)

// queue has the rows that wait to be written together, which takes one request for their locks. They wait until they are many, their
// stage ends, or a function is about to run a statement that could see them.
type queue struct {
	unwritten  txn.Unwritten
	waiting    []event
	bytes      int64
	lastRows   int // So many were written together last time.
	tally      tablewriter.Tally
	failure    error // of a write; the statement fails by it, whatever a function has made of it
	failedLine int   // of COPY: the number of that row, or -1 if it is not known
}

const (
	// togetherShare is the part of polyreme.workspace_mem that rows take before they are written.
	togetherShare = 128
	// upsertsMax is how many rows of ON CONFLICT are written together.
	upsertsMax = 2048
)

// togetherBytes is how much memory rows take before they are written.
func (r *run) togetherBytes() int64 {
	return r.tx.Threshold(r.tx.Settings().WorkspaceBytes / togetherShare)
}

// hold adds a row to the queue.
func (r *run) hold(e event) error {
	if n := len(r.waiting); n == 0 || r.waiting[n-1].RowChange != e.RowChange {
		r.unwritten.Add(e.Relation.OID)
	}
	if r.waiting == nil {
		r.waiting = make([]event, 0, r.lastRows)
	}
	e.order = len(r.waiting)
	r.waiting, r.bytes = append(r.waiting, e), r.bytes+types.Footprint(e.frame)
	if r.bytes > r.togetherBytes() || len(r.waiting) == tablewriter.RowsMax || e.Upsert != plan.NoPart && len(r.waiting) >= upsertsMax {
		return r.flush()
	}
	return nil
}

// flush writes the rows that wait, those of one table together.
func (r *run) flush() error {
	waiting := r.waiting
	r.waiting, r.bytes, r.lastRows = nil, 0, len(waiting)
	if tables := r.unwritten.Take(); r.failure != nil {
		return r.failure
	} else if len(tables) > 1 {
		waiting = byTable(waiting, tables)
	}
	for len(waiting) > 0 && (r.failure == nil || strings.HasPrefix(pgerr.Code(r.failure), "23")) {
		n := 1
		for n < len(waiting) && waiting[n].RowChange == waiting[0].RowChange {
			n++
		}
		err, some := r.writeAll(waiting[:n]), waiting[:n]
		if waiting = waiting[n:]; err != nil { // An earlier row of another table may violate a constraint, too, and is told then.
			failed := some[min(max(pgerr.From(err).Row, 1), n)-1].order
			r.failure, waiting = err, slices.DeleteFunc(waiting, func(e event) bool { return e.order > failed })
		}
	}
	return r.failure
}

// byTable sorts rows by the numbers of their tables. Those of one table keep their order.
func byTable(events []event, tables map[uint32]int) []event {
	next := make([]int, len(tables)+1)
	for i := range events {
		next[tables[events[i].Relation.OID]+1]++
	}
	for n := range len(tables) {
		next[n+1] += next[n]
	}
	sorted := make([]event, len(events))
	for i := range events {
		n := tables[events[i].Relation.OID]
		sorted[next[n]] = events[i]
		next[n]++
	}
	return sorted
}

// writeAll writes rows of one change.
func (r *run) writeAll(events []event) error {
	if events[0].Upsert != plan.NoPart {
		return r.upsertAll(events)
	}
	changes, err := r.write(events)
	if err != nil {
		if row := pgerr.From(err).Row; row > 0 {
			r.failedLine = events[row-1].line
		} else if r.failedLine = -1; len(events) == 1 {
			r.failedLine = events[0].line
		}
		return err
	}
	return r.noteWritten(events, changes)
}

// change has the table writer store a batch of rows, by a part of the plan.
func (r *run) change(of *plan.RowChange, part int, fill func(*tablewriter.Batch) error) ([]tablewriter.Change, error) {
	changes, err := r.tx.Change(r.ctx, txn.Rowset{Portal: &txn.Portal{Plan: r.plan.OfPart(part)}, Change: of, Tally: &r.tally}, fill)
	if !errors.Is(err, tablewriter.ErrModified) {
		return changes, err
	} else if r.tx.Writes() == r.writes {
		return nil, rowlocks.ErrUpdated()
	}
	verb := strings.ToLower(of.Event.Operation()) + "d"
	if of.Merges {
		verb = "updated or deleted"
	}
	return nil, txn.ErrModified(verb)
}

// write stores some rows of one change. An error that one of them has caused has the number of that row (pgerr.Error.Row).
func (r *run) write(events []event) ([]tablewriter.Change, error) {
	of, failed := events[0].RowChange, 0
	changes, err := r.change(of, of.Write, func(b *tablewriter.Batch) error {
		failed = 0
		b.Grow(len(events))
		for i := range events {
			if err := b.Add(events[i].row()); err != nil {
				failed = i + 1
				return err
			}
		}
		return nil
	})
	if failed > 0 {
		return nil, pgerr.AtRow(err, failed)
	}
	return changes, err
}
