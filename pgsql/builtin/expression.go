package builtin

import (
	"bytes"
	"math"
	"regexp"
	"regexp/syntax"
	"strings"
	"unicode/utf8"

	"polyreme/pgsql/types"
)

const (
	// regexpSizeMax bounds the instructions of an expression: bounds within bounds
	// multiply them.
	regexpSizeMax = 1 << 16
	// regexpMemoryMax bounds the places of groups that a search keeps, one set for each
	// instruction.
	regexpMemoryMax = 1 << 22
	// plainWorkMax is the most work that a search does without charging it as it goes.
	plainWorkMax = 1 << 22
)

// expression is a compiled regular expression. Short texts are searched by Go's regexp
// package, which cannot be stopped; long ones, and those in which what is before the
// start of the search matters, by a matcher with the same program.
type expression struct {
	re       *regexp.Regexp
	program  *syntax.Prog
	longest  bool        // leftmost-longest, else leftmost-first
	context  bool        // what is before a position can decide whether it matches there
	anchored bool        // it matches only at the start of the text
	prefix   []byte      // of every match
	parts    *dissection // nil where the places that the program finds are right

	groups   []condition // of the program; nil where all are the pattern's
	folds    bool        // case does not matter
	size     int         // its instructions, with those of conditions
	bytesMax int         // that a match may have
}

func newExpression(source string, longest bool) (*expression, error) {
	parsed, err := syntax.Parse(source, syntax.Perl)
	if err != nil {
		return nil, invalidRegexp("%s", strings.TrimPrefix(err.Error(), "error parsing regexp: "))
	}
	size := regexpSize(parsed)
	if size > regexpSizeMax || size*(parsed.MaxCap()+1) > regexpMemoryMax {
		return nil, invalidRegexp("regular expression is too complex")
	}
	program, err := syntax.Compile(parsed.Simplify())
	if err != nil {
		return nil, invalidRegexp("%v", err)
	}
	x := &expression{program: program, longest: longest, size: len(program.Inst), bytesMax: size * utf8.UTFMax}
	if unbounded(parsed) {
		x.bytesMax = math.MaxInt32
	}
	if x.re, err = regexp.Compile(source); err != nil {
		return nil, invalidRegexp("%v", err)
	}
	if longest {
		x.re.Longest()
	}
	for i := range program.Inst {
		const before = syntax.EmptyBeginLine | syntax.EmptyBeginText | syntax.EmptyWordBoundary | syntax.EmptyNoWordBoundary
		inst := &program.Inst[i]
		x.context = x.context || inst.Op == syntax.InstEmptyWidth && syntax.EmptyOp(inst.Arg)&before != 0
	}
	prefix, _ := x.re.LiteralPrefix()
	x.prefix = []byte(prefix)
	x.anchored = program.StartCond()&syntax.EmptyBeginText != 0
	return x, nil
}

// regexpSize estimates how many instructions an expression has, with its bounds
// written out. It stops counting beyond regexpSizeMax.
func regexpSize(re *syntax.Regexp) int {
	size := 1
	if re.Op == syntax.OpLiteral {
		size = len(re.Rune)
	}
	for _, sub := range re.Sub {
		if size += regexpSize(sub); size > regexpSizeMax {
			return size
		}
	}
	if re.Op == syntax.OpRepeat {
		size *= max(re.Min, re.Max, 1)
	}
	return size
}

// search looks for the expression in a text, again and again from where it was found.
type search struct {
	env  *Env
	x    *expression
	text []byte
	at   int  // where the next match may begin
	over bool // the last match was at the end
	m    *matcher
}

func (e *Env) search(x *expression, text []byte) search { return search{env: e, x: x, text: text} }

// matches tells whether the expression is in the text.
func (e *Env) matches(x *expression, text []byte) (bool, error) {
	if work := len(text) * len(x.program.Inst); work <= plainWorkMax && x.groups == nil {
		return x.re.Match(text), e.meter.Charge(work)
	}
	s := e.search(x, text)
	m, err := s.find()
	return m != nil, err
}

// next returns the places of the next match and of its groups, nil where there is none.
// As in PostgreSQL it may be empty and right behind the last one.
func (s *search) next() (match []int, err error) {
	if s.over {
		return nil, nil
	}
	if match, err = s.find(); match != nil && err == nil && s.x.parts != nil {
		err = s.dissect(match)
	}
	if match == nil || err != nil {
		s.over = true
		return nil, err
	}
	s.at = match[1]
	if match[0] == match[1] {
		s.over = s.at == len(s.text)
		s.at += runeOffset(s.text[s.at:], 1)
	}
	return match, nil
}

func (s *search) find() ([]int, error) {
	if s.x.groups != nil {
		return backtrack(s.x, s.env.meter, s.text, s.at)
	}
	work := (len(s.text) - s.at + 1) * len(s.x.program.Inst)
	if s.m == nil && work <= plainWorkMax && (s.at == 0 || !s.x.context) {
		match := s.x.re.FindSubmatchIndex(s.text[s.at:])
		for i := range match {
			if match[i] >= 0 {
				match[i] += s.at
			}
		}
		if match != nil {
			work = (match[1] - s.at + 1) * len(s.x.program.Inst)
		}
		return match, s.env.meter.Charge(work)
	}
	if s.m == nil {
		s.m = newMatcher(s.x, s.env.meter)
	}
	return s.m.find(s.text, s.at)
}

