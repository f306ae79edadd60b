package sqlite

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"os"
	"sync"
	"sync/atomic"
	"unsafe"

	"modernc.org/libc"
	lib "modernc.org/sqlite/lib"

	"polyreme/raftlog/atrest"
	"polyreme/raftlog/durable"
)

// Checksums of pages
//
// SQLite believes what it reads. A flipped bit in a row is a wrong answer, and a
// write that the disk lost is an old one. PageSums knows the CRC-32C of each page of a
// database file, in memory and in a file beside it, and compares it whenever SQLite
// reads a page from the file; pages in SQLite's cache cost nothing.
//
// The file's bytes change in checkpoints only (invariant 3 of this package). The
// checksum of a page changes with it, in memory; where SQLite syncs the file, which
// it does before it lets go of the frames in the WAL, the changed checksums are made
// durable, too. After a crash in between some pages may not fit theirs. All of them are
// in the WAL, whose own checksums SQLite verifies then, so that nobody reads them in
// the file before the next checkpoint has written them again.
//
// A page whose checksum is not known gets that of what is read: of a file that had
// none, of a page that was never written, or where the checksum itself was damaged.
//
//	checksum file  for each page 8 bytes, little endian:
//	               uint32  CRC-32C of the page (1 where that is 0); 0 not known
//	               uint32  CRC-32C of the page's number and the checksum
//
// The checksums tell of the plain pages, so those of an encrypted database are encrypted, too.
type PageSums struct {
	path    string // of the checksum file
	key     *atrest.Key
	damaged func(page uint32)
	retired atomic.Bool

	mu     sync.Mutex // guards the growth of blocks, and the file
	blocks atomic.Pointer[[]*sumBlock]
}

// SumsSuffix is what the name of a checksum file has more than the database's.
const SumsSuffix = "-sums"

const (
	sumBytes      = 8
	sumsPerBlock  = 512
	sumBlockBytes = sumsPerBlock * sumBytes
)

type sumBlock struct {
	sums    [sumsPerBlock]atomic.Uint32
	changed atomic.Bool // since the file was written
}

// OpenPageSums reads the checksums of the database file at path. onDamage is called,
// on the goroutine that reads, for a page that does not fit its checksum; the read
// fails with a LocalFault.
func OpenPageSums(path string, key *atrest.Key, onDamage func(page uint32)) (*PageSums, error) {
	s := &PageSums{path: path + SumsSuffix, key: key, damaged: onDamage}
	s.blocks.Store(new([]*sumBlock))
	data, err := os.ReadFile(s.path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("read checksums: %w", err)
	}
	key.Decrypt(atrest.Sums, data[:len(data)-len(data)%sumBlockBytes], 0)
	for page := uint32(1); len(data) >= sumBytes; page++ {
		sum := binary.LittleEndian.Uint32(data)
		if sum != 0 && binary.LittleEndian.Uint32(data[4:]) == sealSum(page, sum) {
			s.block(page, true).sums[(page-1)%sumsPerBlock].Store(sum)
		}
		data = data[sumBytes:]
	}
	return s, nil
}

// PageSum returns the checksum of a page.
func pageSum(data []byte) uint32 {
	return max(crc32.Checksum(data, crc32.MakeTable(crc32.Castagnoli)), 1)
}

func sealSum(page, sum uint32) uint32 {
	var b [8]byte
	binary.LittleEndian.PutUint32(b[:], page)
	binary.LittleEndian.PutUint32(b[4:], sum)
	return crc32.Checksum(b[:], crc32.MakeTable(crc32.Castagnoli))
}

