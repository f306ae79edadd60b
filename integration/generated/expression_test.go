package generated

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
)

// generator draws the statements of one seed.
type generator struct {
	random     *rand.Rand
	kinds      grammar
	relations  []*relation
	functions  map[*kind][]string // calls of the schema's, as in the grammar
	parameters bool               // the statement may have some
	names      int                // that it has given
}

// column is what an expression may read.
type column struct {
	sql  *fragment
	kind *kind
}

// scope is what the expressions of one clause see.
type scope struct {
	columns []column
	outer   *scope
	keys    []string // columns that tell its rows apart; nil where none do
	rows    int      // about for how many an expression is computed, with those of the queries around
	groups  *scope   // the rows that aggregates take; nil where there may be none
	windows bool     // there may be window functions
	queries bool     // there may be sub-queries
}

func pick[T any](g *generator, from ...T) T { return from[g.random.IntN(len(from))] }

func (g *generator) chance(percent int) bool { return g.random.IntN(100) < percent }

func (g *generator) number(below int) *fragment { return text(fmt.Sprint(g.random.IntN(below))) }

func (g *generator) word(words ...string) *fragment { return text(pick(g, words...)) }

// maybe is an optional clause, or nothing.
func (g *generator) maybe(percent int, clause func() *fragment) *fragment {
	if !g.chance(percent) {
		return text("")
	}
	return optional(" ~", clause())
}

func (g *generator) name(prefix string) string {
	g.names++
	return fmt.Sprint(prefix, g.names)
}

// someKind prefers those of the columns in sight.
func (g *generator) someKind(s *scope) *kind {
	switch {
	case len(s.columns) > 0 && g.chance(65):
		return pick(g, s.columns...).kind
	case g.chance(40):
		return g.kinds.named(pick(g, "int", "text", "numeric", "big", "bool"))
	}
	return pick(g, g.kinds...)
}

func (g *generator) condition(s *scope, depth int) *fragment {
	return g.expression(s, g.kinds.named("bool"), max(depth, 1))
}

// expression draws one of a kind that is at most so deep.
func (g *generator) expression(s *scope, k *kind, depth int) (f *fragment) {
	switch {
	case s.groups != nil && g.chance(45) && len(k.lines["aggregate"]) > 0:
		f = g.aggregate(s.groups, k, depth, nil)
	case s.windows && g.chance(35):
		f = g.window(s, k, depth)
	case depth <= 0 || k.name != "bool" && g.chance(25):
		return g.leaf(s, k)
	case s.queries && g.chance(map[bool]int{false: 12, true: 25}[k.name == "bool"]):
		f = g.subquery(s, k, depth-1)
	case len(g.functions[k]) > 0 && s.queries && g.chance(15):
		f = g.fill(pick(g, g.functions[k]...), s, k, depth-1)
	case k.name == "text" && s.groups == nil && len(s.keys) > 0 && strings.Contains(s.keys[0], ".") && s.queries && g.chance(10):
		f = sql(pick(g, "md5(~::text)", "left(to_jsonb(~)::text, 30)", "(~ IS NULL)::text"), text(strings.TrimSuffix(pick(g, s.keys...), ".id")))
	case g.chance(15):
		f = g.fill(pick(g, k.lines["any"]...), s, k, depth-1)
	default:
		f = g.fill(pick(g, k.lines["is"]...), s, k, depth-1)
	}
	if k.name == "char" { // beside a bpchar of no length a char(n) loses its blanks here
		f = sql("(~)::character(4)", f)
	}
	return &fragment{parts: []*fragment{f}, kind: k}
}

// leaf is a column or a constant.
func (g *generator) leaf(s *scope, k *kind) *fragment {
	for ; s != nil; s = s.outer {
		fitting := slices.DeleteFunc(slices.Clone(s.columns), func(c column) bool { return c.kind != k })
		if len(fitting) > 0 && g.chance(80) {
			return &fragment{parts: []*fragment{pick(g, fitting...).sql}, kind: k}
		}
	}
	switch value := pick(g, k.values...); {
	case g.chance(7):
		return &fragment{text: "NULL::" + k.sqlType, kind: k}
	case k.name == "int":
		return &fragment{text: "(" + value + ")", kind: k}
	default:
		return &fragment{text: k.constant(value), kind: k}
	}
}

// untyped is a constant or a parameter whose type its place has to tell.
func (g *generator) untyped(k *kind) *fragment {
	if g.parameters && g.chance(60) {
		return &fragment{text: pick(g, k.values...), parameter: true}
	}
	return text(literal(pick(g, k.values...)))
}

