package exec

import (
	"math"

	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/types"
)

// Scan is what all scans of a table have in common. A row's columns are read in two parts: those that Filter needs, and for
// the rows that pass it the others.
type Scan struct {
	Table       *storage.Tree
	Early, Late []storage.Column
	Filter      expr.Test
}

// rowReader reads the rows of a Scan.
type rowReader struct {
	r           *Run
	early, late storage.Reader // nil where there are no such columns
	filter      expr.Test
}

func (r *Run) openCursor(tree *storage.Tree, use storage.Use) storage.Cursor {
	cursor, err := r.snapshot.Open(tree, use)
	expr.Check(err)
	return cursor
}

func selectFrom(cursor storage.Cursor, columns []storage.Column) storage.Reader {
	if len(columns) == 0 {
		return nil
	}
	reader, err := storage.Select(cursor, columns)
	expr.Check(err)
	return reader
}

// readerOf reads all columns of a scan from one cursor.
func (s *Scan) readerOf(r *Run, cursor storage.Cursor) rowReader {
	return rowReader{r, selectFrom(cursor, s.Early), selectFrom(cursor, s.Late), s.Filter}
}

// readEarly tells whether the row at the cursor passes the filter.
func (s *rowReader) readEarly() bool {
	if s.r.Charge(rowWork); s.early != nil {
		expr.Check(s.early.Read(s.r.Slots))
	}
	return s.filter == nil || s.filter(&s.r.Frame)
}

func (s *rowReader) readLate() {
	if s.late != nil {
		expr.Check(s.late.Read(s.r.Slots))
	}
}

// moved passes on whether a cursor has found an entry.
func moved(found bool, err error) bool {
	expr.Check(err)
	return found
}

// SeqScan reads all rows of a table, in the order of their rowids.
type SeqScan struct {
	Scan
	// Morsel is nil but in a Parallel Seq Scan. That reads only the rows of the morsel, if it is one of the table with this Number.
	Morsel *Morsel
	Number int
}

type seqScan struct {
	*SeqScan
	rowReader
	cursor storage.Cursor // nil until the first row is wanted
	begun  bool
	last   int64 // the rowid at which it ends
}

func (n *SeqScan) open(r *Run) iterator { return &seqScan{SeqScan: n, rowReader: rowReader{r: r}} }

func (it *seqScan) rewind() { it.begun = false }

// move goes to the next row, or to the first.
func (it *seqScan) move() bool {
	if it.begun {
		return moved(it.cursor.Step(false))
	}
	var first []types.Value
	if it.begun, it.last = true, math.MaxInt64; it.Morsel != nil {
		if it.r.Slots[it.Morsel.Table].Int64() != int64(it.Number) {
			return false
		}
		first, it.last = it.r.Slots[it.Morsel.First:][:1], it.r.Slots[it.Morsel.Last].Int64()
	}
	if it.cursor == nil {
		it.cursor = it.r.openCursor(it.Table, storage.Sequential)
		it.rowReader = it.readerOf(it.r, it.cursor)
	}
	return moved(it.cursor.Seek(first, false, false))
}

func (it *seqScan) next() bool {
	for it.move() {
		if it.Morsel != nil && it.cursor.RowID() > it.last {
			it.cursor.Reject()
			return false
		} else if it.readEarly() {
			it.readLate()
			return true
		}
	}
	return false
}
