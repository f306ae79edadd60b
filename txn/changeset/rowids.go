package changeset

import (
	"math"
	"sort"

	"polyreme/pgsql/catalog"
	"polyreme/txn/writebuffer"
)

// provisional is the range of such rowids in one table.
type provisional struct {
	first int64
	// floor is the greatest lasting rowid that the buffer has had before.
	floor int64
	// since is the place of its first row in the buffer. undone tells that a rollback has gone back before that place. The lock of the
	// table may have gone with it, and others may give the stored rows any rowids.
	since  writebuffer.Seq
	undone bool
}

const (
	// provisionalFirst begins the range in most tables. The ctids of that range still have PostgreSQL's binary format.
	provisionalFirst = 1 << 46
	// provisionalRoom is the size of the range, and the least distance from the stored rowids. Those can be any numbers, because a table that
	// has lost an integer primary key keeps its values as rowids.
	provisionalRoom = 1 << 40
)

// takeRowIDs returns the first rowid for so many new rows, in a table that numbers its rows.
func (w *writer) takeRowIDs(count int64) (first int64, err error) {
	s, own := w.set, w.rows.LastRowID()
	p := s.provisional[w.rows]
	if p == nil {
		p = &provisional{floor: own}
	} else if !p.undone {
		return max(own+1, p.first), nil
	}
	var stored int64
	if !w.rows.Created() {
		if stored, err = w.LastStored(); err != nil {
			return 0, err
		}
	}
	switch last := max(own, stored); {
	case last > math.MaxInt64-2*provisionalRoom:
		return w.guessFreeRowIDs(count)
	case w.rows.Created() || s.GuessesRowIDs:
		return last + 1, nil
	case s.provisional == nil:
		s.provisional = map[*writebuffer.Table]*provisional{}
	}
	p.first, p.since, p.undone = max(provisionalFirst, stored+provisionalRoom, own+1), s.Rows.End(), false
	s.provisional[w.rows] = p
	return p.first, nil
}

// has tells whether a rowid is in the range. It takes nil.
func (p *provisional) has(rowid int64) bool { return p != nil && !p.undone && rowid >= p.first }

// guessFreeRowIDs is for a table that has no room after its last row. It picks a random range, which is all but sure to be free of stored
// rows. Otherwise the entry is refused.
func (w *writer) guessFreeRowIDs(count int64) (first int64, err error) {
	for taken := true; taken && err == nil; {
		first, taken = int64(w.Random.Uint64()>>2), false
		for i := int64(0); i < count && !taken && err == nil; i++ {
			taken, err = w.rows.Changed(first + i)
		}
	}
	return first, err
}

// Provisional tells whether a row has such a rowid.
func (s *Set) Provisional(table *catalog.Relation, rowid int64) bool {
	return rowid >= provisionalFirst && table.RowID == catalog.RowIDColumn && s.provisional[s.Table(table)].has(rowid)
}

// Lasting returns what gives each row of a table its lasting rowid, if nobody else can write to the table before COMMIT. last is the greatest stored
// rowid. The rows keep their order.
func (s *Set) Lasting(rows *writebuffer.Table, last int64) func(rowid int64) int64 {
	p := s.provisional[rows]
	return func(rowid int64) int64 {
		if p.has(rowid) {
			return max(last, p.floor) + 1 + (rowid - p.first)
		}
		return rowid
	}
}

// numbering follows how format 7 numbers the new rows of a table: each gets one more than the greatest rowid of that moment. A later change
// finds such a row by its distance from the last one (raftlog.RowChange.FromLast). The numbers here count from 1.
type numbering struct {
	last int64
	// runs has the first row of each stretch in which provisional rowids and numbers both go up by one.
	runs []numberedRow
	// deleted has a bit for each number up to last whose row is gone.
	deleted map[int64]uint64
}

type numberedRow struct{ rowid, number int64 }

func (n *numbering) insert(rowid int64) {
	n.last++
	if len(n.runs) == 0 || n.numberOf(rowid) != n.last {
		n.runs = append(n.runs, numberedRow{rowid, n.last})
	}
}

func (n *numbering) numberOf(rowid int64) int64 {
	run := n.runs[sort.Search(len(n.runs), func(i int) bool { return n.runs[i].rowid > rowid })-1]
	return run.number + rowid - run.rowid
}

func (n *numbering) distance(rowid int64) int64 { return n.last - n.numberOf(rowid) }

func (n *numbering) delete(rowid int64) {
	if n.deleted == nil {
		n.deleted = map[int64]uint64{}
	}
	number := n.numberOf(rowid)
	n.deleted[number/64] |= 1 << (number % 64)
	for ; n.deleted[n.last/64]&(1<<(n.last%64)) != 0; n.last-- {
		n.deleted[n.last/64] &^= 1 << (n.last % 64)
	}
}
