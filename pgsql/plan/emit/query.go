package emit

import (
	"slices"
	"strconv"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan/tree"
)

// mode tells where a query is written.
type mode uint8

const (
	topLevel mode = iota // the statement itself: columns need no names
	inner                // within another: columns are m1, m2, …
)

// Query writes a query that is a statement.
func Query(c *tree.Common, q *tree.Query) string {
	e := newEmitter(c)
	e.query(q, topLevel)
	return e.text()
}

// query writes a query.
func (e *emitter) query(q *tree.Query, m mode) {
	defer e.anchored(e.anchorWithout(q))()
	around, scanned, tests := e.hoisted, e.scanned, e.tests
	defer func() { e.hoisted, e.scanned, e.tests = around, scanned, tests }()
	e.scanned, e.tests = nil, false
	if around != nil && around.rows.Query == q {
		e.hoisted = around.outer
	}
	if e.with(q); len(q.Locking) > 0 && !q.Claimed {
		q = e.claiming(q)
	}
	if tree.SetsLast(q) {
		q = e.splitSets(q)
	}
	if aggregates, windows := strays(q); aggregates || windows || q.Hashing == tree.GroupByHash || q.HasWindow && q.Grouping && len(q.Group) == 0 {
		q = e.hoist(q, windows)
	}
	// These number their rows by a window function, which cannot have all keys, nor stand beside all clauses.
	numbered := len(q.On) > 0 || q.WithTies || tree.ContainsVar(q.Limit) || tree.ContainsVar(q.Offset)
	if numbered && (computesKeysOnce(q) || q.HasWindow || q.Grouping || q.Distinct || q.Op != ast.SetOpNone || q.Values != nil) {
		q = e.keysFirst(q)
	}
	switch {
	case q.Hashing >= tree.HashGroups:
		e.hashTable(q)
	case e.comparesElements(q):
		e.byGroups(q)
	case (q.Op != ast.SetOpNone || q.Values != nil) && e.sortsByKeys(q):
		e.sortedOutside(q)
	case q.Op != ast.SetOpNone:
		e.compound(q, m)
	case q.Values != nil:
		e.valuesQuery(q, m)
	case len(q.On) > 0:
		e.distinctOn(q)
	case q.WithTies:
		e.ties(q)
	case e.effectsAfterSort(q):
		e.sorted(q, m)
	case tree.ContainsVar(q.Limit) || tree.ContainsVar(q.Offset):
		e.limitedByRow(q)
	case m == topLevel && q.Limit == nil && q.Offset != nil && len(q.Order) > 0 && len(q.Locking) == 0 && len(q.Visible()) > 0:
		e.skippedAfterSort(q)
	default:
		e.selectBody(q, m, nil)
		e.orderBy(q)
		e.limits(q)
	}
}

// skippedAfterSort writes OFFSET in a query around the sort. Under any LIMIT, which OFFSET needs, SQLite sorts by a transient index,
// and that is slow once it spills. The function keeps it from making one query of the two.
func (e *emitter) skippedAfterSort(q *tree.Query) {
	e.s("SELECT ifnull(m1, NULL)")
	for n := 2; n <= len(q.Visible()); n++ {
		e.s(", m")
		e.int(n)
	}
	e.s(" FROM (")
	e.selectBody(q, inner, nil)
	e.orderBy(q)
	e.s(")")
	e.limits(q)
}

// with writes the common table expressions that are used.
func (e *emitter) with(q *tree.Query) {
	first := true
	for _, c := range q.CTEs {
		if c.Refs == 0 {
			continue
		}
		switch {
		case !first:
			e.s(", ")
		case q.Recurse:
			e.s("WITH RECURSIVE ")
		default:
			e.s("WITH ")
		}
		first = false
		e.s("w")
		e.int(c.ID)
		for i := range c.Columns {
			e.s([...]string{"(", ", "}[min(i, 1)], "m")
			e.int(i + 1)
		}
		if len(c.Columns) > 0 {
			e.s(")")
		}
		e.s(" AS ")
		switch {
		case c.Recursive:
			e.recursive = append(e.recursive, c.Query)
		case c.Materialize == ast.MaterializeAlways || c.Refs > 1 && c.Materialize == ast.MaterializeDefault || tree.VolatileQuery(c.Query) ||
			len(c.Query.Locking) > 0:
			e.s("MATERIALIZED ")
		case c.Materialize == ast.MaterializeNever:
			e.s("NOT MATERIALIZED ")
		}
		if e.s("("); c.Recursive && c.ByGenerations {
			e.generations(c)
		} else {
			e.query(c.Query, inner)
		}
		e.s(")")
	}
	if !first {
		e.s(" ")
	}
}

