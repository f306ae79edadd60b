package sqlite

import (
	"slices"
	"strings"
	"unsafe"

	lib "modernc.org/sqlite/lib"
)

// Layout is how a table is made, as far as one has to know it to change its rows. It leaves out dropped columns.
type Layout struct {
	Columns []string
	RowID   int    // the column that is the rowid, -1 if there is none
	Unique  []bool // which columns decide about unique keys, but for the rowid
	Places  []int  // of the columns in a Change
	Refers  []bool // which columns are in a foreign key of the table
}

// Layout describes the table whose row changes. It may be kept.
func (h *Change) Layout() Layout { return layoutOf(h.table()) }

// Layout describes a table that a statement of the connection has used.
func (c *Conn) Layout(table string) (Layout, error) {
	parsed, err := c.parsedTable(table)
	if err != nil {
		return Layout{}, err
	}
	return layoutOf(at[lib.TTable](parsed)), nil
}

func layoutOf(table *lib.TTable) Layout {
	l := Layout{Columns: make([]string, 0, table.FnCol), Places: make([]int, 0, table.FnCol)}
	var names strings.Builder // All names share its memory, since each statement that writes asks for them.
	names.Grow(len("c99") * int(table.FnCol+1))
	for i := range int(table.FnCol) {
		if name := borrowedString(columnAt(table, i).FzCnName); !IsDropped(name) {
			names.WriteString(name)
			l.Columns, l.Places = append(l.Columns, names.String()[names.Len()-len(name):]), append(l.Places, i)
		}
	}
	l.RowID, l.Unique = slices.Index(l.Places, int(table.FiPKey)), make([]bool, len(l.Columns))
	for p := table.FpIndex; p != 0; p = at[lib.TIndex](p).FpNext {
		if index := at[lib.TIndex](p); index.FonError != lib.OE_None {
			l.unique(index)
		}
	}
	l.Refers = make([]bool, len(l.Columns))
	for p := table.Fu.Ftab.FpFKey; p != 0; p = at[lib.TFKey](p).FpNextFrom {
		for _, column := range unsafe.Slice(at[lib.TsColMap](p+unsafe.Sizeof(lib.TFKey{})), at[lib.TFKey](p).FnCol) {
			l.Refers[slices.Index(l.Places, int(column.FiFrom))] = true
		}
	}
	return l
}

func (h *Change) table() *lib.TTable {
	return at[lib.TTable](at[lib.TPreUpdate](at[lib.Tsqlite3](h.conn.db).FpPreUpdate).FpTab)
}

func columnAt(table *lib.TTable, i int) *lib.TColumn {
	return at[lib.TColumn](table.FaCol + uintptr(i)*unsafe.Sizeof(lib.TColumn{}))
}

// unique notes the columns of a unique index. One of expressions, or of some rows only, may
// depend on any.
func (l *Layout) unique(index *lib.TIndex) {
	columns := unsafe.Slice(at[int16](index.FaiColumn), index.FnKeyCol)
	if index.FpPartIdxWhere != 0 || slices.ContainsFunc(columns, func(n int16) bool { return n < 0 }) {
		for i := range l.Unique {
			l.Unique[i] = true
		}
		return
	}
	for _, n := range columns {
		l.Unique[slices.Index(l.Places, int(n))] = true
	}
}

// NumbersRows tells whether the table has a column just for its rowids, because none of its keys can be these.
func (t Layout) NumbersRows() bool { return t.RowID >= 0 && t.Columns[t.RowID] == "rid" }
