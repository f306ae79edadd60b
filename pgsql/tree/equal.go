package tree

import (
	"slices"

	"polyreme/pgsql/parse/ast"
)

// Equal tells whether two expressions are the same computation, as
// PostgreSQL's equal() for the purposes of GROUP BY, DISTINCT and ORDER BY.
func Equal(x, y Expr) bool {
	var c comparison
	return c.exprs(x, y)
}

// comparison goes through two expressions side by side. Each has sub-queries and entries of its own, so it pairs these
// with those that it first meets in their place. The first difference ends it.
type comparison struct {
	paired  map[*Query]*Query
	entries map[*Entry]*Entry
}

func (c *comparison) exprs(x, y Expr) bool {
	if x, y = withinBase(x), withinBase(y); x == y {
		return true
	}
	if x == nil || y == nil || x.Type() != y.Type() || !c.nodes(x, y) {
		return false
	}
	for i := 0; ; i++ {
		a, b := x.Operand(i), y.Operand(i)
		if a == nil || b == nil {
			return a == b
		}
		if !c.exprs(*a, *b) {
			return false
		}
	}
}

// nodes is Expr.Same, which knows nothing of what has been paired.
func (c *comparison) nodes(x, other Expr) bool {
	switch x := x.(type) {
	case *Var:
		y, ok := other.(*Var)
		return ok && x.Col == y.Col && (x.Entry == y.Entry || c.ownEntries(x.Entry, y.Entry))
	case *CaseTest:
		y, ok := other.(*CaseTest)
		return ok && c.exprs(x.Of.Arg, y.Of.Arg)
	case *SubLink:
		y, ok := other.(*SubLink)
		return ok && x.Kind == y.Kind && x.Not == y.Not && slices.EqualFunc(x.Ops, y.Ops, sameOperator) &&
			c.lists(x.Compared, y.Compared) && c.queries(x.Query, y.Query)
	}
	return x.Same(other)
}

func (c *comparison) lists(xs, ys []Expr) bool { return slices.EqualFunc(xs, ys, c.exprs) }

func (c *comparison) queries(x, y *Query) bool {
	if x == nil || y == nil || x == y {
		return x == y
	}
	if c.paired == nil {
		c.paired, c.entries = map[*Query]*Query{}, map[*Entry]*Entry{}
	}
	if paired := c.paired[x]; paired != nil { // a query of WITH comes again
		return paired == y
	}
	c.paired[x] = y
	return c.sources(x, y) && c.exprs(x.Where, y.Where) && c.groups(x, y) && c.results(x, y) && c.tails(x.Tail, y.Tail)
}

// sources compares where the rows come from.
func (c *comparison) sources(x, y *Query) bool {
	return slices.EqualFunc(x.CTEs, y.CTEs, c.withQueries) && slices.EqualFunc(x.From, y.From, c.items) && slices.EqualFunc(x.Values, y.Values, c.lists) &&
		x.Op == y.Op && x.All == y.All && c.queries(x.Left, y.Left) && c.queries(x.Right, y.Right) && c.pair(x.Sets, y.Sets)
}

func (c *comparison) groups(x, y *Query) bool {
	return x.Grouping == y.Grouping && c.lists(x.Group, y.Group) &&
		slices.EqualFunc(x.GroupItems, y.GroupItems, sameGroupItem) && c.exprs(x.Having, y.Having)
}

func sameGroupItem(x, y GroupItem) bool {
	return x.Set == y.Set && x.Kind == y.Kind && slices.Equal(x.Keys, y.Keys) && slices.EqualFunc(x.Items, y.Items, sameGroupItem)
}

func (c *comparison) results(x, y *Query) bool {
	same := func(s, t Target) bool { return s.Name == t.Name && s.Junk == t.Junk && c.exprs(s.X, t.X) }
	return x.Distinct == y.Distinct && slices.EqualFunc(x.Targets, y.Targets, same) && c.lists(x.On, y.On)
}

func (c *comparison) tails(x, y Tail) bool {
	return slices.EqualFunc(x.Order, y.Order, c.keys) && c.exprs(x.Limit, y.Limit) && c.exprs(x.Offset, y.Offset) &&
		x.WithTies == y.WithTies && slices.EqualFunc(x.Locking, y.Locking, sameLocking)
}

func (c *comparison) keys(k, l SortKey) bool {
	return sameDirection(k, l) && k.Target == l.Target && (k.Target >= 0 || c.exprs(k.X, l.X))
}

func sameLocking(x, y ast.LockingClause) bool {
	return x.Strength == y.Strength && x.Wait == y.Wait && slices.EqualFunc(x.Rels, y.Rels, func(r, s *ast.RangeVar) bool { return r.Name == s.Name })
}

func (c *comparison) withQueries(x, y *CTE) bool {
	if x == nil || y == nil || x == y {
		return x == y
	}
	return x.Name == y.Name && x.Materialize == y.Materialize && c.queries(x.Query, y.Query)
}

func (c *comparison) items(x, other FromItem) bool {
	if x, ok := x.(*Join); ok {
		y, ok := other.(*Join)
		return ok && x.Kind == y.Kind && c.items(x.Left, y.Left) && c.items(x.Right, y.Right) && c.exprs(x.On, y.On)
	}
	y, ok := other.(*FromEntry)
	return ok && c.pair(x.(*FromEntry).Entry, y.Entry)
}

// ownEntries tells whether two entries are in the same place of two sub-queries. Not all of them stand in FROM.
func (c *comparison) ownEntries(x, y *Entry) bool {
	if c.entries[x] != nil {
		return c.entries[x] == y
	}
	return x.Owner != nil && y.Owner != nil && y.Owner.Query != nil && c.paired[x.Owner.Query] == y.Owner.Query && c.pair(x, y)
}

// pair compares two entries, unless the first has been paired already.
func (c *comparison) pair(x, y *Entry) bool {
	if x == nil || y == nil || x == y {
		return x == y
	}
	if paired := c.entries[x]; paired != nil {
		return paired == y
	}
	c.entries[x] = y
	named := x.Alias == y.Alias && slices.EqualFunc(x.Columns, y.Columns, func(a, b Column) bool { return a.Name == b.Name })
	stored := x.Relation == y.Relation && x.View == y.View && x.Only == y.Only && x.Param == y.Param
	return x.Kind == y.Kind && named && stored && c.visibleRows(x, y) &&
		c.queries(x.Query, y.Query) && c.withQueries(x.CTE, y.CTE) && c.functions(x.Function, y.Function)
}

func (c *comparison) visibleRows(x, y *Entry) bool {
	return c.lists(x.Sample, y.Sample) && c.exprs(x.Filter, y.Filter)
}

func (c *comparison) functions(x, y *TableFunction) bool {
	if x == nil || y == nil {
		return x == y
	}
	return x.Ordinality == y.Ordinality && c.lists(x.Calls, y.Calls)
}
