package builtin

import (
	"bytes"
	"cmp"
	"regexp/syntax"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// Back references and lookaround are empty groups in the program of an expression, with a
// condition each. Such a program is run by backtracking.

// condition is what a group of the program stands for; the zero value is a group of the pattern.
type condition struct {
	repeats        int         // the group of the program whose text comes again
	around         *expression // that must match here
	behind, negate bool
}

const (
	// choicesMax bounds the memory of a search by backtracking.
	choicesMax = 1 << 19
	// choiceWork is what one is charged.
	choiceWork = 200
)

// choice is an instruction with two ways on, as a search has met it. It leads to the same again.
type choice struct {
	pc, pos uint32
	groups  uint64 // a hash of the places of those that are repeated
}

// retreat is a way that is yet to be tried or, with pc 0, the place that a group had before.
type retreat struct {
	pc         uint32
	place, pos int
}

// backtracker runs a program with conditions.
type backtracker struct {
	x      *expression
	meter  *types.Meter
	text   []byte
	end    int  // where a match must end, -1 for anywhere
	first  bool // any match will do
	room   int  // for choices
	seen   map[choice]bool
	ways   []retreat
	places []int
}

// backtrack returns the first match that begins at a place or behind it.
func backtrack(x *expression, meter *types.Meter, text []byte, at int) ([]int, error) {
	b := backtracker{x: x, meter: meter, text: text, end: -1, first: !x.longest, room: choicesMax}
	for {
		places, err := b.from(at)
		if places != nil {
			match := places[:2:2]
			for i, c := range x.groups {
				if c == (condition{}) {
					match = append(match, places[2*i+2:2*i+4]...)
				}
			}
			return match, err
		}
		if err != nil || at == len(text) || x.anchored {
			return nil, err
		}
		at += runeOffset(text[at:], 1)
	}
}

// from returns the places of all groups of a match that begins at one.
func (b *backtracker) from(start int) (best []int, err error) {
	if b.seen == nil || len(b.seen) > b.room/2 { // what failed from an earlier start would again
		b.seen = map[choice]bool{}
	}
	if b.places == nil { // a search that fails leaves them so
		b.places = slices.Repeat([]int{-1}, 2*len(b.x.groups)+2)
	}
	b.ways = append(b.ways[:0], retreat{pc: uint32(b.x.program.Start), pos: start})
	for len(b.ways) > 0 {
		way := b.ways[len(b.ways)-1]
		if b.ways = b.ways[:len(b.ways)-1]; way.pc == 0 {
			b.places[way.place] = way.pos
			continue
		}
		end, err := b.follow(way.pc, way.pos)
		if err != nil {
			return nil, err
		}
		if end >= 0 && (b.end < 0 || end == b.end) && (best == nil || end > best[1]) {
			if best = append([]int{start, end}, b.places[2:]...); b.first || end == len(b.text) {
				break
			}
		}
	}
	return best, nil
}

// follow goes the preferred way from an instruction, and returns where it matches, or -1.
func (b *backtracker) follow(pc uint32, pos int) (end int, err error) {
	for ; pos >= 0 && err == nil; pc = b.x.program.Inst[pc].Out {
		if len(b.seen)+len(b.ways)/4 > b.room {
			return -1, pgerr.New(pgerr.ProgramLimitExceeded, "text is too long for this regular expression").
				WithHint("One without back references and lookaround takes texts of any length.")
		}
		c, size := nextRune(b.text[pos:])
		switch inst := &b.x.program.Inst[pc]; inst.Op {
		case syntax.InstMatch:
			return pos, b.meter.Charge(len(b.places))
		case syntax.InstNop:
		case syntax.InstAlt, syntax.InstAltMatch:
			pos, err = b.choose(pc, pos), b.meter.Charge(choiceWork+len(b.places))
		case syntax.InstCapture:
			pos, err = b.group(int(inst.Arg), pos)
		case syntax.InstEmptyWidth:
			before := rune(-1)
			if pos > 0 {
				before = lastRune(b.text[:pos])
			}
			if !inst.MatchEmptyWidth(before, c) {
				pos = -1
			}
		default:
			if pos += size; size == 0 || !inst.MatchRune(c) {
				pos = -1
			}
		}
		err = cmp.Or(err, b.meter.Charge(2*threadWork))
	}
	return -1, err
}

// choose notes the second way of an instruction, or returns -1 where the search has been here.
func (b *backtracker) choose(pc uint32, pos int) int {
	const prime = 1099511628211
	here := choice{pc: pc, pos: uint32(pos)}
	for _, c := range b.x.groups {
		if c.repeats > 0 {
			here.groups = (here.groups*prime+uint64(b.places[2*c.repeats]))*prime + uint64(b.places[2*c.repeats+1])
		}
	}
	if b.seen[here] {
		return -1
	}
	b.seen[here], b.ways = true, append(b.ways, retreat{pc: b.x.program.Inst[pc].Arg, pos: pos})
	return pos
}

// group passes the beginning or the end of one, and returns where the search goes on, or -1.
func (b *backtracker) group(place, pos int) (int, error) {
	switch c := b.x.groups[place/2-1]; {
	case c == condition{}:
		b.ways, b.places[place] = append(b.ways, retreat{place: place, pos: b.places[place]}), pos
	case place%2 == 1:
	case c.around != nil:
		if found, err := b.look(c, pos); err != nil || found == c.negate {
			return -1, err
		}
	default:
		from, to := b.places[2*c.repeats], b.places[2*c.repeats+1]
		if from < 0 || pos+to-from > len(b.text) {
			return -1, nil
		}
		was, is := b.text[from:to], b.text[pos:pos+to-from]
		if pos += len(is); !bytes.Equal(was, is) && (!b.x.folds || !bytes.EqualFold(was, is)) {
			pos = -1
		}
		return pos, b.meter.Charge(len(is))
	}
	return pos, nil
}

// look tells whether the expression of a condition begins, or ends, at a place.
func (b *backtracker) look(c condition, pos int) (bool, error) {
	inner := backtracker{x: c.around, meter: b.meter, text: b.text, end: -1, first: true, room: b.room - len(b.seen) - len(b.ways)/4}
	earliest := pos
	if c.behind {
		inner.end, earliest = pos, max(0, pos-c.around.bytesMax)
	}
	for start := pos; start >= earliest; start-- {
		if start == len(b.text) || utf8.RuneStart(b.text[start]) {
			match, err := inner.from(start)
			if err = cmp.Or(err, b.meter.Charge(choiceWork+len(inner.places))); match != nil || err != nil {
				return true, err
			}
		}
	}
	return false, nil
}

// unbounded tells whether matches may have any length.
func unbounded(re *syntax.Regexp) bool {
	return re.Op == syntax.OpStar || re.Op == syntax.OpPlus || re.Op == syntax.OpRepeat && re.Max < 0 || slices.ContainsFunc(re.Sub, unbounded)
}

// lookaround translates such a constraint, whose opening has n bytes.
func (t *translator) lookaround(n int) error {
	inner := translator{in: t.in[n:], flags: t.flags, within: t.within + 1, size: t.size}
	if inner.within > boundMax {
		return invalidRegexp("regular expression is too complex")
	}
	if err := inner.run(); err != nil {
		return err
	}
	x, err := inner.compile()
	if err != nil {
		return err
	}
	t.groups, t.size = append(t.groups, condition{around: x, behind: n == 4, negate: t.in[n-1] == '!'}), x.size
	t.in = inner.in
	t.mark("()", 1)
	return nil
}

// backReference translates \1 and its kin. It returns false for digits that are a character in octal.
func (t *translator) backReference() (bool, error) {
	n := len(t.in) - len(strings.TrimLeft(t.in[1:], "0123456789"))
	number, _ := strconv.Atoi(t.in[1:n])
	for i, c := range t.groups {
		if c != (condition{}) {
			continue
		}
		if number--; number == 0 && !slices.Contains(t.opened, i+1) {
			t.groups = append(t.groups, condition{repeats: i + 1})
			t.emit("()", n, false)
			return true, nil
		}
	}
	if n > 2 && number > 0 {
		return false, nil
	}
	return true, invalidRegexp("invalid backreference number")
}
