package sqlfsm

import (
	"slices"
	"strconv"

	"polyreme/sqlfsm/sqlite"
)

// RowChange is a row of a user's table that an operation changed.
type RowChange struct {
	Relation uint32
	Row      int64 // its rowid before the change, of a new one after it
	New      int64 // its rowid after the change, if it is still there
	Inserted bool
	Deleted  bool
	All      bool // all rows of the relation were deleted; Row says nothing
	change   *sqlite.Change
}

// Sets tells whether the change gives one of some columns a value that it did not have. They
// are numbered as in SELECT *. It may be asked only by the function that is told of the
// change.
func (c *RowChange) Sets(columns []int) bool {
	return c.Inserted || c.change != nil && slices.ContainsFunc(columns, c.change.Differs)
}

// rowWatch is who is told of the rows that operations change.
type rowWatch struct {
	watch     func(RowChange) // may be nil
	watched   uint64          // how many rows have changed under the hook
	footprint *footprint      // where the log is applied, else nil
	log       *rowLog         // of the statement, where it is kept
	// lowest has the first row that the transaction has inserted, of each table that
	// numbers its rows. It is known while somebody watches.
	lowest map[string]int64
}

// WatchRows has f told of the rows that operations change, until it is called with nil or
// the workspace ends. f must not use the workspace.
func (w *Workspace) WatchRows(f func(RowChange)) { w.view.executor.watch = f }

// watchRows tells of the changes that a prepared statement makes, and keeps them for
// env.Changed, until the function that it returns is called. The hook comes after the preparation: a statement that
// deletes all rows would go row by row with it (sqlite.Conn.SetChangeHook).
func (x *executor) watchRows(stmt *sqlite.Stmt, before int64) (done func()) {
	told := x.watched
	x.conn.SetChangeHook(x.rowChange)
	return func() {
		x.conn.SetChangeHook(nil)
		x.env.Changed = nil
		if x.watched != told || x.conn.TotalChanges() == before {
			return
		}
		if x.log != nil {
			x.log.lost = true
		}
		if x.watch == nil {
			return
		}
		for _, a := range stmt.Accesses() {
			if relation, ok := userTable(a.Table); ok && a.Write {
				x.watch(RowChange{Relation: relation, Deleted: true, All: true})
			}
		}
	}
}

func (x *executor) rowChange(c *sqlite.Change) {
	x.watched++
	if x.log != nil {
		x.log.note(c)
	}
	if x.updatesOnce && c.Op != sqlite.Delete && c.Depth() == 0 {
		if x.env.Changed == nil {
			x.env.Changed = map[int64]bool{}
		}
		x.env.Changed[c.NewRowID] = c.Op == sqlite.Update
	}
	if x.watch == nil {
		return
	}
	relation, ok := userTable(string(c.Table))
	switch {
	case !ok:
	case c.Op == sqlite.Insert:
		x.noteInsert(c)
		x.watch(RowChange{Relation: relation, Row: c.NewRowID, New: c.NewRowID, Inserted: true})
	case c.Op == sqlite.Delete:
		x.watch(RowChange{Relation: relation, Row: c.OldRowID, Deleted: true})
	default:
		x.watch(RowChange{Relation: relation, Row: c.OldRowID, New: c.NewRowID, change: c})
	}
}

// userTable returns the OID in the physical name of a user's table: t16384.
func userTable(name string) (uint32, bool) {
	if len(name) < 2 || name[0] != 't' {
		return 0, false
	}
	oid, err := strconv.ParseUint(name[1:], 10, 32)
	return uint32(oid), err == nil
}
