// Package inverted is what GIN and GiST indexes consist of: the keys of values, the keys that a
// condition asks for, and the sets of rows that have them. docs/decisions/0042 tells how they are
// stored and kept up.
//
// An index finds candidates: all rows for which its condition holds, and perhaps some more. The
// condition itself decides. Keys and postings are in the database file, so their form must stay.
package inverted

import (
	"encoding/binary"
	"iter"
	"math/bits"
)

// BlockBits says how many rowids make a block: those that differ in no higher bit.
const BlockBits = 12

// Unfilled is the one byte of a term that an index has while it is being filled. Its block is the first rowid that the index may lack.
const Unfilled = 0

const blockRows = 1 << BlockBits

// Bitmap is a set of rows of one block. As a posting it is stored as it is, or, where that is
// shorter, as two bytes for each row. (Chambi et al., Better bitmap performance with Roaring
// bitmaps, 2016.)
type Bitmap [blockRows / 64]uint64

const bitmapBytes = blockRows / 8

// Add adds a row.
func (b *Bitmap) Add(row int64) { b[row&(blockRows-1)/64] |= 1 << (row & 63) }

// Remove takes a row away.
func (b *Bitmap) Remove(row int64) { b[row&(blockRows-1)/64] &^= 1 << (row & 63) }

// AddPosting adds the rows of a posting.
func (b *Bitmap) AddPosting(p []byte) {
	if len(p) == bitmapBytes {
		for i := range b {
			b[i] |= binary.LittleEndian.Uint64(p[8*i:])
		}
		return
	}
	for ; len(p) >= 2; p = p[2:] {
		b.Add(int64(binary.LittleEndian.Uint16(p)))
	}
}

// AppendPosting appends the stored form.
func (b *Bitmap) AppendPosting(dst []byte) []byte {
	if 2*b.count() >= bitmapBytes {
		for _, word := range b {
			dst = binary.LittleEndian.AppendUint64(dst, word)
		}
		return dst
	}
	for row := range b.rows() {
		dst = binary.LittleEndian.AppendUint16(dst, uint16(row))
	}
	return dst
}

func (b *Bitmap) count() (n int) {
	for _, word := range b {
		n += bits.OnesCount64(word)
	}
	return n
}

// rows yields the places of the rows within their block, in order.
func (b *Bitmap) rows() iter.Seq[int] {
	return func(yield func(int) bool) {
		for i, word := range b {
			for ; word != 0; word &= word - 1 {
				if !yield(64*i + bits.TrailingZeros64(word)) {
					return
				}
			}
		}
	}
}
