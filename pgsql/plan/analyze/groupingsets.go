package analyze

import (
	"slices"

	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// This file makes a query with grouping sets one that SQLite runs.
//
// SQLite groups in one way. A query with several grouping sets reads its rows once for each of
// them: FROM is joined with a table that has a row for each set, and tells which expressions are
// in it. What is not is NULL, in GROUP BY and wherever the query shows it.
//
//	GROUP BY ROLLUP (a, b)
//	FROM (VALUES (0, true, true), (1, true, false), (2, false, false)) s, t
//	GROUP BY s.1, CASE WHEN s.2 THEN a END, CASE WHEN s.3 THEN b END
//
// https://www.postgresql.org/docs/15/queries-table-expressions.html#QUERIES-GROUPING-SETS

// PostgreSQL's limits.
const (
	groupingSetsMax = 4096
	cubeMax         = 12 // expressions in CUBE
)

// groupingSet is the numbers of the expressions of Query.Group that are in a set.
type groupingSet []int

// setsOf are the grouping sets that an item asks for.
func setsOf(item tree.GroupItem) []groupingSet {
	if !item.Set {
		return []groupingSet{item.Keys}
	}
	var sets []groupingSet
	switch item.Kind {
	case ast.EmptySet:
		return []groupingSet{{}}
	case ast.GroupingSets:
		for _, inner := range item.Items {
			sets = append(sets, setsOf(inner)...)
		}
	case ast.Rollup:
		for n := len(item.Items); n >= 0; n-- {
			sets = append(sets, keysOf(item.Items[:n]))
		}
	case ast.Cube:
		for mask := range 1 << len(item.Items) {
			var in []tree.GroupItem
			for i, inner := range item.Items {
				if mask&(1<<i) == 0 {
					in = append(in, inner)
				}
			}
			sets = append(sets, keysOf(in))
		}
	}
	return sets
}

func keysOf(items []tree.GroupItem) groupingSet {
	set := groupingSet{}
	for _, item := range items {
		set = append(set, item.Keys...)
	}
	return set
}

// combined are the sets of several items of GROUP BY: each of one with each of the others.
func (g *spreading) combined(sets, more []groupingSet) []groupingSet {
	if len(sets)*len(more) > groupingSetsMax {
		g.failf(-1, pgerr.StatementTooComplex, "too many grouping sets present (maximum %d)", groupingSetsMax)
	}
	var all []groupingSet
	for _, x := range sets {
		for _, y := range more {
			all = append(all, slices.Concat(x, y))
		}
	}
	return all
}

// spreading makes a query one over its grouping sets.
type spreading struct {
	*Analyzer
	q       *tree.Query
	sets    []groupingSet
	group   []tree.Expr          // what the query would group by with one set
	rows    [][]tree.Expr        // of the table with the sets
	calls   []*tree.GroupingCall // in the query, each with a column there
	at      []int
	columns []tree.Expr // the columns of the table
}

// spreadGroupingSets has a query group by each of the sets that its GroupItems ask for. asks tells whether
// there is a GROUPING (…) in it.
func (a *Analyzer) spreadGroupingSets(q *tree.Query, asks bool) {
	g := &spreading{Analyzer: a, q: q, group: q.Group, sets: []groupingSet{{}}}
	for _, item := range q.GroupItems {
		g.sets = g.combined(g.sets, setsOf(item))
	}
	if len(g.sets) == 1 {
		q.HasAgg = q.HasAgg || len(q.GroupItems) > 0 && len(g.sets[0]) == 0
		if asks {
			g.eachShown(func(x tree.Expr) tree.Expr { return tree.Rewrite(x, g.withoutSets) })
		}
		return
	}
	g.rows = make([][]tree.Expr, len(g.sets))
	g.column(types.Int4OID, func(n int, _ groupingSet) int64 { return int64(n) })
	for i := range g.group {
		g.column(types.BoolOID, func(_ int, set groupingSet) int64 { return groupingBit(slices.Contains(set, i)) })
	}
	empty := g.column(types.BoolOID, func(_ int, set groupingSet) int64 { return groupingBit(len(set) == 0) })
	g.eachShown(func(x tree.Expr) tree.Expr { tree.Walk(x, g.findCall); return x })
	from := q.From
	var own tree.FromItem
	own, g.columns = a.names.Common.ValuesEntry(q, g.rows)
	q.From = slices.Concat([]tree.FromItem{own}, from)
	q.Group = g.keys()
	if slices.ContainsFunc(g.sets, func(set groupingSet) bool { return len(set) == 0 }) {
		g.keepEmpty(own, from, g.columns[empty])
	}
	g.eachShown(func(x tree.Expr) tree.Expr { return tree.Rewrite(x, g.withSets) })
}

func groupingBit(set bool) int64 {
	if set {
		return 1
	}
	return 0
}

// column adds a column to the table of the sets and returns its number.
func (g *spreading) column(t types.OID, value func(n int, set groupingSet) int64) int {
	for n, set := range g.sets {
		g.rows[n] = append(g.rows[n], tree.NewInt(value(n, set), t))
	}
	return len(g.rows[0]) - 1
}

// keys are what the query groups by: the set, and each expression where it is in the set.
func (g *spreading) keys() []tree.Expr {
	keys := []tree.Expr{}
	for i, x := range g.group {
		if slices.ContainsFunc(g.sets, func(set groupingSet) bool { return !slices.Contains(set, i) }) {
			as := tree.Typed(x.Type(), x.Mod(), x.Position())
			x = &tree.Case{Base: as, Whens: []tree.When{{When: g.columns[1+i], Then: x}}, Else: &tree.Const{Base: as}}
		}
		keys = append(keys, x)
	}
	keys = append(keys, g.columns[0])
	for _, at := range g.at {
		keys = append(keys, g.columns[at])
	}
	return keys
}

// eachShown changes what the query shows, sorts by and looks at after grouping.
func (g *spreading) eachShown(change func(tree.Expr) tree.Expr) {
	for i := range g.q.Targets {
		g.q.Targets[i].X = change(g.q.Targets[i].X)
	}
	for i := range g.q.Order {
		g.q.Order[i].X = change(g.q.Order[i].X)
	}
	if g.q.Having != nil {
		g.q.Having = change(g.q.Having)
	}
	for _, w := range g.q.Windows {
		for i := range w.Partition {
			w.Partition[i] = change(w.Partition[i])
		}
		for i := range w.Order {
			w.Order[i].X = change(w.Order[i].X)
		}
	}
}

// findCall gives a GROUPING (…) its column: a bit for each argument that is not in the set, the
// last of them the lowest.
func (g *spreading) findCall(x tree.Expr) bool {
	call, ok := x.(*tree.GroupingCall)
	if !ok || g.called(call) >= 0 {
		return true
	}
	args := g.argumentsOf(call)
	g.calls = append(g.calls, call)
	g.at = append(g.at, g.column(types.Int4OID, func(_ int, set groupingSet) (mask int64) {
		for _, i := range args {
			mask = mask<<1 | groupingBit(!slices.Contains(set, i))
		}
		return mask
	}))
	return true
}

// called returns which of the calls is the same, or -1.
func (g *spreading) called(x *tree.GroupingCall) int {
	return slices.IndexFunc(g.calls, func(y *tree.GroupingCall) bool { return tree.Equal(x, y) })
}

func (g *spreading) argumentsOf(call *tree.GroupingCall) []int {
	args := make([]int, len(call.Args))
	for i, arg := range call.Args {
		args[i] = slices.IndexFunc(g.group, func(x tree.Expr) bool { return tree.Equal(arg, x) })
		if args[i] < 0 {
			g.failf(arg.Position(), pgerr.GroupingError, "arguments to GROUPING must be grouping expressions of the associated query level")
		}
	}
	return args
}

// withoutSets is GROUPING (…) where there is one set.
func (g *spreading) withoutSets(x tree.Expr) tree.Expr {
	switch x := x.(type) {
	case *tree.GroupingCall:
		g.argumentsOf(x)
		return tree.NewInt(0, types.Int4OID)
	case *tree.WindowCall:
		return rewriteWindow(x, g.withoutSets)
	}
	return nil
}

// withSets is what an expression means after grouping: what is not in the set is NULL.
func (g *spreading) withSets(x tree.Expr) tree.Expr {
	switch x := x.(type) {
	case *tree.GroupingCall:
		return g.columns[g.at[g.called(x)]]
	case *tree.WindowCall:
		return rewriteWindow(x, g.withSets)
	case *tree.SubLink:
		if tree.ReadsOwner(x, g.q.Level) {
			g.fail(x.Position(), pgerr.Unsupported("sub-queries that read columns of a query with grouping sets are not supported"))
		}
	}
	for i, k := range g.group {
		if tree.Equal(x, k) {
			return g.q.Group[i]
		}
	}
	return nil
}

// rewriteWindow is tree.Rewrite for the arguments of a window function, which are computed after
// grouping.
func rewriteWindow(x *tree.WindowCall, f func(tree.Expr) tree.Expr) tree.Expr {
	y := x.Copied()
	for i := 0; ; i++ {
		operand := y.Operand(i)
		if operand == nil {
			return y
		}
		*operand = tree.Rewrite(*operand, f)
	}
}

// keepEmpty keeps the group of the set (), which is there without any row: the table of the sets
// is outer joined, and aggregates pass over the row without a match.
func (g *spreading) keepEmpty(own tree.FromItem, from []tree.FromItem, isEmpty tree.Expr) {
	if len(from) == 0 {
		return // there is one row
	}
	var there tree.Expr
	for _, r := range tree.Leaves(from...) {
		if there == nil && !tree.OuterJoinedEntry(g.q, r) {
			there = tree.Presence(r, -1)
		}
	}
	if there == nil {
		g.fail(-1, pgerr.Unsupported("the grouping set () over this FROM clause is not supported"))
	}
	right := from[0]
	for _, next := range from[1:] {
		right = &tree.Join{Kind: ast.JoinInner, Left: right, Right: next}
	}
	on := g.q.Where
	if on == nil {
		on = &tree.Const{Base: tree.TypedBool(-1), Val: types.BoolValue(true)}
	}
	g.q.From = []tree.FromItem{&tree.Join{Kind: ast.JoinLeft, Left: own, Right: right, On: on}}
	matched := &tree.NullTest{Base: tree.TypedBool(-1), X: there, Not: true}
	g.q.Where = &tree.Bool{Base: tree.TypedBool(-1), Kind: tree.Or, Args: []tree.Expr{matched, isEmpty}}
	g.eachShown(func(x tree.Expr) tree.Expr {
		tree.Walk(x, func(y tree.Expr) bool {
			if call, ok := y.(*tree.Aggregate); ok && call.Owner == g.q.Level && !tree.Contains(call, func(z tree.Expr) bool { return z == matched }) {
				call.Filter = tree.Both(matched, call.Filter)
			}
			return true
		})
		return x
	})
}
