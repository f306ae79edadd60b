package sqlfsm

import (
	"strconv"

	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/sqlfsm/sqlite"
)

// rowWatch is what is kept of the rows that operations change.
type rowWatch struct {
	watched   uint64         // how many rows have changed under the hook
	footprint *footprint     // where the log is applied, else nil
	capture   *capture       // the same
	log       *rowLog        // of the statement, where it is kept
	immediate *immediateKeys // where foreign keys are checked after the operation, else nil
	// lowest has the first row that the transaction has inserted, of each table that numbers its rows. It is
	// kept where numbers is set, which it is in a workspace but while rows only move.
	lowest  map[string]int64
	numbers bool
}

// watchRows has the changes noted that a prepared statement makes, until the function that it returns is
// called. The hook comes after the preparation: a statement that deletes all rows would go row by row
// with it (sqlite.Conn.SetChangeHook).
func (x *executor) watchRows(before int64) (done func()) {
	told := x.watched
	x.conn.SetChangeHook(x.rowChange)
	return func() {
		x.conn.SetChangeHook(nil)
		x.env.Changed = nil
		if x.log != nil && x.watched == told && x.conn.TotalChanges() != before {
			x.log.foreign = true
		}
	}
}

// roomPerRow bytes of a rowLog's room stand for a row that a statement changes before its keys begin to wait.
const roomPerRow = 512

func (x *executor) rowChange(c *sqlite.Change) {
	x.watched++
	if x.log != nil {
		x.log.note(c, c.Op != sqlite.Insert && x.owns(string(c.Table), c.OldRowID))
		if x.log.rows++; x.log.rows > x.log.room/roomPerRow {
			x.conn.PostponeKeys()
		}
	}
	if x.immediate != nil {
		x.immediate.note(c)
	}
	if x.updatesOnce && c.Op != sqlite.Delete && c.Depth() == 0 {
		x.env.Changed.Add(c.NewRowID, c.Op == sqlite.Update)
	}
	if x.numbers && c.Op == sqlite.Insert {
		x.noteInsert(c)
	}
}

// TableOID is userTable for others.
func TableOID(name string) (uint32, bool) { return userTable(name) }

// userTable returns the OID in the physical name of a user's table: t16384.
func userTable(name string) (uint32, bool) {
	if len(name) < 2 || name[0] != 't' {
		return 0, false
	}
	oid, err := strconv.ParseUint(name[1:], 10, 32)
	return uint32(oid), err == nil
}

// Changes is what the operations of one statement have done in a workspace.
type Changes struct {
	Tables   []*TableChanges // in the order of their first changes
	Rivals   []Rival
	Refused  RowID         // the row that an UPDATE has failed at, for its new key is taken; else zero
	Notified []types.Value // channels and payloads in turn
	// Foreign tells that they have changed more than single rows of users' tables, so that only they
	// themselves can do it again.
	Foreign bool

	log *rowLog
}

// Len is how many rows have changed.
func (c *Changes) Len() (n int) {
	for _, t := range c.Tables {
		n += len(t.Rows)
	}
	return n
}

// RowID names a row of a user's table.
type RowID struct {
	Relation uint32
	Row      int64
}

// Rival is a row that ON CONFLICT has met and left as it is.
type Rival struct {
	Row   int64
	After int // how many rows of its table the statement had changed by then
}

// ErrTooManyRows refuses a statement that would have to keep too much in memory.
var ErrTooManyRows = pgerr.New(pgerr.OutOfMemory, "the statement keeps more rows than fit into polyreme.workspace_mem").
	WithHint("Split it into smaller ones, or raise polyreme.workspace_mem.")

// Record has what the next operations do kept, until Changes is called. Whenever that takes more than so many bytes it
// is given to part, in the middle of an operation, as if a statement had ended there. part may run queries. Its error ends
// the operation. The keys of many rows wait for sqlite.Conn.StoreKeys.
func (w *Workspace) Record(bytes int, part func(Changes) error) {
	log := &rowLog{digest: rowHash, room: bytes, omitsLong: true}
	log.full = func() {
		if w.failure = part(Changes{Tables: log.tables, Rivals: log.rivals, log: log}); w.failure != nil {
			w.Conn.FailLater(w.failure)
			return
		}
		log.tables, log.rivals, log.values, log.overflows = nil, nil, log.values[:0], false
	}
	w.view.executor.log, w.notified, w.failure = log, nil, nil
}

// Meet records a Rival.
func (w *Workspace) Meet(row int64) { w.view.executor.log.meet(row) }

// Changes ends Record, and returns those since the last part. Where an operation has failed they are those up to its failure.
func (w *Workspace) Changes() (Changes, error) {
	log := w.view.executor.log
	w.view.executor.log = nil
	return Changes{Tables: log.tables, Rivals: log.rivals, Refused: log.refused, Notified: w.notified, Foreign: log.foreign, log: log}, w.failure
}

// RowOperations returns the last changes as operations of a client statement. They do the same on
// another state where the rows are as they were found, and fail on all others.
func (w *Workspace) RowOperations(c Changes, statement int) ([]raftlog.Operation, error) {
	operations, err := w.view.executor.operationsOf(c.log, statement)
	return operations, w.Err(err)
}
