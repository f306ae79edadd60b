package analyze

import (
	"cmp"
	"slices"
	"strconv"

	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
	"polyreme/pgwire/pgerr"
)

// orderBy analyzes ORDER BY of a query whose targets are known. Keys that are
// not in the select list become junk targets.
func (c *selection) orderBy(sel *ast.SelectStmt) {
	for _, sb := range sel.OrderBy {
		i := c.sortTarget(sb.X, "ORDER BY", inOrderBy, true)
		c.q.Targets[i].X = c.ResolveUnknown(c.q.Targets[i].X)
		k := c.sortKey(sb, c.q.Targets[i].X)
		k.Target = i
		duplicate := false
		for _, other := range c.q.Order {
			duplicate = duplicate || other.Target == i
		}
		if !duplicate {
			c.q.Order = append(c.q.Order, k)
		}
	}
}

// sortTarget finds the target that an ORDER BY, GROUP BY or DISTINCT ON item
// means, by SQL92's rules: an output name, an output number, else an expression
// (findTargetlistEntrySQL92). names tells that output names come before input
// columns.
func (c *selection) sortTarget(e ast.Expr, clauseName string, in Clause, names bool) int {
	switch e := e.(type) {
	case *ast.ColumnRef:
		if len(e.Names) == 1 && !e.Star {
			if i := c.outputNamed(e, clauseName, names); i >= 0 {
				if !names && c.names.Options.Spelled != nil { // a later column of that name would come first
					c.names.Options.Spelled[e] = []string{strconv.Itoa(i + 1)}
				}
				return i
			}
		}
	case *ast.Const:
		if e.Kind != ast.ConstInt4 {
			c.failf(e.Pos(), pgerr.SyntaxError, "non-integer constant in %s", clauseName)
		}
		n := 0
		for i := range c.q.Targets {
			if c.q.Targets[i].Junk {
				continue
			}
			if n++; int64(n) == e.Int {
				return i
			}
		}
		c.failf(e.Pos(), pgerr.InvalidColumnReference, "%s position %d is not in select list", clauseName, e.Int)
	}
	x := c.ExprIn(c.s, e, in)
	return c.q.FindTarget(x)
}

// outputNamed looks for an output column by name; -1 where there is none.
func (c *selection) outputNamed(ref *ast.ColumnRef, clauseName string, first bool) int {
	name := ref.Names[0]
	if !first {
		// GROUP BY: an input column of the name comes first.
		if c.findColumn(c.s, name, ref.Pos()) != nil {
			return -1
		}
	}
	found := -1
	for i := range c.q.Targets {
		t := &c.q.Targets[i]
		if t.Junk || t.Name != name {
			continue
		}
		if found >= 0 && !tree.Equal(c.q.Targets[found].X, t.X) {
			c.failf(ref.Pos(), pgerr.AmbiguousColumn, "%s \"%s\" is ambiguous", clauseName, name)
		}
		if found < 0 {
			found = i
		}
	}
	return found
}

// distinctClause analyzes DISTINCT and DISTINCT ON.
func (c *selection) distinctClause(sel *ast.SelectStmt) {
	if !sel.Distinct {
		return
	}
	if len(sel.DistinctOn) > 0 {
		c.distinctOn(sel)
		return
	}
	c.q.Distinct = true
	for _, k := range c.q.Order {
		if c.q.Targets[k.Target].Junk {
			c.failf(k.X.Position(), pgerr.InvalidColumnReference, "for SELECT DISTINCT, ORDER BY expressions must appear in select list")
		}
	}
	for i := range c.q.Targets {
		if !c.q.Targets[i].Junk {
			c.q.Targets[i].X = c.ResolveUnknown(c.q.Targets[i].X)
			c.groupable(c.q.Targets[i].X)
		}
	}
}

func (c *selection) distinctOn(sel *ast.SelectStmt) {
	var on []int
	for _, e := range sel.DistinctOn {
		i := c.sortTarget(e, "DISTINCT ON", inDistinctOn, true)
		c.q.Targets[i].X = c.ResolveUnknown(c.q.Targets[i].X)
		on = append(on, i)
		c.q.On = append(c.q.On, c.q.Targets[i].X)
	}
	// The leading ORDER BY keys must be those of DISTINCT ON.
	matched := 0
	for _, k := range c.q.Order {
		in := false
		for _, i := range on {
			in = in || i == k.Target
		}
		if in {
			matched++
			continue
		}
		if matched < len(slices.Compact(slices.Sorted(slices.Values(on)))) {
			c.failf(k.X.Position(), pgerr.InvalidColumnReference, "SELECT DISTINCT ON expressions must match initial ORDER BY expressions")
		}
		break
	}
}