func canonical(k *kind, f *fragment) *fragment {
	if k.canonical == "" {
		return sql("(~)", f)
	}
	return sql(strings.Replace(k.canonical, "$T", "~", 1), f)
}

var hole = regexp.MustCompile(`[$?^][a-zA-Z]+`)

// fill makes an expression of a line of the grammar.
func (g *generator) fill(line string, s *scope, result *kind, depth int) *fragment {
	f, kinds, same := &fragment{}, map[string]*kind{"T": result, "U": g.someKind(s)}, map[*kind]*fragment{}
	pieces := hole.Split(line, -1)
	for i, name := range hole.FindAllString(line, -1) {
		k := kinds[name[1:]]
		if k == nil {
			k = g.kinds.named(name[1:])
		}
		var operand *fragment
		switch name[0] {
		case '$':
			operand = g.expression(s, k, depth)
		case '?':
			operand = g.untyped(k)
		default:
			if same[k] == nil {
				same[k] = canonical(k, g.expression(s, k, depth))
			}
			operand = same[k]
		}
		f.parts = append(f.parts, text(pieces[i]), operand)
	}
	f.parts = append(f.parts, text(pieces[len(pieces)-1]))
	return f
}

// call finds the aggregate in a line of the grammar, up to its last parenthesis.
var call = regexp.MustCompile(`\b(count|sum|avg|min|max|bool_and|bool_or|bit_or|var_pop|range_agg|total)\((\([^()]*\)|[^()])*\)`)

// aggregate draws one over the rows of a scope. over is its window, if it has one.
func (g *generator) aggregate(rows *scope, k *kind, depth int, over *fragment) *fragment {
	own := *rows
	if g.chance(95) { // one that reads only columns of a query around belongs to that
		own.outer = nil
	}
	if over == nil && len(k.lines["sorted"]) > 0 && g.chance(30) {
		return g.fill(pick(g, k.lines["sorted"]...), &own, k, depth-1)
	}
	line := pick(g, k.lines["aggregate"]...)
	end := call.FindStringIndex(line)[1]
	filter := g.maybe(20, func() *fragment { return sql("FILTER (WHERE ~)", g.condition(&own, 1)) })
	return sql("~~~~", g.fill(line[:end], &own, k, depth-1), filter, cmp.Or(over, text("")), text(line[end:]))
}

// offsets has for the kinds that RANGE measures what its offsets may be.
var offsets = map[string]string{"int": "int", "big": "big", "numeric": "numeric", "float": "float", "date": "interval", "timestamp": "interval", "zoned": "interval", "interval": "interval"}

// window draws the call of a window function. Only where the scope has keys may it tell peers apart.
func (g *generator) window(s *scope, k *kind, depth int) *fragment {
	rows := *s
	rows.windows, rows.queries = false, false
	by := g.someKind(&rows)
	partition := g.maybe(50, func() *fragment { return sql("PARTITION BY ~", g.expression(&rows, g.someKind(&rows), 1)) })
	order := sql("~ ORDER BY ~~", partition, g.expression(&rows, by, 1), g.direction())
	mode, offset := pick(g, "RANGE", "GROUPS"), func() *fragment { return g.number(3) }
	total := len(s.keys) > 0 && g.chance(50)
	if total {
		order, mode = sql("~, "+strings.Join(s.keys, ", "), order), "ROWS"
	}
	switch {
	case mode == "RANGE" && offsets[by.name] == "":
		offset = nil
	case mode == "RANGE": // no months, which put the ends of frames out of order
		values := map[bool][]string{false: {"0", "1", "3"}, true: {"0", "1 day", "800 hours"}}[offsets[by.name] == "interval"]
		offset = func() *fragment { return &fragment{text: literal(pick(g, values...))} }
	case g.parameters && g.chance(20):
		offset = func() *fragment { return &fragment{text: pick(g, "0", "1", "2"), parameter: true} }
	}
	over := sql(" OVER (~~)", order, g.maybe(map[bool]int{true: 70}[s.rows <= 200], func() *fragment { return g.frame(mode, offset) }))
	switch {
	case k.name == "big" && total && g.chance(40):
		return sql("~~", text("row_number()"), over)
	case k.name == "big" && g.chance(40):
		return sql("~~", g.word("rank()", "dense_rank()"), over)
	case k.name == "float" && g.chance(40):
		return sql("~~", g.word("percent_rank()", "cume_dist()"), over)
	case total && (g.chance(50) || len(k.lines["aggregate"]) == 0):
		line := pick(g, "lag($T)", "lead($T, 2)", "lag($T, 1, $T)", "first_value($T)", "last_value($T)", "nth_value($T, 2)")
		return sql("~~", g.fill(line, &rows, k, depth-1), over)
	case len(k.lines["aggregate"]) == 0:
		return g.leaf(s, k)
	}
	return g.aggregate(&rows, k, depth, over)
}

