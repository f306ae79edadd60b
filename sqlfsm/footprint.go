package sqlfsm

import (
	"polyreme/pgsql/catalog"
	"polyreme/raftlog"
	"polyreme/sqlfsm/sqlite"
)

// footprint gathers what a group changes, so that reads of anything else need not wait for it.
type footprint struct {
	listed, unlisted, rows raftlog.Marks
	moveLog
	hook func(*sqlite.Change) // row, as a value made once

	// Of the operation that runs:
	lists bool
}

func newFootprint() *footprint {
	f := &footprint{}
	f.hook = f.row
	return f
}

// listedSetsMax is beyond how many rows of an operation nearly all marks would be set.
const listedSetsMax = 64

// watch begins with an operation that writes. The rows of a small INSERT or UPDATE are listed, and those that leave their places.
// A DELETE of all rows must not meet a hook: where SQLite prepares it anew, which is on some nodes only, it would take other steps.
func (f *footprint) watch(conn *sqlite.Conn, stmt *sqlite.Stmt, op *raftlog.Operation) {
	leaves := op.Kind == raftlog.OpChangeRow && (op.Verb == 0 || op.Moves)
	f.inHalves, f.fills = op.Moves, op.Sequences && op.Kind == raftlog.OpExec
	f.updates = updateKind(op)
	f.lists = conn.ChangeHook() == nil && (op.Sets <= listedSetsMax && op.Verb != 0 || leaves)
	if f.lists {
		conn.SetChangeHook(f.hook)
	}
}

func (f *footprint) row(c *sqlite.Change) {
	action := raftlog.Update
	switch c.Op {
	case sqlite.Insert:
		action = raftlog.Insert
	case sqlite.Delete:
		action = raftlog.Delete
	}
	if oid, ok := catalog.TableOID(string(c.Table)); ok {
		f.list(oid, action, c.OldRowID, c.NewRowID)
	}
}

// beginWrite is watch for an OpWrite of rows. It tells whether these are to be listed.
func (f *footprint) beginWrite(op *raftlog.Operation) (lists bool) {
	f.inHalves, f.fills, f.updates = false, false, updateKind(op)
	if lists = op.Sets <= listedSetsMax || op.Change.Action == raftlog.Delete || op.Moves; !lists {
		f.unlisted |= raftlog.TableMark(op.Change.Relation)
	}
	return lists
}

// list takes down a row with its old and its new rowid.
func (f *footprint) list(table uint32, action raftlog.RowAction, from, to int64) {
	f.note(table, action, from, to)
	f.listed |= raftlog.TableMark(table)
	f.rows |= raftlog.RowMark(table, from) | raftlog.RowMark(table, to)
}

// end follows the operation.
func (f *footprint) end(conn *sqlite.Conn, stmt *sqlite.Stmt) {
	if f.lists {
		conn.SetChangeHook(nil)
		return
	}
	for _, a := range stmt.Accesses() {
		if oid, ok := catalog.TableOID(a.Table); ok && a.Write {
			f.unlisted |= raftlog.TableMark(oid)
		}
	}
}

// takeFootprint returns that of the group. Who listens has what was notified before any query.
func (a *applier) takeFootprint(after raftlog.Index) raftlog.Footprint {
	f := *a.executor.footprint
	if *a.executor.footprint = (footprint{hook: f.hook, moveLog: f.moveLog}); len(a.notifications.sent) > 0 {
		f.unlisted = raftlog.AllTables
	}
	return raftlog.Footprint{After: after, Last: a.applied.index, Tables: f.listed | f.unlisted, Listed: f.listed &^ f.unlisted, Rows: f.rows}
}
