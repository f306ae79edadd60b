package sqlite

import (
	"cmp"
	"slices"
	"strings"
	"unsafe"

	lib "modernc.org/sqlite/lib"

	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/types"
)

// DeclaredTable is what the parsed schema says about the storage of a table. It leaves out all that needs an expression.
type DeclaredTable struct {
	Tree storage.Tree
	// Columns names the values of a record, with those of dropped columns.
	Columns []string
	// Collations has that of each column, or "".
	Collations []string
	// RowID is the column that is the rowid, or -1. A record has NULL for it.
	RowID int
	// Missing has the value of each column in a record that lacks it.
	Missing []types.Value
	// Indexes are sorted by their names.
	Indexes []DeclaredIndex
	// Parents are the foreign keys of the table, and Children those that refer to it. Both are sorted.
	Parents, Children []DeclaredKey

	reader  fieldReader
	domains []domain
}

// domain says which values a column of a STRICT table takes.
type domain struct {
	affinity byte
	notNull  bool
}

// Takes tells whether SQLite would store a value in the column at a place, and would not convert it.
func (d *DeclaredTable) Takes(place int, v types.Value) bool {
	switch column := d.domains[place]; {
	case v.IsNull():
		return !column.notNull && place != d.RowID
	case column.affinity == lib.SQLITE_AFF_TEXT:
		return v.Kind == types.Text
	case column.affinity == lib.SQLITE_AFF_INTEGER:
		return v.Kind == types.Int
	case column.affinity == lib.SQLITE_AFF_REAL:
		return v.Kind == types.Int || v.Kind == types.Float
	}
	return true
}

// DeclaredIndex is an index of such a table. The keys of its Tree have no comparisons yet.
type DeclaredIndex struct {
	storage.Tree
	Unique bool
	// Columns has the column of each key, or a negative number for an expression.
	Columns []int
	// NotNull is the column if the predicate only says that a column IS NOT NULL, and else -1.
	NotNull int
}

// DeclaredKey is a foreign key. From and To have the names of its columns, with commas between them.
type DeclaredKey struct{ Child, From, Parent, To string }

func compareKeys(a, b DeclaredKey) int {
	return cmp.Or(cmp.Compare(a.Child, b.Child), cmp.Compare(a.From, b.From), cmp.Compare(a.Parent, b.Parent), cmp.Compare(a.To, b.To))
}

// DeclaredTable returns that of a table with rowids, or nil if there is none. An Editing or a Reading must have begun.
func (c *Conn) DeclaredTable(name string) (d *DeclaredTable, err error) {
	t := c.tableNamed(name)
	if t == nil || t.Ftnum == 0 || t.FtabFlags&lib.TF_WithoutRowid != 0 || t.FnNVCol != t.FnCol {
		return nil, nil
	}
	d = &DeclaredTable{Tree: storage.Tree{Name: name}, RowID: int(t.FiPKey), Missing: make([]types.Value, t.FnCol)}
	for i := range d.Missing {
		column := columnAt(t, i)
		d.Columns, d.Collations = append(d.Columns, ownString(column.FzCnName)), append(d.Collations, collationOf(column))
		d.domains = append(d.domains, domain{byte(column.Faffinity), column.F__ccgo8&0xf != 0}) // These bits are Column.notNull.
		if i == d.RowID {
			d.reader.rowids = []int{i}
			continue
		}
		if column.FiDflt != 0 {
			if d.Missing[i], err = c.missingValue(t, column); err != nil {
				return nil, err
			}
		}
		d.reader.fields = append(d.reader.fields, field{place: i, slot: i, real: column.Faffinity == lib.SQLITE_AFF_REAL, missing: d.Missing[i]})
	}
	for p := t.FpIndex; p != 0; p = at[lib.TIndex](p).FpNext {
		d.Indexes = append(d.Indexes, declaredIndex(at[lib.TIndex](p)))
	}
	for p := t.Fu.Ftab.FpFKey; p != 0; p = at[lib.TFKey](p).FpNextFrom {
		d.Parents = append(d.Parents, declaredKey(p))
	}
	for p := keysTo(c.tls, uintptr(unsafe.Pointer(t))); p != 0; p = at[lib.TFKey](p).FpNextTo {
		d.Children = append(d.Children, declaredKey(p))
	}
	// SQLite's own order depends on when the connection has parsed what.
	slices.SortFunc(d.Indexes, func(a, b DeclaredIndex) int { return cmp.Compare(a.Name, b.Name) })
	slices.SortFunc(d.Parents, compareKeys)
	slices.SortFunc(d.Children, compareKeys)
	return d, nil
}

