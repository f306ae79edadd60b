package writebuffer

import (
	"cmp"
	"slices"

	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// Select implements storage.Cursor.
func (c *cursor) Select(columns []storage.Column) (_ storage.Reader, err error) {
	r := &columnReader{cursor: c, fieldReader: c.snapshot.newFieldReader(c.table, cmp.Or(c.tree.Table, c.tree.Name), columns)}
	if c.stored != nil {
		r.atCursor, err = c.stored.Select(r.stored)
	}
	return r, err
}

// columnReader reads from the side that has the entry of a cursor.
type columnReader struct {
	fieldReader
	cursor *cursor
	// atCursor reads the stored side.
	atCursor storage.Reader
}

// Read implements storage.Reader.
func (r *columnReader) Read(slots []types.Value) (err error) {
	c, stored := r.cursor, r.atCursor
	if !c.onOwn && len(r.stored) == len(r.columns) {
		return stored.Read(slots)
	}
	if c.version == nil && c.seq() != storedSeq {
		if c.version, err = c.versions.read(c.seq()); err != nil {
			return err
		}
	}
	if c.onOwn && !c.onBoth {
		stored = nil
	}
	return r.read(c.version, c.RowID(), stored, slots)
}

// fieldReader reads some columns of versions, and takes those that are not given from the stored rows.
type fieldReader struct {
	table *Table
	// name is that of the table in under.
	name  string
	under storage.Snapshot
	// fields has the field of each column, or rowIDField. stored are those of the columns that stored rows have.
	columns, stored []storage.Column
	fields          []int

	// rows and fetched are nil until a stored row has to be searched.
	rows    storage.Cursor
	fetched storage.Reader
	rowid   [1]types.Value
}

const rowIDField = -1

// errRowGone tells that the transaction has lost the lock of a row.
var errRowGone = pgerr.New(pgerr.SerializationFailure, "could not serialize access due to concurrent delete").
	WithHint("The transaction might succeed if retried.")

func (s *Snapshot) newFieldReader(t *Table, name string, columns []storage.Column) fieldReader {
	r := fieldReader{table: t, name: name, under: s.Snapshot, columns: columns, stored: columns, fields: make([]int, len(columns))}
	widened := false
	for i, c := range columns {
		if r.fields[i] = rowIDField; c.Name != storage.RowID {
			r.fields[i] = t.Field(c.Name)
			widened = widened || t.fields[r.fields[i]].added
		}
	}
	if widened {
		r.stored = slices.DeleteFunc(slices.Clone(columns), func(c storage.Column) bool { return t.Added(c.Name) })
	}
	return r
}

// read reads a row that has a version, or with nil none. stored stands on the stored row, or is nil.
func (r *fieldReader) read(v *Version, rowid int64, stored storage.Reader, slots []types.Value) (err error) {
	if v == nil {
		v = &Version{Table: r.table}
	}
	if v.flags&isWhole == 0 && slices.ContainsFunc(r.fields, func(field int) bool { return field != rowIDField && !v.has(field) }) {
		if stored == nil {
			if stored, err = r.fetch(rowid); err != nil {
				return err
			}
		}
		err = stored.Read(slots)
	}
	for i := 0; err == nil && i < len(r.fields); i++ {
		if field := r.fields[i]; field == rowIDField {
			slots[r.columns[i].Slot] = types.IntValue(rowid)
		} else if v.has(field) {
			slots[r.columns[i].Slot], err = v.Value(field)
		}
	}
	return err
}

// fetch returns a reader that stands on a stored row.
func (r *fieldReader) fetch(rowid int64) (_ storage.Reader, err error) {
	if r.fetched == nil {
		if r.rows, err = r.under.Open(&storage.Tree{Name: r.name}, storage.Fetching); err != nil {
			return nil, err
		}
		if r.fetched, err = r.rows.Select(r.stored); err != nil {
			return nil, err
		}
	}
	r.rowid[0] = types.IntValue(rowid)
	if found, err := storage.Find(r.rows, r.rowid[:]); !found {
		return nil, cmp.Or(err, error(errRowGone))
	}
	return r.fetched, nil
}
