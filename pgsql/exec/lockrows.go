package exec

import (
	"slices"

	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/exec/rowstore"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/types"
)

// LockRows locks the rows of some tables that each row of its input comes from. Where another transaction has changed one of
// these meanwhile, it computes its row again from the newest version, as PostgreSQL's EvalPlanQual does.
//
// A request for locks may cross the network. So it locks as many rows at once as are sure to be wanted.
type LockRows struct {
	Input Node
	Marks []RowMark
	Slots []expr.Slot // of the input, as far as anything reads them later
	// Recheck has a row if the slots still make one once the marked tables have their newest versions in them.
	Recheck Node
	// AsFound are the slots in which Recheck wants some values as they were before that.
	AsFound []SlotCopy
	// Unmatched, unless it is nil, has a further row then: a target row of MERGE that has lost its match is NOT MATCHED BY SOURCE.
	Unmatched Node
	// Joined are the counters of the input, or nil. As in PostgreSQL, such a further row counts as one of MERGE's join.
	Joined *Counters

	Bound expr.Slot // in which a Limit tells how many rows it wants, or Discard
	// Outermost tells that its rows are those of the result, and Sparing that an operator above may stop at any row.
	Outermost, Sparing bool
	// Singly tells that a function with effects runs for each of its rows before the next one is locked.
	Singly bool
	// Volatile tells that the input must not be read ahead.
	Volatile bool
}

// SlotCopy says that one slot gets the value of another.
type SlotCopy struct{ From, To expr.Slot }

// RowMark is a table in FROM whose rows are locked.
type RowMark struct {
	Table    expr.Eval // the OID of the table that stores the row
	RowID    expr.Slot // NULL where an outer join has found no row
	Strength expr.Eval // an ast.LockStrength, or NULL for a row that needs no lock
	Wait     ast.LockWait
	// Changes tells that the statement is about to change the row, and ByPlace that it names the row by its ctid.
	Changes, ByPlace bool
	// Columns has for each of its tables the slots of the columns, in their order, and last that of the row's version.
	Columns map[uint32][]expr.Slot
}

// Locker takes the locks of rows for a transaction.
type Locker interface {
	// Lock decides about at least one of the pending candidates, and about none before it has decided about the earlier ones.
	Lock(b *Batch) error
	// Stride returns how many rows a write may lock before their turns, or 0 for any number.
	Stride() int
}

// Batch has the candidates that LockRows has read.
type Batch struct {
	Marks      []RowMark
	Candidates []Candidate
	// Want is how many of them are to be locked, or 0 for all. Only with SKIP LOCKED are there more candidates than that.
	Want int
	// Refused is set by a Lock that fails because others have changed a candidate since the snapshot of the transaction.
	Refused bool

	it *lockRows
}

// Last tells whether the query has no other candidates for this LockRows, and wants all of these.
func (b *Batch) Last() bool {
	return b.it.exhausted && (b.it.Outermost || b.Marks[0].Changes) && (b.Want == 0 || len(b.Candidates) <= b.Want)
}

// Candidate is a row of the input.
type Candidate struct {
	Rows    []MarkedRow // for each mark, as the query has found them
	Verdict Verdict
	Revised bool // Batch.Revise has given it other versions

	record    []byte
	unmatched []byte // from LockRows.Unmatched, or nil. It goes before the record
}

// MarkedRow is a row of a table. Table is 0 where there is none to lock.
type MarkedRow struct {
	Table    uint32
	RowID    int64
	Strength ast.LockStrength
}

// Verdict is what has become of a Candidate.
type Verdict uint8

// The verdicts.
const (
	Pending Verdict = iota
	Locked
	Dropped
)

// Version is a row of a table as it is now. Values ends with its xmin, and is nil for one that has been deleted.
type Version struct {
	RowID  int64
	Values []types.Value
}

// Revise computes a candidate again from other versions of its rows, and drops it if it no longer qualifies. versions has an item
// for each mark, which is nil for a row that is as it was found.
func (b *Batch) Revise(c *Candidate, versions []*Version) (err error) {
	defer catch(&err)
	it := b.it
	if it.recheck == nil {
		if it.recheck = it.Recheck.open(it.r); it.Unmatched != nil {
			it.unmatched = it.Unmatched.open(it.r)
		}
	}
	c.unmatched = it.again(it.unmatched, c, versions)
	if c.record = it.again(it.recheck, c, versions); c.record == nil {
		c.record, c.unmatched = c.unmatched, nil
	}
	if c.Revised = c.record != nil; !c.Revised {
		c.Verdict = Dropped
	}
	return nil
}

