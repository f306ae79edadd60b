package textsearch

import (
	"bytes"
	"slices"

	"polyreme/pgsql/types"
)

// answer tells whether something matches.
type answer uint8

const (
	no    answer = iota
	maybe        // it would be in the right place if that were known
	yes
)

// places are where something is in a text, or with except everywhere else. Of what takes several
// words it is the last one; width is how far before it the first stands.
type places struct {
	at     []int
	except bool
	width  int
}

// finder knows a text.
type finder interface {
	// find tells whether the text has a word of a query. With where set it also says at which
	// places, and answers maybe if it does not know them.
	find(word *types.TSQuery, where bool) (answer, []int)
}

// matches tells whether a text matches a query.
func matches(q *types.TSQuery, f finder) answer {
	switch q.Op {
	case types.TSWord:
		found, _ := f.find(q, false)
		return found
	case types.TSNot:
		return yes - matches(q.Right, f)
	case types.TSAnd:
		left := matches(q.Left, f)
		if left == no {
			return no
		}
		return min(left, matches(q.Right, f))
	case types.TSOr:
		left := matches(q.Left, f)
		if left == yes {
			return yes
		}
		return max(left, matches(q.Right, f))
	}
	if found, _ := phrase(q, f); found == yes {
		return yes
	}
	return no
}

// phrase finds out where a part of a phrase is.
func phrase(q *types.TSQuery, f finder) (answer, places) {
	switch q.Op {
	case types.TSWord:
		found, at := f.find(q, true)
		return found, places{at: at}
	case types.TSNot:
		found, p := phrase(q.Right, f)
		switch {
		case found == maybe:
			return maybe, places{}
		case found == no:
			return yes, places{except: true}
		}
		return p.not()
	}
	x, left := phrase(q.Left, f)
	if x == no && q.Op != types.TSOr {
		return no, places{}
	}
	y, right := phrase(q.Right, f)
	switch {
	case x == no && y == no, y == no && q.Op != types.TSOr:
		return no, places{}
	case x == maybe || y == maybe:
		return maybe, places{}
	case x == no:
		left = places{}
	case y == no:
		right = places{}
	}
	if q.Op == types.TSPhrase {
		left.move(q.Distance + right.width)
		left.width += q.Distance + right.width
		return left.and(right, left.width)
	}
	width := max(left.width, right.width)
	left.move(width - left.width)
	right.move(width - right.width)
	if q.Op == types.TSAnd {
		return left.and(right, width)
	}
	// x or y is what is not (not x and not y).
	left.except, right.except = !left.except, !right.except
	_, p := left.and(right, width)
	return p.not()
}

// not returns the places where p is not.
func (p places) not() (answer, places) {
	p.except = !p.except
	return p.answer(), p
}

func (p places) answer() answer {
	if len(p.at) == 0 && !p.except {
		return no
	}
	return yes
}

// move shifts the places to the right.
func (p *places) move(by int) {
	if by == 0 {
		return
	}
	moved := make([]int, len(p.at))
	for i, at := range p.at {
		moved[i] = at + by
	}
	p.at = moved
}

// and returns the places where both are.
func (p places) and(o places, width int) (answer, places) {
	both := places{width: width, except: p.except && o.except}
	i, j := 0, 0
	for i < len(p.at) || j < len(o.at) {
		var at int
		inP, inO := false, false
		switch {
		case j == len(o.at) || i < len(p.at) && p.at[i] < o.at[j]:
			at, inP = p.at[i], true
		case i == len(p.at) || o.at[j] < p.at[i]:
			at, inO = o.at[j], true
		default:
			at, inP, inO = p.at[i], true, true
		}
		if inP {
			i++
		}
		if inO {
			j++
		}
		if is := inP != p.except && inO != o.except; is != both.except {
			both.at = append(both.at, at)
		}
	}
	return both.answer(), both
}

// vector is a stored tsvector as a finder.
type vector struct {
	stored []byte
	meter  *types.Meter
	err    error
	bytes  []byte // of the word that is looked for
}

// Matches tells whether a stored tsvector matches a query. The empty one matches nothing.
func Matches(stored []byte, q *types.TSQuery, m *types.Meter) (bool, error) {
	if q == nil {
		return false, nil
	}
	v := vector{stored: stored, meter: m, bytes: make([]byte, 0, 64)}
	return matches(q, &v) != no, v.err
}

// find implements finder.
func (v *vector) find(word *types.TSQuery, where bool) (answer, []int) {
	if v.err == nil {
		v.err = v.meter.Charge(len(v.stored))
	}
	if v.err != nil || !v.mayHave(word) {
		return no, nil
	}
	found, at, several := no, []int(nil), false
	for it := types.IterTSVector(v.stored); it.Next(); {
		c := compareWord(it.Text, word)
		if c < 0 {
			continue
		}
		if c > 0 {
			break
		}
		one, places := checkWeights(&it, word, where)
		if one == maybe || one == yes && !where {
			return one, nil
		}
		several = several || len(at) > 0 && len(places) > 0
		found, at = max(found, one), append(at, places...)
	}
	if several {
		slices.Sort(at)
		at = slices.Compact(at)
	}
	return found, at
}

// mayHave tells whether the bytes of a word are anywhere in the vector. That is found out much
// faster than where its lexeme would be, and most texts do not have it.
func (v *vector) mayHave(word *types.TSQuery) bool {
	v.bytes = append(v.bytes[:0], word.Word...)
	if !word.Prefix {
		v.bytes = append(v.bytes, 0) // which ends each lexeme
	}
	return bytes.Contains(v.stored, v.bytes)
}

// compareWord compares a lexeme with a word of a query, or with its beginning.
func compareWord(lexeme []byte, word *types.TSQuery) int {
	if word.Prefix && bytes.HasPrefix(lexeme, word.Word) {
		return 0
	}
	return bytes.Compare(lexeme, word.Word)
}

// checkWeights tells whether a lexeme has a weight that a word of a query asks for, and where. One
// without positions has every weight.
func checkWeights(it *types.TSIter, word *types.TSQuery, where bool) (answer, []int) {
	switch {
	case it.Len() == 0 && where:
		return maybe, nil
	case it.Len() == 0 || word.Weights == 0 && !where:
		return yes, nil
	}
	found, at := no, []int(nil)
	for i := range it.Len() {
		p := it.Position(i)
		if word.Weights != 0 && word.Weights&(1<<p.Weight()) == 0 {
			continue
		}
		if found = yes; !where {
			break
		}
		at = append(at, p.Place())
	}
	return found, at
}
