package sqlfsm

import (
	"cmp"
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/raftlog"
	"polyreme/sqlfsm/sqlite"
)

// Which rows have changed since a state
//
// A workspace can follow the log by importing just these rows (import.go). So a node remembers the last ones. The list may have rows
// that have not changed, as those of an entry that has failed. Of some changes the node knows only the table: DDL, a table that was
// emptied or replaced, and rows that were too many or are too old. No result of an entry depends on the list.

// traceMax is how many rows a node remembers at least.
const traceMax = 1 << 16

const (
	// SequenceRows is the RowID.Relation of a sequence's state. The Row is the OID of that sequence.
	SequenceRows = 0
	// systemTables stands for all tables of the system. Their rows are never listed.
	systemTables = catalog.PgClassOID
)

// tracedAs returns the relation under which the changes of a table of the file are noted.
func tracedAs(table string) uint32 {
	if relation, ofUser := userTable(table); ofUser {
		return relation
	} else if table == "polyreme_sequence" {
		return SequenceRows
	}
	return systemTables
}

// trace has the changes of the group that is being applied.
type trace struct {
	rows     []RowID
	unlisted map[uint32]bool // relations with changes that are not among rows
	off      bool            // the entry that runs lists no rows
	lost     bool            // anything may have changed
}

// follows tells whether the rows of an operation that writes are to be noted, and otherwise notes its tables. A DELETE of all rows must
// not meet a hook (footprint.watch). One that has parameters is no such DELETE.
func (t *trace) follows(op *raftlog.Operation, stmt *sqlite.Stmt) bool {
	if !t.off && len(t.rows) < traceMax && (op.Verb != 0 || stmt.ParameterCount() > 0) {
		return true
	}
	for _, a := range stmt.Accesses() {
		if a.Write {
			t.addTable(tracedAs(a.Table))
		}
	}
	return false
}

// note takes down a change. What triggers do follows from the rows of users' tables.
func (t *trace) note(c *sqlite.Change) {
	relation := tracedAs(string(c.Table))
	if relation == systemTables {
		if c.Depth() == 0 {
			t.addTable(systemTables)
		}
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
	if t.off || len(t.rows) == traceMax {
		t.addTable(row.Relation)
	} else {
		t.rows = append(t.rows, row)
	}
}

func (t *trace) addTable(relation uint32) {
	if t.unlisted == nil {
		t.unlisted = map[uint32]bool{}
	}
	t.unlisted[relation] = true
}

// addSchema notes a change of the schema that has given some relations new versions.
func (t *trace) addSchema(altered []uint32) {
	t.addTable(systemTables)
	for _, relation := range altered {
		if relation >= firstUserOID {
			t.addTable(relation)
		}
	}
}

// tracedChange is a change of a row, or of any rows of its table.
type tracedChange struct {
	relation uint32
	unlisted bool
	row      int64
	index    raftlog.Index // the last entry of the group
}

// noteTrace takes over that of a group which is about to be committed, and ends with an entry.
func (r *recentChanges) noteTrace(t *trace, index raftlog.Index) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, row := range t.rows {
		if !t.unlisted[row.Relation] {
			r.traced = append(r.traced, tracedChange{relation: row.Relation, row: row.Row, index: index})
		}
	}
	for relation := range t.unlisted { // in any order: ChangedRows sorts them
		r.traced = append(r.traced, tracedChange{relation: relation, unlisted: true, index: index})
	}
	if cut := len(r.traced) - traceMax; t.lost {
		r.tracedSince, r.traced = index, nil
	} else if cut > traceMax {
		r.forgetRows(cut)
	}
	*t = trace{rows: t.rows[:0]}
}

// forgetRows keeps of the n oldest changes only the last one of each table, without its row. The mutex is held.
func (r *recentChanges) forgetRows(n int) {
	const tablesMax = traceMax / 16
	var kept []tracedChange
	seen := map[uint32]bool{}
	for _, c := range slices.Backward(r.traced[:n]) {
		if len(kept) == tablesMax {
			r.tracedSince = c.index
			break
		} else if !seen[c.relation] {
			seen[c.relation], c.unlisted = true, true
			kept = append(kept, c)
		}
	}
	slices.Reverse(kept)
	r.traced = slices.Concat(kept, r.traced[n:])
}

// Delta is what may have changed after a state. Both lists are sorted.
type Delta struct {
	Rows []RowID
	// Unlisted are the relations that have changed and have no row among Rows.
	Unlisted Relations
}

// Relations is a sorted set of them, as a Delta names them.
type Relations []uint32

func (set Relations) has(relation uint32) bool {
	_, found := slices.BinarySearch(set, relation)
	return found
}

// HasAny tells whether the set has one of some relations, which are given by their OIDs.
func (set Relations) HasAny(oids []uint32) bool {
	return len(set) > 0 && slices.ContainsFunc(oids, func(oid uint32) bool { return set.has(oid) || oid < firstUserOID && set.has(systemTables) })
}

// ChangedRows returns what may have changed after a state. It lists no rows of a relation that has had more than changesMax changes.
// known is false if the node cannot even name the relations.
func (s *Store) ChangedRows(after raftlog.Index, changesMax func(relation uint32) int) (d Delta, known bool) {
	r := &s.recent
	r.mu.RLock()
	traced, known := r.traced, after >= r.tracedSince // Its elements never change.
	r.mu.RUnlock()
	if !known {
		return d, false
	}
	at, _ := slices.BinarySearchFunc(traced, after+1, func(c tracedChange, index raftlog.Index) int { return cmp.Compare(c.index, index) })
	room := map[uint32]int{}
	for _, c := range traced[at:] {
		left, seen := room[c.relation]
		if !seen {
			left = changesMax(c.relation)
		}
		if left == 0 || left > 0 && c.unlisted {
			d.Unlisted, room[c.relation] = append(d.Unlisted, c.relation), -1
		} else if left > 0 {
			d.Rows, room[c.relation] = append(d.Rows, RowID{c.relation, c.row}), left-1
		}
	}
	slices.Sort(d.Unlisted)
	d.Rows = slices.DeleteFunc(d.Rows, func(row RowID) bool { return d.Unlisted.has(row.Relation) })
	slices.SortFunc(d.Rows, func(a, b RowID) int { return cmp.Or(cmp.Compare(a.Relation, b.Relation), cmp.Compare(a.Row, b.Row)) })
	d.Rows = slices.Compact(d.Rows)
	return d, true
}
