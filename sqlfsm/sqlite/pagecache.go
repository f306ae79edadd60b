package sqlite

import (
	"fmt"
	"sync"
	"unsafe"

	"modernc.org/libc"
	lib "modernc.org/sqlite/lib"
)

// The page cache
//
// It is SQLite's own (pcache1.c) with three changes. They stand between SQLite and the
// cache, which is possible only before SQLite is initialized.
//
// Each cache is by itself. As this SQLite is compiled, all caches of a process share one
// list of pages and one mutex, which is taken for every page that any connection looks up.
// Its other mode is that of other builds: a list for each cache, and no mutex, for a
// connection belongs to one goroutine at a time.
//
// Pages come in blocks. One with its header is a bit longer than 4 KiB, and malloc gives
// 8 for it. A block is as many as fit into the 64 KiB that malloc takes from the system. A
// cache keeps its blocks until it is destroyed, or shrunk to nothing.
//
// The highest page stays what it is (rekey).

// pageCache has the methods of SQLite's page cache.
var pageCache struct {
	create   func(tls *libc.TLS, page, extra, purgeable int32) uintptr
	fetch    func(tls *libc.TLS, cache uintptr, page uint32, create int32) uintptr
	unpin    func(tls *libc.TLS, cache, page uintptr, discard int32)
	rekey    func(tls *libc.TLS, cache, page uintptr, from, to uint32)
	truncate func(tls *libc.TLS, cache uintptr, from uint32)
	destroy  func(tls *libc.TLS, cache uintptr)
	shrink   func(tls *libc.TLS, cache uintptr)
}

const (
	// lockPage is the page at 1 GiB that SQLite never uses for data.
	lockPage = 0x40000000/PageSize + 1
	// pageBlockBytes is what malloc has of 64 KiB for whoever asks for all.
	pageBlockBytes = 64<<10 - 32
)

// pageBlocks are the blocks of each page cache. Those in PCache1.pBulk SQLite would free by
// itself, as one.
var pageBlocks struct {
	mu sync.Mutex // guards what follows
	of map[uintptr][]uintptr
}

// configurePageCache puts the changes in place.
func configurePageCache(tls *libc.TLS) error {
	methods := libc.Xcalloc(tls, 1, libc.Tsize_t(unsafe.Sizeof(lib.Tsqlite3_pcache_methods2{})))
	defer libc.Xfree(tls, methods)
	va := libc.NewVaList(methods)
	defer libc.Xfree(tls, va)
	if rc := lib.Xsqlite3_config(tls, lib.SQLITE_CONFIG_GETPCACHE2, va); rc != lib.SQLITE_OK {
		return fmt.Errorf("get page cache: result code %d", rc)
	}
	m := at[lib.Tsqlite3_pcache_methods2](methods)
	pageCache.create = callable[func(*libc.TLS, int32, int32, int32) uintptr](m.FxCreate)
	pageCache.fetch = callable[func(*libc.TLS, uintptr, uint32, int32) uintptr](m.FxFetch)
	pageCache.unpin = callable[func(*libc.TLS, uintptr, uintptr, int32)](m.FxUnpin)
	pageCache.rekey = callable[func(*libc.TLS, uintptr, uintptr, uint32, uint32)](m.FxRekey)
	pageCache.truncate = callable[func(*libc.TLS, uintptr, uint32)](m.FxTruncate)
	pageCache.destroy = callable[func(*libc.TLS, uintptr)](m.FxDestroy)
	pageCache.shrink = callable[func(*libc.TLS, uintptr)](m.FxShrink)
	m.FxFetch, m.FxRekey = funcPointer(fetchPage), funcPointer(rekey)
	m.FxDestroy, m.FxShrink = funcPointer(destroyCache), funcPointer(shrinkCache)
	if rc := lib.Xsqlite3_config(tls, lib.SQLITE_CONFIG_PCACHE2, va); rc != lib.SQLITE_OK {
		return fmt.Errorf("set page cache: result code %d", rc)
	}
	return nil
}

// separatePageCaches makes each cache that is created from now on one by itself. SQLite is
// initialized, and has no cache yet.
func separatePageCaches(tls *libc.TLS) {
	first := pageCache.create(tls, PageSize, 0, 1)
	shared := at[lib.TPCacheGlobal](at[lib.TPCache1](first).FpGroup) // begins with the group
	pageCache.destroy(tls, first)
	shared.FseparateCache = 1
}

// fetchPage is xFetch of the page cache.
var fetchPage = func(tls *libc.TLS, cache uintptr, page uint32, create int32) uintptr {
	if p := fetchAlone(tls, cache, page, 0); p != 0 || create == 0 {
		return p
	}
	if c := at[lib.TPCache1](cache); c.FpFree == 0 && c.FnPage+1 < c.FnMax {
		addPages(tls, cache)
	}
	return fetchAlone(tls, cache, page, create)
}

// addPages gives a cache a block of free pages. Without memory it does nothing: the cache
// then asks for a page, and gets the error.
func addPages(tls *libc.TLS, cache uintptr) {
	block := libc.Xmalloc(tls, pageBlockBytes)
	if block == 0 {
		return
	}
	pageBlocks.mu.Lock()
	if pageBlocks.of == nil {
		pageBlocks.of = make(map[uintptr][]uintptr)
	}
	pageBlocks.of[cache] = append(pageBlocks.of[cache], block)
	pageBlocks.mu.Unlock()
	c := at[lib.TPCache1](cache)
	size := uintptr(c.FszAlloc)
	for p := block; p+size <= block+pageBlockBytes; p += size {
		header := p + uintptr(c.FszPage)
		*at[lib.TPgHdr1](header) = lib.TPgHdr1{
			Fpage: lib.Tsqlite3_pcache_page{FpBuf: p, FpExtra: header + (unsafe.Sizeof(lib.TPgHdr1{})+7)&^7}, FisBulkLocal: 1, FpNext: c.FpFree,
		}
		c.FpFree = header
	}
}

// freePages frees the blocks of a cache.
func freePages(tls *libc.TLS, cache uintptr) {
	pageBlocks.mu.Lock()
	blocks := pageBlocks.of[cache]
	delete(pageBlocks.of, cache)
	pageBlocks.mu.Unlock()
	for _, block := range blocks {
		libc.Xfree(tls, block)
	}
}

// destroyCache is xDestroy of the page cache.
var destroyCache = func(tls *libc.TLS, cache uintptr) {
	pageCache.truncate(tls, cache, 0) // no page may be in a block any more
	freePages(tls, cache)
	pageCache.destroy(tls, cache)
}

// shrinkCache is xShrink of the page cache.
var shrinkCache = func(tls *libc.TLS, cache uintptr) {
	pageCache.shrink(tls, cache)
	if c := at[lib.TPCache1](cache); c.FnPage == 0 {
		c.FpFree = 0
		freePages(tls, cache)
	}
}

// rekey is xRekey of the page cache. Where SQLite balances a tree it sorts pages, and uses
// the number of the lock page for the one that is in the way. The cache remembers the
// highest number that it has seen as the highest that it holds, and so the next COMMIT,
// which drops the pages beyond the end of the file, looked for them in all of a cache of
// 64 MiB: 0.2 ms.
var rekey = func(tls *libc.TLS, cache, page uintptr, from, to uint32) {
	highest := &at[lib.TPCache1](cache).FiMaxKey
	before := *highest
	pageCache.rekey(tls, cache, page, from, to)
	if to == lockPage {
		*highest = before
	}
}
