package legacy

import (
	"cmp"
	"math"

	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/sqlfsm/sqlite"
	"polyreme/sqlfsm/violation"
)

// errRowChanged and errRowDeleted tell that a row is not there any more as it was found.
var (
	errRowChanged = pgerr.New(pgerr.SerializationFailure, "could not serialize access due to concurrent update").
			WithHint("The transaction might succeed if retried.")
	errRowDeleted = pgerr.New(pgerr.SerializationFailure, "could not serialize access due to concurrent delete").
			WithHint("The transaction might succeed if retried.")
)

// rowDiffers is the error for a row of OpChangeRow that is not as it was found.
func (x *Executor) rowDiffers(op *raftlog.Operation, place types.Value) error {
	row, err := x.prepare("SELECT 1 FROM " + op.Table + " WHERE rowid = ?1")
	if err != nil {
		return err
	}
	defer row.Release()
	if err := row.BindAll([]types.Value{place}); err != nil {
		return err
	}
	if there, err := row.Step(); err != nil || there {
		return cmp.Or(err, error(errRowChanged))
	}
	return errRowDeleted
}

// ChangeRows does to rows what the table writer has decided.
func (x *Executor) ChangeRows(op *raftlog.Operation, result *raftlog.StatementResult) error {
	done, err := x.Conn.LeaveForeignKeys(op.Table)
	if err != nil {
		return err
	}
	defer done()
	return x.Exec(op, result, false)
}

// IsConflict tells whether a row change failed for what others have done since: they have
// changed the row, or taken its key.
func IsConflict(err error) bool {
	_, violated := violation.Of(err)
	return violated || err == errRowChanged || err == errRowDeleted //nolint:errorlint // they come as they are
}

// noteInsert keeps x.Lowest.
func (x *Executor) noteInsert(c *sqlite.Change) {
	lowest, known := x.Lowest[string(c.Table)]
	if known && lowest <= c.NewRowID {
		return
	}
	if !known && !c.Layout().NumbersRows() {
		x.Lowest[string(c.Table)] = math.MinInt64
		return
	}
	x.Lowest[string(c.Table)] = c.NewRowID
}

func (x *Executor) owns(table string, row int64) bool {
	lowest, known := x.Lowest[table]
	return known && lowest != math.MinInt64 && row >= lowest
}

// watchRows has the changes noted that a prepared statement makes, until the function that it returns is
// called. The hook comes after the preparation: a statement that deletes all rows would go row by row
// with it (sqlite.Conn.SetChangeHook).
func (x *Executor) watchRows(before int64) (done func()) {
	told := x.watched
	x.Conn.SetChangeHook(x.rowChange)
	return func() {
		x.Conn.SetChangeHook(nil)
		x.Env.Changed = nil
		if x.Log != nil && x.watched == told && x.Conn.TotalChanges() != before {
			x.Log.Foreign = true
		}
	}
}

func (x *Executor) rowChange(c *sqlite.Change) {
	x.watched++
	if x.Log != nil {
		x.Log.Note(c, c.Op != sqlite.Insert && x.owns(string(c.Table), c.OldRowID))
	}
	if x.updatesOnce && c.Op != sqlite.Delete && c.Depth() == 0 {
		x.Env.Changed.Add(c.NewRowID, c.Op == sqlite.Update)
	}
	if x.Lowest != nil && c.Op == sqlite.Insert {
		x.noteInsert(c)
	}
}

// run runs an OpExec or an OpChangeRow as a part of another operation.
func (x *Executor) run(op *raftlog.Operation, result *raftlog.StatementResult) error {
	if op.Kind == raftlog.OpChangeRow {
		return x.ChangeRows(op, result)
	}
	return x.Exec(op, result, false)
}
