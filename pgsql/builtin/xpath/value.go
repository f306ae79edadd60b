package xpath

import (
	"math"
	"regexp"
	"strconv"
	"strings"
)

// Value is Nodes, a String, a Number or a Boolean.
type Value interface{ value() }

// The types of values.
type (
	Nodes   []*Node // in the order of their document, each once
	String  string
	Number  float64
	Boolean bool
)

func (Nodes) value()   {}
func (String) value()  {}
func (Number) value()  {}
func (Boolean) value() {}

const blanks = " \t\r\n"

// textOf is the string-value of a node.
func (c *context) textOf(n *Node) string {
	text := []byte(n.text)
	n.walk(func(below *Node) {
		if c.charge(1); below.kind == textNode || below.kind == cdataNode {
			text = append(text, below.text...)
		}
	})
	c.charge(len(text))
	return string(text)
}

func (c *context) string(v Value) string {
	switch v := v.(type) {
	case Nodes:
		if len(v) > 0 {
			return c.textOf(v[0])
		}
	case String:
		return string(v)
	case Number:
		return numberText(float64(v))
	case Boolean:
		return strconv.FormatBool(bool(v))
	}
	return ""
}

// numberText has 15 digits at most, and an exponent where libxml2 writes one.
func numberText(f float64) string {
	switch size := math.Abs(f); {
	case math.IsNaN(f):
		return "NaN"
	case math.IsInf(f, 0):
		return strings.TrimPrefix(strconv.FormatFloat(f, 'f', 0, 64), "+") + "inity"
	case size < math.MaxInt32 && f == math.Trunc(f):
		return strconv.Itoa(int(f))
	case size > 1e9 || size < 1e-5:
		digits, exponent, _ := strings.Cut(strconv.FormatFloat(f, 'e', 14, 64), "e")
		return strings.TrimSuffix(strings.TrimRight(digits, "0"), ".") + "e" + exponent
	}
	rounded, _ := strconv.ParseFloat(strconv.FormatFloat(f, 'e', 14, 64), 64)
	return strconv.FormatFloat(rounded, 'f', -1, 64)
}

const numberPattern = `(?:\d+\.?\d*|\.\d+)(?:[eE][-+]?\d+)?`

var signedNumber = regexp.MustCompile(`^-?` + numberPattern + `$`)

func (c *context) number(v Value) float64 {
	switch v := v.(type) {
	case Number:
		return float64(v)
	case Boolean:
		if v {
			return 1
		}
		return 0
	}
	text := strings.Trim(c.string(v), blanks)
	if !signedNumber.MatchString(text) {
		return math.NaN()
	}
	f, _ := strconv.ParseFloat(text, 64) // one that is too large is infinite
	return f
}

func boolean(v Value) bool {
	switch v := v.(type) {
	case Nodes:
		return len(v) > 0
	case String:
		return v != ""
	case Number:
		return v != 0 && !math.IsNaN(float64(v))
	}
	return bool(v.(Boolean))
}

// compare tells whether a comparison holds; of nodes, for any of them.
func (c *context) compare(op string, x, y Value) bool {
	_, xBoolean := x.(Boolean)
	_, yBoolean := y.(Boolean)
	equality := op == "=" || op == "!="
	if xBoolean || yBoolean {
		if _, is := x.(Nodes); is || equality {
			x = Boolean(boolean(x))
		}
		if _, is := y.(Nodes); is || equality {
			y = Boolean(boolean(y))
		}
	}
	for _, a := range c.atoms(x) {
		for _, b := range c.atoms(y) {
			if c.charge(1); c.holds(op, equality, a, b) {
				return true
			}
		}
	}
	return false
}

// atoms are the texts of nodes, or another value itself.
func (c *context) atoms(v Value) (all []Value) {
	nodes, ok := v.(Nodes)
	if !ok {
		return []Value{v}
	}
	for _, n := range nodes {
		all = append(all, String(c.textOf(n)))
	}
	return all
}

func (c *context) holds(op string, equality bool, x, y Value) bool {
	s, xString := x.(String)
	t, yString := y.(String)
	if equality && xString && yString {
		return s == t == (op == "=")
	}
	switch a, b := c.number(x), c.number(y); op {
	case "=":
		return a == b
	case "!=":
		return a != b
	case "<":
		return a < b
	case "<=":
		return a <= b
	case ">":
		return a > b
	default:
		return a >= b
	}
}