// block returns the block of a page; nil where there is none, unless it is to grow.
func (s *PageSums) block(page uint32, grow bool) *sumBlock {
	i := int(page-1) / sumsPerBlock
	if blocks := *s.blocks.Load(); i < len(blocks) {
		return blocks[i]
	}
	if !grow {
		return nil
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	blocks := *s.blocks.Load()
	for i >= len(blocks) {
		blocks = append(blocks, new(sumBlock))
	}
	s.blocks.Store(&blocks)
	return blocks[i]
}

// Set notes what a page has become.
func (s *PageSums) set(page uint32, sum uint32) {
	b := s.block(page, true)
	b.sums[(page-1)%sumsPerBlock].Store(sum)
	b.changed.Store(true)
}

// Fits tells whether a page that was read is what was written.
func (s *PageSums) fits(page uint32, data []byte) bool {
	sum := pageSum(data)
	b := s.block(page, true)
	known := &b.sums[(page-1)%sumsPerBlock]
	if known.Load() == sum {
		return true
	}
	if known.CompareAndSwap(0, sum) {
		b.changed.Store(true)
		return true
	}
	return false
}

// truncate forgets the pages beyond the first n.
func (s *PageSums) truncate(n uint32) {
	blocks := *s.blocks.Load()
	for i := int(n) / sumsPerBlock; i < len(blocks); i++ {
		for j := range blocks[i].sums {
			if page := uint32(i*sumsPerBlock + j + 1); page > n && blocks[i].sums[j].Swap(0) != 0 {
				blocks[i].changed.Store(true)
			}
		}
	}
}

// Save makes the checksums durable that have changed.
func (s *PageSums) Save() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	var file *os.File
	var data [sumBlockBytes]byte
	for i, b := range *s.blocks.Load() {
		if s.retired.Load() || !b.changed.Swap(false) {
			continue
		}
		if file == nil {
			var err error
			if file, err = os.OpenFile(s.path, os.O_CREATE|os.O_WRONLY, 0o600); err != nil {
				return fmt.Errorf("write checksums: %w", err)
			}
			defer file.Close()
		}
		for j := range b.sums {
			sum, at := b.sums[j].Load(), data[j*sumBytes:]
			binary.LittleEndian.PutUint32(at, sum)
			binary.LittleEndian.PutUint32(at[4:], sealSum(uint32(i*sumsPerBlock+j+1), sum))
		}
		if _, err := s.key.File(file, atrest.Sums).WriteAt(data[:], int64(i)*sumBlockBytes); err != nil {
			return fmt.Errorf("write checksums: %w", err)
		}
	}
	if file == nil {
		return nil
	}
	return file.Sync()
}

// Retire ends the checksums of a file that is about to be replaced: connections that
// are still open compare them, but damage is not told and nothing is written.
func (s *PageSums) Retire() { s.retired.Store(true) }

// errDamagedPage is SQLITE_IOERR_DATA.
const errDamagedPage = lib.SQLITE_IOERR | 32<<8

