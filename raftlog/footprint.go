package raftlog

import (
	"math/bits"
	"sync"
)

// Marks is a set of tables, or of rows, which may seem to have others too: each has one of the bits.
type Marks uint64

// AllTables stands for all that a reader can learn, the schema too.
const AllTables = ^Marks(0)

// marksUsed is a prime: like tables have OIDs at even distances.
const marksUsed = 61

// TableMark is that of a table, by its OID.
func TableMark(oid uint32) Marks { return 1 << (oid % marksUsed) }

// RowMark is that of a row, by its SQLite rowid.
func RowMark(oid uint32, rowid int64) Marks { return 1 << ((uint64(oid) + uint64(rowid)) % marksUsed) }

// Footprint says that the entries after one, up to the last, have changed no more than some tables.
type Footprint struct {
	After, Last Index
	Tables      Marks
	Listed      Marks // those of them in which no more than Rows have changed
	Rows        Marks
}

// Interest is what a query reads. The zero value is everything.
type Interest struct {
	Tables Marks
	Row    Marks // where it is one row of one table, there or not; else 0
}

// OnlySchema is the interest of who reads no table: a change of the schema has all marks.
var OnlySchema = Interest{Tables: TableMark(0), Row: RowMark(0, 0)}

// Footprints are those that a node has heard of. The zero value is ready for use.
type Footprints struct {
	mu                     sync.Mutex // guards what follows
	last                   Index
	tables, unlisted, rows lastChanges
}

// lastChanges has for each bit of Marks the last entry that may have changed it.
type lastChanges [64]Index

func (c *lastChanges) set(m Marks, at Index) {
	for ; m != 0; m &= m - 1 {
		c[bits.TrailingZeros64(uint64(m))] = at
	}
}

func (c *lastChanges) of(m Marks) (at Index) {
	for ; m != 0; m &= m - 1 {
		at = max(at, c[bits.TrailingZeros64(uint64(m))])
	}
	return at
}

// Note takes one. Entries before it that were not heard of may have changed anything.
func (h *Footprints) Note(f Footprint) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if f.Last <= h.last {
		return
	}
	if f.After > h.last || f.Tables == AllTables {
		f.Tables, f.Listed = AllTables, 0
	}
	h.last = f.Last
	h.tables.set(f.Tables, f.Last)
	h.unlisted.set(f.Tables&^f.Listed, f.Last)
	h.rows.set(f.Rows, f.Last)
}

// Needed returns an index from which on a query reads the same as at the last that was heard of, and that one.
func (h *Footprints) Needed(in Interest) (needed, last Index) {
	h.mu.Lock()
	defer h.mu.Unlock()
	switch {
	case in.Tables == 0:
		return h.last, h.last
	case in.Row == 0:
		return h.tables.of(in.Tables), h.last
	}
	return min(h.tables.of(in.Tables), max(h.unlisted.of(in.Tables), h.rows.of(in.Row))), h.last
}