// DeclaredIndex is DeclaredTable for an index, or for the primary key of a table WITHOUT ROWID.
func (c *Conn) DeclaredIndex(name string) *DeclaredIndex {
	index := c.indexNamed(name)
	if index == nil {
		return nil
	}
	d := declaredIndex(index)
	d.Name = name
	return &d
}

func declaredIndex(index *lib.TIndex) DeclaredIndex {
	d := DeclaredIndex{Unique: index.FonError != lib.OE_None, NotNull: -1}
	d.Tree = storage.Tree{Name: ownString(index.FzName), Table: ownString(at[lib.TTable](index.FpTable).FzName), Partial: index.FpPartIdxWhere != 0}
	n := int(index.FnKeyCol)
	collations, orders := unsafe.Slice(at[uintptr](index.FazColl), n), unsafe.Slice(at[uint8](index.FaSortOrder), n)
	for i, column := range unsafe.Slice(at[int16](index.FaiColumn), n) {
		d.Columns = append(d.Columns, int(column))
		d.Keys = append(d.Keys, storage.Key{Collation: collationName(collations[i]), Desc: orders[i] != 0})
	}
	if where := at[lib.TExpr](index.FpPartIdxWhere); d.Partial && where.Fop == lib.TK_NOTNULL && at[lib.TExpr](where.FpLeft).Fop == lib.TK_COLUMN {
		d.NotNull = int(at[lib.TExpr](where.FpLeft).FiColumn)
	}
	return d
}

func declaredKey(p uintptr) DeclaredKey {
	key := at[lib.TFKey](p)
	child := at[lib.TTable](key.FpFrom)
	var from, to []string
	for _, column := range unsafe.Slice(at[lib.TsColMap](p+unsafe.Sizeof(lib.TFKey{})), key.FnCol) {
		from, to = append(from, ownString(columnAt(child, int(column.FiFrom)).FzCnName)), append(to, ownString(column.FzCol))
	}
	return DeclaredKey{ownString(child.FzName), strings.Join(from, ","), ownString(key.FzTo), strings.Join(to, ",")}
}

// collationOf is sqlite3ColumnColl: the name of a column is followed by its type and its collation, as far as it has these.
func collationOf(column *lib.TColumn) string {
	if column.FcolFlags&lib.COLFLAG_HASCOLL == 0 {
		return ""
	}
	text := column.FzCnName + uintptr(cLength(column.FzCnName)) + 1
	if column.FcolFlags&lib.COLFLAG_HASTYPE != 0 {
		text += uintptr(cLength(text)) + 1
	}
	return collationName(text)
}

func collationName(text uintptr) string {
	if borrowedString(text) == "BINARY" {
		return ""
	}
	return ownString(text)
}

func ownString(text uintptr) string {
	if text == 0 {
		return ""
	}
	return strings.Clone(borrowedString(text))
}

// TablesEndingIn returns the sorted names of those with a suffix. An Editing or a Reading must have begun.
func (c *Conn) TablesEndingIn(suffix string) (names []string) {
	for p := c.schema.parsed().FtblHash.Ffirst; p != 0; p = at[lib.THashElem](p).Fnext {
		if name := at[lib.THashElem](p).FpKey; strings.HasSuffix(borrowedString(name), suffix) {
			names = append(names, ownString(name))
		}
	}
	slices.Sort(names)
	return names
}
