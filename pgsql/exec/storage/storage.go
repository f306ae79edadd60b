// Package storage is the interface between the executor and the store that keeps the rows.
//
// The store has trees. The tree of a table is ordered by the rowid, and the tree of an index by its keys and then by the
// rowid. NULL sorts before every other value, unless the key is descending.
package storage

import (
	"cmp"

	"polyreme/pgsql/types"
)

// Snapshot is one state of a database. Its owner closes all cursors when the query ends.
type Snapshot interface {
	// Open returns a cursor that has no position yet.
	Open(tree *Tree, use Use) (Cursor, error)
	// Has tells whether a tree can be opened. An index that is newer than the state cannot.
	Has(tree *Tree) bool
	// Pages returns how many pages the query has found in the cache so far, and how many it has read from the file.
	Pages() (hits, reads int64)
}

// Tree describes a table or an index by the name that the store has for it.
type Tree struct {
	Name string
	// Keys are the keys of an index without the rowid. They are nil for a table.
	Keys []Key
	// Partial tells that the index has a predicate.
	Partial bool
	// Inverted tells that the index has postings or codes, and no entry for each row.
	Inverted bool
	// Table is the name of the table of an index.
	Table string
}

// Key says how an index orders one of its keys.
type Key struct {
	// Collation names Compare. It is "" where texts compare by their bytes, and Compare is nil then.
	Collation string
	Compare   func(a, b []byte) int
	Desc      bool
	// FormOf is the type of the key if the index has its values in their types.KeyForm, and else 0.
	FormOf types.OID
}

// Form returns a value as the index has it.
func (k *Key) Form(v types.Value) types.Value {
	if k.FormOf == 0 {
		return v
	}
	return types.KeyForm(k.FormOf, v)
}

// Order compares two values of the key as the index sorts them.
func (k *Key) Order(a, b *types.Value) (order int) {
	if a.Kind == types.Int && b.Kind == types.Int {
		order = cmp.Compare(a.Int64(), b.Int64())
	} else if k.Compare != nil && a.Kind == types.Text && b.Kind == types.Text {
		order = k.Compare(a.Bytes, b.Bytes)
	} else {
		order = types.CompareNative(*a, *b)
	}
	if k.Desc {
		return -order
	}
	return order
}

// Use says under which heading the cumulative statistics count the rows of a cursor.
type Use uint8

// The uses of a cursor.
const (
	Fetching   Use = iota // it reads the rows that an index has named
	Sequential            // it reads a whole table
	ByKey                 // it searches an index, or a table by its rowid
)

// Cursor is a position in a tree. A key may be shorter than those of the tree, and then stands for all that begin with it.
type Cursor interface {
	// Seek moves to the first entry that is not before the key, or with backward to the last one that is not after it. With
	// beyond, entries that equal the key are passed over. It reports whether there is such an entry.
	Seek(key []types.Value, beyond, backward bool) (bool, error)
	// Until says that the next Seek, and the steps after it, want no entry that has passed a key. The cursor may then report that there
	// is none. The key must not change meanwhile.
	Until(key []types.Value)
	// Step moves to the next entry, or with backward to the previous one, and reports whether there is one.
	Step(backward bool) (bool, error)
	// Compare tells whether the entry is before (negative) or after (positive) a key in the order of the tree.
	Compare(key []types.Value) (int, error)
	// Keys gives the first keys of the entry of an index, as many as there is room for. They are valid until the cursor moves.
	Keys(into []types.Value) error
	// Reject says that the entry is beyond the range that is searched. The statistics do not count it.
	Reject()
	// RowID returns the rowid of the entry.
	RowID() int64
	// RowIDAhead returns the rowid up to which a table has about so many pages from the entry on, and never less than that of the entry.
	// Near the end of the table it returns math.MaxInt64.
	RowIDAhead(pages int) int64
	// Select returns a reader of some columns. An index has the columns that are its keys, and the rowid.
	Select(columns []Column) (Reader, error)
}

// Pending is the cursor of an inverted index that lacks the changes of a transaction. It reads the stored postings.
type Pending interface {
	Cursor
	// Terms returns cursors that together have an entry for each term of each changed row. The last one has the newest changes.
	Terms() []Cursor
	// Hides tells whether the stored postings of a row do not count.
	Hides(rowid int64) (bool, error)
}

// RowID is the name by which every tree has its rowid as a column.
const RowID = "rowid"

// Column is a column by the name that the store has for it, and the slot that gets its value.
type Column struct {
	Name string
	Slot int
	// Blanks asks the function Select for types.SplitBlanks of the stored value.
	Blanks bool
	// NullOnly tells that only whether the value is NULL matters. A reader may then give any other value for one that is not.
	NullOnly bool
}

// Reader reads columns of the entry at its cursor.
type Reader interface {
	// Read puts the values into their slots. They are valid until the cursor moves.
	Read(slots []types.Value) error
}
