package sqlfsm

import (
	"cmp"
	"math"
	"slices"

	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/sqlfsm/sqlite"
	"polyreme/sqlfsm/violation"
)

// ConcurrentDelete is PostgreSQL's message for a row that others have deleted since the snapshot.
const ConcurrentDelete = "could not serialize access due to concurrent delete"

// errRowChanged and errRowDeleted tell that a row is not there any more as it was found.
var (
	errRowChanged = pgerr.New(pgerr.SerializationFailure, ConcurrentUpdate).
			WithHint("The transaction might succeed if retried.")
	errRowDeleted = pgerr.New(pgerr.SerializationFailure, ConcurrentDelete).
			WithHint("The transaction might succeed if retried.")
)

// rowDiffers is the error for a row of OpChangeRow that is not as it was found.
func (x *executor) rowDiffers(op *raftlog.Operation, place types.Value) error {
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

// changeRows does to rows what the table writer has decided.
func (x *executor) changeRows(op *raftlog.Operation, result *raftlog.StatementResult) error {
	done, err := x.conn.LeaveForeignKeys(op.Table)
	if err != nil {
		return err
	}
	defer done()
	if op.Moves && x.numbers {
		x.numbers = false
		defer func() { x.numbers = true }()
	}
	return x.exec(op, result, false)
}

// rowConflict tells whether a row change failed for what others have done since: they have
// changed the row, or taken its key.
func rowConflict(err error) bool {
	_, violated := violation.Of(err)
	return violated || RowDiffers(err)
}

// RowDiffers tells whether a row change failed because the row is not as it was found.
func RowDiffers(err error) bool {
	return err == errRowChanged || err == errRowDeleted //nolint:errorlint // they come as they are
}

// changesRows tells whether a step of the entry travels as row changes.
func changesRows(e *raftlog.Entry) bool {
	return slices.ContainsFunc(e.Operations, func(op raftlog.Operation) bool { return op.Table != "" })
}

// noteInsert keeps x.lowest.
func (x *executor) noteInsert(c *sqlite.Change) {
	lowest, known := x.lowest[string(c.Table)]
	if known && lowest <= c.NewRowID {
		return
	}
	if !known {
		if x.lowest == nil {
			x.lowest = map[string]int64{}
		}
		if !c.Layout().NumbersRows() {
			x.lowest[string(c.Table)] = math.MinInt64
			return
		}
	}
	x.lowest[string(c.Table)] = c.NewRowID
}

func (x *executor) owns(table string, row int64) bool {
	lowest, known := x.lowest[table]
	return known && lowest != math.MinInt64 && row >= lowest
}
