package exec

import (
	"cmp"
	"slices"

	"polyreme/pgsql/builtin/inverted"
	"polyreme/pgsql/builtin/nearest"
	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/types"
)

// NearestScan reads the rows of a table in the order of their distance from a value, by an index of codes (package nearest). It is
// PostgreSQL's Index Scan with an Order By. It gives every row that passes its filter, if it is asked for so many.
//
// The rows are ranked in batches, the first of which has as many as the Limit wants. Each batch is sorted by the true distances.
// A row whose bound was too great may miss its batch, and comes in a later one.
type NearestScan struct {
	Scan
	Index    *storage.Tree
	Class    *nearest.Class
	Options  nearest.Options
	Filtered bool // nearest.Search.Filtered
	// Value is what is searched for. Distance computes how far a row is from that, by the Early and the Measured columns.
	Value, Distance expr.Eval
	Measured        []storage.Column
	// Bound is the slot in which a Limit tells how many rows it wants, or 0 for all.
	Bound expr.Slot
}

const (
	// candidatesFirst is how many rows the first pass over the codes selects at least. Each further pass selects candidatesFactor
	// times as many as the one before, as far as work_mem allows.
	candidatesFirst  = 2048
	candidatesFactor = 16
	candidateBytes   = 2 * 16
	// rankedRowsMax bounds the rows that are sorted at once, since that cannot be canceled.
	rankedRowsMax = 1 << 20
)

type nearestScan struct {
	*NearestScan
	rowReader
	table, index     storage.Cursor // nil until the first row is wanted
	measured, blocks storage.Reader
	rowid            [1]types.Value

	bound      nearest.Bound // nil while the value is NULL
	selects    int           // how many candidates the last pass has selected at least; 0 before the first
	candidates nearest.Queue // by their bounds
	after      *nearest.Row  // where the next pass begins; nil if there are no further candidates
	ranked     nearest.Queue // rows that have passed the filter, by their distances
	batch      []nearest.Row // the rows that are given next
	given      int
}

func (n *NearestScan) open(r *Run) iterator {
	return &nearestScan{NearestScan: n, rowReader: rowReader{r: r}}
}

func (it *nearestScan) rewind() { it.selects, it.ranked, it.batch, it.given = 0, it.ranked[:0], nil, 0 }

func (it *nearestScan) next() bool {
	if it.selects == 0 {
		it.begin()
	}
	for len(it.batch) > 0 || it.rankBatch() {
		row := it.batch[0]
		if it.batch, it.given = it.batch[1:], it.given+1; it.r.fetchRow(it.table, row.RowID, &it.rowid) {
			it.read(it.early)
			it.readLate()
			return true
		}
	}
	return false
}

func (it *nearestScan) read(columns storage.Reader) {
	if columns != nil {
		expr.Check(columns.Read(it.r.Slots))
	}
}

func (it *nearestScan) begin() {
	if it.table == nil {
		it.table, it.index = it.r.openCursor(it.Table, storage.Fetching), it.r.openCursor(it.Index, storage.ByKey)
		it.rowReader, it.measured, it.blocks = it.readerOf(it.r, it.table), selectFrom(it.table, it.Measured), selectFrom(it.index, postingColumns)
	}
	it.bound, it.after, it.selects = nil, nil, candidatesFirst
	if value := *it.Value(&it.r.Frame); !value.IsNull() {
		it.bound = it.Class.Bound(value, nearest.Search{Options: it.Options, Filtered: it.Filtered, Setting: it.setting})
	}
	it.rankPending()
	it.selectCandidates()
}

func (it *nearestScan) setting(name string) (value string) {
	if session := it.r.Env.Session; session != nil {
		value, _ = session.Setting(name)
	}
	return value
}

