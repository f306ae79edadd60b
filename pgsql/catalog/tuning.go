package catalog

import (
	"cmp"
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

// StorageOf returns what children and indexes take over from a column: its compression, and its storage, which is never 0.
func (r *Relation) StorageOf(c *Column) Tuning {
	t := r.Tunings[c.Num]
	return Tuning{Storage: cmp.Or(t.Storage, TypeStorage(c.Type)), Compression: t.Compression}
}

// indexTunings are those of the relation of an index: its own, and how the table stores its columns.
func indexTunings(r *Relation, i *Index) Tunings {
	all := i.Tunings
	take := func(place int, num int16) {
		if t := r.Tunings[num]; t.Storage != 0 || t.Compression != 0 {
			all = all.With(int16(place+1), Tuning{Storage: t.Storage, Compression: t.Compression})
		}
	}
	for n, key := range i.Columns {
		if take(n, key.Num); key.Options != "" {
			t := all[int16(n+1)]
			t.Options = key.Options
			all = all.With(int16(n+1), t)
		}
	}
	for n, num := range i.Include {
		take(len(i.Columns)+n, num)
	}
	return all
}

// ownTunings is the inverse of indexTunings.
func ownTunings(index *Relation) (own Tunings) {
	for _, c := range index.Columns {
		if t := index.Tunings[c.Num]; t.Target != 0 {
			own = own.With(c.Num, Tuning{Target: t.Target})
		}
	}
	return own
}
