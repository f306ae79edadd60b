package generated

import (
	"fmt"
	"slices"
	"strings"
)

// rowsMax is about for how many rows an expression may be computed. It keeps statements quick without a timeout.
const rowsMax = 6000

// query is one whose columns are c1, c2 and so on.
type query struct {
	sql   *fragment
	order *fragment // has the ORDER BY that tells the order of all rows, unless it is empty
	rows  int       // about how many it gives
}

// query draws one with columns of some kinds, within a scope.
func (g *generator) query(around *scope, kinds []*kind, depth int) query {
	q, sorted := query{order: text("")}, g.chance(25)
	switch {
	case depth > 0 && g.chance(10):
		left, right := g.selection(around, kinds, depth-1, true), g.selection(around, kinds, depth-1, true)
		q.sql = sql("(~) ~ (~)", left.sql, g.word("UNION", "UNION ALL", "UNION ALL", "INTERSECT", "EXCEPT", "INTERSECT ALL", "EXCEPT ALL"), right.sql)
		q.rows = left.rows + right.rows
	case depth > 0 && g.chance(8):
		q.sql, q.rows = g.with(around, kinds, depth-1, sorted)
	default:
		s := g.selection(around, kinds, depth, sorted)
		q.sql, q.rows = s.sql, s.rows
	}
	if sorted {
		var keys []*fragment
		for _, i := range g.random.Perm(len(kinds)) {
			keys = append(keys, sql(fmt.Sprint(i+1, "~"), g.direction()))
		}
		q.order = optional(" ORDER BY ~~", list(keys), g.maybe(70, func() *fragment {
			return sql(pick(g, "LIMIT ~", "LIMIT 5 OFFSET ~", "OFFSET ~", "FETCH FIRST ~ ROWS WITH TIES"), g.number(6))
		}))
		q.sql = sql("~~", q.sql, q.order)
	}
	return q
}

// with draws a query that has a WITH clause.
func (g *generator) with(around *scope, kinds []*kind, depth int, exact bool) (*fragment, int) {
	r := &relation{name: g.name("w"), rows: 8}
	var head *fragment
	if k := g.someKind(around); g.chance(30) {
		r.setKinds([]*kind{g.kinds.named("int"), k})
		step := r.scope(r.name)
		step.windows = g.chance(20)
		source := pick(g, r.name, r.name, "(TABLE "+r.name+" LIMIT 9) "+r.name, r.name+" JOIN t1 ON id IN (c1, c1 + 1) AND (id = c1 OR c1 = 1)")
		head = sql("RECURSIVE "+r.name+" (c1, c2) AS (SELECT 1, ~::~ ~ SELECT ~c1 + 1, ~::~ FROM "+source+" WHERE c1 < 4)", canonical(k, g.leaf(around, k)), text(k.sqlType),
			g.word("UNION", "UNION ALL"), g.word("", "", "DISTINCT "), canonical(k, g.expression(step, k, 1)), text(k.sqlType))
	} else {
		columns := g.someKinds(around)
		inner := g.query(around, columns, depth)
		r.setKinds(columns)
		r.rows, head = inner.rows, sql("~ AS~ (~)", text(r.name), g.maybe(40, func() *fragment { return g.word("MATERIALIZED", "NOT MATERIALIZED") }), inner.sql)
	}
	defer func(before []*relation) { g.relations = before }(g.relations)
	g.relations = slices.Concat(g.relations, slices.Repeat([]*relation{r}, len(g.relations)))
	body := g.selection(around, kinds, depth, exact)
	return sql("WITH ~ ~", head, body.sql), body.rows
}

func (g *generator) someKinds(s *scope) (kinds []*kind) {
	sample := pick(g, g.relations...).scope("")
	for range 1 + g.random.IntN(3) {
		kinds = append(kinds, g.someKind(pick(g, s, sample, sample)))
	}
	return kinds
}

