package sqlfsm

import (
	"bytes"
	"errors"
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/rowedit"
	"polyreme/raftlog"
	"polyreme/sqlfsm/sqlite"
	"polyreme/sqlfsm/stream"
	"polyreme/sqlfsm/treewriter"
)

// The operations of format 8 on rows and keys
//
// Package treewriter applies them. No hook of SQLite fires for that, so all who have to know of a write learn of it here.

// writeWatch implements treewriter.Observer for an executor.
type writeWatch struct {
	x  *executor
	op *raftlog.Operation
	// captured is the table of op if its rows give records of the change stream.
	captured *stream.Table
	// lists tells that the footprint gets the single rows.
	lists bool
}

// write is OpWrite.
func (x *executor) write(op *raftlog.Operation) (err error) {
	x.watch = writeWatch{x: x, op: op}
	if c := op.Change; c.Tree == "" {
		x.watch.lists = x.footprint != nil && x.footprint.beginWrite(op)
		if x.capture.Wants(op) {
			if x.watch.captured, err = x.capture.Table(op.Table); err != nil {
				return err
			}
		}
	}
	x.trees.Unchecked = x.unchecked
	return x.trees.Write(op)
}

// edit is OpEdit. It changes nothing that a query of a user's table or the change stream shows.
func (x *executor) edit(op *raftlog.Operation, result *raftlog.StatementResult) error {
	x.watch = writeWatch{x: x, op: op}
	x.trees.Unchecked = true // No edit changes a foreign key.
	values, err := x.trees.Edit(op)
	if x.used != nil {
		x.used(sqlite.Access{Table: op.Edit.Table, Write: true, Changes: op.Edit.Action != rowedit.Insert}, int64(len(values)))
	}
	if op.Counts {
		result.Changed += int64(len(values))
	}
	if op.Returns {
		result.Rows.Columns = 1
		for row := range slices.Chunk(values, 1) {
			result.Rows.Append(row)
		}
	}
	return err
}

// RehearseEdits runs operations of the kinds OpDefine and OpEdit as apply does, but in a transaction of the caller.
func RehearseEdits(conn *sqlite.Conn, operations []raftlog.Operation) (err error) {
	x := &executor{conn: conn}
	x.trees = treewriter.New(conn, new(RowHasher).Sum, &x.watch)
	for i := 0; err == nil && i < len(operations); i++ {
		err = x.run(0, &operations[i], new(raftlog.StatementResult), false)
	}
	return err
}

// Row implements treewriter.Observer.
func (w *writeWatch) Row(row *treewriter.Change) error {
	if w.lists {
		w.x.footprint.list(w.op.Change.Relation, w.op.Change.Action, row.OldRowID, row.NewRowID)
	}
	if w.captured == nil {
		return nil
	}
	return w.x.capture.AddRow(w.captured, row)
}

// Wrote implements treewriter.Observer.
func (w *writeWatch) Wrote(table string, rows int64) {
	if w.x.used != nil {
		w.x.used(sqlite.Access{Table: table, Write: true}, rows)
	}
}

// Searched implements treewriter.Observer.
func (w *writeWatch) Searched(table string) {
	if w.x.used != nil {
		w.x.used(sqlite.Access{Table: table}, 0)
	}
}

// changedWhole tells all who watch that a table was emptied, patched or replaced. Up to format 7 they learn that from a DELETE with some condition.
func (x *executor) changedWhole(table, condition string) error {
	if !x.marksRowIDs || x.conn.DeferredForeignKeys() {
		return x.sql.Exec(&raftlog.Operation{Kind: raftlog.OpExec, SQL: "DELETE FROM " + sqlite.Quote(table) + condition}, new(raftlog.StatementResult), false)
	}
	if oid, ofUser := catalog.TableOID(table); ofUser && x.footprint != nil {
		x.footprint.unlisted |= raftlog.TableMark(oid)
	}
	x.watch.Wrote(table, wholeTable)
	return nil
}

// settleFor has the indexes complete before an operation that may read or define them.
func (x *executor) settleFor(op *raftlog.Operation) error {
	if op.Kind == raftlog.OpWrite || op.Kind == raftlog.OpMessage {
		return nil
	}
	return x.trees.Settle()
}

// errOutdated ends an entry that its proposer has to make again.
var errOutdated = errors.New("the entry is outdated")

// expect is OpExpect and OpRecheck.
func (x *executor) expect(op *raftlog.Operation) error {
	switch digest, err := treewriter.Digest(x.conn, op); {
	case err != nil || bytes.Equal(digest, op.Expect):
		return err
	case op.Kind == raftlog.OpRecheck:
		return errOutdated
	}
	return treewriter.ErrRefused
}

// renumber comes before some tables lose all rows. With replaced their rows come back under the same rowids.
func (x *executor) renumber(tables []string, replaced bool) (err error) {
	for i := 0; x.marksRowIDs && err == nil && i < len(tables); i++ {
		switch oid, ofUser := catalog.TableOID(tables[i]); {
		case !ofUser:
		case replaced:
			err = x.trees.KeepNumbers(oid, tables[i])
		default:
			err = x.trees.DropNumbers(oid)
		}
	}
	return err
}

// isLate tells whether an entry would write rows by SQL, although the file has format 8 by now. Tracked builds and high-water marks would miss these rows.
func (a *applier) isLate(e *raftlog.Entry) bool {
	isTable := func(relation uint32) bool { return !raftlog.IsNodeMark(relation) }
	return a.applied.version.Has(raftlog.TreeWrites) && !a.format.Has(raftlog.TreeWrites) && slices.ContainsFunc(e.Writes, isTable)
}
