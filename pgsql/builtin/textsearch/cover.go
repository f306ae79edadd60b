package textsearch

import (
	"bytes"
	"cmp"
	"slices"

	"polyreme/pgsql/types"
)

// occurrence is a place in a text with the words of a query that stand there.
type occurrence struct {
	at     types.TSPosition
	lexeme []byte
	words  []*types.TSQuery
}

// occurrences returns where the words of a query stand, in their order.
func (r *Ranker) occurrences(stored []byte, q *types.TSQuery) ([]occurrence, error) {
	var list []occurrence
	for _, word := range words(q) {
		f, err := r.find(stored, word)
		if err != nil {
			return nil, err
		}
		for _, l := range f.lexemes {
			for _, p := range l.At {
				if word.Weights == 0 || word.Weights&(1<<p.Weight()) != 0 {
					list = append(list, occurrence{p, l.Text, []*types.TSQuery{word}})
				}
			}
		}
		if err := r.Meter.Extend(len(list)*sortedBytes, sortedBytes); err != nil {
			return nil, err
		}
	}
	slices.SortStableFunc(list, func(a, b occurrence) int {
		return cmp.Or(cmp.Compare(a.at.Place(), b.at.Place()), cmp.Compare(a.at.Weight(), b.at.Weight()), bytes.Compare(a.lexeme, b.lexeme))
	})
	joined := list[:0]
	for _, o := range list {
		if n := len(joined); n > 0 && joined[n-1].at == o.at && bytes.Equal(joined[n-1].lexeme, o.lexeme) {
			joined[n-1].words = append(joined[n-1].words, o.words...)
			continue
		}
		joined = append(joined, o)
	}
	return joined, nil
}

// window has the places of the words in a part of a text, as a finder.
type window struct {
	places map[*types.TSQuery][]int
	size   int // how many there are
}

// find implements finder.
func (w *window) find(word *types.TSQuery, _ bool) (answer, []int) {
	if at := w.places[word]; len(at) > 0 {
		return yes, at
	}
	return no, nil
}

// add takes in an occurrence at one of the window's ends.
func (w *window) add(o occurrence, front bool) {
	place := o.at.Place()
	w.size += len(o.words)
	for _, word := range o.words {
		at := w.places[word]
		switch {
		case front && (len(at) == 0 || at[0] != place):
			w.places[word] = slices.Insert(at, 0, place)
		case !front && (len(at) == 0 || at[len(at)-1] != place):
			w.places[word] = append(at, place)
		}
	}
}

// cover finds the next part of a text, from an occurrence on, that matches a query and has no
// smaller one at its end. First is -1 where there is none.
func (r *Ranker) cover(list []occurrence, q *types.TSQuery, from int) (first, last int, err error) {
	work := matchWork(q)
	for ; from < len(list); from++ {
		w := window{places: map[*types.TSQuery][]int{}}
		for last = from; last < len(list); last++ {
			if err := r.Meter.Charge(work + placeWork*w.size); err != nil {
				return 0, 0, err
			}
			if w.add(list[last], false); matches(q, &w) != no {
				break
			}
		}
		if last == len(list) {
			return -1, 0, nil
		}
		w = window{places: map[*types.TSQuery][]int{}}
		for first = last; first >= from; first-- {
			if err := r.Meter.Charge(work + placeWork*w.size); err != nil {
				return 0, 0, err
			}
			if w.add(list[first], true); matches(q, &w) != no {
				return first, last, nil
			}
		}
	}
	return -1, 0, nil
}

// placeWork is what looking at one of the places of a word is charged.
const placeWork = 4

// matchWork is what asking whether a part of a text matches a query is charged, besides for places.
func matchWork(q *types.TSQuery) int { return 200 + 50*q.Size() }

// RankCovers is ts_rank_cd: it goes by how near each other the words of the query stand, in all
// parts of the text that match.
func (r *Ranker) RankCovers(stored []byte, q *types.TSQuery, method int) (float32, error) {
	list, err := r.occurrences(stored, q)
	if err != nil || len(list) == 0 {
		return 0, err
	}
	rank, gaps, middle, covers := 0.0, 0.0, 0.0, 0
	for from := 0; ; covers++ {
		first, last, err := r.cover(list, q, from)
		if err != nil {
			return 0, err
		}
		if first < 0 {
			break
		}
		inverse := 0.0
		for _, o := range list[first : last+1] {
			inverse += 1 / float64(r.Weights[o.at.Weight()])
		}
		begin, end := list[first].at.Place(), list[last].at.Place()
		noise := end - begin - (last - first)
		if noise < 0 { // places beyond TSPlaceMax are all the same
			noise = (last - first) / 2
		}
		rank += float64(last-first+1) / inverse / float64(1+noise)
		before := middle
		if middle = float64(float64(begin+end) / 2); covers > 0 && middle > before {
			gaps += 1 / (middle - before)
		}
		from = first + 1
	}
	unique := types.TSVectorLen(stored)
	if method&byLogLength != 0 {
		rank /= r.Log(float64(length(stored) + 1))
	}
	if method&byLength != 0 {
		rank /= float64(length(stored))
	}
	if method&byDistance != 0 && covers > 0 && gaps > 0 {
		rank /= float64(covers) / gaps
	}
	if method&byUnique != 0 {
		rank /= float64(unique)
	}
	if method&byLogUnique != 0 {
		rank /= r.Log(float64(unique+1)) / r.Log(2)
	}
	if method&byItself != 0 {
		rank /= rank + 1
	}
	return float32(rank), nil
}