// selection draws a SELECT. With exact, its rows are equal only if they are the same.
func (g *generator) selection(around *scope, kinds []*kind, depth int, exact bool) query {
	from, s := g.from(around, depth)
	where, grouping, shown := g.where(s, depth), text(""), *s
	if g.chance(25) {
		grouping, shown = g.groupBy(s, depth)
	}
	distinct := text("")
	if shown.windows = g.chance(15) && s.rows <= rowsMax/3; g.chance(10) {
		distinct, exact = optional("DISTINCT "), true
	}
	var targets []*fragment
	for i, k := range kinds {
		x := g.expression(&shown, k, depth)
		if k.name == "int" && g.chance(4) {
			x = sql("unnest(ARRAY[~, 1])", x)
		}
		if exact {
			x = canonical(k, x)
		}
		targets = append(targets, sql(fmt.Sprint("~ AS c", i+1), x))
	}
	q := query{sql: sql("SELECT ~~ FROM ~~~", distinct, looseList(targets), from, where, grouping), rows: max(s.rows/max(around.rows, 1), 1)}
	if len(s.keys) > 0 && shown.groups == nil && !distinct.optional && !strings.Contains(list(targets).String(), "unnest(ARRAY[") && g.chance(12) {
		by, keys := g.expression(s, g.someKind(s), 1), strings.Join(s.keys, ", ")
		if g.chance(40) {
			q.sql = sql("SELECT DISTINCT ON (~) ~ FROM ~~ ORDER BY ~, "+keys, by, looseList(targets), from, where, by)
		} else {
			q.sql = sql("~ ORDER BY ~~, "+keys+" LIMIT ~", q.sql, by, g.direction(), g.number(9))
		}
		q.sql = sql("SELECT * FROM (~) d", q.sql)
	}
	return q
}

// lockingQuery draws one that locks the rows of a table.
func (g *generator) lockingQuery() *fragment {
	r := g.table()
	s := r.scope("t")
	s.queries = true
	return sql("SELECT t.id, ~ FROM "+r.name+" t~~ FOR ~", g.expression(s, g.someKind(s), 2), g.where(s, 2),
		g.maybe(50, func() *fragment { return sql("ORDER BY ~, t.id LIMIT ~", pick(g, s.columns...).sql, g.number(9)) }), g.word("UPDATE", "SHARE", "UPDATE OF t SKIP LOCKED"))
}

func (g *generator) where(s *scope, depth int) *fragment {
	return g.maybe(60, func() *fragment {
		own, c := pick(g, s.columns...), g.condition(s, depth)
		switch {
		case s.outer != nil && len(s.outer.columns) > 0 && g.chance(50):
			return sql("WHERE ~ = ~~", own.sql, g.leaf(s.outer, own.kind), g.maybe(40, func() *fragment { return sql("AND ~", c) }))
		case g.chance(35): // what an index may serve
			return sql("WHERE ~ ~ ~~", own.sql, g.word("=", "<", ">=", "<>"), g.untyped(own.kind), g.maybe(50, func() *fragment { return sql("~ ~", g.word("AND", "OR"), c) }))
		}
		return sql("WHERE ~", c)
	})
}

// groupBy draws GROUP BY and HAVING, and returns what the select list sees then.
func (g *generator) groupBy(s *scope, depth int) (*fragment, scope) {
	groups := scope{outer: s.outer, rows: s.rows, groups: s, queries: true}
	form := pick(g, "~", "~", "~", "~", "ROLLUP (~)", "CUBE (~)", "GROUPING SETS (~, ())")
	var keys []*fragment
	for _, i := range g.random.Perm(len(s.columns))[:min(g.random.IntN(3), len(s.columns))] {
		c := s.columns[i]
		if form == "~" && g.chance(20) {
			c.sql, groups.queries = g.fill("coalesce($T, $T)", &scope{columns: s.columns}, c.kind, 1), false
		}
		if strings.HasPrefix(c.sql.text, "u") { // in a sub-query PostgreSQL does not find that the column of a FULL JOIN's USING is grouped
			groups.queries = false
		}
		keys, groups.columns = append(keys, c.sql), append(groups.columns, column{canonical(c.kind, c.sql), c.kind})
	}
	if form != "~" && keys != nil {
		groups.columns = append(groups.columns, column{sql("grouping(~)", list(keys)), g.kinds.named("int")})
	}
	clause := text(" GROUP BY ()")
	if keys != nil {
		clause = sql(" GROUP BY "+form, list(keys))
	}
	return sql("~~", clause, g.maybe(30, func() *fragment { return sql("HAVING ~", g.condition(&groups, depth)) })), groups
}

// from draws a FROM clause, and returns its scope.
func (g *generator) from(around *scope, depth int) (*fragment, *scope) {
	f, s := g.joins(around, max(around.rows, 1), depth, pick(g, 0, 0, 0, 1, 1, 2))
	s.outer, s.rows, s.queries = around, s.rows*max(around.rows, 1), true
	return f, s
}

