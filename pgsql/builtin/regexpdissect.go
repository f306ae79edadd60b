package builtin

import (
	"cmp"
	"regexp/syntax"
	"slices"
	"unicode/utf8"

	"polyreme/pgwire/pgerr"
)

// dissection gives the parts of an expression their places in a match (regexpparts.go).
type dissection struct {
	// options are the flags of RE2 for all parts.
	options string
	whole   *part
	// lazy tells that RE2 may also end the whole match elsewhere.
	lazy bool
}

// nestingMax bounds the parentheses around a part.
const nestingMax = 1000

// dissection returns that of the translated expression, or nil where RE2 finds the same places. It does so if all quantifiers are greedy and
// repeat single characters. An expression with back references keeps RE2's order in any case.
func (t *translator) dissection(options string) *dissection {
	if t.flags.firstFits || t.within > 0 || t.deepest > nestingMax || slices.ContainsFunc(t.groups, func(c condition) bool { return c.repeats > 0 }) {
		return nil
	}
	p := partParser{tokens: t.tokens}
	whole := p.alternatives()
	if !p.lazy && (!p.branches || p.captured == 0) {
		return nil
	}
	return &dissection{options, whole, p.lazy}
}

// dissector works on one match. After an error it finds nothing more.
type dissector struct {
	*search
	match []int
	// used is the memory of its sets.
	used int
	err  error
}

// dissect corrects a match, of which only the beginning is sure.
func (s *search) dissect(match []int) error {
	d, whole := dissector{search: s, match: match}, s.x.parts.whole
	for i := 2; i < len(match); i++ {
		match[i] = -1
	}
	if s.x.parts.lazy {
		match[1] = d.endOf(whole, match[0], len(s.text), func(int) bool { return true })
	}
	d.place(whole, match[0], match[1])
	return d.err
}

// place finds the groups in a part that matches the text between two places.
func (d *dissector) place(p *part, from, to int) {
	if p.traits&captures == 0 || d.err != nil {
		return
	}
	switch p.kind {
	case groupPart:
		d.match[2*p.number], d.match[2*p.number+1] = from, to
		d.place(p.inner[0], from, to)
	case choicePart:
		if at := slices.IndexFunc(p.inner, func(p *part) bool { return d.spans(p, from, to) }); at >= 0 {
			d.place(p.inner[at], from, to)
		}
	case sequencePart:
		d.placeSequence(p.inner, from, to)
	case loopPart:
		d.placeLoop(p, from, to)
	}
}

func (d *dissector) placeSequence(parts []*part, from, to int) {
	last := len(parts) - 1
	ends := make([]placeSet, len(parts)) // at which each part leaves a match for the later ones
	ends[last] = d.placeSet(from, to).with(to)
	for i := last; i > 0 && d.err == nil; i-- {
		ends[i-1] = d.beginnings(parts[i], ends[i], to)
	}
	for i := 0; i < last && d.err == nil; i++ {
		end := d.endOf(parts[i], from, to, ends[i].has)
		d.place(parts[i], from, end)
		from = end
	}
	d.place(parts[last], from, to)
}

// placeLoop finds the last round. No round is empty, unless the whole loop is.
func (d *dissector) placeLoop(loop *part, from, to int) {
	body := loop.inner[0]
	if from == to && (body.traits&prefersShorter != 0 || !d.spans(body, from, to)) {
		return
	}
	ends := []placeSet{d.placeSet(from, to).with(to)} // at which a round may end if so many more may follow
	if loop.number == noLimit {
		ends[0] = d.beginnings(loop, ends[0], to)
	}
	for len(ends) < loop.number && d.err == nil {
		ends = append(ends, d.beginnings(body, ends[len(ends)-1], to).with(to))
	}
	for left := len(ends) - 1; from < to && d.err == nil; left = max(left-1, 0) {
		end := d.endOf(body, from, to, func(end int) bool { return end > from && ends[left].has(end) })
		if end == to {
			break
		}
		from = end
	}
	d.place(body, from, to)
}

// endOf returns the preferred one among the ends that a part can have from a place on, and that fit. One of them does.
func (d *dissector) endOf(p *part, from, to int, fits func(end int) bool) int {
	best := to
	d.run(p, from, to, nil, func(end int) (more bool) {
		if !fits(end) {
			return true
		}
		best = end
		return p.traits&prefersShorter == 0
	})
	return best
}

// spans tells whether a part matches just the text between two places.
func (d *dissector) spans(p *part, from, to int) (matches bool) {
	d.run(p, from, to, nil, func(end int) bool {
		matches = end == to
		return true
	})
	return matches
}

// beginnings returns the places from which a part can reach one of some ends.
func (d *dissector) beginnings(p *part, ends placeSet, to int) placeSet {
	found := d.placeSet(ends.first, to)
	d.run(p, to, ends.first, &ends, func(beginning int) bool {
		found.with(beginning)
		return true
	})
	return found
}

// placeSet has places in the text.
type placeSet struct {
	first int
	bits  []byte
}

// placeBytesMax bounds the memory of all sets for one match.
const placeBytesMax = 256 << 20