func (g *generator) direction() *fragment {
	return g.maybe(50, func() *fragment { return g.word("DESC", "NULLS FIRST", "DESC NULLS LAST") })
}

// frame draws one whose offsets come from a function, or that has none.
func (g *generator) frame(mode string, offset func() *fragment) *fragment {
	bounds := []string{"UNBOUNDED PRECEDING", "CURRENT ROW", "UNBOUNDED FOLLOWING"}
	if offset != nil {
		bounds = []string{"UNBOUNDED PRECEDING", "~ PRECEDING", "CURRENT ROW", "~ FOLLOWING", "UNBOUNDED FOLLOWING"}
	}
	start := g.random.IntN(len(bounds) - 1)
	format := mode + " BETWEEN " + bounds[start] + " AND " + pick(g, bounds[max(start, 1):]...)
	var parts []*fragment
	for range strings.Count(format, "~") {
		parts = append(parts, offset())
	}
	return sql(format+"~", append(parts, g.maybe(20, func() *fragment { return g.word("EXCLUDE CURRENT ROW", "EXCLUDE GROUP", "EXCLUDE TIES") }))...)
}

// subquery draws one that is an expression.
func (g *generator) subquery(s *scope, k *kind, depth int) *fragment {
	around := &scope{columns: s.columns, outer: s.outer, rows: s.rows}
	if s.rows > smallRows && g.chance(50) { // it is computed once, and so may be over the large table
		around = &scope{}
	}
	other := g.someKind(s)
	switch {
	case g.chance(25):
		return g.byKey(s, k, depth)
	case k.name == "bool" && g.chance(40):
		return sql("(~EXISTS (~))", g.word("", "NOT "), g.query(around, []*kind{other}, depth).sql)
	case k.name == "bool" && g.chance(20):
		return sql("((~, ~) ~ (~))", g.expression(s, other, depth), g.expression(s, g.kinds.named("int"), 0), g.word("IN", "NOT IN"),
			g.query(around, []*kind{other, g.kinds.named("int")}, depth).sql)
	case k.name == "bool":
		return sql("(~ ~ (~))", g.expression(s, other, depth), g.word("IN", "IN", "NOT IN", "> ANY", "<= ALL", "<> ANY"), g.query(around, []*kind{other}, depth).sql)
	case k.name == "ints":
		return sql("ARRAY(SELECT c1::int FROM (~) q ORDER BY 1 LIMIT 4)", g.query(around, []*kind{g.kinds.named("int")}, depth).sql)
	case s.groups != nil && len(k.lines["aggregate"]) > 0 && g.chance(50):
		return sql("(SELECT ~)", g.aggregate(s.groups, k, depth, nil))
	}
	from, inner := g.from(around, depth)
	where := g.where(inner, depth)
	if len(k.lines["aggregate"]) > 0 && g.chance(60) {
		return sql("(SELECT ~ FROM ~~)", g.aggregate(inner, k, depth, nil), from, where)
	}
	return sql("(SELECT ~ FROM ~~ ORDER BY 1~ LIMIT 1)", canonical(k, g.expression(inner, k, depth)), from, where, g.direction())
}

// byKey draws a sub-query that finds its row by the key, in a table of any size.
func (g *generator) byKey(s *scope, k *kind, depth int) *fragment {
	r, alias := g.table(), g.name("r")
	inner := r.scope(alias)
	inner.outer, inner.rows = &scope{columns: s.columns, outer: s.outer}, s.rows
	rest := sql("FROM "+r.name+" "+alias+" WHERE "+alias+".id = ~~", g.expression(inner.outer, g.kinds.named("int"), min(depth, 1)),
		g.maybe(50, func() *fragment { return sql("AND ~", g.condition(inner, depth)) }))
	if k.name == "bool" && g.chance(70) {
		return sql("(~EXISTS (SELECT ~))", g.word("", "NOT "), rest)
	}
	return sql("(SELECT ~ ~)", g.expression(inner, k, depth), rest)
}
