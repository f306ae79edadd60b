package catalog

import (
	"strings"

	"polyreme/pgsql/types"
)

// Tuning is what has been set for a column of PostgreSQL's storage and statistics. It has no effect, and is kept for
// dumps. The zero value says that nothing has been set.
type Tuning struct {
	Target      int32  // attstattarget + 1
	Storage     byte   // attstorage, 0 for that of its type
	Compression byte   // attcompression
	Options     string // attoptions, with commas between
}

// Tunings are those of the columns of a relation that have any, by number. They are replaced, never changed.
type Tunings map[int16]Tuning

// With returns the tunings with another one for a column.
func (all Tunings) With(num int16, t Tuning) Tunings {
	next := Tunings{num: t}
	for other, kept := range all { // in any order: it makes a map
		if other != num {
			next[other] = kept
		}
	}
	if t == (Tuning{}) {
		delete(next, num)
	}
	if len(next) == 0 {
		return nil
	}
	return next
}

// OptionList returns the options one by one.
func (t Tuning) OptionList() []string {
	return strings.FieldsFunc(t.Options, func(r rune) bool { return r == ',' })
}

// TypeStorage is typstorage.
func TypeStorage(oid types.OID) byte {
	_, _, _, storage := physicalType(oid)
	return storage
}

// readTuning reads attstattarget, attstorage, attcompression and attoptions of a column.
func readTuning(r *Relation, column *Column, v []types.Value) {
	t := Tuning{int32(v[0].Int64()) + 1, charOf(v[1]), charOf(v[2]), strings.Join(textsOf(v[3]), ",")}
	if t.Storage == TypeStorage(column.Type) || column.Dropped {
		t.Storage = 0
	}
	if t != (Tuning{}) {
		r.Tunings = r.Tunings.With(column.Num, t)
	}
}
