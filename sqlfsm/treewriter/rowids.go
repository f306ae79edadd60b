package treewriter

import (
	"maps"
	"slices"

	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
)

// Numbers that are never given twice
//
// A ctid is a rowid, and must not come to name another row. So when the last row of a table goes, its number stays as the table's high-water mark. New
// rows follow the greater of that mark and the last row. TRUNCATE and a rewrite drop the mark, as they renew the ctids in PostgreSQL.

// MarksTable defines the table of these marks.
const MarksTable = "CREATE TABLE IF NOT EXISTS polyreme_rowid(relation INTEGER PRIMARY KEY, last INTEGER NOT NULL) STRICT"

var marksTree = &storage.Tree{Name: "polyreme_rowid"}

// numberColumn is the rowid of a table that numbers its rows.
const numberColumn = "rid"

// crowded is beyond all numbers that a table gives. A table that has lost an integer primary key may have such rowids, and its proposers then pick
// free ones at random.
const crowded = 1 << 62

// RowIDs is what one entry has found out about the numbers of some tables, by their OIDs.
type RowIDs struct {
	// bases has the last number before the entry's first raftlog.RowChange.Numbered.
	bases map[uint32]int64
	// marks are not stored yet.
	marks map[uint32]int64
}

func (r *RowIDs) reset() {
	if r.bases == nil {
		*r = RowIDs{map[uint32]int64{}, map[uint32]int64{}}
	}
	clear(r.bases)
	clear(r.marks)
}

func (r *RowIDs) mark(table uint32, rowid int64) { r.marks[table] = max(r.marks[table], rowid) }

// TakeRowIDs ends a rehearsal of some changes in the place of End. The entry that adopts their pages gives the result to AddRowIDs.
func (w *Writer) TakeRowIDs() RowIDs {
	return RowIDs{maps.Clone(w.rowids.bases), maps.Clone(w.rowids.marks)}
}

// AddRowIDs has the entry go on as if it had made these changes itself.
func (w *Writer) AddRowIDs(r RowIDs) {
	maps.Copy(w.rowids.bases, r.bases)
	maps.Copy(w.rowids.marks, r.marks)
}

// numbering is what one operation has to know. It is zero for a table whose rowid is its key.
type numbering struct {
	// base is added to the rowids of the operation.
	base int64
	// mark and lastRow are those of before the operation, and at least 0.
	mark, lastRow int64
}

// hasGiven tells whether a deleted row may have had a number.
func (n numbering) hasGiven(rowid int64) bool {
	return n.mark > 0 && rowid <= n.mark && max(n.mark, n.lastRow) < crowded
}

func (n numbering) endsWith(rowid int64) bool { return rowid == n.lastRow && rowid > n.mark }

func (w *Writer) numbering(c *boundChange) (n numbering, err error) {
	if t := c.table; t.Columns[t.RowID] == numberColumn && c.Tree == "" && c.Action != raftlog.Update {
		n, err = w.lastNumbers(c.Relation, t)
	}
	if !c.Numbered || err != nil {
		return n, err
	}
	if _, known := w.rowids.bases[c.Relation]; !known {
		w.rowids.bases[c.Relation] = max(n.mark, n.lastRow)
	}
	n.base = w.rowids.bases[c.Relation]
	return n, nil
}

func (w *Writer) lastNumbers(relation uint32, t *table) (n numbering, err error) {
	rows, err := w.trees.Open(&t.Tree)
	if err != nil {
		return n, err
	}
	if n.lastRow, err = lastRow(rows); err != nil {
		return n, err
	}
	marks, err := w.trees.Open(marksTree)
	if err == nil {
		n.mark, err = storedMark(marks, relation)
	}
	n.mark = max(n.mark, w.rowids.marks[relation])
	return n, err
}

func lastRow(rows storage.Cursor) (int64, error) {
	if found, err := rows.Seek(nil, false, true); !found {
		return 0, err
	}
	return max(rows.RowID(), 0), nil
}

func storedMark(marks storage.Cursor, relation uint32) (int64, error) {
	record := []types.Value{types.IntValue(int64(relation)), {}}
	if found, err := storage.Find(marks, record[:1]); !found {
		return 0, err
	}
	err := marks.Keys(record)
	return record[1].Int64(), err
}

// LastRowID returns the greatest rowid that a table has had, and at least 0.
func LastRowID(trees storage.Snapshot, relation uint32, table *storage.Tree) (int64, error) {
	rows, err := trees.Open(table, storage.Fetching)
	if err != nil {
		return 0, err
	}
	last, err := lastRow(rows)
	if err != nil || !trees.Has(marksTree) {
		return last, err
	}
	marks, err := trees.Open(marksTree, storage.Fetching)
	if err != nil {
		return 0, err
	}
	mark, err := storedMark(marks, relation)
	return max(last, mark), err
}

func (w *Writer) storeMarks() error {
	marks, err := w.trees.Open(marksTree)
	for _, relation := range slices.Sorted(maps.Keys(w.rowids.marks)) {
		if err == nil {
			_, err = marks.FindRow(int64(relation))
		}
		if err == nil {
			err = w.put(marks, []types.Value{{}, types.IntValue(w.rowids.marks[relation])})
		}
	}
	return err
}

// KeepNumbers comes before a table is replaced by a copy, which may lack its last row.
func (w *Writer) KeepNumbers(relation uint32, name string) error {
	return w.editing(func() error {
		t, err := w.schema.table(name)
		if t == nil || t.RowID < 0 || t.Columns[t.RowID] != numberColumn {
			return err
		}
		n, err := w.lastNumbers(relation, t)
		if n.endsWith(n.lastRow) {
			w.rowids.mark(relation, n.lastRow)
		}
		return err
	})
}

// DropNumbers is for a table that is truncated or dropped.
func (w *Writer) DropNumbers(relation uint32) error {
	delete(w.rowids.marks, relation)
	delete(w.rowids.bases, relation)
	return w.editing(func() error {
		marks, err := w.trees.Open(marksTree)
		if err != nil {
			return err
		}
		if found, err := marks.FindRow(int64(relation)); !found {
			return err
		}
		return marks.Delete()
	})
}
