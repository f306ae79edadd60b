package sqlite

import (
	"modernc.org/libc"
	lib "modernc.org/sqlite/lib"
)

// Long scans
//
// A scan of a large table needs each page once. Kept in the cache, these pages would push out all that other queries need, and
// each would be read by a system call of its own. So once a scan has put scanPagesKept pages into the cache, it drops each further
// one that it had to read as soon as it has passed it, as PostgreSQL's ring buffer does, and reads the file ahead.
//
// What was read ahead cannot be out of date. While a connection has a snapshot, a checkpoint writes only pages that this
// connection finds in the WAL.
const (
	scanPagesKept = 1024
	aheadPages    = 16
	// aheadGapMax is how many pages a scan may skip and still count as one that goes straight through the file.
	aheadGapMax = 4
)

// longScan is the state of a cursor that reads a whole table.
type longScan struct {
	read    int    // how many pages it has read from the file
	passing uint32 // its page, if that is to be dropped; else 0

	last  int64  // the offset in the file of the page that it has read last
	ahead []byte // C memory, with the bytes of the file from the offset from on; nil until it is needed
	from  int64
}

// readFile is the method xRead of SQLite's files.
type readFile = func(tls *libc.TLS, file, p uintptr, n int32, offset int64) int32

// stepInScan is stepBySQLite for a scan.
func (k *treeCursor) stepInScan() (bool, error) {
	c, s := k.conn, &k.scan
	before := c.pageCounts()[1]
	if s.read > scanPagesKept {
		c.scanning = s
	}
	found, err := k.stepBySQLite(false)
	if c.scanning = nil; s.passing != 0 {
		c.dropPage(s.passing)
	}
	read := int(c.pageCounts()[1] - before)
	if s.read, s.passing = s.read+read, 0; found && read > 0 && s.read > scanPagesKept {
		s.passing = at[lib.TMemPage](at[lib.TBtCursor](k.p).FpPage).Fpgno
	}
	return found, err
}

// dropPage takes a page out of the cache unless somebody uses it.
func (c *Conn) dropPage(page uint32) {
	cache := at[lib.TPCache](mainPager(c).FpPCache).FpCache
	if p := pageCache.fetch(c.tls, cache, page, 0); p != 0 && at[lib.TPgHdr](at[lib.Tsqlite3_pcache_page](p).FpExtra).FnRef == 0 {
		pageCache.unpin(c.tls, cache, p, 1)
	}
}

// readPage reads a page of the database file to p. It takes a nil scan.
func (s *longScan) readPage(tls *libc.TLS, read readFile, file, p uintptr, offset int64) int32 {
	if s == nil {
		return read(tls, file, p, PageSize, offset)
	}
	gap := offset - s.last
	if s.last = offset; !s.has(offset) && gap > 0 && gap <= aheadGapMax*PageSize {
		s.readAhead(tls, read, file, offset)
	}
	if !s.has(offset) {
		return read(tls, file, p, PageSize, offset)
	}
	copy(view(p, PageSize), s.ahead[offset-s.from:])
	return lib.SQLITE_OK
}

func (s *longScan) has(offset int64) bool {
	return offset >= s.from && offset < s.from+int64(len(s.ahead))
}

// readAhead leaves nothing where it fails, as it does near the end of the file.
func (s *longScan) readAhead(tls *libc.TLS, read readFile, file uintptr, offset int64) {
	const bytes = aheadPages * PageSize
	if s.ahead == nil {
		memory := libc.Xmalloc(tls, bytes)
		if memory == 0 {
			return
		}
		s.ahead = view(memory, bytes)
	}
	if s.from, s.ahead = offset, s.ahead[:bytes]; read(tls, file, addressOf(s.ahead), bytes, offset) != lib.SQLITE_OK {
		s.ahead = s.ahead[:0]
	}
}

func (s *longScan) free(tls *libc.TLS) {
	if s.ahead != nil {
		libc.Xfree(tls, addressOf(s.ahead))
		s.ahead = nil
	}
}
