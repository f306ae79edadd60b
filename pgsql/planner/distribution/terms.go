package distribution

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"strings"

	"polyreme/pgsql/builtin/inverted"
	"polyreme/pgsql/types"
)

// Terms tells how many rows have each term of a key of an inverted index.
type Terms struct {
	// As is the type as which the index has the key.
	As types.OID
	// Common has the shares of the most common terms, and Rare is that of any other.
	Common map[string]float64
	Rare   float64
}

// Share estimates that of the rows which meet a query. known is false if the query asks for ranges of terms, or for none.
func (t *Terms) Share(q inverted.Query) (share float64, known bool) {
	switch {
	case q.To != "":
		return cmp.Or(t.Common[q.To], t.Rare), q.From == q.To
	case q.Need == 0:
		return 0, false
	case q.Need > len(q.Of):
		return 0, true
	}
	shares, none := make([]float64, len(q.Of)), 1.0
	for i, part := range q.Of {
		if shares[i], known = t.Share(part); !known {
			return 0, false
		}
		none *= 1 - shares[i]
	}
	if q.Need == 1 {
		return 1 - none, true
	}
	// Terms that are asked for together tend to occur together, so each counts half as much as the rarer one before it.
	slices.Sort(shares)
	share = 1
	for i, one := range shares[len(shares)-q.Need:] {
		share *= math.Pow(one, math.Ldexp(1, -i))
	}
	return share, true
}

// TermSample counts the terms of some rows.
type TermSample struct {
	counts map[string]int
	rows   int
}

// termsSampledMax bounds the memory of a TermSample. A term that comes only after so many others is a rare one.
const termsSampledMax = 200_000

// Add takes the terms of the next row, each once.
func (s *TermSample) Add(terms []string) {
	if s.rows++; s.counts == nil {
		s.counts = map[string]int{}
	}
	for _, term := range terms {
		if len(s.counts) < termsSampledMax || s.counts[term] > 0 {
			s.counts[term]++
		}
	}
}

// Describe tells of a table of so many rows, with at most target common terms.
func (s *TermSample) Describe(rows float64, target int) *Terms {
	terms := slices.SortedFunc(maps.Keys(s.counts), func(a, b string) int { return cmp.Or(s.counts[b]-s.counts[a], strings.Compare(a, b)) })
	t, sampled := &Terms{Common: map[string]float64{}, Rare: 1 / rows}, float64(s.rows)
	var rest, once float64
	for i, term := range terms {
		switch count := float64(s.counts[term]); {
		case count == 1:
			rest, once = rest+1, once+1
		case i < target:
			t.Common[term] = count / sampled
		default:
			rest += count
		}
	}
	if rest > 0 {
		t.Rare = rest / sampled / duj1(rest, float64(len(terms)-len(t.Common)), once, rest*max(rows/sampled, 1))
	}
	return t
}
