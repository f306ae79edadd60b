package inverted

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"polyreme/pgsql/types"
)

// Query says which keys a row has at least: one from From to To, or those of Need of the queries Of.
// The zero Query is met by all rows.
type Query struct {
	From, To string
	Need     int
	Of       []Query

	rows *Bitmap // of the block that is looked at; nil for none
}

// keyBytesMax is how much of a key counts.
const keyBytesMax = 64

// Cut returns what counts of a key.
func Cut(key string) string { return key[:min(len(key), keyBytesMax)] }

func prefixed(key string) Query {
	return Query{From: Cut(key), To: Cut(key + strings.Repeat("\xff", keyBytesMax))}
}

// AtLeast asks for so many of some keys.
func AtLeast(need int, keys ...string) Query {
	if need <= 0 {
		return Query{}
	}
	q := Query{Need: need, Of: make([]Query, len(keys))}
	for i, key := range keys {
		q.Of[i] = Query{From: Cut(key), To: Cut(key)}
	}
	return q
}

// narrowingMax is how many keys are worth looking up where a row needs all.
const narrowingMax = 12

// All asks for all of some keys.
func All(keys ...string) Query {
	some := make([]string, min(len(keys), narrowingMax))
	for i := range some {
		some[i] = keys[i*len(keys)/len(some)]
	}
	return AtLeast(len(some), some...)
}

func (q Query) isEverything() bool { return q.To == "" && q.Need == 0 }

// And asks for all of some queries.
func And(parts ...Query) Query {
	parts = slices.DeleteFunc(parts, Query.isEverything)
	return Query{Need: len(parts), Of: parts}
}

// Or asks for any of some queries.
func Or(parts ...Query) Query {
	if slices.ContainsFunc(parts, Query.isEverything) {
		return Query{}
	}
	return Query{Need: 1, Of: parts}
}

// Spans returns the parts that name keys.
func (q *Query) Spans(dst []*Query) []*Query {
	if q.To != "" {
		return append(dst, q)
	}
	for i := range q.Of {
		dst = q.Of[i].Spans(dst)
	}
	return dst
}

// Posting is what an index has for a span of a query, by its number, in one block.
type Posting struct {
	Span  int
	Block int64
	Rows  []byte
}

// Candidates are some rows, and all from a rowid on.
type Candidates struct {
	Rows []int64
	From types.Value // NULL for none
}

// Everything are all rows.
func Everything() Candidates { return Candidates{From: types.IntValue(math.MinInt64)} }

// Match returns the rows that meet the query, in a table whose last rowid is given. If more than one in scanShare do, it is faster to read all.
func (q *Query) Match(postings []Posting, last int64, scanShare uint64, meter *types.Meter) (found Candidates, err error) {
	if q.isEverything() {
		return Everything(), nil
	}
	spans := q.Spans(nil)
	bitmaps := make([]Bitmap, len(spans))
	slices.SortFunc(postings, func(a, b Posting) int { return cmp.Compare(a.Block, b.Block) })
	for len(postings) > 0 {
		block, work := postings[0].Block, len(spans)
		for _, s := range spans {
			s.rows = nil
		}
		for ; len(postings) > 0 && postings[0].Block == block; postings = postings[1:] {
			n := postings[0].Span
			if spans[n].rows == nil {
				bitmaps[n], spans[n].rows = Bitmap{}, &bitmaps[n]
			}
			bitmaps[n].AddPosting(postings[0].Rows)
			work += bitmapBytes
		}
		if err := meter.Charge(work); err != nil {
			return found, err
		}
		if rows := q.evaluate(); rows != nil {
			for row := range rows.rows() {
				found.Rows = append(found.Rows, block<<BlockBits|int64(row))
			}
		}
		if n := uint64(len(found.Rows)); n > blockRows && n*scanShare > uint64(last-found.Rows[0]) {
			return Candidates{From: types.IntValue(found.Rows[0])}, nil
		}
	}
	return found, nil
}

// evaluate returns the rows of the block, nil for none. It uses up those of the spans.
func (q *Query) evaluate() *Bitmap {
	if q.To != "" {
		return q.rows
	}
	parts := make([]*Bitmap, 0, narrowingMax)
	for i := range q.Of {
		if rows := q.Of[i].evaluate(); rows != nil {
			parts = append(parts, rows)
		}
	}
	if len(parts) < q.Need {
		return nil
	}
	if q.Need > 1 && q.Need < len(parts) {
		return counted(q.Need, parts)
	}
	for _, part := range parts[1:] {
		for i, word := range part {
			if q.Need == 1 {
				parts[0][i] |= word
			} else {
				parts[0][i] &= word
			}
		}
	}
	return parts[0]
}

// counted returns the rows that are in so many parts at least.
func counted(need int, parts []*Bitmap) *Bitmap {
	var counts [blockRows]int32
	found := new(Bitmap)
	for _, part := range parts {
		for row := range part.rows() {
			if counts[row]++; int(counts[row]) == need {
				found.Add(int64(row))
			}
		}
	}
	return found
}
