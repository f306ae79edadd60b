package textsearch

import (
	"bytes"
	"math"
	"slices"

	"polyreme/pgsql/types"
)

// Ranker computes how well texts match queries, in the steps and with the precision that
// PostgreSQL takes, so that the results are the same to the last digit. The conversions to float32
// and float64 keep processors from joining two operations into one that rounds once.
type Ranker struct {
	Weights  [4]float32 // of what has the weights D, C, B, A
	Exp, Log func(float64) float64
	Meter    *types.Meter
}

// DefaultWeights are those of the functions without an argument for them.
var DefaultWeights = [4]float32{0.1, 0.2, 0.4, 1}

// The bits of the method by which ranks are normalized: what they are divided by.
const (
	byLogLength = 1 << iota
	byLength
	byDistance
	byUnique
	byLogUnique
	byItself
)

// found has the lexemes of a text that match a word of a query.
type found struct {
	word    *types.TSQuery
	lexemes []types.Lexeme
}

func (r *Ranker) find(stored []byte, word *types.TSQuery) (found, error) {
	f := found{word: word}
	if err := r.Meter.Charge(len(stored)); err != nil {
		return f, err
	}
	for it := types.IterTSVector(stored); it.Next(); {
		if c := compareWord(it.Text, word); c == 0 {
			f.lexemes = append(f.lexemes, types.Lexeme{Text: it.Text, At: it.Positions()})
		} else if c > 0 {
			break
		}
	}
	return f, nil
}

// words returns the words of a query.
func words(q *types.TSQuery) []*types.TSQuery {
	var list []*types.TSQuery
	q.Walk(func(q *types.TSQuery) {
		if q.Op == types.TSWord {
			list = append(list, q)
		}
	})
	return list
}

// length counts the words of a text.
func length(stored []byte) int {
	n := 0
	for it := types.IterTSVector(stored); it.Next(); {
		n += max(it.Len(), 1)
	}
	return n
}

// Rank is ts_rank: it goes by how often the words of the query stand in the text, and with AND
// also by how near they are.
func (r *Ranker) Rank(stored []byte, q *types.TSQuery, method int) (float32, error) {
	unique := types.TSVectorLen(stored)
	if unique == 0 || q == nil {
		return 0, nil
	}
	list := words(q)
	slices.SortStableFunc(list, func(a, b *types.TSQuery) int { return bytes.Compare(a.Word, b.Word) })
	list = slices.CompactFunc(list, func(a, b *types.TSQuery) bool { return bytes.Equal(a.Word, b.Word) })
	all := make([]found, len(list))
	for i, word := range list {
		var err error
		if all[i], err = r.find(stored, word); err != nil {
			return 0, err
		}
	}
	rank := float32(0)
	if len(all) > 1 && (q.Op == types.TSAnd || q.Op == types.TSPhrase) {
		var err error
		if rank, err = r.nearness(all); err != nil {
			return 0, err
		}
	} else {
		rank = r.frequency(all)
	}
	if rank < 0 {
		rank = 1e-20
	}
	if method&byLogLength != 0 {
		rank = float32(float64(rank) / (r.Log(float64(length(stored)+1)) / r.Log(2)))
	}
	if method&byLength != 0 {
		rank /= float32(length(stored))
	}
	if method&byUnique != 0 {
		rank /= float32(unique)
	}
	if method&byLogUnique != 0 {
		rank = float32(float64(rank) / (r.Log(float64(unique+1)) / r.Log(2)))
	}
	if method&byItself != 0 {
		rank /= rank + 1
	}
	return rank, nil
}

// unplaced is the position of what has none.
var unplaced = []types.TSPosition{types.TSAt(types.TSPlaceMax, 0)}

func positions(l types.Lexeme) []types.TSPosition {
	if len(l.At) == 0 {
		return unplaced
	}
	return l.At
}

// frequency adds up the weights of a word with less and less for each further place, but as if the
// one with the greatest weight came first.
func (r *Ranker) frequency(all []found) float32 {
	const limit = 1.64493406685 // of the sum of 1/i²
	rank := float32(0)
	for _, f := range all {
		for _, l := range f.lexemes {
			sum, best, at := float32(0), float32(-1), 0
			for i, p := range positions(l) {
				w := r.Weights[p.Weight()]
				sum += w / float32((i+1)*(i+1))
				if w > best {
					best, at = w, i
				}
			}
			own := best + sum - best/float32((at+1)*(at+1))
			rank = float32(float64(rank) + float64(own)/limit)
		}
	}
	return rank / float32(len(all))
}

// nearness takes each pair of places of two words for an independent hint.
func (r *Ranker) nearness(all []found) (float32, error) {
	rank := float32(-1)
	last := make([][]types.TSPosition, len(all)) // of the last lexeme of each word
	for i, f := range all {
		for _, l := range f.lexemes {
			last[i] = positions(l)
			for _, others := range last[:i] {
				if err := r.Meter.Charge(pairWork * len(last[i]) * len(others)); err != nil {
					return 0, err
				}
				rank = r.pairs(rank, last[i], others)
			}
		}
	}
	return rank, nil
}

// pairWork is what looking at two places is charged.
const pairWork = 16

func (r *Ranker) pairs(rank float32, a, b []types.TSPosition) float32 {
	if len(b) == 0 {
		return rank
	}
	unknown := &a[0] == &unplaced[0] || &b[0] == &unplaced[0]
	for _, x := range a {
		for _, y := range b {
			distance := x.Place() - y.Place()
			if distance < 0 {
				distance = -distance
			}
			if distance == 0 && !unknown {
				continue
			}
			if distance == 0 {
				distance = types.TSPlaceMax + 1
			}
			w := float32(float32(r.Weights[x.Weight()]*r.Weights[y.Weight()]) * r.closeness(distance))
			hint := float32(math.Sqrt(float64(w)))
			if rank < 0 {
				rank = hint
			} else {
				rank = float32(1 - float64((1-float64(rank))*(1-float64(hint))))
			}
		}
	}
	return rank
}

func (r *Ranker) closeness(distance int) float32 {
	if distance > 100 {
		return 1e-30
	}
	return float32(1 / (1.005 + float64(0.05*r.Exp(float64(float32(distance))/1.5-2))))
}
