package collate

import (
	"bytes"
	"slices"
	"unicode/utf8"
)

// Part is a text that is looked for in others. Under a nondeterministic collation, what is equal to it may have any length.
type Part struct {
	in      *Collation
	key     []byte
	letters []uint32 // its primary weights
}

// Part prepares the search for a text. The collation is not nil.
func (c *Collation) Part(text []byte) Part {
	w := c.weighers.Get().(*weigher)
	defer w.release()
	key := w.appendKey(nil, c.normal(text))
	return Part{c, key, slices.Clone(w.primary)}
}

// unsettledMax is how many of the last primary weights of a text may change when a character is added, which makes a contraction.
const unsettledMax = 4

// Lengths returns the lengths of all beginnings of a text that are equal to the part, the shortest first. charge is told the bytes
// of each beginning that is weighed, and its error ends the search.
func (p Part) Lengths(text []byte, charge func(bytes int) error) (lengths []int, err error) {
	w := p.in.weighers.Get().(*weigher)
	defer w.release()
	for end := 0; ; {
		if err := charge(end); err != nil {
			return nil, err
		}
		if w.keys = w.appendKey(w.keys[:0], p.in.normal(text[:end])); bytes.Equal(w.keys, p.key) {
			lengths = append(lengths, end)
		}
		if end == len(text) || p.excludes(w.primary) {
			return lengths, nil
		}
		_, size := utf8.DecodeRune(text[end:])
		end += size
	}
}

// excludes tells whether no text is equal to the part that begins with one which has some primary weights.
func (p Part) excludes(letters []uint32) bool {
	settled := max(len(letters)-unsettledMax, 0)
	if settled > len(p.letters) {
		return true
	}
	return !p.in.numeric && !slices.Equal(letters[:settled], p.letters[:settled]) // a further digit changes the first weight of a number
}
