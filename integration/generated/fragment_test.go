package generated

import (
	"slices"
	"strconv"
	"strings"
)

// fragment is a piece of a statement: a text, a parameter, or other fragments. One that stands in several
// places is the same in all of them, also after shrinking.
type fragment struct {
	text      string
	parts     []*fragment
	parameter bool  // text is its value
	kind      *kind // of an expression that any other of its kind may replace; else nil
	optional  bool
}

func text(s string) *fragment { return &fragment{text: s} }

// sql puts fragments in the places of ~ in a text.
func sql(format string, parts ...*fragment) *fragment {
	f := &fragment{}
	for i, piece := range strings.Split(format, "~") {
		if i > 0 {
			f.parts = append(f.parts, parts[i-1])
		}
		f.parts = append(f.parts, text(piece))
	}
	return f
}

// optional is sql for what a statement can do without.
func optional(format string, parts ...*fragment) *fragment {
	f := sql(format, parts...)
	f.optional = true
	return f
}

// list joins fragments by commas.
func list(items []*fragment) *fragment {
	return sql(strings.TrimPrefix(strings.Repeat(", ~", len(items)), ", "), items...)
}

// looseList is a list of which one item is enough.
func looseList(items []*fragment) *fragment {
	f := sql("~", items[0])
	for _, item := range items[1:] {
		f.parts = append(f.parts, optional(", ~", item))
	}
	return f
}

func literal(value string) string { return "'" + strings.ReplaceAll(value, "'", "''") + "'" }

// render returns the text of a statement and the values of its parameters.
func (f *fragment) render() (statement string, values []string) {
	return f.renderWith(func(constant string) string { return constant })
}

func (f *fragment) renderWith(spell func(constant string) string) (statement string, values []string) {
	var b strings.Builder
	var parameters []*fragment
	f.walk(func(g *fragment) {
		if g.kind != nil && g.parts == nil {
			b.WriteString(spell(g.text))
			return
		}
		if !g.parameter {
			b.WriteString(g.text)
			return
		}
		if !slices.Contains(parameters, g) {
			parameters, values = append(parameters, g), append(values, g.text)
		}
		b.WriteString("$" + strconv.Itoa(slices.Index(parameters, g)+1))
	})
	return b.String(), values
}

// unfolded is the text with each constant in a sub-query. PostgreSQL then computes 1/a in 1/a + NULL, and in 1/a > 0 AND false.
func (f *fragment) unfolded() string {
	statement, _ := f.renderWith(func(constant string) string { return "coalesce((SELECT " + constant + "))" })
	return statement
}

func (f *fragment) String() string {
	statement, values := f.render()
	for i, v := range values {
		statement += " -- $" + strconv.Itoa(i+1) + " = " + literal(v)
	}
	return statement
}

// walk visits f and then its parts, as they are after that visit.
func (f *fragment) walk(visit func(*fragment)) {
	visit(f)
	for _, part := range f.parts {
		part.walk(visit)
	}
}

// simpler returns what may stand in the place of f.
func (f *fragment) simpler() (others []fragment) {
	switch {
	case f.optional:
		return []fragment{{}}
	case f.parameter:
		return []fragment{{text: literal(f.text)}}
	case f.kind == nil || f.parts == nil:
		return nil
	}
	others = []fragment{{text: f.kind.constant(f.kind.values[0]), kind: f.kind}, {text: f.kind.constant(f.kind.values[1]), kind: f.kind}}
	f.walk(func(g *fragment) {
		if g != f && g.kind == f.kind {
			others = append(others, *g)
		}
	})
	return others
}

// shrinkTriesMax bounds the statements that are run for one difference.
const shrinkTriesMax = 400

// shrink makes a statement smaller as long as it differs.
func (f *fragment) shrink(differs func() bool) {
	tries := 0
	for smaller := true; smaller; {
		smaller = false
		f.walk(func(g *fragment) {
			was := *g
			for _, other := range g.simpler() {
				if *g, tries = other, tries+1; tries < shrinkTriesMax && differs() {
					smaller = true
					return
				}
				*g = was
			}
		})
	}
}
