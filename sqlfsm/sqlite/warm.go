package sqlite

import (
	"sync/atomic"
	"unsafe"

	lib "modernc.org/sqlite/lib"
)

// Page caches that outlive the commits of others
//
// A connection that begins to read after somebody else has committed drops its
// whole page cache, for all that SQLite compares is the header of the wal-index.
// Where one connection writes all the time, each reader would begin cold.
//
// But the wal-index names the page of each frame. refresh runs while the
// connection reads nothing, drops the pages of the frames that were added since its
// last snapshot, and puts the header that it found in the place of the one that
// the connection remembers. SQLite then compares the two as always:
//
//   - they are equal: nobody has committed since refresh looked, and the log has not
//     started over, for that changes its salt. So the page numbers were those of the
//     frames between the two snapshots, and what is left in the cache has not changed.
//   - they differ, because somebody has, or because refresh met a header half written:
//     SQLite drops the cache, as it does without refresh.
//
// A page that is dropped without need costs time only. So nothing here has to be
// exact but one thing: the connection must not remember a header whose changes are
// still in its cache.
//
// When the log starts over, the frames of the old one cannot be looked up any more.
// Who knows all of them keeps its cache, for a checkpoint changes no page: above all
// the writer, whose cache is large. The others drop theirs at the first commit in the
// new log, once in some thousand transactions.

const (
	// warmFramesMax bounds the frames that refresh looks at: beyond it a new cache
	// costs less.
	warmFramesMax = 1024
	// warmPagesMax bounds the cache that a connection takes from one snapshot to the
	// next, 1 MiB: each of the idle connections may have that much (but see Config.KeepsCache).
	warmPagesMax = 256
)

// refresh brings the page cache up to the newest snapshot before the connection
// takes it. It may do nothing.
func (c *Conn) refresh() {
	pager := mainPager(c)
	if pager.FpWal == 0 {
		return
	}
	wal := at[lib.TWal](pager.FpWal)
	if wal.FreadLock >= 0 || wal.FnWiData == 0 {
		return
	}
	index := walIndex{*at[uintptr](wal.FapWiData), wal}
	if index.first == 0 {
		return
	}
	// What follows this load reads page numbers that were there before it.
	last := atomic.LoadUint32(&at[lib.TWalIndexHdr](index.first).FmxFrame)
	now := *at[lib.TWalIndexHdr](index.first)
	known := &wal.Fhdr
	if now == *known || known.FisInit == 0 { // the cache is of no state that the index knew
		return
	}
	if startedOver(known, &now) {
		*known = now
		return
	}
	cache := at[lib.TPCache](pager.FpPCache)
	pages := at[lib.TPCache1](cache.FpCache).FnPage
	if now.FaSalt != known.FaSalt || now.FmxFrame != last || last < known.FmxFrame || now.FnPage < known.FnPage ||
		last-known.FmxFrame > warmFramesMax || pages > warmPagesMax && !c.config.KeepsCache || cache.FnRefSum != 0 || pager.FpBackup != 0 {
		return
	}
	for frame := known.FmxFrame + 1; frame <= last; frame++ {
		page := index.page(frame)
		if page == 0 {
			return
		}
		if p := pageCache.fetch(c.tls, cache.FpCache, page, 0); p != 0 {
			pageCache.unpin(c.tls, cache.FpCache, p, 1)
		}
	}
	pager.FiDataVersion++
	*known = now
}

// startedOver tells whether all that happened between two headers is that a checkpoint
// emptied the log: no commit was counted, and none has been added to the checksum.
func startedOver(known, now *lib.TWalIndexHdr) bool {
	return now.FmxFrame == 0 &&
		now.FiChange == known.FiChange && now.FaFrameCksum == known.FaFrameCksum && now.FnPage == known.FnPage
}

// walIndex reads the wal-index of a connection: blocks of walIndexBlock words, in the
// first of which the headers take the place of the first page numbers.
type walIndex struct {
	first uintptr
	wal   *lib.TWal
}

const (
	walIndexBlock  = 4096
	walIndexHeader = (2*unsafe.Sizeof(lib.TWalIndexHdr{}) + unsafe.Sizeof(lib.TWalCkptInfo{})) / 4
)

// page returns the page of a frame; 0 where the connection has not mapped the block.
func (x walIndex) page(frame uint32) uint32 {
	word := uintptr(frame) - 1 + walIndexHeader
	block := word / walIndexBlock
	if block >= uintptr(x.wal.FnWiData) {
		return 0
	}
	start := *at[uintptr](x.wal.FapWiData + block*unsafe.Sizeof(uintptr(0)))
	if start == 0 {
		return 0
	}
	return *at[uint32](start + word%walIndexBlock*4)
}

// State tells apart the committed states of a file, as long as it is open.
type State struct{ header lib.TWalIndexHdr }

// State returns which state the connection sees in its open transaction, or has
// committed last; not ok where that cannot be known, as while the log is empty.
func (c *Conn) State() (state State, ok bool) {
	wal := mainWAL(c)
	if wal == nil || wal.Fhdr.FmxFrame == 0 {
		return State{}, false
	}
	return State{wal.Fhdr}, true
}