// selectBody writes SELECT … up to HAVING. extra, if set, writes more columns.
func (e *emitter) selectBody(q *tree.Query, m mode, extra func()) {
	if slices.ContainsFunc(q.From, hasRightJoin) && tree.IsVolatile(q.Where) {
		q = e.afterRightJoins(q)
	}
	if len(q.From) > 0 || q.Sets != nil {
		defer e.anchored(anchorOf(q))()
	}
	e.s("SELECT ")
	if q.Distinct {
		e.s("DISTINCT ")
	}
	collated := q.Distinct || e.collated
	e.collated = false
	n := 0
	bare := q.Grouping && len(q.Group) == 0 && !aggregates(q)
	for i := range q.Targets {
		t := &q.Targets[i]
		if t.Junk {
			continue
		}
		if n++; n > 1 {
			e.s(", ")
		}
		if n == 1 && bare {
			// SQLite wants an aggregate among the columns.
			e.s("iif(count(*) >= 0, ")
			e.expr(t.X)
			e.s(", NULL)")
		} else {
			e.expr(t.X)
		}
		if collated {
			e.collate(t.X)
		}
		if m == inner {
			e.s(" AS m")
			e.int(n)
		}
	}
	switch {
	case n == 0 && bare:
		e.s("count(*)")
	case n == 0 && extra == nil:
		e.s("1")
	}
	if extra != nil {
		if n > 0 {
			e.s(", ")
		}
		extra()
	}
	e.fromClause(q)
	probed := e.common.Probed && len(q.From) > 0
	if probed {
		e.probedWhere(q)
	} else if q.Where != nil {
		e.s(" WHERE ")
		e.conjunction(q.Where, q.From...)
	}
	if e.groupBy(q); probed && len(q.Group) > 0 {
		e.probedHaving(q)
	}
}

func (e *emitter) fromClause(q *tree.Query) {
	defer e.anchored(nil)()
	if len(q.From) == 0 && q.Sets == nil {
		return
	}
	defer func(around tree.Expr) { e.where = around }(e.where)
	e.where = q.Where
	e.noteOuterJoins(q)
	e.s(" FROM ")
	for i, item := range q.From {
		leaf, ok := item.(*tree.FromEntry)
		if ok && e.common.Placed[leaf.Entry] {
			e.s(" CROSS JOIN ")
		} else {
			e.comma(i)
		}
		e.fromItem(item, i > 0 && reorders(item))
	}
	if q.Sets != nil {
		if len(q.From) > 0 {
			e.s(" JOIN ")
		}
		e.leaf(q.Sets)
	}
}

func (e *emitter) groupBy(q *tree.Query) {
	keys := 0
	for _, g := range q.Group {
		if _, ok := g.(*tree.Const); ok {
			continue
		}
		if keys++; keys == 1 {
			e.s(" GROUP BY ")
		} else {
			e.s(", ")
		}
		e.grouped(e.noOrdinal(g))
	}
	if len(q.Group) > 0 && keys == 0 {
		e.s(" GROUP BY NULL")
	}
	if q.Having != nil {
		e.s(" HAVING ")
		e.test(q.Having)
	}
}

// aggregates tells whether a visible column has an aggregate of the query.
func aggregates(q *tree.Query) bool {
	found := false
	for _, t := range q.Visible() {
		tree.Walk(t.X, func(x tree.Expr) bool {
			g, ok := x.(*tree.Aggregate)
			found = found || ok && g.Owner == q.Level
			call, ok := x.(*tree.Call)
			return !ok || call.Body == nil // a body may leave its argument out
		})
	}
	return found
}

// fromItem writes a node of the join tree. SQLite gives the comma and JOIN the
// same precedence, so what is on the right of either is parenthesised.
func (e *emitter) fromItem(item tree.FromItem, parens bool) {
	switch f := item.(type) {
	case *tree.FromEntry:
		e.leaf(f.Entry)
	case *tree.Join:
		if parens {
			e.s("(")
			e.nested++
			defer func() { e.nested-- }()
		}
		e.fromItem(f.Left, false)
		switch f.Kind {
		case ast.JoinLeft:
			e.s(" LEFT JOIN ")
		case ast.JoinRight:
			e.s(" RIGHT JOIN ")
		case ast.JoinFull:
			e.s(" FULL JOIN ")
		default:
			e.s(" JOIN ")
		}
		_, nested := f.Right.(*tree.Join)
		e.fromItem(f.Right, nested)
		switch {
		case f.On != nil:
			e.s(" ON ")
			restore := e.anchored(anchorOfJoin(f))
			e.conjunction(f.On, f)
			restore()
		case f.Kind != ast.JoinInner && f.Kind != ast.JoinCross:
			e.s(" ON 1")
		}
		if parens {
			e.s(")")
		}
	}
}