// again returns the record that a plan makes of a candidate with other versions of its rows, or nil. There may be no plan.
func (it *lockRows) again(plan iterator, c *Candidate, versions []*Version) []byte {
	if plan == nil {
		return nil
	}
	slots := it.r.Slots
	rowstore.Cut(c.record, slots, it.Slots)
	for _, kept := range it.AsFound {
		slots[kept.To] = slots[kept.From]
	}
	for i, v := range versions {
		switch mark := &it.Marks[i]; {
		case v == nil:
		case v.Values == nil:
			slots[mark.RowID] = types.Value{}
		default:
			for n, slot := range mark.Columns[c.Rows[i].Table] {
				slots[slot] = v.Values[n]
			}
			slots[mark.RowID] = types.IntValue(v.RowID)
		}
	}
	if plan.rewind(); !plan.next() {
		return nil
	}
	return slices.Clone(it.r.recordOf(it.Slots))
}

const (
	// batchRowsMax and batchBytesMax bound the candidates of one request.
	batchRowsMax  = 2048
	batchBytesMax = 1 << 20
	// skipAhead is how many candidates SKIP LOCKED offers at least, since others may have the first ones.
	skipAhead = 32
)

type lockRows struct {
	*LockRows
	r                         *Run
	input, recheck, unmatched iterator
	stash                     stash
	batch                     Batch
	given                     int64
	exhausted                 bool
	// refused, unless it is nil, is shown the first candidate of a request that has failed for a conflict.
	refused func()
}

func (n *LockRows) open(r *Run) iterator {
	if r.Locker == nil {
		return n.Input.open(r)
	}
	it := &lockRows{LockRows: n, r: r, input: n.Input.open(r)}
	it.batch = Batch{Marks: n.Marks, it: it}
	return it
}

func (it *lockRows) rewind() {
	it.batch.Candidates, it.given, it.exhausted, it.stash.full = nil, 0, false, false
	it.input.rewind()
}

func (it *lockRows) next() bool {
	for b := &it.batch; ; {
		if len(b.Candidates) == 0 || b.Candidates[0].Verdict == Pending {
			if it.readCandidates(); len(b.Candidates) == 0 {
				return false
			}
			err := it.r.Locker.Lock(b)
			if b.Refused && it.refused != nil && b.Candidates[0].record != nil {
				rowstore.Cut(b.Candidates[0].record, it.r.Slots, it.Slots)
				it.refused()
			}
			expr.Check(err)
			continue
		}
		c := &b.Candidates[0]
		if first := c.unmatched; first != nil && c.Verdict == Locked {
			rowstore.Cut(first, it.r.Slots, it.Slots)
			if c.unmatched = nil; it.Joined != nil {
				it.Joined.Rows++
			}
			return true
		}
		if b.Candidates = b.Candidates[1:]; c.Verdict == Locked {
			rowstore.Cut(c.record, it.r.Slots, it.Slots)
			it.given++
			return true
		}
	}
}

// wanted returns how many more rows are sure to be asked for, or 0 for all.
func (it *lockRows) wanted() int64 {
	var bounded int64
	if it.Bound != expr.Discard && it.r.Slots[it.Bound].Int64() > 0 {
		bounded = max(it.r.Slots[it.Bound].Int64()-it.given, 1)
	}
	switch asked := it.r.Wanted; {
	case it.Singly:
		return 1
	case bounded > 0 && asked > 0 && it.Outermost:
		return min(bounded, asked)
	case bounded > 0:
		return bounded
	case it.Sparing || asked > 0 && !it.Outermost:
		return 1
	default:
		return asked
	}
}

// readCandidates adds rows of the input to those that are pending.
func (it *lockRows) readCandidates() {
	b, size := &it.batch, batchRowsMax
	if b.Want = int(min(it.wanted(), batchRowsMax)); b.Want > 0 {
		size = b.Want
	}
	if stride := it.r.Locker.Stride(); stride > 0 && it.Marks[0].Changes {
		size = min(size, stride)
	}
	if it.Volatile {
		size = 1
	} else if slices.ContainsFunc(it.Marks, func(m RowMark) bool { return m.Wait == ast.LockWaitSkip }) {
		size = max(size, skipAhead)
	}
	if it.exhausted {
		return
	}
	it.stash.restore(it.r, it.Slots)
	b.Candidates = slices.Grow(b.Candidates, min(size, int(it.given)))
	for bytes := 0; len(b.Candidates) < size && bytes < batchBytesMax; {
		if it.exhausted = !it.input.next(); it.exhausted {
			return
		}
		c := Candidate{Rows: make([]MarkedRow, len(it.Marks))}
		for i := range it.Marks {
			c.Rows[i] = it.marked(&it.Marks[i])
		}
		c.record = slices.Clone(it.r.recordOf(it.Slots))
		b.Candidates, bytes = append(b.Candidates, c), bytes+len(c.record)
	}
	it.stash.save(it.r, it.Slots)
}

func (it *lockRows) marked(m *RowMark) (row MarkedRow) {
	rowid := it.r.Slots[m.RowID]
	if rowid.IsNull() {
		return row
	}
	if strength := m.Strength(&it.r.Frame); !strength.IsNull() {
		row = MarkedRow{Table: uint32(m.Table(&it.r.Frame).Int64()), RowID: rowid.Int64(), Strength: ast.LockStrength(strength.Int64())}
	}
	return row
}