// joins draws items with so many joins between them, which are read so many times.
func (g *generator) joins(around *scope, times, depth, joins int) (*fragment, *scope) {
	f, s := g.item(around, times, depth)
	for ; joins > 0 && times*s.rows < rowsMax; joins-- {
		how, sees := pick(g, "JOIN", "JOIN", "LEFT JOIN", "LEFT JOIN", "RIGHT JOIN", "FULL JOIN"), around
		byKey, reads := len(s.keys) > 0 && g.chance(50), times*s.rows
		var right *fragment
		var r *scope
		switch {
		case joins > 1 && g.chance(30):
			right, r = g.joins(around, reads, depth, 1)
			right, joins = sql("(~ CROSS JOIN (SELECT) ~)", right, text(g.name("e"))), joins-1
		case (how == "JOIN" || how == "LEFT JOIN") && g.chance(25):
			sees = &scope{columns: s.columns, outer: around}
			right, r = g.derived(sees, reads, depth)
			right = sql("LATERAL ~", right)
		case times == 1 && (byKey || s.rows <= smallRows && g.chance(15)):
			if right, r = g.stored(1); len(r.keys) != 1 && s.rows > smallRows {
				right, r = g.item(around, reads, depth)
			}
		default:
			right, r = g.item(around, reads, depth)
		}
		both := &scope{columns: slices.Concat(s.columns, r.columns), outer: around, rows: s.rows * r.rows}
		c := pick(g, r.columns...)
		on := sql("~ = ~", c.sql, g.leaf(&scope{columns: s.columns}, c.kind))
		using := byKey && len(s.keys) == 1 && len(r.keys) == 1 && g.chance(25)
		if byKey && len(r.keys) == 1 {
			on, both.rows = sql(r.keys[0]+" = ~", g.word(s.keys[0], s.keys[0]+" + 1", s.keys[0]+" % 7")), s.rows+r.rows
		} else if how != "FULL JOIN" && both.rows <= rowsMax && g.chance(30) {
			on = g.condition(both, 1)
		}
		if s.keys != nil && r.keys != nil {
			both.keys = slices.Concat(s.keys, r.keys)
		}
		both.queries = both.rows*times < rowsMax/20
		if using {
			alias := g.name("u")
			both.columns = append(both.columns, column{text(alias + ".id"), g.kinds.named("int")})
			f, s = sql("~ "+how+" ~ USING (id) AS "+alias, f, right), both
			continue
		}
		f, s = sql("~ "+how+" ~ ON ~~", f, right, on, g.maybe(30, func() *fragment { return sql("AND ~", g.condition(both, min(depth, 1))) })), both
	}
	return f, s
}

// item draws one of FROM that is read so many times.
func (g *generator) item(around *scope, times, depth int) (*fragment, *scope) {
	if g.chance(25) || times*smallRows > rowsMax {
		return g.derived(around, times, depth)
	}
	return g.stored(times)
}

// stored draws a table, a view or a query of WITH.
func (g *generator) stored(times int) (*fragment, *scope) {
	r := pick(g, slices.DeleteFunc(slices.Clone(g.relations), func(r *relation) bool { return r.rows > smallRows && r.rows*times > rowsMax })...)
	if large := slices.IndexFunc(g.relations, func(r *relation) bool { return r.name == "large" }); times == 1 && g.chance(15) {
		r = g.relations[large]
	}
	alias := g.name("r")
	return text(r.name + " " + alias), r.scope(alias)
}

// derived draws a sub-query, VALUES or a function.
func (g *generator) derived(around *scope, times, depth int) (*fragment, *scope) {
	r, args := &relation{rows: 3}, &scope{columns: around.columns, outer: around.outer}
	kinds := g.someKinds(around)
	var f *fragment
	switch {
	case depth > 0 && times*smallRows <= rowsMax && g.chance(65):
		args.rows = times
		q := g.query(args, kinds, depth-1)
		f, r.rows = sql("(~)", q.sql), q.rows
	case g.chance(40):
		var rows []*fragment
		for range r.rows {
			var row []*fragment
			for _, k := range kinds {
				row = append(row, g.leaf(args, k))
			}
			rows = append(rows, sql("(~)", list(row)))
		}
		f = sql("(VALUES ~)", looseList(rows))
	default:
		line, columns, _ := strings.Cut(pick(g, tableFunctions...), " gives ")
		f, kinds = g.fill(line, args, nil, min(depth, 1)), nil
		for name := range strings.FieldsSeq(columns) {
			kinds = append(kinds, g.kinds.named(name))
		}
	}
	r.setKinds(kinds)
	alias := g.name("r")
	return sql("~ "+alias+" ("+strings.Join(r.names(), ", ")+")", f), r.scope(alias)
}

var tableFunctions = []string{
	"generate_series(1, least($int, 4)::int) gives int",
	"unnest(($ints)[1:5]) WITH ORDINALITY gives int big",
	"unnest(($texts)[1:5], ($ints)[1:5]) gives text int",
	"unnest(ARRAY[$pair, $pair]) gives int text",
	"ROWS FROM (generate_series(0, 2), upper($text)) gives int text",
	"regexp_split_to_table(left($text, 5), '') gives text",
	"jsonb_each(jsonb_build_object('a', $json, 'b', $int)) gives text json",
	"jsonb_path_query($json, '$[*]') gives json",
	"rows_below($int) gives int text",
}
