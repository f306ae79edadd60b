package sqlite

import (
	"io"

	"modernc.org/libc"
	lib "modernc.org/sqlite/lib"

	"polyreme/sqlfsm/spill"
)

// Changed pages that do not fit into memory
//
// When its cache is full of changed pages SQLite asks the pager to write one away (xStress), which would put it into the WAL.
// A workspace answers in its place. The first time it lets the cache grow to its limit, and has the journal of savepoints go
// to a temporary file. From then on it writes the page to another one, and the pager gets it from there (xGet).
//
// That file always has the last content of a page that is not in the cache. ROLLBACK TO needs nothing more: it puts what the
// journal has into the cache, as changed pages. After the end of the transaction the cache would show pages that are in
// no state, so a workspace that has grown is closed and not used again.

// overflow is the part of an Overlay for that.
type overflow struct {
	space *spill.Space // nil: all pages stay in memory
	limit int64
	grown bool
	// file has the changed pages that the cache has given away, at their offsets. It is nil before the first.
	file    *spill.File
	offsets map[uint32]int64
	failure error // of their file, or of the journal

	usual uintptr // the pager's own getter, while get has its place; else 0
}

// OverflowTo has the changed pages beyond about so many bytes go to a space. With nil they all stay in memory.
func (o *Overlay) OverflowTo(space *spill.Space, limit int64) { o.space, o.limit = space, limit }

// Grown tells whether the workspace has changed more than its usual cache holds. It can only be closed then.
func (o *Overlay) Grown() bool { return o.grown }

// watchCache puts stress in the place of the pager's.
func (o *Overlay) watchCache() {
	at[lib.TPCache](mainPager(o.conn).FpPCache).FxStress = kept(o.conn, o.stress)
}

// stress is told of a changed page that nobody uses. If that stays in memory the cache takes one page more.
func (o *Overlay) stress(tls *libc.TLS, _, page uintptr) int32 {
	switch p := at[lib.TPgHdr](page); {
	case o.space == nil:
	case !o.grown:
		o.grow()
	case p.FpDirtyPrev == 0 && p.FpDirtyNext == 0: // without any changed page SQLite reads long values straight from its file
	default:
		if err := o.writePage(p.Fpgno, view(p.FpData, PageSize)); err != nil {
			o.failure = err
			o.conn.FailLater(err)
		} else {
			makeClean(tls, page)
		}
	}
	return lib.SQLITE_OK
}

func (o *Overlay) grow() {
	c, pager := o.conn, mainPager(o.conn)
	o.grown = true
	setCacheSize(c.tls, c.tree(), -int32(o.limit>>10))
	if c.temporary.vfs == 0 {
		c.ownVFS()
	}
	pager.FsubjInMemory, pager.FpVfs = 0, c.temporary.vfs
	if journalInMemory(c.tls, pager.Fsjfd) != 0 {
		journal := at[lib.TMemJournal](pager.Fsjfd)
		journal.FnSpill, journal.FpVfs = 1, c.temporary.vfs
	}
	o.offsets = map[uint32]int64{}
	o.usual, pager.FxGet = pager.FxGet, kept(c, getter(o.get))
}

func (o *Overlay) get(tls *libc.TLS, pager uintptr, page uint32, into uintptr, flags int32) int32 {
	if _, stored := o.offsets[page]; !stored || flags&lib.PAGER_GET_NOCONTENT != 0 {
		return callable[getter](o.usual)(tls, pager, page, into, flags)
	}
	return o.fetch(tls, pager, page, into)
}

// getter is xGet of a pager.
type getter = func(tls *libc.TLS, pager uintptr, page uint32, into uintptr, flags int32) int32

// fetch is getPageNormal of pager.c for a stored page.
func (o *Overlay) fetch(tls *libc.TLS, pager uintptr, page uint32, into uintptr) int32 {
	const create = 3
	cache, result := at[lib.TPager](pager).FpPCache, at[uintptr](into)
	if *result = cacheFetch(tls, cache, page, create); *result == 0 {
		if rc := cacheFetchStress(tls, cache, page, into); rc != lib.SQLITE_OK {
			return rc
		}
	}
	*result = cacheFetchFinish(tls, cache, page, *result)
	p := at[lib.TPgHdr](*result)
	if p.FpPager != 0 { // it was in the cache
		return lib.SQLITE_OK
	}
	p.FpPager = pager
	err := o.readPage(page, view(p.FpData, PageSize))
	if err == nil {
		return lib.SQLITE_OK
	}
	cacheDrop(tls, *result)
	*result, o.conn.fault, o.failure = 0, err, err
	return lib.SQLITE_INTERRUPT // which ends the transaction of a write, and is no fault of the node
}

func (o *overflow) writePage(page uint32, data []byte) (err error) {
	if o.file == nil {
		if o.file, err = o.space.Create(); err != nil {
			return err
		}
	}
	if _, stored := o.offsets[page]; !stored {
		o.offsets[page] = int64(len(o.offsets)) * PageSize
	}
	return o.file.WriteAt(data, o.offsets[page])
}

func (o *overflow) readPage(page uint32, into []byte) error {
	n, err := o.file.ReadAt(into, o.offsets[page])
	if err == nil && n < len(into) {
		return io.ErrUnexpectedEOF
	}
	return err
}
