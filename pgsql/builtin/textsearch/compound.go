package textsearch

import (
	"slices"
	"strings"

	"polyreme/pgsql/types"
)

// compound takes one word apart into stems of an ispell dictionary, as football into foot and ball.
type compound struct {
	*ispell
	word  string
	meter *types.Meter
	err   error // of the meter, since the ways to split a word can be very many
}

// split returns the ways to go on after some parts, which end at start. The next part has to end after minEnd.
// The last part of each way is the rest of the word, which has not been looked up.
// The way with the shortest stems comes first, which is the order that PostgreSQL's lexemes have.
func (c *compound) split(parts []string, start, minEnd int) [][]string {
	var others [][]string
	jointEnds := map[int]bool{}
	for at := max(start, minEnd); at < len(c.word); at++ {
		if c.err = c.meter.Charge(wordWork); c.err != nil {
			return nil
		}
		within := c.begins(c.word[start:at])
		for _, joint := range c.joints {
			end := c.endOfJoint(&joint, at, within)
			if at == start || end <= minEnd || jointEnds[end] {
				continue
			}
			if stems := c.stemsOf(c.word[start:end], c.placeOf(at)); stems != nil {
				jointEnds[end] = true
				others = append(others, c.split(slices.Concat(parts, stems), end, end)...)
			}
		}
		if !within {
			break
		}
		place, end := c.placeOf(at), at+1
		if start == 0 {
			place = beginsCompound
		}
		if at <= minEnd || end == len(c.word) || jointEnds[end] || !c.has(c.word[start:end], "", place) {
			continue
		}
		others = append(others, c.split(parts, start, at)...) // with a longer stem in this place
		parts, start = append(slices.Clip(parts), c.word[start:end]), end
	}
	return append([][]string{append(slices.Clip(parts), c.word[start:])}, others...)
}

// placeOf is the place in the compound word of a part that has the byte at an offset.
func (c *compound) placeOf(at int) traits {
	if at == len(c.word)-1 {
		return endsCompound
	}
	return withinCompound
}

// endOfJoint returns where a part ends if a joint follows at an offset, or else 0. Unless exactly is set, the joint may also come later.
// A suffix belongs to that part, and a prefix to the next.
func (c *compound) endOfJoint(joint *affix, at int, exactly bool) int {
	rest := c.word[at:]
	offset := strings.Index(rest, joint.append)
	switch {
	case offset < 0 || exactly && offset > 0 || len(rest) == len(joint.append):
		return 0
	case joint.suffix:
		return at + offset + len(joint.append)
	}
	return at
}
