package nearest

import (
	"cmp"
	"math"

	"polyreme/pgsql/types"
)

// Row is a row with its distance, or with a bound of that, as a number in the same order.
type Row struct {
	Key   uint64
	RowID int64
}

// NullKey is the key of a distance that is NULL, which comes after all others.
const NullKey = math.MaxUint64

// KeyOf returns the key of a distance.
func KeyOf(distance float64) uint64 { return min(types.FloatKey(distance), NullKey-1) }

// Before orders rows by their keys, and then by their rowids.
func (r Row) Before(other Row) bool {
	return r.Key < other.Key || r.Key == other.Key && r.RowID < other.RowID
}

// Compare is the same order for sorting.
func (r Row) Compare(other Row) int {
	return cmp.Or(cmp.Compare(r.Key, other.Key), cmp.Compare(r.RowID, other.RowID))
}

// Queue is a binary heap, whose first row is before all others.
type Queue []Row

// Push adds a row.
func (q *Queue) Push(r Row) {
	*q = append(*q, r)
	for h, i := *q, len(*q)-1; i > 0 && h[i].Before(h[(i-1)/2]); i = (i - 1) / 2 {
		h[i], h[(i-1)/2] = h[(i-1)/2], h[i]
	}
}

// Pop takes the first row off a queue that is not empty.
func (q *Queue) Pop() Row {
	h := *q
	first := h[0]
	h[0], *q = h[len(h)-1], h[:len(h)-1]
	q.sink(0)
	return first
}

func (q Queue) sink(i int) {
	for child := 2*i + 1; child < len(q); i, child = child, 2*child+1 {
		if child+1 < len(q) && q[child+1].Before(q[child]) {
			child++
		}
		if !q[child].Before(q[i]) {
			return
		}
		q[i], q[child] = q[child], q[i]
	}
}

// Selection keeps the first of the rows that it is offered, in memory for twice as many.
type Selection struct {
	// Least is how many rows it keeps at least, if there are so many.
	Least int
	// After, unless it is nil, is a row up to which none is kept.
	After *Row

	rows []Row
	last *Row // after which rows have been left out, or nil
}

// Offer shows it a row, which differs from all others.
func (s *Selection) Offer(r Row) {
	if s.last != nil && s.last.Before(r) || s.After != nil && !s.After.Before(r) {
		return
	}
	if s.rows = append(s.rows, r); len(s.rows) == 2*s.Least {
		partition(s.rows, s.Least-1)
		s.rows, s.last = s.rows[:s.Least], new(s.rows[s.Least-1])
	}
}

// Result returns the rows that were kept. Unless these are all, it also returns the row after which the next selection begins.
func (s *Selection) Result() (Queue, *Row) {
	q := Queue(s.rows)
	for i := len(q)/2 - 1; i >= 0; i-- {
		q.sink(i)
	}
	return q, s.last
}

// partition moves to the place n the row that a sort would put there, and all earlier rows before it (Hoare's FIND).
func partition(rows []Row, n int) {
	for low, high := 0, len(rows)-1; low < high; {
		pivot, i, j := rows[low+(high-low)/2], low, high
		for i <= j {
			for rows[i].Before(pivot) {
				i++
			}
			for pivot.Before(rows[j]) {
				j--
			}
			if i <= j {
				rows[i], rows[j], i, j = rows[j], rows[i], i+1, j-1
			}
		}
		if j < n {
			low = i
		}
		if n < i {
			high = j
		}
	}
}
