package writebuffer

import (
	"cmp"
	"fmt"
	"slices"

	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// Table has the changed rows of one table.
type Table struct {
	buffer *Buffer
	number int
	// fields are the names by which cursors select the values of a row.
	fields []string
	// created tells that no snapshot has the table or its indexes.
	created bool
	rows    *tree
	// written is the part of the log that has its versions.
	written span
}

// AddTable has the buffer take changes of a stored table or, with created, of one that has no rows outside of the buffer.
func (b *Buffer) AddTable(stored *storage.Tree, fields []string, created bool) *Table {
	t := &Table{buffer: b, number: len(b.tables), fields: fields, created: created, written: span{b.end(), b.end()}}
	t.rows = &tree{table: t, stored: stored, hash: func(key []types.Value) uint64 { return uint64(key[0].Int64()) }}
	b.tables, b.trees[stored.Name] = append(b.tables, t), t.rows
	return t
}

// Index describes an index of a table.
type Index struct {
	Stored *storage.Tree
	// AppendKey appends the key of a row, or nothing if the index leaves the row out. It reads only the fields Reads.
	AppendKey func(key, row []types.Value) ([]types.Value, error)
	Reads     []int
	// Hash, unless it is nil, is the same for equal keys. With it Cursor.Find passes over the runs that lack a key.
	Hash func(key []types.Value) uint64
}

// AddIndex has cursors of an index show the changes of the table, also the earlier ones.
func (t *Table) AddIndex(ix Index) {
	t.buffer.trees[ix.Stored.Name] = &tree{table: t, stored: ix.Stored, hash: ix.Hash, index: &ix, indexed: t.written.from}
}

// Insert adds a row under a rowid that no row has now.
func (t *Table) Insert(rowid int64, fields []types.Value) error {
	return t.change(rowid, false, 0, func(v *Version) {
		v.Deleted = false
		for i := range fields {
			v.Given[i], v.Fields[i] = true, fields[i]
		}
	})
}

// Update gives a row the fields that are marked as assigned. hash is that of the row before.
func (t *Table) Update(rowid, hash int64, fields []types.Value, assigned []bool) error {
	return t.change(rowid, true, hash, func(v *Version) {
		for i := range assigned {
			if assigned[i] {
				v.Given[i], v.Fields[i] = true, fields[i]
			}
		}
	})
}

// Delete takes away a row, which has a hash.
func (t *Table) Delete(rowid, hash int64) error {
	return t.change(rowid, true, hash, func(v *Version) {
		v.Deleted = true
		clear(v.Given)
	})
}

// change appends the version that edit makes of the last one. found and hash count only for the first change of a row.
func (t *Table) change(rowid int64, found bool, hash int64, edit func(*Version)) error {
	b := t.buffer
	if b.failure != nil {
		return b.failure
	}
	v, at := &b.previous.version, b.end()
	last, changed, err := t.versionOf(rowid, at)
	if changed {
		_, err = b.previous.read(last.seq)
	} else {
		v.reset(t, rowid)
		v.Replaces, v.Hash = found, hash
	}
	if err != nil {
		return err
	}
	edit(v)
	b.record = v.appendTo(b.record[:0])
	if b.failure = b.log.Append(b.record); b.failure != nil {
		return b.failure
	}
	t.written.to = b.end()
	t.rows.add(entry{key: []types.Value{types.IntValue(rowid)}, seq: at, deleted: v.Deleted})
	return b.makeRoom()
}

// versionOf returns the entry of the last version that a row has got before a sequence number.
func (t *Table) versionOf(rowid int64, end seq) (entry, bool, error) {
	return t.rows.newest([]types.Value{types.IntValue(rowid)}, end)
}

// Rows gives take the last version of each row, in the order of the rowids. That is what COMMIT has to store. Each is valid for the call.
func (v View) Rows(t *Table, take func(*Version) error) error {
	r := v.buffer.newReader()
	for from := (bound{}); ; {
		e, more, err := t.rows.next(from, v.end)
		if !more {
			return err
		}
		version, err := r.read(e.seq)
		if err == nil && (version.Replaces || !version.Deleted) {
			err = take(version)
		}
		if from = (bound{key: e.key, beyond: true}); err != nil {
			return err
		}
	}
}

// catchUp gives the tree of an index the entries of all versions before a sequence number.
func (t *tree) catchUp(end seq, under storage.Snapshot) error {
	table := t.table
	if end = min(end, table.written.to); t.index == nil || t.indexed >= end {
		return nil
	}
	columns := make([]storage.Column, len(t.index.Reads))
	for i, field := range t.index.Reads {
		columns[i] = storage.Column{Name: table.fields[field], Slot: field}
	}
	fields, err := table.newFieldReader(under, columns)
	if err != nil {
		return err
	}
	row := make([]types.Value, len(table.fields))
	err = table.buffer.scan(span{t.indexed, end}, func(at seq, v *Version) error {
		if t.indexed = at; v.Table != table || v.Deleted {
			return nil
		}
		if err := cmp.Or(table.buffer.makeRoom(), fields.read(v, row)); err != nil {
			return err
		}
		key, err := t.index.AppendKey(make([]types.Value, 0, len(t.stored.Keys)+1), row)
		if len(key) > 0 && err == nil {
			t.add(entry{key: append(own(key), types.IntValue(v.RowID)), seq: at})
		}
		return err
	})
	if err == nil {
		t.indexed = end
	}
	return err
}

// own gives some values memory of their own.
func own(values []types.Value) []types.Value {
	for i := range values {
		values[i] = values[i].Clone()
	}
	return values
}

// fieldReader reads some columns of versions, and takes those that are not given from the stored rows.
type fieldReader struct {
	table   *Table
	under   storage.Snapshot
	columns []storage.Column
	// fields has the field of each column, or rowIDField.
	fields []int
	// rows and stored are nil until a stored row is needed.
	rows   storage.Cursor
	stored storage.Reader
}

const rowIDField = -1

// errRowGone tells that the transaction has lost the lock of a row.
var errRowGone = pgerr.New(pgerr.SerializationFailure, "could not serialize access due to concurrent delete").
	WithHint("The transaction might succeed if retried.")

func (t *Table) newFieldReader(under storage.Snapshot, columns []storage.Column) (*fieldReader, error) {
	r := &fieldReader{table: t, under: under, columns: columns, fields: make([]int, len(columns))}
	for i, c := range columns {
		if r.fields[i] = slices.Index(t.fields, c.Name); r.fields[i] == rowIDField && c.Name != storage.RowID {
			return nil, fmt.Errorf("table %s has no field %s", t.rows.stored.Name, c.Name)
		}
	}
	return r, nil
}

func (r *fieldReader) read(v *Version, slots []types.Value) error {
	if slices.ContainsFunc(r.fields, func(field int) bool { return field != rowIDField && !v.Given[field] }) {
		if err := r.readStored(v.RowID, slots); err != nil {
			return err
		}
	}
	for i, field := range r.fields {
		if field == rowIDField {
			slots[r.columns[i].Slot] = types.IntValue(v.RowID)
		} else if v.Given[field] {
			slots[r.columns[i].Slot] = v.Fields[field]
		}
	}
	return nil
}

func (r *fieldReader) readStored(rowid int64, slots []types.Value) (err error) {
	if r.stored == nil {
		if r.rows, err = r.under.Open(r.table.rows.stored, storage.Fetching); err != nil {
			return err
		}
		if r.stored, err = r.rows.Select(r.columns); err != nil {
			return err
		}
	}
	if found, err := r.rows.Seek([]types.Value{types.IntValue(rowid)}, false, false); !found || r.rows.RowID() != rowid {
		return cmp.Or(err, error(errRowGone))
	}
	return r.stored.Read(slots)
}