// reorders tells whether a join keeps rows of its right side that match nothing:
// what is before it must not get between.
func reorders(item tree.FromItem) bool {
	f, ok := item.(*tree.Join)
	return ok && (f.Kind == ast.JoinRight || f.Kind == ast.JoinFull || reorders(f.Left))
}

// leaf writes a range table entry with its alias.
func (e *emitter) leaf(r *tree.Entry) {
	if r.Hides() {
		e.secured(r)
		return
	}
	switch r.Kind {
	case tree.RelationEntry:
		if r.Sample != nil {
			all := *r
			all.Sample = nil
			e.s("(SELECT rowid, * FROM ")
			e.leaf(&all)
			e.expand(" WHERE pg_sample(rowid, (SELECT $1), (SELECT $2)))", r.Sample, 0, false, false)
			break
		}
		if e.common.Binding != nil {
			e.common.Binding.Reads(r.Relation.OID)
		}
		if r.Relation.Kind == catalog.KindSequence {
			e.s("(SELECT last_value, 0 AS log_cnt, is_called FROM polyreme_sequence WHERE oid = ")
			e.int(int(r.Relation.OID))
			e.s(")")
			break
		}
		if r.Family != nil {
			e.family(r)
			break
		}
		if r.Gone != nil {
			e.withGone(r.Relation)
			break
		}
		if r.Without != nil {
			e.without(r)
			break
		}
		if e.again && r.Claimed {
			e.newest(r.Relation)
			e.s(" AS ")
			e.alias(r)
			return
		}
		e.name(r.Relation.Physical)
		e.scanned = append(e.scanned, r)
	case tree.KeptEntry:
		if r.Param > 0 {
			e.s("row_set(")
			e.parameter(r.Param)
			e.s(")")
			break
		}
		e.kept(r)
	case tree.CTEEntry:
		if slices.Contains(e.recursing, r.CTE) {
			e.s("row_set(", generationsOf(r.CTE), ".newest)")
			break
		}
		e.s("w")
		e.int(r.CTE.ID)
	case tree.SubqueryEntry:
		if r.Lateral {
			e.lateralLeaf(r)
			return
		}
		e.subquery(r)
	case tree.FunctionEntry:
		e.function(r)
		return
	}
	e.s(" AS ")
	if e.alias(r); e.common.Sequential[r] {
		e.s(" NOT INDEXED")
	}
}

func (e *emitter) subquery(r *tree.Entry) {
	if r.Hashed() {
		e.s("hashed_rows(")
		defer e.s(")")
	}
	e.s("(")
	e.innerQuery(r.Query, !r.Hashed() && volatileTargets(r.Query))
	e.s(")")
}

// innerQuery writes a query within another. With once, SQLite does not merge the two.
func (e *emitter) innerQuery(q *tree.Query, once bool) {
	if once {
		defer e.materialized()()
	}
	e.query(q, inner)
}

// materialized begins a query whose rows SQLite computes once and keeps. end follows it.
func (w *writer) materialized() (end func()) {
	w.s("WITH m AS MATERIALIZED (")
	return func() { w.s(") SELECT * FROM m") }
}

// volatileTargets tells whether the select list of a sub-query is volatile:
// SQLite would evaluate it again wherever a column is used.
func volatileTargets(q *tree.Query) bool {
	return slices.ContainsFunc(q.Targets, func(t tree.Target) bool { return tree.IsVolatile(t.X) })
}

// orderBy writes the keys: those in the select list by number.
func (e *emitter) orderBy(q *tree.Query) {
	defer e.anchored(anchorOf(q))()
	written := 0
	for i := range q.Order {
		k := &q.Order[i]
		if k.Target < 0 || q.Targets[k.Target].Junk {
			if _, constant := k.X.(*tree.Const); constant {
				continue
			}
		}
		if written++; written == 1 {
			e.s(" ORDER BY ")
			e.abbreviation(q, k)
		} else {
			e.s(", ")
		}
		if k.Target < 0 || q.Targets[k.Target].Junk || e.needsKey(k.X) {
			e.sortKey(k, e.noOrdinal(k.X))
			continue
		}
		e.int(q.Ordinal(k.Target))
		e.collation(e.sortCollation(k, q.Targets[k.Target].X))
		e.direction(k)
	}
}