// groupKey returns the number of an expression among those that the query groups by.
func (c *selection) groupKey(e ast.Expr) int {
	target := c.sortTarget(e, "GROUP BY", inGroupBy, false)
	x := c.ResolveUnknown(c.q.Targets[target].X)
	c.q.Targets[target].X = x
	if call := aggregateOf(x, &c.s.Level); call != nil && tree.IsAggregate(call) {
		c.failf(call.Position(), pgerr.GroupingError, "aggregate functions are not allowed in GROUP BY")
	} else if call != nil {
		c.failf(call.Position(), pgerr.GroupingError, "grouping operations are not allowed in GROUP BY")
	}
	if w := windowWithin([]tree.Expr{x}); w != nil {
		c.failf(w.Position(), pgerr.WindowingError, "window functions are not allowed in GROUP BY")
	}
	c.groupable(x)
	for i, g := range c.q.Group {
		if tree.Equal(g, x) && (!c.s.hasSets || c.s.grouped[i] == target) {
			return i
		}
	}
	c.q.Group, c.s.grouped = append(c.q.Group, x), append(c.s.grouped, target)
	return len(c.q.Group) - 1
}

// checkGrouping raises 42803 for columns that are neither grouped nor
// aggregated (parseCheckAggregates).
func (c *selection) checkGrouping() {
	g := &groupCheck{a: c.Analyzer, s: c.s, q: c.q}
	for i := range c.q.Targets {
		g.check(c.q.Targets[i].X)
	}
	for _, call := range c.q.SetCallsAfterGrouping() {
		g.check(c.q.Sets.Function.Calls[call])
	}
	if c.q.Having != nil {
		g.check(c.q.Having)
	}
	g.checkDirect(c.s.direct)
	for _, w := range c.q.Windows {
		for _, x := range w.Partition {
			g.check(x)
		}
		for _, k := range w.Order {
			g.check(k.X)
		}
	}
}

type groupCheck struct {
	a *Analyzer
	s *Scope
	q *tree.Query

	subqueries int  // around the expression that is checked
	direct     bool // it is a direct argument of an ordered-set aggregate
}

func (g groupCheck) checkDirect(args []tree.Expr) {
	g.direct = true
	for _, x := range args {
		g.check(x)
	}
}

func (g *groupCheck) check(x tree.Expr) {
	tree.Walk(x, func(e tree.Expr) bool {
		for _, k := range g.q.Group {
			if tree.Equal(e, k) && (g.subqueries == 0 || !tree.IsVolatile(k)) {
				return false
			}
		}
		switch e := e.(type) {
		case *tree.Aggregate:
			g.checkDirect(e.Direct)
			return e.Owner != &g.s.Level
		case *tree.GroupingCall:
			return e.Owner != &g.s.Level
		case *tree.SubLink:
			g.subqueries++
			tree.WalkQuery(e.Query, func(y tree.Expr) bool { g.check(y); return false })
			g.subqueries--
			for _, test := range e.Tests {
				g.check(test)
			}
			return false
		case *tree.Var:
			if e.Entry == g.q.Sets && slices.Contains(g.q.SetCallsAfterGrouping(), slices.Max(g.q.SetCallsIn(e))) {
				return true // computed after the groups are made
			}
			if e.Entry.Owner == &g.s.Level && !g.dependent(e) {
				g.fail(e)
			}
		}
		return true
	})
}

func (g *groupCheck) fail(v *tree.Var) {
	if v.Entry == g.q.Sets {
		g.a.fail(v.Pos, pgerr.Unsupported("a set-returning function within a key of GROUP BY is not supported outside of that key").WithHint(setHint))
	}
	name := v.Entry.Alias + "." + cmp.Or(v.Entry.Columns[v.Col].Name, v.Entry.Columns[v.Col].SystemName())
	if v.Entry.Alias == "" {
		name = v.Entry.Columns[v.Col].Name
	}
	if g.subqueries > 0 {
		g.a.failf(v.Pos, pgerr.GroupingError, "subquery uses ungrouped column \"%s\" from outer query", name)
	}
	e := pgerr.New(pgerr.GroupingError, "column \"%s\" must appear in the GROUP BY clause or be used in an aggregate function", name)
	if g.direct {
		e = e.WithDetail("Direct arguments of an ordered-set aggregate must use only grouped columns.")
	}
	g.a.fail(v.Pos, e)
}

// dependent tells whether the column is determined by the grouped columns: all
// columns of its relation's primary key are among them.
func (g *groupCheck) dependent(v *tree.Var) bool {
	if v.Entry.Kind != tree.RelationEntry {
		return false
	}
	pk := v.Entry.Relation.DeclaredPrimaryKey()
	if pk == nil || pk.Deferrable {
		return false
	}
	for _, num := range pk.Columns {
		found := false
		for i, k := range g.q.Group {
			if c, ok := k.(*tree.Var); ok && c.Entry == v.Entry && c.Entry.Columns[c.Col].Num == num && inAllSets(g.q.GroupItems, i) {
				found = true
			}
		}
		if !found {
			return false
		}
	}
	if g.a.names.Views == 0 {
		g.a.Keys = append(g.a.Keys, pk.OID)
	}
	return true
}
