package builtin

import (
	"cmp"
	"fmt"
	"strings"
)

// The parts of a regular expression, with their preferences
//
// Where a text can match in several ways, RE2 takes the first alternative that fits. PostgreSQL gives the whole expression, and then each part from
// left to right, the longest or the shortest match that is possible (manual, 9.7.3.5). This file finds these parts, and regexpdissect.go their places.

// traits are what decides about a part.
type traits uint8

const (
	prefersLonger traits = 1 << iota
	prefersShorter
	mixesPreferences
	captures

	preferences = prefersLonger | prefersShorter
)

// then returns the traits of two parts in a row. The first preference counts.
func (a traits) then(b traits) traits {
	both := (a|b)&^preferences | cmp.Or(a&preferences, b&preferences)
	if (a|b)&preferences == preferences {
		both |= mixesPreferences
	}
	return both
}

type partKind uint8

const (
	plainPart    partKind = iota // Nothing within it has to be found.
	groupPart                    // It captures its one inner part.
	sequencePart                 // Its inner parts follow each other.
	choicePart                   // The first inner part that matches counts.
	loopPart                     // Its one inner part comes any number of times up to a limit, or not at all.
)

// part is a piece of an expression.
type part struct {
	kind   partKind
	traits traits
	inner  []*part
	// number is that of a group, or the limit of a loop.
	number int
	// source is the part in RE2's syntax. So many groups of the whole program come before it.
	source string
	before int
	// programs read it forwards and backwards. Each is compiled at its first use.
	programs [2]*automaton
}

const noLimit = -1

// partParser reads the tokens that a translator has written.
type partParser struct {
	tokens []string
	// groups counts those of the program, and captured those of the pattern.
	groups, captured int
	// lazy tells that a quantifier is not greedy, and branches that the pattern has alternatives or a quantified group.
	lazy, branches bool
}

func (p *partParser) next() string {
	if len(p.tokens) == 0 {
		return ")"
	}
	return p.tokens[0]
}

func (p *partParser) take() (token string) {
	token, p.tokens = p.tokens[0], p.tokens[1:]
	return token
}

func (p *partParser) alternatives() *part {
	first := p.branch()
	if p.next() != "|" {
		return first
	}
	all, sources := &part{kind: choicePart, traits: prefersLonger.then(first.traits), inner: []*part{first}, before: first.before}, []string{first.source}
	for p.branches = true; p.next() == "|"; {
		p.take()
		b := p.branch()
		all.inner, all.traits, sources = append(all.inner, b), all.traits.then(b.traits), append(sources, b.source)
	}
	all.source = "(?:" + strings.Join(sources, "|") + ")"
	return all
}

// branch reads a sequence. As in PostgreSQL, neighbours without groups count as one part unless their preferences differ.
func (p *partParser) branch() *part {
	all, open := &part{kind: sequencePart, before: p.groups}, (*part)(nil)
	var source strings.Builder
	for begin := 0; p.next() != "|" && p.next() != ")"; {
		item := p.quantified(p.atom())
		if all.traits = all.traits.then(item.traits); open == nil {
			begin = source.Len()
		}
		source.WriteString(item.source)
		switch joined := cmp.Or(open, item).traits.then(item.traits); {
		case joined&(mixesPreferences|captures) != 0:
			all.inner, open = append(all.inner, item), nil
		case open == nil:
			open = &part{traits: joined, source: item.source, before: item.before}
			all.inner = append(all.inner, open)
		default:
			open.traits, open.source = joined, source.String()[begin:]
		}
	}
	all.source = "(?:" + source.String() + ")"
	return all
}

func (p *partParser) atom() *part {
	atom := &part{source: p.take(), before: p.groups}
	switch atom.source {
	case "()": // a condition
		p.groups++
	case "(?:":
		atom = p.alternatives()
		p.take()
	case "(":
		p.groups, p.captured = p.groups+1, p.captured+1
		atom.kind, atom.number = groupPart, p.captured
		inner := p.alternatives()
		atom.inner, atom.traits, atom.source = []*part{inner}, inner.traits|captures, "("+inner.source+p.take()
	}
	return atom
}

// quantified reads the quantifier of an atom, if it has one.
func (p *partParser) quantified(atom *part) *part {
	if !strings.Contains("*+?{", p.next()[:1]) {
		return atom
	}
	quantifier := p.take()
	least, most, preference := readQuantifier(quantifier)
	p.lazy, p.branches = p.lazy || len(quantifier) > 1 && strings.HasSuffix(quantifier, "?"), p.branches || atom.kind != plainPart
	all := &part{kind: loopPart, traits: preference.then(atom.traits), inner: []*part{atom}, number: most, source: atom.source + quantifier, before: atom.before}
	if most == 0 {
		all.traits = 0
	} else if least > 0 { // The groups are those of the last round, which gets what the earlier ones leave.
		bound := fmt.Sprintf("{%d,%d}", least-1, most-1)
		if most == noLimit {
			bound = fmt.Sprintf("{%d,}", least-1)
		}
		all.kind, all.inner = sequencePart, []*part{{traits: all.traits & preferences, source: atom.source + bound, before: atom.before}, atom}
	}
	return all
}

// readQuantifier reads one that is valid. {m} has no preference.
func readQuantifier(q string) (least, most int, preference traits) {
	if preference = prefersLonger; len(q) > 1 && strings.HasSuffix(q, "?") {
		preference = prefersShorter
	}
	switch q[0] {
	case '*':
		return 0, noLimit, preference
	case '+':
		return 1, noLimit, preference
	case '?':
		return 0, 1, preference
	}
	low, high, ranged := strings.Cut(strings.Trim(q, "{}?"), ",")
	least, _ = boundNumber(low)
	if !ranged {
		return least, least, 0
	} else if most, limited := boundNumber(high); limited {
		return least, most, preference
	}
	return least, noLimit, preference
}