// sumPages puts the checksums between SQLite and the database file.
func (c *Conn) sumPages(s *PageSums) {
	memory := libc.Xcalloc(c.tls, 1, libc.Tsize_t(unsafe.Sizeof(lib.Tsqlite3_io_methods{})))
	c.blocks = append(c.blocks, memory)
	m := at[lib.Tsqlite3_io_methods](memory)
	file := at[lib.Tsqlite3_file](mainPager(c).Ffd)
	*m = *at[lib.Tsqlite3_io_methods](file.FpMethods)
	read := callable[readFile](m.FxRead)
	write := callable[func(*libc.TLS, uintptr, uintptr, int32, int64) int32](m.FxWrite)
	truncate := callable[func(*libc.TLS, uintptr, int64) int32](m.FxTruncate)
	sync := callable[func(*libc.TLS, uintptr, int32) int32](m.FxSync)
	xRead := func(tls *libc.TLS, file, p uintptr, n int32, off int64) int32 {
		if n != PageSize || off%PageSize != 0 {
			return read(tls, file, p, n, off)
		}
		rc := c.scanning.readPage(tls, read, file, p, off)
		if rc != lib.SQLITE_OK && rc != lib.SQLITE_IOERR_SHORT_READ {
			return rc
		}
		page := uint32(off/PageSize) + 1
		if s.fits(page, view(p, PageSize)) {
			return rc
		}
		if !s.retired.Load() {
			s.damaged(page)
		}
		return errDamagedPage
	}
	var behind durable.Behind
	xWrite := func(tls *libc.TLS, file, p uintptr, n int32, off int64) int32 {
		first, last := uint32(off/PageSize)+1, uint32((off+int64(n)-1)/PageSize)+1
		sum := uint32(0)
		if n == PageSize && first == last {
			sum = pageSum(view(p, PageSize))
		}
		rc := write(tls, file, p, n, off)
		for page := first; page <= last; page++ {
			s.set(page, sum)
		}
		if rc == lib.SQLITE_OK && behind.Wrote(uintptr(at[lib.TunixFile](file).Fh), int(n)) != nil {
			return lib.SQLITE_IOERR_WRITE
		}
		return rc
	}
	xTruncate := func(tls *libc.TLS, file uintptr, size int64) int32 {
		return c.shortenFile(size, func(length int64) int32 {
			s.truncate(uint32(length / PageSize))
			return truncate(tls, file, length)
		})
	}
	xSync := func(tls *libc.TLS, file uintptr, flags int32) int32 {
		if rc := sync(tls, file, flags); rc != lib.SQLITE_OK {
			return rc
		}
		if err := s.Save(); err != nil {
			return lib.SQLITE_IOERR_FSYNC
		}
		return lib.SQLITE_OK
	}
	c.keep = append(c.keep, xRead, xWrite, xTruncate, xSync)
	m.FxRead, m.FxWrite = funcPointer(xRead), funcPointer(xWrite)
	m.FxTruncate, m.FxSync = funcPointer(xTruncate), funcPointer(xSync)
	file.FpMethods = memory
}

// CheckPages reads n pages of the database file from the page first on and compares
// their checksums. It returns the page after them, or 0 at the end of the file.
// Nobody may checkpoint meanwhile, and somebody must have done so, completely, since
// the file was opened.
func (c *Conn) CheckPages(first uint32, n int) (next uint32, err error) {
	file := mainPager(c).Ffd
	m := at[lib.Tsqlite3_io_methods](at[lib.Tsqlite3_file](file).FpMethods)
	read := callable[readFile](m.FxRead)
	size := callable[func(*libc.TLS, uintptr, uintptr) int32](m.FxFileSize)
	if rc := size(c.tls, file, c.scratch); rc != lib.SQLITE_OK {
		return 0, failCode(rc, "size of the file")
	}
	end := uint32(*at[int64](c.scratch)/PageSize) + 1
	buffer := libc.Xmalloc(c.tls, PageSize)
	defer libc.Xfree(c.tls, buffer)
	for page := first; page < end; page++ {
		if n--; n < 0 {
			return page, nil
		}
		if rc := read(c.tls, file, buffer, PageSize, int64(page-1)*PageSize); rc != lib.SQLITE_OK {
			return 0, failCode(rc, fmt.Sprintf("read page %d", page))
		}
	}
	return 0, nil
}

// SumWriter computes the checksums of a database file that is written through it.
type SumWriter struct {
	sums *PageSums
	page uint32
	held []byte
}

// NewSumWriter returns a writer for the database file at path, which is new.
func NewSumWriter(path string, key *atrest.Key) *SumWriter {
	s := &PageSums{path: path + SumsSuffix, key: key}
	s.blocks.Store(new([]*sumBlock))
	return &SumWriter{sums: s, held: make([]byte, 0, PageSize)}
}

// Write takes the next bytes of the file.
func (w *SumWriter) Write(p []byte) (int, error) {
	n := len(p)
	for len(p) > 0 {
		take := min(len(p), PageSize-len(w.held))
		w.held = append(w.held, p[:take]...)
		if p = p[take:]; len(w.held) == PageSize {
			w.page++
			w.sums.set(w.page, pageSum(w.held))
			w.held = w.held[:0]
		}
	}
	return n, nil
}

// Save writes the checksum file, in place of one that may be left of another file.
func (w *SumWriter) Save() error {
	if err := os.Remove(w.sums.path); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return w.sums.Save()
}