func (d *dissector) placeSet(first, last int) placeSet {
	bytes := (last-first)/8 + 1
	if d.used += bytes; d.used > placeBytesMax {
		d.err = pgerr.New(pgerr.ProgramLimitExceeded, "text is too long for this regular expression").WithHint("Write (?:…) for the groups that you do not need.")
	}
	return placeSet{first, make([]byte, bytes)}
}

func (s placeSet) has(at int) bool { return s.bits[(at-s.first)/8]>>((at-s.first)%8)&1 != 0 }

func (s placeSet) with(at int) placeSet {
	s.bits[(at-s.first)/8] |= 1 << ((at - s.first) % 8)
	return s
}

// automaton runs the program of a part without its groups.
type automaton struct {
	*syntax.Prog
	// pending are the instructions that are reached at the present place, and reading those of them that take a character.
	pending, reading []uint32
	// seen has the last step in which each instruction was reached.
	seen []uint64
	step uint64
}

// automatonOf returns nil after an error.
func (d *dissector) automatonOf(p *part, backwards bool) *automaton {
	a := &p.programs[0]
	if backwards {
		a = &p.programs[1]
	}
	if *a == nil && d.err == nil {
		*a, d.err = newAutomaton(d.x.parts.options+p.source, backwards)
	}
	return *a
}

func newAutomaton(source string, backwards bool) (*automaton, error) {
	tree, err := syntax.Parse(source, syntax.Perl)
	if err != nil {
		return nil, invalidRegexp("regular expression is too complex")
	}
	if backwards {
		reverseRegexp(tree)
	}
	program, err := syntax.Compile(tree.Simplify())
	if err != nil {
		return nil, invalidRegexp("%v", err)
	}
	return &automaton{Prog: program, seen: make([]uint64, len(program.Inst))}, nil
}

func reverseRegexp(re *syntax.Regexp) {
	if slices.Reverse(re.Sub); re.Op == syntax.OpLiteral {
		slices.Reverse(re.Rune)
	}
	for _, sub := range re.Sub {
		reverseRegexp(sub)
	}
}

// run reads the text from one place up to another, and tells found of each place at which the part has matched. With ends it reads backwards,
// and begins anew at each of these.
func (d *dissector) run(p *part, from, to int, ends *placeSet, found func(at int) (more bool)) {
	a := d.automatonOf(p, ends != nil)
	if a == nil {
		return
	}
	a.pending = a.pending[:0]
	for at := from; d.err == nil; {
		if ends == nil && at == from || ends != nil && ends.has(at) {
			a.pending = append(a.pending, uint32(a.Start))
		}
		if d.follow(a, p, at) && !found(at) || at == to || ends == nil && len(a.reading) == 0 {
			return
		}
		var c rune
		var size int
		if ends == nil {
			c, size = utf8.DecodeRune(d.text[at:to])
			at += size
		} else {
			c, size = utf8.DecodeLastRune(d.text[to:at])
			at -= size
		}
		for _, pc := range a.reading {
			if a.Inst[pc].MatchRune(c) {
				a.pending = append(a.pending, a.Inst[pc].Out)
			}
		}
	}
}

// follow goes on from the pending instructions as far as it can without reading, and tells whether the part matches at a place.
func (d *dissector) follow(a *automaton, p *part, at int) (matches bool) {
	work := 1
	for a.step, a.reading = a.step+1, a.reading[:0]; len(a.pending) > 0; work += threadWork {
		pc := a.pending[len(a.pending)-1]
		if a.pending = a.pending[:len(a.pending)-1]; a.seen[pc] == a.step {
			continue
		}
		a.seen[pc] = a.step
		switch inst := &a.Inst[pc]; inst.Op {
		case syntax.InstFail:
		case syntax.InstMatch:
			matches = true
		case syntax.InstAlt, syntax.InstAltMatch:
			a.pending = append(a.pending, inst.Out, inst.Arg)
		case syntax.InstNop, syntax.InstCapture, syntax.InstEmptyWidth:
			if d.holds(inst, p, at) {
				a.pending = append(a.pending, inst.Out)
			}
		default:
			a.reading = append(a.reading, pc)
		}
	}
	if err := d.env.meter.Charge(work); err != nil {
		d.err = err
	}
	return matches
}

// holds tells whether an instruction that reads no character lets the match go on at a place.
func (d *dissector) holds(inst *syntax.Inst, p *part, at int) bool {
	if inst.Op == syntax.InstEmptyWidth {
		before := rune(-1)
		if at > 0 {
			before = lastRune(d.text[:at])
		}
		after, _ := nextRune(d.text[at:])
		return inst.MatchEmptyWidth(before, after)
	}
	if inst.Op != syntax.InstCapture || d.x.groups == nil || inst.Arg%2 == 1 {
		return true
	}
	c := d.x.groups[p.before+int(inst.Arg)/2-1]
	if c.around == nil {
		return true
	}
	found, err := (&backtracker{meter: d.env.meter, text: d.text, room: choicesMax}).look(c, at)
	d.err = cmp.Or(d.err, err)
	return found != c.negate
}
