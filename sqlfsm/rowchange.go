package sqlfsm

import (
	"polyreme/sqlfsm/legacy"
	"polyreme/sqlfsm/sqlite"
	"polyreme/sqlfsm/stream"
)

// rowWatch is what is kept of the rows that operations change.
type rowWatch struct {
	watched   uint64         // how many rows have changed under the hook
	footprint *footprint     // where the log is applied, else nil
	capture   *stream.Writer // the same
	log       *legacy.RowLog // while a prepared transaction is rehearsed, else nil
	// lowest has the first row that the transaction has inserted, of each table that numbers its rows. It is
	// kept where numbers is set, which it is with log but while rows only move.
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
			x.log.Foreign = true
		}
	}
}

func (x *executor) rowChange(c *sqlite.Change) {
	x.watched++
	if x.log != nil {
		x.log.Note(c, c.Op != sqlite.Insert && x.owns(string(c.Table), c.OldRowID))
	}
	if x.updatesOnce && c.Op != sqlite.Delete && c.Depth() == 0 {
		x.env.Changed.Add(c.NewRowID, c.Op == sqlite.Update)
	}
	if x.numbers && c.Op == sqlite.Insert {
		x.noteInsert(c)
	}
}

// RowID names a row of a user's table.
type RowID struct {
	Relation uint32
	Row      int64
}
