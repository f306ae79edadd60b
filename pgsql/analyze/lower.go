package analyze

import (
	"slices"

	"polyreme/pgsql/tree"
)

// lowering makes two queries of one: FROM and WHERE go into a sub-query, whose columns the upper query reads.
type lowering struct {
	rows *tree.Entry // the sub-query
}

// lower begins that. The expressions of q still read the entries, which belong to the sub-query from now on.
func (a *Analyzer) lower(q *tree.Query) lowering {
	below := &tree.Query{Level: &tree.Level{}, From: q.From, Where: q.Where}
	below.Level.Query = below
	for _, item := range below.From {
		tree.Adopt(item, below.Level)
	}
	rows := a.names.Common.NewEntry(q.Level, tree.SubqueryEntry)
	rows.Query = below
	q.From, q.Where = []tree.FromItem{&tree.FromEntry{Entry: rows}}, nil
	return lowering{rows}
}

// column has the sub-query compute x, and returns that as the upper query reads it.
func (l lowering) column(x tree.Expr) tree.Expr {
	below := l.rows.Query
	at := slices.IndexFunc(below.Targets, func(t tree.Target) bool { return tree.Equal(t.X, x) && !tree.IsVolatile(x) })
	if at < 0 {
		at = len(below.Targets)
		below.Targets = append(below.Targets, tree.Target{X: x})
		c := tree.Column{OID: x.Type(), Typmod: x.Mod(), Domain: tree.DomainOf(x)}
		if v, ok := x.(*tree.Var); ok {
			of := &v.Entry.Columns[v.Col]
			c.Name, c.Relation, c.Num = of.Name, of.Relation, of.Num
		}
		l.rows.Columns = append(l.rows.Columns, c)
	}
	return tree.NewVar(l.rows, at, x.Position())
}

// variable is column for a column of one of the sub-query's entries, else nil.
func (l lowering) variable(x tree.Expr) tree.Expr {
	if v, ok := x.(*tree.Var); ok && v.Entry.Owner == l.rows.Query.Level {
		return l.column(tree.Unshared(v))
	}
	return nil
}

// computesKeyAgain tells whether a volatile key of GROUP BY stands in other places than as a target, or has a sub-query.
// Grouping sets and lowerGroups would have it computed again there, with another value.
func (c *selection) computesKeyAgain() bool {
	return !tree.GroupsBySet(c.q) && slices.ContainsFunc(c.q.Group, func(key tree.Expr) bool {
		is := func(x tree.Expr) bool { return tree.Equal(x, key) }
		within := func(t tree.Target) bool { return !is(t.X) && tree.Contains(t.X, is) }
		return tree.IsVolatile(key) && (c.s.lends || tree.HasQuery(key) || tree.Contains(c.q.Having, is) || slices.ContainsFunc(c.q.Targets, within))
	})
}

// lowerKeys has a sub-query compute the volatile keys of GROUP BY.
func (a *Analyzer) lowerKeys(q *tree.Query) {
	l := a.lower(q)
	keys := slices.DeleteFunc(slices.Clone(q.Group), func(x tree.Expr) bool { return !tree.IsVolatile(x) })
	columns := make([]tree.Expr, len(keys))
	for i, key := range keys {
		columns[i] = l.column(key)
	}
	var byColumns *tree.Substitution
	byColumns = tree.Substitute(func(x tree.Expr) tree.Expr {
		if i := slices.IndexFunc(keys, func(key tree.Expr) bool { return tree.Equal(x, key) }); i >= 0 {
			return tree.Unshared(columns[i])
		}
		link, ok := x.(*tree.SubLink)
		if !ok {
			return nil
		}
		for i, test := range link.Tests { // its query is not entered: there the same expression is computed anew
			link.Tests[i] = byColumns.In(test)
		}
		return link
	})
	for _, s := range []*tree.Substitution{byColumns, tree.Substitute(l.variable)} {
		for i, x := range q.Group {
			q.Group[i] = s.In(x)
		}
		s.AfterGrouping(q)
		s.SetCalls(q)
	}
}

// lowerGroups has a sub-query make the groups of q, and compute its aggregates. Then no sub-query in an
// expression of q has an aggregate of q.
func (a *Analyzer) lowerGroups(q *tree.Query) {
	bySets := tree.GroupsBySet(q)
	l := a.lower(q)
	below := l.rows.Query
	below.Groups, q.Groups = q.Groups, tree.Groups{}
	below.HasAgg, q.HasAgg = true, false
	below.SingleRow = len(below.Group) == 0
	if bySets {
		below.SetFunctions, q.SetFunctions = q.SetFunctions, tree.SetFunctions{}
		below.Sets.Owner = below.Level
	}
	// Sub-queries are changed in place, which those of GROUP BY must not be.
	keys := slices.DeleteFunc(slices.Clone(below.Group), func(x tree.Expr) bool { return !tree.HasQuery(x) })
	s := tree.Substitute(func(x tree.Expr) tree.Expr {
		if call, ok := x.(*tree.Aggregate); ok && call.Owner == q.Level {
			own := call.Copied().(*tree.Aggregate)
			own.Owner = below.Level
			return l.column(own)
		}
		if slices.ContainsFunc(keys, func(key tree.Expr) bool { return tree.Equal(x, key) }) {
			return l.column(x)
		}
		return l.variable(x)
	})
	s.AfterGrouping(q)
	s.SetCalls(q)
	q.Where, q.Having = q.Having, nil
}
