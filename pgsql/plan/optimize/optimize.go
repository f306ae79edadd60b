package optimize

import (
	"slices"

	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan/optimize/distribution"
	"polyreme/pgsql/plan/tree"
)

const (
	// worthRows is from how many rows on a plan matters.
	worthRows = 1000
	// memoryMax is how many bytes a sort or a hash table of groups that SQLite would do without may be expected to take.
	memoryMax = 128 << 20
	cellBytes = 80 // of each value there, besides its own
	// caution is by how much a walk in the order of an index must seem cheaper: the rows that match may lie at the other end.
	caution = 10
)

type optimizer struct {
	*Estimator
	common *tree.Common
	top    *tree.Query
	target *tree.Entry // of top, that is changed; or nil
	undo   *[]func()   // what set has done
}

// Query changes a query of a statement into one with the same rows, and gives c the Advice for it. Where it finds the rows of
// an UPDATE or DELETE, target is its first entry: that stays the first, and a table.
func Query(c *tree.Common, q *tree.Query, target *tree.Entry, f *distribution.Facts) {
	optimizer{NewEstimator(q, f), c, q, target, new([]func())}.run(orderMatters(q))
}

// Shared is Query for one that has entries or expressions in common with others, as a clause of MERGE has. undo is to be called
// when it has been written.
func Shared(c *tree.Common, q *tree.Query, f *distribution.Facts) (undo func()) {
	o := optimizer{NewEstimator(q, f), c, q, nil, new([]func())}
	o.run(true)
	return func() {
		for _, back := range slices.Backward(*o.undo) {
			back()
		}
	}
}

// set is an assignment that can be undone.
func set[T any](o optimizer, to *T, value T) {
	was := *to
	*to, *o.undo = value, append(*o.undo, func() { *to = was })
}

// run applies all rules, or those alone that change how entries are read.
func (o optimizer) run(onlyAccess bool) {
	c := o.common
	if c.Shares == nil {
		c.Shares, c.Unindexed, c.Sequential, c.Placed = map[tree.Expr]float64{}, map[tree.Expr]bool{}, map[*tree.Entry]bool{}, map[*tree.Entry]bool{}
	}
	queries, scopes := o.scopes()
	for _, r := range rules {
		if r.class.off(o.facts) || onlyAccess && !r.class.onlyAccess() {
			continue
		}
		done := map[*tree.Query]bool{}
		for i := 0; i < len(queries); i++ {
			q := queries[i]
			if c.Check(); done[q] || scopes[q] < r.scope {
				continue
			}
			if done[q] = true; !r.apply(o, q) {
				continue
			}
			if !slices.Contains(c.Rules, r.name) {
				c.Rules = append(c.Rules, r.name)
			}
			o.estimateAnew()
			queries, scopes = o.scopes() // there may be new ones, and others may run in another way
			i = -1
		}
	}
}

func (o optimizer) estimateAnew() { *o.Estimator = *NewEstimator(o.top, o.facts) }

// scopes returns the queries of the statement, each before those in it, and the narrowest scope that each is in.
func (o optimizer) scopes() (queries []*tree.Query, scopes map[*tree.Query]scope) {
	scopes = map[*tree.Query]scope{}
	runsOnce(o.top, true, scopes)
	for _, link := range tree.SubLinks(o.top) {
		if link.Kind != ast.ExistsSubLink && standsAlone(link.Query) {
			runsOnce(link.Query, true, scopes)
		}
	}
	tree.EachQuery(o.top, func(q *tree.Query) {
		switch queries = append(queries, q); {
		case len(conjunctsOf(q)) > conditionsMax:
			scopes[q] = anySize
		case len(q.From) == 0 || q.Sets != nil || scopes[q] < once:
			scopes[q] = anywhere
		}
	})
	return queries, scopes
}

// runsOnce notes the scope of such a query, and of those in its FROM. taken tells that it is in that of whole.
func runsOnce(q *tree.Query, taken bool, scopes map[*tree.Query]scope) {
	all := taken && readsAll(q)
	switch {
	case scopes[q] >= once: // a reworded condition has it twice
		return
	case all:
		scopes[q] = toTheEnd
	case taken:
		scopes[q] = whole
	default:
		scopes[q] = once
	}
	if q.Op != ast.SetOpNone {
		runsOnce(q.Left, all, scopes)
		runsOnce(q.Right, all, scopes)
	}
	for _, c := range q.CTEs {
		if !c.Recursive && c.Refs > 1 && c.Materialize != ast.MaterializeNever {
			runsOnce(c.Query, true, scopes)
		}
	}
	leaves := tree.Leaves(q.From...)
	for _, r := range leaves {
		if inner := r.Source(); inner != nil && !r.Lateral && (r.CTE == nil || !r.CTE.Recursive && r.CTE.Refs == 1) {
			runsOnce(inner, all && !narrows(q, r) && (len(leaves) == 1 || inner.Grouping), scopes)
		}
	}
}

// standsAlone tells whether SQLite runs a sub-query once.
func standsAlone(q *tree.Query) bool {
	alone := tree.Outside(q) == nil
	tree.EachQuery(q, func(q *tree.Query) {
		alone = alone && !slices.ContainsFunc(tree.Leaves(q.From...), func(r *tree.Entry) bool { return r.CTE != nil })
	})
	return alone
}

// narrows tells whether SQLite may move a condition of a query into one of its entries, also one that follows from a join.
func narrows(q *tree.Query, r *tree.Entry) bool {
	conjuncts, leaves := conjunctsOf(q), tree.Leaves(q.From...)
	return q.Having != nil || slices.ContainsFunc(conjuncts, func(x tree.Expr) bool {
		if v, fixed := restrictionOf(x); v != nil && fixed.among != nil && joinsBy(conjuncts, v) {
			return true
		}
		return tree.Reads(x, r) && !slices.ContainsFunc(leaves, func(other *tree.Entry) bool { return other != r && tree.Reads(x, other) })
	})
}

// joinsBy tells whether a column is equal to another.
func joinsBy(conjuncts []tree.Expr, v *tree.Var) bool {
	return slices.ContainsFunc(conjuncts, func(x tree.Expr) bool {
		op := equality(x)
		return op != nil && varOf(op.Args[0]) != nil && varOf(op.Args[1]) != nil && (same(varOf(op.Args[0]), v) || same(varOf(op.Args[1]), v))
	})
}

// readsAll tells whether no order of an index lets a query end early, or begin to answer early.
func readsAll(q *tree.Query) bool {
	needsAll := func(x tree.Expr) bool {
		call, ok := x.(*tree.Aggregate)
		return ok && !isExtreme(call)
	}
	switch {
	case q.Grouping && len(q.Group) == 0:
		return slices.ContainsFunc(q.Targets, func(t tree.Target) bool { return tree.Contains(t.X, needsAll) })
	case q.Grouping:
		return q.Limit == nil || len(q.Order) > 0 && tree.Contains(q.Order[0].X, tree.IsAggregate)
	}
	return q.Limit == nil && (len(q.Order) == 0 || len(q.On) > 0 || len(leading(varOf(q.Order[0].X))) == 0 && q.Op == ast.SetOpNone)
}
