package analyze

import (
	"fmt"
	"slices"

	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// This file makes a query with grouping sets one that groups in one way.
//
// A query with several grouping sets reads its rows once for each of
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
	named   []int                // for each of group, the target that it was named by
	group   []tree.Expr          // what the query would group by with one set
	rows    [][]tree.Expr        // of the table with the sets
	calls   []*tree.GroupingCall // in the query, each with a column there
	at      []int
	columns []tree.Expr // the columns of the table
}

// inAllSets tells whether each grouping set has the expression of that number.
func inAllSets(items []tree.GroupItem, key int) bool {
	return slices.ContainsFunc(items, func(item tree.GroupItem) bool {
		return !slices.ContainsFunc(setsOf(item), func(set groupingSet) bool { return !slices.Contains(set, key) })
	})
}

// spreadGroupingSets has a query group by each of the sets that its GroupItems ask for; with distinct by equal ones only once.
func (c *selection) spreadGroupingSets(distinct bool) {
	q := c.q
	g := &spreading{Analyzer: c.Analyzer, q: q, group: slices.Clone(q.Group), named: c.s.grouped, sets: []groupingSet{{}}}
	for _, item := range q.GroupItems {
		g.sets = g.combined(g.sets, setsOf(item))
	}
	if distinct {
		g.sets = distinctSets(g.sets)
	}
	if len(g.sets) == 1 {
		if c.s.asksSet {
			g.substitute(g.withoutSets)
		}
		return
	}
	if g.inputVaries() {
		g.keepInput()
		g.group = slices.Clone(q.Group)
	}
	var there tree.Expr
	if len(q.From) > 0 && slices.ContainsFunc(g.sets, func(set groupingSet) bool { return len(set) == 0 }) {
		there = g.presence()
	}
	g.rows = make([][]tree.Expr, len(g.sets))
	g.column(types.Int4OID, func(n int, _ groupingSet) int64 { return int64(n) })
	for i := range g.group {
		g.column(types.BoolOID, func(_ int, set groupingSet) int64 { return groupingBit(slices.Contains(set, i)) })
	}
	empty := g.column(types.BoolOID, func(_ int, set groupingSet) int64 { return groupingBit(len(set) == 0) })
	g.walk(g.findCall)
	from := q.From
	var own tree.FromItem
	own, g.columns = c.names.Common.ValuesEntry(q, g.rows)
	q.From = slices.Concat([]tree.FromItem{own}, from)
	q.Group, q.SingleRow = g.keys(), false
	g.substitute(g.withSets)
	g.showKeys()
	if there != nil {
		g.keepEmpty(own, from[0], there, g.columns[empty])
	}
}

func distinctSets(sets []groupingSet) (distinct []groupingSet) {
	seen := map[string]bool{}
	for _, set := range sets {
		if key := fmt.Sprint(slices.Compact(slices.Sorted(slices.Values(set)))); !seen[key] {
			seen[key], distinct = true, append(distinct, set)
		}
	}
	return distinct
}

// presence returns a column that is NULL in no row of FROM. Unless that is one table, it becomes one sub-query for this.
func (g *spreading) presence() tree.Expr {
	if only, ok := g.q.From[0].(*tree.FromEntry); ok && len(g.q.From) == 1 && only.Entry.Plain() {
		return tree.Presence(only.Entry, -1)
	}
	l := g.lower(g.q)
	s := tree.Substitute(l.variable)
	s.AfterGrouping(g.q)
	s.SetCalls(g.q)
	for i, x := range g.group {
		g.group[i] = s.In(x)
	}
	return tree.Presence(l.rows, -1)
}

// showKeys has each target that GROUP BY names show its own key: two of them may be the same expression.
func (g *spreading) showKeys() {
	for i, target := range g.named {
		g.q.Targets[target].X = g.q.Group[i]
	}
	for i, k := range g.q.Order {
		g.q.Order[i].X = g.q.Targets[k.Target].X
	}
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

// substitute changes what the query computes after grouping.
func (g *spreading) substitute(replace func(tree.Expr) tree.Expr) {
	s := tree.Substitute(replace)
	s.AfterGrouping(g.q)
	for _, call := range g.q.SetCallsAfterGrouping() {
		g.q.Sets.Function.Calls[call] = s.In(g.q.Sets.Function.Calls[call])
	}
}

// walk is tree.Walk for the same expressions.
func (g *spreading) walk(visit func(tree.Expr) bool) {
	for _, x := range g.q.AfterGrouping() {
		tree.Walk(x, visit)
	}
	if g.q.Sets != nil {
		for _, call := range g.q.Sets.Function.Calls {
			tree.Walk(call, visit)
		}
	}
}

// findCall gives a GROUPING (…) its column: a bit for each argument that is not in the set, the
// last of them the lowest.
func (g *spreading) findCall(x tree.Expr) bool {
	call, ok := x.(*tree.GroupingCall)
	if !ok || call.Owner != g.q.Level || g.called(call) >= 0 {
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
	if call, ok := x.(*tree.GroupingCall); ok && call.Owner == g.q.Level {
		g.argumentsOf(call)
		return tree.NewInt(0, types.Int4OID)
	}
	return nil
}

// withSets is what an expression means after grouping: what is not in the set is NULL.
func (g *spreading) withSets(x tree.Expr) tree.Expr {
	switch call := x.(type) {
	case *tree.GroupingCall:
		if call.Owner == g.q.Level {
			return tree.Unshared(g.columns[g.at[g.called(call)]])
		}
	case *tree.Aggregate:
		if call.Owner == g.q.Level {
			return g.withDirectSets(call)
		}
	case *tree.Const: // it is a key only where GROUP BY names it
		return x
	}
	for i, k := range g.group {
		if tree.Equal(x, k) {
			return g.q.Group[i]
		}
	}
	return nil
}

// withDirectSets is withSets for the direct arguments of an aggregate. Its others read the rows as they are.
func (g *spreading) withDirectSets(x *tree.Aggregate) tree.Expr {
	call := x.Copied().(*tree.Aggregate)
	for i, arg := range call.Direct {
		call.Direct[i] = tree.Rewrite(arg, g.withSets)
	}
	call.Filter = tree.Rewrite(call.Filter, func(y tree.Expr) tree.Expr {
		if isDirect(y) {
			return tree.Rewrite(*y.Operand(0), g.withSets)
		}
		return nil
	})
	return call
}

// keepEmpty keeps the group of the set (), which is there without any row: the table of the sets
// is outer joined, and aggregates pass over the row without a match.
func (g *spreading) keepEmpty(own, from tree.FromItem, there, isEmpty tree.Expr) {
	on := g.q.Where
	if on == nil {
		on = &tree.Const{Base: tree.TypedBool(-1), Val: types.BoolValue(true)}
	}
	g.q.From = []tree.FromItem{&tree.Join{Kind: ast.JoinLeft, Left: own, Right: from, On: on}}
	matched := &tree.NullTest{Base: tree.TypedBool(-1), X: there, Not: true}
	g.q.Where = &tree.Bool{Base: tree.TypedBool(-1), Kind: tree.Or, Args: []tree.Expr{matched, isEmpty}}
	done := map[*tree.Aggregate]bool{}
	g.walk(func(x tree.Expr) bool {
		if call, ok := x.(*tree.Aggregate); ok && call.Owner == g.q.Level && !done[call] {
			if done[call] = true; call.Filter == nil {
				call.Filter = matched
			} else {
				call.Filter = tree.Guard(matched, call.Filter)
			}
		}
		return true
	})
}
