package atrest

import (
	"bytes"
	"encoding/binary"

	"lukechampine.com/adiantum/hbsh"
)

// PageBytes is the size of the blocks of the layout Pages.
const PageBytes = 4096

// Layout divides a file into the blocks that are encrypted one by one. A changed bit garbles its whole block and no
// other. So a file is safe against torn writes if its owner writes whole blocks, and can do without those that it was writing.
type Layout uint8

// The layouts. Their numbers are part of the tweak, and so of the format.
const (
	// Pages is a file of pages, as a database.
	Pages Layout = iota
	// WAL is SQLite's write-ahead log. Its header is a block, and so are the header and the page of each frame. The headers
	// are encrypted because their checksums would tell of the pages.
	WAL
	// Sums is the file with the checksums of a database's pages, in blocks of PageBytes.
	Sums
)

const (
	walHeaderBytes   = 32
	frameHeaderBytes = 24
)

// block returns where the block with the byte at an offset begins and ends.
func (l Layout) block(offset int64) (from, to int64) {
	switch {
	case l != WAL:
		from = offset - offset%PageBytes
		return from, from + PageBytes
	case offset < walHeaderBytes:
		return 0, walHeaderBytes
	}
	frame := offset - (offset-walHeaderBytes)%(frameHeaderBytes+PageBytes)
	page := frame + frameHeaderBytes
	if offset < page {
		return frame, page
	}
	return page, page + PageBytes
}

// Cover returns the range of the blocks that have n bytes at an offset.
func (l Layout) Cover(offset int64, n int) (from, to int64) {
	if n == 0 {
		return offset, offset
	}
	from, _ = l.block(offset)
	_, to = l.block(offset + int64(n) - 1)
	return from, to
}

// Whole tells whether n bytes at an offset are whole blocks.
func (l Layout) Whole(offset int64, n int) bool {
	from, to := l.Cover(offset, n)
	return to-from == int64(n)
}

// worker is what one goroutine needs for blocks.
type worker struct {
	cipher *hbsh.HBSH
	tweak  [9]byte
}

// zeroes is a block that was never written.
var zeroes [PageBytes]byte

// Encrypt encrypts, in place, the whole blocks that a file is to have at an offset.
func (k *Key) Encrypt(l Layout, blocks []byte, offset int64) {
	k.eachBlock(l, blocks, offset, func(w *worker, block []byte) { w.cipher.Encrypt(block, w.tweak[:]) })
}

// Decrypt is the inverse of Encrypt. A block of zeroes is a hole in the file, and stays as it is.
func (k *Key) Decrypt(l Layout, blocks []byte, offset int64) {
	k.eachBlock(l, blocks, offset, func(w *worker, block []byte) {
		if !bytes.Equal(block, zeroes[:len(block)]) {
			w.cipher.Decrypt(block, w.tweak[:])
		}
	})
}

func (k *Key) eachBlock(l Layout, blocks []byte, offset int64, change func(w *worker, block []byte)) {
	if k == nil {
		return
	}
	w := k.workers.Get().(*worker)
	defer k.workers.Put(w)
	for len(blocks) > 0 {
		from, to := l.block(offset)
		w.tweak[0] = byte(l)
		binary.LittleEndian.PutUint64(w.tweak[1:], uint64(from))
		change(w, blocks[:to-from])
		blocks, offset = blocks[to-from:], to
	}
}
