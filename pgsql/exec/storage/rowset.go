package storage

// RowSet has a bit for each of some rowids, in groups of 64.
type RowSet map[int64]uint64

// Has tells whether a rowid is in the set.
func (s RowSet) Has(rowid int64) bool { return s[rowid>>6]>>(rowid&63)&1 != 0 }

// Add adds one.
func (s RowSet) Add(rowid int64) { s[rowid>>6] |= 1 << (rowid & 63) }