// rankBatch finds the next rows, and reports whether there are any.
func (it *nearestScan) rankBatch() bool {
	limit := cmp.Or(it.r.Slots[it.Bound].Int64(), rankedRowsMax)
	wanted := int(min(max(limit, int64(it.given)), rankedRowsMax))
	for len(it.batch) < wanted {
		if len(it.candidates) == 0 && it.after != nil {
			it.selects = max(min(it.selects*candidatesFactor, int(it.r.Env.SpillSpace().SortBytes/candidateBytes)), candidatesFirst)
			it.selectCandidates()
		}
		if len(it.ranked) > 0 && (len(it.candidates) == 0 || it.ranked[0].Before(it.candidates[0])) {
			it.batch = append(it.batch, it.ranked.Pop())
		} else if len(it.candidates) == 0 {
			break
		} else if row := it.candidates.Pop(); !it.isPending(row.RowID) && it.r.fetchRow(it.table, row.RowID, &it.rowid) {
			it.rank(row.RowID)
		}
	}
	slices.SortFunc(it.batch, nearest.Row.Compare)
	return len(it.batch) > 0
}

// rank computes the distance of the row at the cursor, if that passes the filter.
func (it *nearestScan) rank(rowid int64) {
	if !it.readEarly() {
		return
	}
	row := nearest.Row{Key: nearest.NullKey, RowID: rowid}
	it.read(it.measured)
	if distance := it.Distance(&it.r.Frame); !distance.IsNull() {
		row.Key = nearest.KeyOf(distance.Float8())
	}
	it.ranked.Push(row)
}

// selectCandidates is one pass over the index.
func (it *nearestScan) selectCandidates() {
	selection := nearest.Selection{Least: it.selects, After: it.after}
	var row [3]types.Value
	var unfilled *int64 // The index has some of the rows from there on, which are all ranked already.
	for more := moved(it.index.Seek(nil, false, false)); more; more = moved(it.index.Step(false)) {
		expr.Check(it.blocks.Read(row[:]))
		first, block := row[postingBlock].Int64(), row[postingRows].Bytes
		if it.r.Charge(rowWork + len(block)); row[postingKey].Bytes[0] == inverted.Unfilled {
			if unfilled = new(first); it.after == nil {
				it.rankUnfilled(first)
			}
		}
		for len(block) > 0 {
			offset, code, rest, err := nearest.CutEntry(block)
			expr.Check(err)
			candidate := nearest.Row{Key: nearest.NullKey, RowID: first + int64(offset)}
			if block = rest; len(code) > 0 && it.bound != nil {
				candidate.Key = nearest.KeyOf(it.bound(code))
			}
			if unfilled == nil || candidate.RowID < *unfilled {
				selection.Offer(candidate)
			}
		}
	}
	it.candidates, it.after = selection.Result()
}

// rankUnfilled ranks the rows from a rowid on, which a new index does not have yet.
func (it *nearestScan) rankUnfilled(from int64) {
	it.rowid[0] = types.IntValue(from)
	for more := moved(it.table.Seek(it.rowid[:], false, false)); more; more = moved(it.table.Step(false)) {
		if !it.isPending(it.table.RowID()) {
			it.rank(it.table.RowID())
		}
	}
}

// rankPending ranks the rows that the transaction has written, which have no codes yet.
func (it *nearestScan) rankPending() {
	pending, ok := it.index.(storage.Pending)
	if !ok {
		return
	}
	lists := pending.Terms()
	for n, rows := range lists {
		for more := moved(rows.Seek(nil, false, false)); more; more = moved(rows.Step(false)) {
			if (n == len(lists)-1 || !it.isPending(rows.RowID())) && it.r.fetchRow(it.table, rows.RowID(), &it.rowid) {
				it.rank(rows.RowID())
			}
		}
	}
}

// isPending tells whether the transaction has changed a row, so that its stored code does not count.
func (it *nearestScan) isPending(rowid int64) bool {
	pending, ok := it.index.(storage.Pending)
	return ok && moved(pending.Hides(rowid))
}
