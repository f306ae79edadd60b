package sqlite

import (
	"cmp"
	"math/bits"
	"slices"
	"unsafe"

	lib "modernc.org/sqlite/lib"
)

// widen gives the tables, indexes and foreign keys of a large schema hash tables that fit
// them. Those of SQLite have 64 places at most, so that each name that a statement
// mentions is looked for among hundreds when there are thousands of tables. SQLite goes
// back to its own size when twice as many are in one as it has places.
func (c *schema) widen() {
	schema := c.parsed()
	for _, h := range [...]*lib.THash{&schema.FtblHash, &schema.FidxHash, &schema.FfkeyHash} {
		if h.Fht != 0 && h.Fcount > h.Fhtsize {
			c.rehash(h, 4<<bits.Len32(h.Fcount))
		}
	}
}

// rehash gives h so many places. Its elements are one list, in which those of a place
// follow each other.
func (c *Conn) rehash(h *lib.THash, size uint32) {
	memory := lib.Xsqlite3_malloc64(c.tls, uint64(size)*uint64(unsafe.Sizeof(lib.T_ht{})))
	if memory == 0 {
		return
	}
	places := unsafe.Slice(at[lib.T_ht](memory), size)
	clear(places)
	place := func(p uintptr) uint32 { return at[lib.THashElem](p).Fh % size }
	elements := make([]uintptr, 0, h.Fcount)
	for p := h.Ffirst; p != 0; p = at[lib.THashElem](p).Fnext {
		elements = append(elements, p)
	}
	slices.SortStableFunc(elements, func(p, q uintptr) int { return cmp.Compare(place(p), place(q)) })
	lib.Xsqlite3_free(c.tls, h.Fht)
	h.Fht, h.Fhtsize, h.Ffirst = memory, size, 0
	last := &h.Ffirst
	var previous uintptr
	for _, p := range elements {
		own, e := &places[place(p)], at[lib.THashElem](p)
		if own.Fcount++; own.Fcount == 1 {
			own.Fchain = p
		}
		*last, e.Fprev, e.Fnext = p, previous, 0
		last, previous = &e.Fnext, p
	}
}
