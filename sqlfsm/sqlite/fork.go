package sqlite

import (
	"encoding/binary"
	"maps"
	"slices"

	lib "modernc.org/sqlite/lib"
)

// Forks of a workspace
//
// A query must not see what its transaction writes after it has begun. So the transaction leaves its workspace to the query, and goes on
// in a fork: another workspace on the same snapshot, with the same changed pages. The pager of the fork gets these pages from a map
// in the place of the file (overflow.go). A page in that map is never written, so a fork of a fork shares it, and a fork costs
// about as much as was written since the one before.

// headerCookie is the place of the schema cookie in the first page.
const headerCookie = 40

// Forkable tells whether the workspace can have a fork. All of its changed pages must be in memory, and in the main or the local database.
func (o *Overlay) Forkable() bool {
	temporary := o.conn.database(1).FpBt
	return o.file == nil && (o.space == nil || o.ChangedBytes() <= o.limit) &&
		(temporary == 0 || at[lib.TBtree](temporary).FinTrans != lib.TRANS_WRITE)
}

// Inherit makes the workspace a fork of another one. It must have begun on the snapshot of that one, and have done nothing since. After an
// error it can only be ended.
func (o *Overlay) Inherit(parent *Overlay) error {
	c, from := o.conn, parent.conn
	o.inherited = map[uint32][]byte{}
	maps.Copy(o.inherited, parent.inherited)
	for p := range dirtyPages(mainPager(from)) {
		o.inherited[p.Fpgno] = slices.Clone(view(p.FpData, PageSize))
	}
	delete(o.inherited, 1)
	o.forgetInherited() // The cache may have these pages as the snapshot has them.
	o.divert()
	o.limit = max(o.limit-int64(len(o.inherited))*PageSize, o.limit/4)

	// The first page is always in the cache. As a changed page it also keeps SQLite from reading long values straight from its file.
	own, other := at[lib.TBtShared](c.sharedTree()), at[lib.TBtShared](from.sharedTree())
	first := at[lib.TMemPage](own.FpPage1)
	if rc := writePage(c.tls, first.FpDbPage); rc != lib.SQLITE_OK {
		return c.fail(rc)
	}
	header := view(first.FaData, PageSize)
	o.cookie = binary.BigEndian.Uint32(header[headerCookie:])
	copy(header, view(at[lib.TMemPage](other.FpPage1).FaData, PageSize))
	first.FisInit, own.FnPage, mainPager(c).FdbSize = 0, other.FnPage, mainPager(from).FdbSize

	db, parentDB := at[lib.Tsqlite3](c.db), at[lib.Tsqlite3](from.db)
	db.FnDeferredCons, db.FnDeferredImmCons = parentDB.FnDeferredCons, parentDB.FnDeferredImmCons
	if cookie := binary.BigEndian.Uint32(header[headerCookie:]); cookie != o.cookie {
		c.schema.altered, c.schema.addedAfter = maps.Clone(from.schema.altered), from.schema.addedAfter
		db.FmDbFlags |= lib.DBFLAG_SchemaChange
		if err := c.schema.parseAgain(c.schema.altered, cookie); err != nil {
			return err
		}
	}
	if !from.HasLocal() {
		return nil
	}
	return o.inheritLocal(from)
}

// forgetInherited takes the inherited pages out of the cache.
func (o *Overlay) forgetInherited() {
	for page := range o.inherited { // in any order: each for itself
		o.conn.dropPage(page)
	}
}

// dirtyPages yields the changed pages in the cache of a pager.
func dirtyPages(pager *lib.TPager) func(yield func(*lib.TPgHdr) bool) {
	return func(yield func(*lib.TPgHdr) bool) {
		for p := at[lib.TPCache](pager.FpPCache).FpDirty; p != 0 && yield(at[lib.TPgHdr](p)); {
			p = at[lib.TPgHdr](p).FpDirtyNext
		}
	}
}
