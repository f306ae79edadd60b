// Package descriptor says how the rows of a table are stored in trees: which fields a row has, which key each index gives it, and by
// which trees the rows at both ends of a foreign key are found.
//
// A descriptor is made of the catalog alone, and does not change afterwards. With it Go computes the keys that the file has,
// and needs no definition of SQLite's. Table.Check compares the two.
package descriptor

import (
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
)

// None stands for a field that a table lacks.
const None = -1

// Table describes the tree of a table. A row is a value for each of its Fields.
type Table struct {
	Relation *catalog.Relation
	Tree     *storage.Tree
	// Fields are the columns that are not dropped, then the hidden columns of computed indexes, and last the version.
	Fields []Field
	// Names are those of the fields, and Hashed those by which the log knows an old row: all but the rowid.
	Names, Hashed []string
	// Columns is how many of the fields are columns of the user.
	Columns int
	// RowID is the field that is the rowid. It is None in a table that numbers its rows.
	RowID int
	// Version is the field that has xmin. It is None in a table without versions.
	Version int
	// Indexes are those that AddIndex has described.
	Indexes []*Index

	// blanks tells that one of the fields has that mark.
	blanks bool
}

// Field is one value of a stored row.
type Field struct {
	// Name is the name that the store has for the field.
	Name string
	// Key tells that a foreign key could refer to the field. A row is locked FOR UPDATE to change such a field.
	Key bool
	// Refers tells that the field is a column of one of the table's own foreign keys.
	Refers bool

	oid types.OID
	// blanks is types.StoresBlanks. onlyKeyForm tells that apply compares or copies the bytes of a type with a types.KeyForm.
	blanks, onlyKeyForm bool
}

// KeepsKeyForm tells whether the field stores only the types.KeyForm of its values.
func (f *Field) KeepsKeyForm(format raftlog.Version) bool {
	return f.onlyKeyForm || !format.Has(raftlog.KeyForms)
}

// Stored returns what the field stores for a value of the executor. A stored value may be given again.
func (f *Field) Stored(v types.Value, format raftlog.Version) types.Value {
	switch {
	case f.KeepsKeyForm(format):
		return types.KeyForm(f.oid, v)
	case f.blanks:
		return types.JoinBlanks(v)
	}
	return v
}

// Value is the inverse of Stored.
func (f *Field) Value(stored types.Value) types.Value {
	if f.blanks {
		return types.SplitBlanks(stored)
	}
	return stored
}

// NewTable describes a table, without its indexes.
func NewTable(r *catalog.Relation) *Table {
	t := &Table{Relation: r, Tree: &storage.Tree{Name: r.Physical}, Version: None}
	for _, c := range r.LiveColumns() {
		f := Field{Name: c.Physical, Key: isKey(r, c.Num), Refers: refers(r, c.Num), oid: c.Type, blanks: types.StoresBlanks(c.Type, c.Typmod)}
		f.onlyKeyForm = types.HasKeyForm(c.Type, c.Typmod) && (f.Refers || isCopied(r, c.Num))
		t.Fields, t.blanks = append(t.Fields, f), t.blanks || f.blanks
	}
	t.Columns, t.RowID = len(t.Fields), t.field(r.RowID)
	for _, h := range r.HiddenColumns() {
		t.Fields = append(t.Fields, Field{Name: h.Physical, oid: h.Type, onlyKeyForm: types.HasSignedZeros(h.Type)})
	}
	if r.Versioned {
		t.Version = len(t.Fields)
		t.Fields = append(t.Fields, Field{Name: catalog.VersionColumn})
	}
	for _, f := range t.Fields {
		t.Names = append(t.Names, f.Name)
	}
	t.Hashed = AppendOthers(nil, t, t.Names)
	return t
}

// Open returns a reader of whole rows.
func (t *Table) Open(trees storage.Snapshot) (*storage.Rows, error) {
	return storage.OpenRows(trees, t.Tree, t.Select(), len(t.Fields))
}

// Select returns the columns by which a cursor reads a whole row.
func (t *Table) Select() []storage.Column { return storage.Named(t.Names...) }

// AppendOthers appends what a row, or a list of its fields, has besides its rowid.
func AppendOthers[T any](dst []T, t *Table, fields []T) []T {
	return append(append(dst, fields[:max(t.RowID, 0)]...), fields[t.RowID+1:]...)
}

// Values returns the first fields of a stored row as the executor has them. Mostly that is the same slice.
func (t *Table) Values(stored []types.Value) []types.Value {
	if !t.blanks {
		return stored
	}
	values := slices.Clone(stored)
	for i := range t.Columns {
		values[i] = t.Fields[i].Value(values[i])
	}
	return values
}

// Field returns the one with a name, which the table must have.
func (t *Table) Field(name string) *Field { return &t.Fields[t.field(name)] }

// field returns the number of the field with a name, or None.
func (t *Table) field(name string) int {
	return slices.IndexFunc(t.Fields, func(f Field) bool { return f.Name == name })
}

func isKey(r *catalog.Relation, column int16) bool {
	return slices.ContainsFunc(r.Indexes, func(i *catalog.Index) bool {
		return i.Unique && i.Where == "" && !i.HasColumn(0) && i.HasColumn(column)
	})
}

// isCopied tells whether a column is a key of an index that is no exact one. For a type with a key form, an earlier release has made that index.
func isCopied(r *catalog.Relation, column int16) bool {
	return slices.ContainsFunc(r.Indexes, func(i *catalog.Index) bool { return IsOrdered(i) && !i.Exact && i.HasColumn(column) })
}

func refers(r *catalog.Relation, column int16) bool {
	return slices.ContainsFunc(r.Constraints, func(k *catalog.Constraint) bool {
		return k.Kind == catalog.ForeignKey && slices.Contains(k.Columns, column)
	})
}

// RecordBytes is about what some fields take in a tree.
func RecordBytes(fields []types.Value) int64 {
	const cellBytes, fieldBytes = 6, 4
	bytes := cellBytes + fieldBytes*len(fields)
	for i := range fields {
		bytes += len(fields[i].Bytes)
	}
	return int64(bytes)
}
