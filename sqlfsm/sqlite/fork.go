package sqlite

import (
	"encoding/binary"
	"maps"

	lib "modernc.org/sqlite/lib"
)

// Forks of a workspace
//
// A query must not see what its transaction writes after it has begun. So the transaction leaves its workspace to the query, and goes on
// in a fork: another workspace on the same snapshot, with the same changed pages. The pager of the fork gets these pages from a spill.PageSet
// in the place of the file (overflow.go). A fork of a fork shares them, so it costs about as much as was written since the one before.

// headerCookie is the place of the schema cookie in the first page.
const headerCookie = 40

// Forkable tells whether the workspace can have a fork. All of its changed pages must be in the main or the local database.
func (o *Overlay) Forkable() bool {
	temporary := o.conn.database(1).FpBt
	return temporary == 0 || at[lib.TBtree](temporary).FinTrans != lib.TRANS_WRITE
}

// Inherit makes the workspace a fork of another one. It must have begun on the snapshot of that one, and have done nothing since. After an
// error it can only be ended.
func (o *Overlay) Inherit(parent *Overlay) error {
	c, from := o.conn, parent.conn
	o.stored = parent.stored.Fork()
	o.divert()
	for p := range dirtyPages(mainPager(from)) {
		if p.Fpgno == 1 {
			continue
		} else if err := o.store(p); err != nil {
			return err
		}
	}
	o.forgetInherited() // The cache may have these pages as the snapshot has them.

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

// forgetInherited takes the inherited pages out of the cache. Where they are many, it is faster to empty the cache.
func (o *Overlay) forgetInherited() {
	const manyPages = 1024
	if o.stored.Len() > manyPages {
		pageCache.shrink(o.conn.tls, at[lib.TPCache](mainPager(o.conn).FpPCache).FpCache)
		return
	}
	for page := range o.stored.Numbers() {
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