func (e *emitter) limits(q *tree.Query) {
	if q.Limit == nil && q.Offset == nil {
		return
	}
	e.s(" LIMIT ")
	if q.Limit == nil {
		e.s("-1")
	} else {
		e.count(q.Limit, "pg_limit", "-1")
	}
	if q.Offset != nil {
		e.s(" OFFSET ")
		e.count(q.Offset, "pg_offset", "0")
	}
}

// Limit is a query for LIMIT and OFFSET of another, -1 and 0 where it has none.
func Limit(c *tree.Common, q *tree.Query) string {
	e := newEmitter(c)
	e.s("SELECT ")
	e.countOr(q.Limit, "pg_limit", "-1")
	e.s(", ")
	e.countOr(q.Offset, "pg_offset", "0")
	return e.text()
}

func (e *emitter) countOr(x tree.Expr, check, none string) {
	if x == nil {
		e.s(none)
		return
	}
	e.count(x, check, none)
}

func (e *emitter) count(x tree.Expr, check, null string) {
	c, ok := x.(*tree.Const)
	switch {
	case ok && c.Val.IsNull():
		e.s(null)
	case ok:
		e.value(c.Val)
	default:
		e.s(check, "(")
		e.expr(x)
		e.s(")")
	}
}

// unitedRowsMax is how many rows of VALUES are written as a UNION ALL to keep SQLite from making a co-routine of them. More go into a
// WITH, which it does not take in a statement with a thousand cursors.
const unitedRowsMax = 100

func (e *emitter) valuesQuery(q *tree.Query, m mode) {
	sorted := len(q.Order) > 0 || q.Limit != nil || q.Offset != nil
	noCoroutine := m == inner && len(q.Values) > 1 && (slices.ContainsFunc(e.common.Entries, hasArms) || slices.ContainsFunc(e.common.Entries, besideRightJoin))
	if tree.HasVars(q.Values[0]) || noCoroutine && !sorted && len(q.Values) <= unitedRowsMax {
		e.valuesUnion(q)
		return
	}
	if sorted || m == inner {
		e.s("SELECT ")
		for i := range q.Values[0] {
			e.comma(i)
			e.s("column")
			e.int(i + 1)
			if m == inner {
				e.s(" AS m")
				e.int(i + 1)
			}
		}
		e.s(" FROM (")
	}
	if noCoroutine {
		end := e.materialized()
		e.rows(q.Values)
		end()
	} else {
		e.rows(q.Values)
	}
	if sorted || m == inner {
		e.s(")")
		e.orderBy(q)
		e.limits(q)
	}
}

// hasArms tells whether a query reads an entry as a UNION ALL. SQLite may repeat the join for each arm, and run these in turns for
// ORDER BY. They would share the one co-routine that it makes of VALUES, and take each other's rows.
func hasArms(r *tree.Entry) bool {
	source := r.Source()
	return (r.Family != nil || source != nil && source.Op == ast.Union) &&
		(r.Owner == nil || r.Owner.Query == nil || slices.Contains(tree.Leaves(r.Owner.Query.From...), r))
}

// besideRightJoin tells whether the query of an entry has a RIGHT or FULL JOIN. For the rows without a match SQLite marks the left side
// as NULL, and never takes that mark from a co-routine of VALUES: what is computed over these would stay NULL when the join runs again.
func besideRightJoin(r *tree.Entry) bool {
	return r.Owner != nil && r.Owner.Query != nil && slices.ContainsFunc(r.Owner.Query.From, hasRightJoin)
}

func hasRightJoin(item tree.FromItem) bool {
	f, ok := item.(*tree.Join)
	return ok && (f.Kind == ast.JoinRight || f.Kind == ast.JoinFull || hasRightJoin(f.Left) || hasRightJoin(f.Right))
}

// valuesUnion writes VALUES as SELECTs. Over columns of an outer query SQLite
// would name its columns after those.
func (e *emitter) valuesUnion(q *tree.Query) {
	for i, row := range q.Values {
		if i > 0 {
			e.s(" UNION ALL ")
		}
		e.s("SELECT ")
		for c, x := range row {
			if c > 0 {
				e.s(", ")
			}
			e.expr(x)
			e.s(" AS m")
			e.int(c + 1)
		}
	}
	e.orderBy(q)
	e.limits(q)
}

