package sqlfsm

import (
	"cmp"
	"slices"

	"polyreme/raftlog"
	"polyreme/sqlfsm/sqlite"
)

// Which rows have changed since a state
//
// A workspace can follow the log by importing just these rows (import.go). So a node remembers the last ones. The list may have rows
// that have not changed, as those of an entry that has failed. It ends at every group that has changed anything else which a query
// could see: the schema, a system table, or a table as a whole. No result of an entry depends on it.

// traceMax is how many rows a node remembers at least.
const traceMax = 1 << 16

// SequenceRows is the RowID.Relation of a sequence's state. The Row is the OID of that sequence.
const SequenceRows = 0

// trace has the rows of the group that is being applied.
type trace struct {
	rows       []RowID
	incomplete bool
}

// follows tells whether the rows of an operation that writes are to be noted. A DELETE of all rows must not meet a hook (footprint.watch).
// One that has parameters is no such DELETE.
func (t *trace) follows(op *raftlog.Operation, stmt *sqlite.Stmt) bool {
	t.incomplete = t.incomplete || op.Verb == 0 && stmt.ParameterCount() == 0
	return !t.incomplete
}

// note takes down a change. What triggers do follows from the rows of users' tables.
func (t *trace) note(c *sqlite.Change) {
	relation, ofUser := userTable(string(c.Table))
	if !ofUser && string(c.Table) != "polyreme_sequence" {
		t.incomplete = t.incomplete || c.Depth() == 0
		return
	}
	if c.Op != sqlite.Insert {
		t.add(RowID{relation, c.OldRowID})
	}
	if c.Op == sqlite.Insert || c.Op == sqlite.Update && c.NewRowID != c.OldRowID {
		t.add(RowID{relation, c.NewRowID})
	}
}

func (t *trace) add(row RowID) {
	if t.incomplete = t.incomplete || len(t.rows) == traceMax; !t.incomplete {
		t.rows = append(t.rows, row)
	}
}

// tracedRow is a row, and the last entry of the group that has changed it.
type tracedRow struct {
	RowID
	index raftlog.Index
}

// noteTrace takes over that of a group which is about to be committed, and ends with an entry.
func (r *recentChanges) noteTrace(t *trace, index raftlog.Index) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, row := range t.rows {
		r.traced = append(r.traced, tracedRow{row, index})
	}
	if cut := len(r.traced) - traceMax; t.incomplete {
		r.tracedSince, r.traced = index, nil
	} else if cut > traceMax {
		r.tracedSince, r.traced = r.traced[cut-1].index, slices.Clone(r.traced[cut:])
	}
	*t = trace{rows: t.rows[:0]}
}

// ChangedRows returns, in order, all rows that may have changed after a state. known is false if the node does not have them all, or if it
// has noted more than so many changes.
func (s *Store) ChangedRows(after raftlog.Index, changesMax int) (rows []RowID, known bool) {
	r := &s.recent
	r.mu.RLock()
	at, _ := slices.BinarySearchFunc(r.traced, after+1, func(row tracedRow, index raftlog.Index) int { return cmp.Compare(row.index, index) })
	if known = after >= r.tracedSince && len(r.traced)-at <= changesMax; known {
		for _, row := range r.traced[at:] {
			rows = append(rows, row.RowID)
		}
	}
	r.mu.RUnlock()
	slices.SortFunc(rows, func(a, b RowID) int { return cmp.Or(cmp.Compare(a.Relation, b.Relation), cmp.Compare(a.Row, b.Row)) })
	return slices.Compact(rows), known
}
