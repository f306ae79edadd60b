package xpath

import (
	"math"
	"slices"
	"strings"
	"unicode/utf8"
)

// function is one of XPath's library, with how many arguments it takes.
type function struct {
	least, most int
	run         func(c *context, a []Value) Value
}

var functions = map[string]function{
	"last":          {0, 0, func(c *context, _ []Value) Value { return Number(c.size) }},
	"position":      {0, 0, func(c *context, _ []Value) Value { return Number(c.position) }},
	"count":         {1, 1, func(_ *context, a []Value) Value { return Number(len(nodesOf(a[0]))) }},
	"name":          ofNode((*Node).fullName),
	"local-name":    ofNode(func(n *Node) string { return n.name }),
	"namespace-uri": ofNode(func(n *Node) string { return n.uri }),

	"string":           {0, 1, func(c *context, a []Value) Value { return String(c.string(a[0])) }},
	"string-length":    {0, 1, func(c *context, a []Value) Value { return Number(utf8.RuneCountInString(c.string(a[0]))) }},
	"concat":           {2, termsMax, concat},
	"substring":        {2, 3, substring},
	"translate":        {3, 3, translate},
	"starts-with":      ofTexts(func(s, t string) Value { return Boolean(strings.HasPrefix(s, t)) }),
	"contains":         ofTexts(func(s, t string) Value { return Boolean(strings.Contains(s, t)) }),
	"substring-before": ofTexts(func(s, t string) Value { return String(s[:max(0, strings.Index(s, t))]) }),
	"substring-after": ofTexts(func(s, t string) Value {
		_, after, _ := strings.Cut(s, t)
		return String(after)
	}),
	"normalize-space": {0, 1, func(c *context, a []Value) Value {
		return String(strings.Join(strings.FieldsFunc(c.string(a[0]), func(r rune) bool { return strings.ContainsRune(blanks, r) }), " "))
	}},

	"boolean": {1, 1, func(_ *context, a []Value) Value { return Boolean(boolean(a[0])) }},
	"not":     {1, 1, func(_ *context, a []Value) Value { return Boolean(!boolean(a[0])) }},
	"true":    {0, 0, func(*context, []Value) Value { return Boolean(true) }},
	"false":   {0, 0, func(*context, []Value) Value { return Boolean(false) }},
	"lang":    {1, 1, lang},

	"number":  {0, 1, func(c *context, a []Value) Value { return Number(c.number(a[0])) }},
	"floor":   ofNumber(math.Floor),
	"ceiling": ofNumber(math.Ceil),
	"round":   ofNumber(round),
	"sum": {1, 1, func(c *context, a []Value) Value {
		sum := 0.0
		for _, v := range c.atoms(nodesOf(a[0])) {
			sum += c.number(v)
		}
		return Number(sum)
	}},
}

// ofNode makes a function of the first of some nodes.
func ofNode(f func(*Node) string) function {
	return function{0, 1, func(_ *context, a []Value) Value {
		if nodes := nodesOf(a[0]); len(nodes) > 0 {
			return String(f(nodes[0]))
		}
		return String("")
	}}
}

func ofTexts(f func(s, t string) Value) function {
	return function{2, 2, func(c *context, a []Value) Value { return f(c.string(a[0]), c.string(a[1])) }}
}

func ofNumber(f func(float64) float64) function {
	return function{1, 1, func(c *context, a []Value) Value { return Number(f(c.number(a[0]))) }}
}

// round takes halves upward.
func round(f float64) float64 {
	whole := math.Floor(f)
	if f-whole >= 0.5 {
		whole++
	}
	return math.Copysign(whole, f)
}

func concat(c *context, a []Value) Value {
	var all []byte
	for _, v := range a {
		s := c.string(v)
		if err := c.meter.Extend(len(all), len(s)); err != nil {
			panic(failure{err})
		}
		all = append(all, s...)
	}
	return String(all)
}

func substring(c *context, a []Value) Value {
	first, end := round(c.number(a[1])), math.Inf(1)
	if len(a) > 2 {
		end = first + round(c.number(a[2]))
	}
	var part []rune
	for i, r := range []rune(c.string(a[0])) {
		if position := float64(i + 1); position >= first && position < end {
			part = append(part, r)
		}
	}
	return String(part)
}

func translate(c *context, a []Value) Value {
	from, to := []rune(c.string(a[1])), []rune(c.string(a[2]))
	return String(strings.Map(func(r rune) rune {
		c.charge(1 + len(from)/stepWork)
		switch at := slices.Index(from, r); {
		case at < 0:
			return r
		case at < len(to):
			return to[at]
		}
		return -1
	}, c.string(a[0])))
}

func lang(c *context, a []Value) Value {
	for n := c.node; n != nil; n = n.parent {
		for _, attribute := range n.attributes {
			if attribute.fullName() == "xml:lang" {
				return Boolean(strings.HasPrefix(strings.ToLower(attribute.text)+"-", strings.ToLower(c.string(a[0]))+"-"))
			}
		}
	}
	return Boolean(false)
}