// matcher runs the program of an expression over a text: all its threads side by side,
// those of higher priority first (Pike; see R. Cox, Regular Expression Matching: the
// Virtual Machine Approach). It charges each step.
type matcher struct {
	x         *expression
	meter     *types.Meter
	groups    int // places of a thread
	now, next threads
	places    []int // of the thread that is being followed
	match     []int
	work      int
}

// threads are the instructions that wait for the next character, in order of priority,
// each with the places where its groups began and ended.
type threads struct {
	list   []uint32
	places []int
	seen   []uint32 // by instruction: the round in which it was reached last
	round  uint32
}

func newMatcher(x *expression, meter *types.Meter) *matcher {
	n := 2 * (x.re.NumSubexp() + 1)
	m := &matcher{x: x, meter: meter, groups: n, places: make([]int, n), match: make([]int, n)}
	m.now.seen, m.next.seen = make([]uint32, len(x.program.Inst)), make([]uint32, len(x.program.Inst))
	return m
}

func (t *threads) clear() {
	t.list, t.places = t.list[:0], t.places[:0]
	t.round++
}

// find returns the first match that begins at a place or behind it.
func (m *matcher) find(text []byte, at int) ([]int, error) {
	m.now.clear()
	matched := false
	before := rune(-1)
	if at > 0 {
		before = lastRune(text[:at])
	}
	for pos := at; ; {
		if len(m.now.list) == 0 && !matched && len(m.x.prefix) > 0 {
			skip := bytes.Index(text[pos:], m.x.prefix)
			if skip < 0 {
				return nil, m.meter.Charge(len(text) - pos)
			}
			if skip > 0 {
				pos, m.work = pos+skip, m.work+skip
				before = lastRune(text[:pos])
			}
		}
		c, size := nextRune(text[pos:])
		if !matched && (pos == 0 || !m.x.anchored) {
			for i := range m.places {
				m.places[i] = -1
			}
			m.places[0] = pos
			m.follow(&m.now, uint32(m.x.program.Start), pos, syntax.EmptyOpContext(before, c))
		}
		if len(m.now.list) == 0 && (matched || m.x.anchored) {
			break
		}
		after, _ := nextRune(text[pos+size:])
		m.next.clear()
		matched = m.step(c, pos, pos+size, syntax.EmptyOpContext(c, after), matched)
		if err := m.meter.Charge(m.work); err != nil {
			return nil, err
		}
		m.work = 0
		m.now, m.next = m.next, m.now
		if size == 0 {
			break
		}
		before, pos = c, pos+size
	}
	if !matched {
		return nil, nil
	}
	return append([]int(nil), m.match...), nil
}

// step moves all threads over the character c, which is at pos; -1 is the end.
func (m *matcher) step(c rune, pos, next int, context syntax.EmptyOp, matched bool) bool {
	for i, pc := range m.now.list {
		places := m.now.places[i*m.groups : (i+1)*m.groups]
		if m.x.longest && matched && m.match[0] < places[0] {
			continue // what began further left wins
		}
		inst := &m.x.program.Inst[pc]
		m.work += threadWork
		if inst.Op != syntax.InstMatch {
			if c >= 0 && inst.MatchRune(c) {
				copy(m.places, places)
				m.follow(&m.next, inst.Out, next, context)
			}
			continue
		}
		if !m.x.longest || !matched || m.match[1] < pos {
			copy(m.match, places)
			m.match[1] = pos
		}
		matched = true
		if !m.x.longest {
			break // the others have a lower priority
		}
	}
	return matched
}

// threadWork is what a step of a thread costs in the units of the meter.
const threadWork = 16

// follow adds to t what can be reached from an instruction without reading.
func (m *matcher) follow(t *threads, pc uint32, pos int, context syntax.EmptyOp) {
	for t.seen[pc] != t.round {
		t.seen[pc] = t.round
		m.work += threadWork
		inst := &m.x.program.Inst[pc]
		switch inst.Op {
		case syntax.InstFail:
			return
		case syntax.InstAlt, syntax.InstAltMatch:
			m.follow(t, inst.Out, pos, context)
			pc = inst.Arg
		case syntax.InstEmptyWidth:
			if syntax.EmptyOp(inst.Arg)&^context != 0 {
				return
			}
			pc = inst.Out
		case syntax.InstNop:
			pc = inst.Out
		case syntax.InstCapture:
			if int(inst.Arg) < 2 { // the match as a whole
				pc = inst.Out
				continue
			}
			old := m.places[inst.Arg]
			m.places[inst.Arg] = pos
			m.follow(t, inst.Out, pos, context)
			m.places[inst.Arg] = old
			return
		default:
			t.list = append(t.list, pc)
			t.places = append(t.places, m.places...)
			return
		}
	}
}

// nextRune returns the first character and its size, -1 and 0 at the end.
func nextRune(s []byte) (rune, int) {
	if len(s) == 0 {
		return -1, 0
	}
	return utf8.DecodeRune(s)
}

func lastRune(s []byte) rune {
	c, _ := utf8.DecodeLastRune(s)
	return c
}