// rows writes VALUES (…), (…).
func (e *emitter) rows(rows [][]tree.Expr) {
	e.s("VALUES ")
	for i, row := range rows {
		e.comma(i)
		e.s("(")
		e.list(row)
		e.s(")")
	}
}

// distinctOn writes SELECT DISTINCT ON: the first row by row_number().
func (e *emitter) distinctOn(q *tree.Query) {
	e.wrapped(q, func() {
		e.s("row_number() OVER (PARTITION BY ")
		for i, x := range q.On {
			e.comma(i)
			e.grouped(x)
		}
		if len(q.Order) > 0 {
			e.s(" ORDER BY ")
			e.keys(q.Order)
		}
		e.s(") AS n")
	})
	e.s(" WHERE n = 1")
	e.outerKeys(q)
	e.limits(q)
}

// wrapped writes a query around q that returns its columns. Within, q also has
// its ORDER BY keys as o1, o2, …, which outerKeys reads, and what numbers writes.
func (e *emitter) wrapped(q *tree.Query, numbers func()) {
	if e.s("SELECT "); len(q.Visible()) == 0 {
		e.s("1")
	}
	for i := range len(q.Visible()) {
		e.comma(i)
		e.s("m")
		e.int(i + 1)
	}
	e.s(" FROM (")
	e.selectBody(q, inner, func() {
		for i := range q.Order {
			e.expr(q.Order[i].X)
			e.s(" AS o")
			e.int(i + 1)
			e.s(", ")
		}
		numbers()
	})
	e.s(")")
}

// limitedByRow writes a query whose LIMIT or OFFSET reads a row of the query around it,
// which SQLite's own cannot: by row_number().
func (e *emitter) limitedByRow(q *tree.Query) {
	e.wrapped(q, func() {
		e.s("row_number() OVER (")
		if len(q.Order) > 0 {
			e.s("ORDER BY ")
			e.keys(q.Order)
		}
		e.s(") AS n")
	})
	e.s(" WHERE ")
	if q.Limit != nil {
		e.s("n <= ")
		e.count(q.Limit, "pg_limit", "9223372036854775807")
		if q.Offset != nil {
			e.s(" + ")
			e.count(q.Offset, "pg_offset", "0")
			e.s(" AND ")
		}
	}
	if q.Offset != nil {
		e.s("n > ")
		e.count(q.Offset, "pg_offset", "0")
	}
	e.outerKeys(q)
}

// outerKeys writes ORDER BY over the columns o1, o2, … of a wrapped query.
func (e *emitter) outerKeys(q *tree.Query) {
	for i := range q.Order {
		if i == 0 {
			e.s(" ORDER BY ")
		} else {
			e.s(", ")
		}
		e.sortKey(&q.Order[i], &rawExpr{Base: tree.Typed(q.Order[i].X.Type(), -1, -1), write: func(e *emitter) { e.s("o", strconv.Itoa(i+1)) }})
	}
}

// ties writes FETCH FIRST n ROWS WITH TIES: rank() tells which rows are equal to
// the last one.
func (e *emitter) ties(q *tree.Query) {
	e.wrapped(q, func() {
		for i, fn := range []string{"rank", "row_number"} {
			e.comma(i)
			e.s(fn, "() OVER (ORDER BY ")
			e.keys(q.Order)
			e.s(") AS n")
			e.int(i)
		}
	})
	e.s(" WHERE n0 <= ")
	e.count(q.Limit, "pg_limit", "9223372036854775807")
	if q.Offset != nil {
		e.s(" + ")
		e.count(q.Offset, "pg_offset", "0")
		e.s(" AND n1 > ")
		e.count(q.Offset, "pg_offset", "0")
	}
	e.outerKeys(q)
}

// secured writes an entry that hides rows. SQLite moves no condition into a query with an OFFSET.
func (e *emitter) secured(r *tree.Entry) {
	all := *r
	all.Filter, all.View = nil, nil
	if e.s("(SELECT "); r.Filter != nil {
		e.s("rowid AS rowid, ")
	}
	e.s("* FROM ")
	if e.leaf(&all); r.Filter != nil {
		e.s(" WHERE ")
		e.test(r.Filter)
	}
	if r.Family == nil {
		e.inside(r.Inside, true)
	}
	if !e.common.Leakproof {
		e.s(" LIMIT -1 OFFSET 0")
	}
	e.s(") AS ")
	e.alias(r)
}
