package sqlite

import (
	"math"

	lib "modernc.org/sqlite/lib"
)

// Searching a table by rowid
//
// Every fetch of a row that an index names is such a search, and most of its time goes to waiting for memory. A binary search
// touches some twenty cells on its way down. Rowids are mostly dense, so a guess by their values needs two or three in each page.

// rowidRange has the rowids above one number and up to another that a page may have. The ends of int64 stand for unknown.
type rowidRange struct{ above, upTo int64 }

var allRowIDs = rowidRange{math.MinInt64, math.MaxInt64}

// knownLeaf is the page in which the last search has ended.
type knownLeaf struct {
	page uint32
	rowidRange
}

// rowidAt returns the key of a cell in a page of a table.
func rowidAt(page *lib.TMemPage, cell int) int64 {
	data, offset := at[[PageSize]byte](page.FaData)[:], cellOffset(page, cell)+int(page.FchildPtrSize)
	if page.Fleaf != 0 {
		_, offset = recordVarint(data, offset) // the size of the record
	}
	rowid, _ := longVarint(data, offset)
	return int64(rowid)
}

// guessesMax is after how many guesses the search in a page goes on by halves, so that uneven rowids cost little more.
const guessesMax = 3

// firstCellFrom returns the first cell of a page whose key is not less than a rowid, or the number of cells. The page has the
// rowids in a range. The result has the range of that cell's child.
func firstCellFrom(page *lib.TMemPage, rowid int64, in rowidRange) (int, rowidRange) {
	low, high := 0, int(page.FnCell)
	for guesses := 0; low < high; {
		cell := (low + high) / 2
		switch {
		case in.upTo == math.MaxInt64 && high == int(page.FnCell):
			cell = high - 1
		case in.above == math.MinInt64 && low == 0:
			cell = 0
		case guesses < guessesMax && in.above < rowid && rowid <= in.upTo:
			share := float64(uint64(rowid-in.above)-1) / float64(uint64(in.upTo-in.above))
			cell, guesses = min(low+int(share*float64(high-low+1)), high-1), guesses+1
		}
		if key := rowidAt(page, cell); key < rowid {
			low, in.above = cell+1, key
		} else if high, in.upTo = cell, key; key == rowid {
			if page.Fleaf == 0 && cell > low {
				in.above = rowidAt(page, cell-1)
			}
			return cell, in
		}
	}
	return low, in
}

// seekRow is Seek in a table.
func (k *treeCursor) seekRow(rowid int64, beyond, backward bool) (bool, error) {
	cell, there, err := k.toLeaf(rowid)
	if cell < 0 {
		return false, err
	} else if there && beyond != backward {
		cell++
	}
	return k.besideBoundary(cell, backward)
}

// toLeaf goes to the leaf that has a rowid or would get it, and stays in that of the last search if it can. It returns the first cell that is not before
// the rowid, or -1 for an empty table and with an error.
func (k *treeCursor) toLeaf(rowid int64) (cell int, there bool, err error) {
	b, in := at[lib.TBtCursor](k.p), k.leaf.rowidRange
	if b.FeState != lib.CURSOR_VALID || at[lib.TMemPage](b.FpPage).Fpgno != k.leaf.page || rowid <= in.above || rowid > in.upTo {
		if found, err := k.toRoot(); !found {
			return -1, false, err
		}
		in = allRowIDs
	}
	page := at[lib.TMemPage](b.FpPage)
	for ; page.Fleaf == 0; page = at[lib.TMemPage](b.FpPage) {
		cell, in = firstCellFrom(page, rowid, in)
		if err := k.toChild(cell); err != nil {
			return -1, false, err
		}
	}
	k.leaf = knownLeaf{page.Fpgno, in}
	cell, in = firstCellFrom(page, rowid, in)
	return cell, cell < int(page.FnCell) && in.upTo == rowid, nil
}

// RowIDAhead implements storage.Cursor by the pages above the entry's. A cell of such a page has the greatest rowid of its child,
// and the last child has no cell.
func (k *treeCursor) RowIDAhead(pages int) int64 {
	b := at[lib.TBtCursor](k.p)
	for level, skipped := int(b.FiPage)-1, pages-1; level >= 0; level, skipped = level-1, 0 {
		if page, cell := at[lib.TMemPage](b.FapPage[level]), int(b.FaiIdx[level])+skipped; cell < int(page.FnCell) {
			return max(rowidAt(page, cell), k.rowid)
		}
	}
	return math.MaxInt64
}
