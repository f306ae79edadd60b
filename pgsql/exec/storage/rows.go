package storage

import "polyreme/pgsql/types"

// Find moves a cursor to the first entry that begins with a key, and reports whether there is one.
func Find(c Cursor, key []types.Value) (bool, error) {
	c.Until(key)
	if found, err := c.Seek(key, false, false); !found {
		return false, err
	}
	order, err := c.Compare(key)
	return order == 0 && err == nil, err
}

// Rows reads some columns of a table, whose slots are their places in the list or in a longer row.
type Rows struct {
	Cursor
	// Values has the row of the cursor, and is valid until that moves.
	Values []types.Value
	fields Reader
	rowid  [1]types.Value
}

// OpenRows returns Rows with so many slots. The statistics do not count them.
func OpenRows(s Snapshot, table *Tree, columns []Column, slots int) (*Rows, error) {
	c, err := s.Open(table, Fetching)
	if err != nil {
		return new(Rows), err
	}
	return RowsOf(c, columns, slots)
}

// RowsOf is OpenRows for a cursor that is open.
func RowsOf(c Cursor, columns []Column, slots int) (r *Rows, err error) {
	r = &Rows{Cursor: c, Values: make([]types.Value, slots)}
	r.fields, err = c.Select(columns)
	return r, err
}

// Named returns the columns with some names, in the slots from 0 on.
func Named(names ...string) []Column {
	columns := make([]Column, len(names))
	for i, name := range names {
		columns[i] = Column{Name: name, Slot: i}
	}
	return columns
}

// Read fills Values.
func (r *Rows) Read() error { return r.fields.Read(r.Values) }

// Fetch returns the row with a rowid, or nil if there is none.
func (r *Rows) Fetch(rowid int64) ([]types.Value, error) {
	r.rowid[0] = types.IntValue(rowid)
	if found, err := Find(r.Cursor, r.rowid[:]); !found {
		return nil, err
	}
	return r.Values, r.Read()
}

// Each gives take all rows in order.
func (r *Rows) Each(take func(rowid int64, row []types.Value) error) error {
	more, err := r.Seek(nil, false, false)
	for ; more; more, err = r.Step(false) {
		if err := r.Read(); err != nil {
			return err
		}
		if err := take(r.RowID(), r.Values); err != nil {
			return err
		}
	}
	return err
}

// Select is Cursor.Select with regard to Column.Blanks.
func Select(c Cursor, columns []Column) (Reader, error) {
	reader, err := c.Select(columns)
	for _, column := range columns {
		if column.Blanks {
			reader = blanksReader{reader, column.Slot}
		}
	}
	return reader, err
}

type blanksReader struct {
	Reader
	slot int
}

func (r blanksReader) Read(slots []types.Value) error {
	err := r.Reader.Read(slots)
	slots[r.slot] = types.SplitBlanks(slots[r.slot])
	return err
}
