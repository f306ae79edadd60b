package generated

import (
	"fmt"
	"slices"
	"strings"
)

// write draws a statement that changes rows. It meets no row twice, since what comes of that depends on their order.
func (g *generator) write() *fragment {
	r := pick(g, slices.DeleteFunc(slices.Clone(g.relations), func(r *relation) bool { return !r.table && !strings.HasPrefix(r.name, "writable") })...)
	s := r.scope("t")
	s.queries, s.rows = true, smallRows
	var f *fragment
	switch n := g.random.IntN(100); {
	case n < 45:
		f = g.insert(r, s)
	case n < 49:
		f = sql("UPDATE "+r.name+" t SET id = ~ WHERE t.id = ~", g.number(smallRows), g.number(smallRows))
	case n < 75:
		from, where := g.changed(r, s, "FROM")
		f = sql("UPDATE "+r.name+" t SET ~~~", g.assignments(r, s), from, where)
	case n < 85 || !r.table:
		using, where := g.changed(r, s, "USING")
		f = sql("DELETE FROM "+r.name+" t~~ AND t.id % 3 = ~", using, where, g.number(3))
	default:
		return g.merge(r, s)
	}
	if g.chance(12) {
		returned := &relation{}
		c := pick(g, r.columns...)
		returned.setKinds([]*kind{c.kind})
		w := returned.scope("w")
		w.rows, w.queries = smallRows, true
		return sql("WITH w (c1) AS (~ RETURNING t."+c.name+") SELECT ~ FROM w", f, g.expression(w, g.someKind(w), 2))
	}
	return sql("~~", f, g.maybe(50, func() *fragment { return sql("RETURNING t.*, ~", g.expression(s, g.someKind(s), 2)) }))
}

// source draws a small table whose id a write joins by, and adds its columns to a scope.
func (g *generator) source(s *scope) *fragment {
	r := pick(g, slices.DeleteFunc(slices.Clone(g.relations), func(r *relation) bool { return !r.table || r.rows > smallRows })...)
	s.columns = slices.Concat(s.columns, r.scope("s").columns)
	return text(r.name + " s")
}

// changed draws which rows an UPDATE or DELETE is about.
func (g *generator) changed(r *relation, s *scope, word string) (from, where *fragment) {
	from, where = text(""), text(fmt.Sprintf(" WHERE t.id %% %d = %d", r.rows/smallRows, g.random.IntN(r.rows/smallRows)))
	switch {
	case g.chance(30):
		return from, sql(" WHERE t.id = ~", pick(g, g.number(smallRows), g.untyped(g.kinds.named("int"))))
	case g.chance(30):
		from, where = sql(" "+word+" ~", g.source(s)), sql(" WHERE t.id = s.id + ~", g.number(3))
	}
	return from, sql("~~", where, g.maybe(80, func() *fragment { return sql("AND ~", g.condition(s, 2)) }))
}

// someData draws different columns that may be written.
func (g *generator) someData(r *relation, tries int) (columns []attribute) {
	for range tries {
		if c := g.data(r); !slices.Contains(columns, c) {
			columns = append(columns, c)
		}
	}
	return columns
}

func (g *generator) value(s *scope, k *kind) *fragment {
	if g.chance(30) {
		return g.untyped(k)
	}
	return g.expression(s, k, 2)
}

// parts has for some kinds what may be assigned to, and its kind.
var parts = map[string][][2]string{
	"ints": {{"[2]", "int"}, {"[1:1]", "ints"}}, "texts": {{"[1]", "text"}}, "json": {{"['a']", "json"}, {"['b'][1]", "json"}}, "pair": {{".x", "int"}, {".y", "text"}},
}

func (g *generator) assignments(r *relation, s *scope) *fragment {
	var set []*fragment
	for _, c := range g.someData(r, 2) {
		switch {
		case parts[c.kind.name] != nil && g.chance(40):
			part := pick(g, parts[c.kind.name]...)
			set = append(set, sql(c.name+part[0]+" = ~", g.value(s, g.kinds.named(part[1]))))
		case g.chance(8):
			set = append(set, text(c.name+" = DEFAULT"))
		case g.chance(8):
			set = append(set, sql("("+c.name+") = (SELECT ~)", g.expression(s, c.kind, 1)))
		default:
			set = append(set, sql(c.name+" = ~", g.value(s, c.kind)))
		}
	}
	return looseList(set)
}

// row draws the values of some columns, after an id.
func (g *generator) row(id *fragment, columns []attribute, s *scope) *fragment {
	values := []*fragment{id}
	for _, c := range columns {
		values = append(values, g.value(s, c.kind))
	}
	return list(values)
}

func columnList(columns []attribute) string {
	return "(id, " + strings.Join((&relation{columns: columns}).names(), ", ") + ")"
}

func (g *generator) insert(r *relation, target *scope) *fragment {
	columns, s := g.someData(r, 5), &scope{queries: true, rows: smallRows}
	var rows *fragment
	if g.chance(30) {
		from := g.source(s)
		rows = sql("SELECT ~ FROM ~ WHERE s.id < 12~", g.row(sql("s.id + ~", g.number(smallRows-12)), columns, s), from, g.maybe(70, func() *fragment { return sql("AND ~", g.condition(s, 2)) }))
	} else {
		var all []*fragment
		for _, id := range g.random.Perm(smallRows)[:pick(g, 1, 1, 2, 3)] {
			all = append(all, sql("(~)", g.row(text(fmt.Sprint(id)), columns, s)))
		}
		rows = sql("VALUES ~", looseList(all))
	}
	both := &scope{columns: slices.Concat(target.columns, r.scope("excluded").columns), rows: smallRows, queries: true}
	return sql("INSERT INTO "+r.name+" AS t "+columnList(columns)+" ~~", rows, g.maybe(75, func() *fragment {
		if g.chance(40) {
			return g.word("ON CONFLICT DO NOTHING", "ON CONFLICT (id) DO NOTHING")
		}
		return sql("ON CONFLICT (id) DO UPDATE SET ~~", g.assignments(r, both), g.maybe(40, func() *fragment { return sql("WHERE ~", g.condition(both, 1)) }))
	}))
}

func (g *generator) merge(r *relation, both *scope) *fragment {
	s := &scope{queries: true, rows: smallRows}
	source, columns := g.source(s), g.someData(r, 3)
	both.columns = slices.Concat(both.columns, s.columns)
	return sql("MERGE INTO "+r.name+" t USING ~ ON t.id = s.id~ WHEN MATCHED AND ~ THEN UPDATE SET ~~", source,
		g.maybe(30, func() *fragment {
			return sql("WHEN MATCHED AND t.id % 4 = 0 AND ~ THEN ~", g.condition(both, 1), g.word("DELETE", "DO NOTHING"))
		}),
		g.condition(both, 1), g.assignments(r, both),
		g.maybe(70, func() *fragment {
			return sql("WHEN NOT MATCHED THEN INSERT "+columnList(columns)+" VALUES (~)", g.row(text("s.id"), columns, s))
		}))
}
