package exec

import (
	"bytes"
	"math"
	"slices"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/builtin/inverted"
	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/types"
)

// BitmapHeapScan collects the rowids that some searches of indexes name, and reads these rows in the order of the table. A
// search may name more rows than meet its condition, so the filter has all conditions.
type BitmapHeapScan struct {
	Scan
	Searches []BitmapIndexScan
}

// BitmapIndexScan is a search of a b-tree by Range, or of an inverted index by Inverted.
type BitmapIndexScan struct {
	Range    *KeyRange
	Inverted *InvertedSearch
	Counters *Counters // nil unless the plan is measured
}

// InvertedSearch looks for the rows in which a column of a GIN or GiST index may compare with a value by an operator.
type InvertedSearch struct {
	Index *storage.Tree
	builtin.InvertedSearch
	Value expr.Eval
}

// bitmap is a set of rowids: some that are listed, and all from one on.
type bitmap struct {
	listed []int64
	from   int64
	open   bool // from counts
}

func (b *bitmap) addFrom(rowid int64) {
	if !b.open || rowid < b.from {
		b.from, b.open = rowid, true
	}
}

type bitmapHeapScan struct {
	*BitmapHeapScan
	rowReader
	table    storage.Cursor
	searches []bitmapSearch
	rows     bitmap
	at       int  // how many of the listed rows were read; -1 before the searches
	inTail   bool // the cursor is among the rows that are not listed
	rowid    [1]types.Value
}

// bitmapSearch has the cursor of a BitmapIndexScan.
type bitmapSearch struct {
	entries  rangeCursor
	postings storage.Reader
}

func (n *BitmapHeapScan) open(r *Run) iterator {
	return &bitmapHeapScan{BitmapHeapScan: n, rowReader: rowReader{r: r}}
}

func (it *bitmapHeapScan) rewind() { it.at = -1 }

func (it *bitmapHeapScan) next() bool {
	if it.at < 0 {
		it.search()
	}
	for it.move() {
		if it.readEarly() {
			it.readLate()
			return true
		}
	}
	return false
}

func (it *bitmapHeapScan) move() bool {
	for it.at < len(it.rows.listed) {
		if it.at++; it.r.fetchRow(it.table, it.rows.listed[it.at-1], &it.rowid) {
			return true
		}
	}
	if it.inTail {
		return moved(it.table.Step(false))
	}
	it.inTail, it.rowid[0] = true, types.IntValue(it.rows.from)
	return it.rows.open && moved(it.table.Seek(it.rowid[:], false, false))
}

// clear comes before the searches.
func (it *bitmapHeapScan) clear() {
	if it.table == nil {
		it.table, it.searches = it.r.openCursor(it.Table, storage.Fetching), make([]bitmapSearch, len(it.Searches))
		it.rowReader = it.readerOf(it.r, it.table)
	}
	it.rows, it.at, it.inTail = bitmap{listed: it.rows.listed[:0]}, 0, false
}

func (it *bitmapHeapScan) search() {
	it.clear()
	for i, s := range it.Searches {
		before, began := len(it.rows.listed), it.r.counters(s.Counters).begin()
		if s.Range != nil {
			it.searchRange(s.Range, &it.searches[i])
		} else {
			q, err := s.Inverted.Query(it.r.Env, *s.Inverted.Value(&it.r.Frame))
			expr.Check(err)
			it.searchInverted(s.Inverted, q, &it.searches[i])
		}
		it.r.counters(s.Counters).end(began, len(it.rows.listed)-before)
	}
	slices.Sort(it.rows.listed)
	it.rows.listed = slices.Compact(it.rows.listed)
	if it.rows.open {
		end, _ := slices.BinarySearch(it.rows.listed, it.rows.from)
		it.rows.listed = it.rows.listed[:end]
	}
}

// listedMax bounds the rowids that are sorted at once, since that cannot be canceled.
const listedMax = 1 << 20

// searchRange lists the rows of a range. If work_mem cannot hold them, the whole table is read.
func (it *bitmapHeapScan) searchRange(keys *KeyRange, s *bitmapSearch) {
	if s.entries.cursor == nil {
		s.entries = rangeCursor{KeyRange: keys, r: it.r, cursor: it.r.openCursor(keys.Index, storage.ByKey)}
	}
	room := min(int(it.r.Env.SpillSpace().SortBytes/8), listedMax)
	for s.entries.rewind(); s.entries.next(); it.r.Charge(rowWork) {
		if len(it.rows.listed) >= room {
			it.rows.addFrom(math.MinInt64)
			return
		}
		it.rows.listed = append(it.rows.listed, s.entries.cursor.RowID())
	}
}

// The columns of an inverted index: a key, the number of a block of rowids, and the rows of that block that have the key.
const (
	postingKey = iota
	postingBlock
	postingRows
)

var postingColumns = []storage.Column{{Name: "k", Slot: postingKey}, {Name: "b", Slot: postingBlock}, {Name: "p", Slot: postingRows}}

func (it *bitmapHeapScan) searchInverted(search *InvertedSearch, q inverted.Query, s *bitmapSearch) {
	if s.entries.cursor == nil {
		s.entries.cursor = it.r.openCursor(search.Index, storage.ByKey)
		s.postings = selectFrom(s.entries.cursor, postingColumns)
	}
	var last int64
	if moved(it.table.Seek(nil, false, true)) {
		last = it.table.RowID()
	}
	found, err := search.Candidates(it.r.Env, q, last, func(from, to []byte, take func(inverted.Posting) bool) {
		var row [3]types.Value
		index := s.entries.cursor
		if !it.readPending(index, from, to, take) {
			return
		}
		for more := moved(index.Seek([]types.Value{types.BlobValue(from)}, false, false)); more; more = moved(index.Step(false)) {
			it.r.Charge(10 * rowWork)
			expr.Check(s.postings.Read(row[:]))
			if bytes.Compare(row[postingKey].Bytes, to) > 0 || !take(inverted.Posting{Block: row[postingBlock].Int64(), Rows: row[postingRows].Bytes}) {
				return
			}
		}
	})
	expr.Check(err)
	if it.rows.listed = append(it.rows.listed, found.Rows...); !found.From.IsNull() {
		it.rows.addFrom(found.From.Int64())
	}
}

// readPending gives take the postings that the rows of the transaction have from one term to another, and reports whether take wants more.
// The stored postings of such a row may still name it, which the filter finds out.
func (it *bitmapHeapScan) readPending(index storage.Cursor, from, to []byte, take func(inverted.Posting) bool) bool {
	pending, ok := index.(storage.Pending)
	if !ok {
		return true
	}
	var posting []byte
	for _, terms := range pending.Terms() {
		terms.Until([]types.Value{types.BlobValue(to)})
		for more := moved(terms.Seek([]types.Value{types.BlobValue(from)}, false, false)); more; {
			var rows inverted.Bitmap
			block := terms.RowID() >> inverted.BlockBits
			for ; more && terms.RowID()>>inverted.BlockBits == block; more = moved(terms.Step(false)) {
				it.r.Charge(rowWork)
				rows.Add(terms.RowID())
			}
			if posting = rows.AppendPosting(posting[:0]); !take(inverted.Posting{Block: block, Rows: posting}) {
				return false
			}
		}
	}
	return true
}
