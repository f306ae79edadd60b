package exec

import (
	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// Fetch reads more columns of a table for each row of its input, which has the rowid. They are NULL where that is.
type Fetch struct {
	Input   Node
	Table   *storage.Tree
	RowID   expr.Slot
	Columns []storage.Column
}

type fetch struct {
	*Fetch
	input  iterator
	slots  []expr.Slot
	stash  stash
	r      *Run
	cursor storage.Cursor
	reader storage.Reader
	rowid  [1]types.Value
}

func (n *Fetch) open(r *Run) iterator {
	it := &fetch{Fetch: n, input: n.Input.open(r), r: r}
	for _, c := range n.Columns {
		it.slots = append(it.slots, expr.Slot(c.Slot))
	}
	return it
}

func (it *fetch) rewind() {
	it.stash.restore(it.r, it.slots)
	it.input.rewind()
}

func (it *fetch) next() bool {
	if it.stash.restore(it.r, it.slots); !it.input.next() {
		return false
	}
	it.stash.save(it.r, it.slots)
	if it.cursor == nil {
		it.cursor = it.r.openCursor(it.Table, storage.Fetching)
		it.reader = selectFrom(it.cursor, it.Columns)
	}
	if rowid := it.r.Slots[it.RowID]; !rowid.IsNull() {
		it.r.mustFetch(it.cursor, rowid.Int64(), &it.rowid)
		expr.Check(it.reader.Read(it.r.Slots))
	} else {
		it.r.setNull(it.slots)
	}
	return true
}

// fetchRow moves the cursor of a table to a row, and reports whether that exists. key is memory for the search.
func (r *Run) fetchRow(table storage.Cursor, rowid int64, key *[1]types.Value) bool {
	r.Charge(5 * rowWork)
	key[0] = types.IntValue(rowid)
	table.Until(key[:])
	return moved(table.Seek(key[:], false, false)) && table.RowID() == rowid
}

// mustFetch is fetchRow for a row that an index or the table itself has named.
func (r *Run) mustFetch(table storage.Cursor, rowid int64, key *[1]types.Value) {
	if !r.fetchRow(table, rowid, key) {
		expr.Fail(pgerr.New(pgerr.IndexCorrupted, "an index has a key for a row that does not exist").WithHint("REINDEX the table."))
	}
}
