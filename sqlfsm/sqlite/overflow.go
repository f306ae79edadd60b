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
	space   *spill.Space // nil: all pages stay in memory
	limit   int64
	grown   bool
	file    *spill.File
	slots   []uint32 // the place of each page in the file, counted from 1
	stored  uint32
	failure error // of that file, or of the journal

	inherited map[uint32][]byte // the pages that were changed before the workspace became a fork (fork.go)
	usual     uintptr           // the pager's own getter, while get has its place; else 0
	diverted  uintptr           // get, once it has been needed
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
		if err := o.store(p); err != nil {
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
	o.divert()
}

// divert has the pager get its pages by get.
func (o *Overlay) divert() {
	if o.diverted == 0 {
		o.diverted = kept(o.conn, getter(o.get))
	}
	if pager := mainPager(o.conn); o.usual == 0 {
		o.usual, pager.FxGet = pager.FxGet, o.diverted
	}
}

// endDiversion follows the end of the transaction.
func (o *Overlay) endDiversion() {
	if o.usual != 0 && !o.grown {
		o.forgetInherited()
		mainPager(o.conn).FxGet, o.usual, o.inherited = o.usual, 0, nil
	}
}

func (o *Overlay) get(tls *libc.TLS, pager uintptr, page uint32, into uintptr, flags int32) int32 {
	if flags&lib.PAGER_GET_NOCONTENT != 0 || o.slotOf(page) == 0 && o.inherited[page] == nil {
		return callable[getter](o.usual)(tls, pager, page, into, flags)
	}
	return o.fetch(tls, pager, page, into)
}

func (o *Overlay) slotOf(page uint32) uint32 {
	if int(page) >= len(o.slots) {
		return 0
	}
	return o.slots[page]
}

// getter is xGet of a pager.
type getter = func(tls *libc.TLS, pager uintptr, page uint32, into uintptr, flags int32) int32

func (o *Overlay) store(p *lib.TPgHdr) (err error) {
	if o.file == nil {
		if o.file, err = o.space.Create(); err != nil {
			return err
		}
	}
	if more := int(p.Fpgno) + 1 - len(o.slots); more > 0 {
		o.slots = append(o.slots, make([]uint32, more)...)
	}
	slot := o.slots[p.Fpgno]
	if slot == 0 {
		slot = o.stored + 1
	}
	if err := o.file.WriteAt(view(p.FpData, PageSize), int64(slot-1)*PageSize); err != nil {
		return err
	}
	o.slots[p.Fpgno], o.stored = slot, max(o.stored, slot)
	return nil
}

// fetch is getPageNormal of pager.c for a page that is in the temporary file, or inherited.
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
	if p.FpPager = pager; o.slotOf(page) == 0 {
		copy(view(p.FpData, PageSize), o.inherited[page])
		return lib.SQLITE_OK
	}
	n, err := o.file.ReadAt(view(p.FpData, PageSize), int64(o.slots[page]-1)*PageSize)
	if err == nil && n == PageSize {
		return lib.SQLITE_OK
	} else if err == nil {
		err = io.ErrUnexpectedEOF
	}
	cacheDrop(tls, *result)
	*result, o.conn.fault, o.failure = 0, err, err
	return lib.SQLITE_INTERRUPT // which ends the transaction of a write, and is no fault of the node
}
