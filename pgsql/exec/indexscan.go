package exec

import (
	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/types"
)

// IndexScan reads the rows of a table that a range of an index names, in the order of that range. Where the index has all
// columns it is PostgreSQL's Index Only Scan.
type IndexScan struct {
	Scan
	Range KeyRange
	// Check, unless it is nil, is tested first, on the columns Checked of each entry of the range.
	Check   expr.Test
	Checked []storage.Column
	// EarlyInIndex and LateInIndex tell which parts of the columns are read from the index. The second implies the first.
	EarlyInIndex, LateInIndex bool
}

type indexScan struct {
	*IndexScan
	rowReader
	entries rangeCursor
	checker rowReader
	table   storage.Cursor // nil where the index has all columns
	rowid   [1]types.Value
}

func (n *IndexScan) open(r *Run) iterator {
	return &indexScan{IndexScan: n, rowReader: rowReader{r: r, filter: n.Filter}, entries: rangeCursor{KeyRange: &n.Range, r: r}}
}

func (it *indexScan) rewind() { it.entries.rewind() }

func (it *indexScan) openCursors() {
	index := it.r.openCursor(it.Range.Index, storage.ByKey)
	it.checker = rowReader{r: it.r, early: selectFrom(index, it.Checked), filter: it.Check}
	if it.entries.cursor = index; it.LateInIndex {
		it.rowReader = it.readerOf(it.r, index)
		return
	}
	if it.EarlyInIndex {
		it.early = selectFrom(index, it.Early)
	}
	it.table = it.r.openCursor(it.Table, storage.Fetching)
	if it.late = selectFrom(it.table, it.Late); !it.EarlyInIndex {
		it.early = selectFrom(it.table, it.Early)
	}
}

func (it *indexScan) next() bool {
	if it.entries.cursor == nil {
		it.openCursors()
	}
	for it.entries.next() {
		if it.Check != nil && !it.checker.readEarly() {
			continue
		}
		if !it.EarlyInIndex {
			it.fetch()
		}
		if !it.readEarly() {
			continue
		}
		if it.EarlyInIndex && !it.LateInIndex {
			it.fetch()
		}
		it.readLate()
		return true
	}
	return false
}

// fetch moves to the row that the entry of the index names.
func (it *indexScan) fetch() { it.r.mustFetch(it.table, it.entries.cursor.RowID(), &it.rowid) }
