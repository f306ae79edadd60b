package optimize

import (
	"math"
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan/optimize/distribution"
	"polyreme/pgsql/plan/tree"
)

const (
	// worthRows is from how many rows on a plan matters.
	worthRows = 1000
	// memoryMax is how many bytes a sort or a hash table that SQLite would do without may be expected to take.
	memoryMax = 128 << 20
	cellBytes = 80 // of each value there, besides its own
	// caution is by how much a walk in the order of an index must seem cheaper: the rows that match may lie at the other end.
	caution = 10
)

type optimizer struct {
	*Estimator
	common  *tree.Common
	top     *tree.Query
	target  *tree.Entry // of top, that is changed; or nil
	planned map[*tree.Query]bool
}

// Query changes a query of a statement into one with the same rows, and gives c the Advice for it. Where it finds the rows of
// an UPDATE or DELETE, target is its first entry: that stays the first, and a table.
func Query(c *tree.Common, q *tree.Query, target *tree.Entry, f *distribution.Facts) {
	c.Shares, c.Unindexed, c.Sequential, c.Placed = map[tree.Expr]float64{}, map[tree.Expr]bool{}, map[*tree.Entry]bool{}, map[*tree.Entry]bool{}
	o := optimizer{&Estimator{facts: f}, c, q, target, map[*tree.Query]bool{}}
	if !f.NoScans {
		tree.EachQuery(q, func(q *tree.Query) { decideOptions(q, f) }) // first: it is to find those that Questions has
		tree.EachQuery(q, o.simplify)
	}
	o.estimateAnew()
	o.query(q, true)
	// Sub-queries come after the queries that have them, which may make others of them, and new ones.
	for more := true; more; {
		more = false
		for _, link := range tree.SubLinks(q) {
			if !o.planned[link.Query] && link.Kind != ast.ExistsSubLink && standsAlone(link.Query) {
				o.query(link.Query, true)
				more = true
			}
		}
	}
	if !f.NoHashJoins {
		o.hashWhatPays(repeatedScans(q))
	}
}

func (o optimizer) estimateAnew() { *o.Estimator = *NewEstimator(o.top, o.facts) }

// standsAlone tells whether SQLite runs a sub-query once.
func standsAlone(q *tree.Query) bool {
	alone := tree.Outside(q) == nil
	tree.EachQuery(q, func(q *tree.Query) {
		alone = alone && !slices.ContainsFunc(tree.Leaves(q.From...), func(r *tree.Entry) bool { return r.CTE != nil })
	})
	return alone
}

// query plans one that runs once. whole tells that those around it take all its rows, and move no conditions into it.
func (o optimizer) query(q *tree.Query, whole bool) {
	if o.common.Check(); o.planned[q] { // a reworded condition has it twice
		return
	}
	o.planned[q] = true
	if whole && !o.facts.NoScans && q.Sets == nil && len(conjunctsOf(q)) <= conditionsMax {
		o.rewrite(q)
	}
	all := whole && readsAll(q)
	o.below(q, all)
	if len(q.From) == 0 || q.Sets != nil || len(conjunctsOf(q)) > conditionsMax {
		return
	}
	if !o.facts.NoScans {
		o.tellShares(q)
		o.takeOrderedIndex(q)
	}
	switch {
	case !all || q == o.top && o.target != nil:
	case !o.facts.NoScans && o.understood(q):
		o.placeAndGroup(q)
	case !slices.ContainsFunc(q.Group, o.clustered):
		o.hashGroups(q)
	}
	if whole && !o.facts.NoHashJoins {
		o.hashWhatPays(quadraticJoins(q))
	}
}

func (o optimizer) below(q *tree.Query, all bool) {
	if q.Op != ast.SetOpNone {
		o.query(q.Left, all)
		o.query(q.Right, all)
	}
	for _, c := range q.CTEs {
		if !c.Recursive && c.Refs > 1 && c.Materialize != ast.MaterializeNever {
			o.query(c.Query, true)
		}
	}
	leaves := tree.Leaves(q.From...)
	for _, r := range leaves {
		if inner := r.Source(); inner != nil && !r.Lateral && (r.CTE == nil || !r.CTE.Recursive && r.CTE.Refs == 1) {
			o.query(inner, all && !narrows(q, r) && (len(leaves) == 1 || inner.Grouping))
		}
	}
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

// tellShares tells SQLite how many rows conditions on a large table find, where an index begins with their column
// and has no other. Those of several columns it knows together.
func (o optimizer) tellShares(q *tree.Query) {
	for _, r := range scanned(q.From...) {
		for _, c := range o.conditions[r] {
			if !c.known || o.size(r) < worthRows || !onlyAlone(c.of) || tree.UniqueMatch(r, c.parts[0]) {
				continue
			}
			share := math.Exp2(math.Floor(math.Log2(max(c.share, fewRows/o.size(r)))))
			for _, x := range c.parts {
				if op, ok := x.(*tree.Op); ok && tree.IsComparison(op.Op) {
					o.common.Shares[x] = math.Pow(share, 1/float64(len(c.parts)))
				}
			}
		}
	}
}

// onlyAlone tells whether a column is in indexes, and alone in each, of a table that has none of another kind.
func onlyAlone(v *tree.Var) bool {
	return len(leading(v)) > 0 && !special(v.Entry) && !slices.ContainsFunc(indexesOf(v.Entry), func(i *catalog.Index) bool {
		return len(i.Columns) > 1 && i.HasColumn(columnOf(v).num)
	})
}

// special tells whether a table has a partial or an inverted index, or one of expressions.
func special(r *tree.Entry) bool {
	return slices.ContainsFunc(r.Relation.Indexes, func(i *catalog.Index) bool { return i.Where != "" || i.Inverted || i.HasColumn(0) })
}

// takeOrderedIndex has ORDER BY … LIMIT, min and max walk the index that has the order, rather than read all rows of a frequent value.
func (o optimizer) takeOrderedIndex(q *tree.Query) {
	var key *tree.Var
	wanted, entries := 1.0, scanned(q.From...)
	if ends := extremesOf(q); len(ends) == 1 {
		key = varOf(ends[0].Args[0])
	} else if q.Limit != nil && len(q.Order) > 0 && !q.Grouping && !q.HasWindow && tree.PlainTargets(q) {
		key, wanted = varOf(q.Order[0].X), o.wanted(q)
		o.beginWithOrder(q, key)
	}
	if len(leading(key)) == 0 || isRowID(key.Entry, columnOf(key).num) { // each index has that order too
		return
	}
	walked := wanted/o.Joined(entries) + 1/o.values(key)*float64(max(len(q.Order)-1, 0))
	for _, c := range o.conditions[key.Entry] {
		if c.known && !same(c.of, key) && onlyAlone(c.of) && c.share > caution*max(walked, 0.005) {
			for _, x := range c.parts {
				o.common.Unindexed[x] = true
			}
		}
	}
}

// beginWithOrder has a join with ORDER BY … LIMIT begin with the table whose index has the order, where few of its rows give enough.
func (o optimizer) beginWithOrder(q *tree.Query, key *tree.Var) {
	leaves := tree.Leaves(q.From...)
	if len(leaves) < 2 || len(leading(key)) == 0 || !slices.Contains(leaves, key.Entry) || !o.understood(q) {
		return
	}
	first := key.Entry
	rest := o.cheapest(slices.DeleteFunc(slices.Clone(leaves), func(r *tree.Entry) bool { return r == first }), first)
	for i := 1; i < len(rest.entries); i++ {
		if p := o.best(rest.entries[:i], rest.entries[i], 1); p.once > 0 || p.sequential { // that would not be less for fewer rows
			return
		}
	}
	walked := o.wanted(q)/rest.rows + 1/o.values(key)*float64(len(q.Order)-1)
	if caution*walked*(farCost*o.size(first)+rest.cost) < o.cheapest(leaves).cost {
		o.place(q, rest.entries)
	}
}

// understood tells whether a query is an inner join of analyzed tables, to which SQLite has no path that best does not know.
func (o optimizer) understood(q *tree.Query) bool {
	leaves := tree.Leaves(q.From...)
	if len(leaves) > joinedMax || slices.ContainsFunc(joins(q.From...), isOuter) || slices.ContainsFunc(tree.Conjuncts(q.Having), ungrouped) {
		return false
	}
	return !slices.ContainsFunc(leaves, func(r *tree.Entry) bool {
		return !o.analyzed(r) || slices.ContainsFunc(o.conditions[r], func(c *condition) bool { return o.obscure(r, c) })
	})
}

// ungrouped tells whether SQLite moves a condition from HAVING to WHERE.
func ungrouped(x tree.Expr) bool { return !tree.Contains(x, tree.IsAggregate) }

// obscure tells whether a condition may have a use for an index that is not weighed here.
func (o optimizer) obscure(r *tree.Entry, c *condition) bool {
	switch {
	case c.sides[0] != nil && c.sides[1] != nil && len(c.reads) == 2:
		return slices.ContainsFunc(o.conditions[r], func(d *condition) bool { // a constant holds for the other side too
			return same(d.of, c.sides[0]) || same(d.of, c.sides[1])
		})
	case special(r):
		return true
	case c.known || isUnequal(c.parts[0]):
		return false
	}
	return tree.Contains(c.parts[0], func(x tree.Expr) bool {
		v, ok := x.(*tree.Var)
		return ok && v.Entry == r && (isRowID(r, columnOf(v).num) || slices.ContainsFunc(indexesOf(r), func(i *catalog.Index) bool { return i.HasColumn(columnOf(v).num) }))
	})
}

// clustered tells whether an index gives rows in the order of x for little.
func (o optimizer) clustered(x tree.Expr) bool {
	v := varOf(x)
	return slices.ContainsFunc(leading(v), func(i *catalog.Index) bool { return o.rowCost(i, v.Entry) < nearCost+1 })
}

// placeAndGroup decides on the order of a query's tables, how the first is read, and how rows are grouped.
func (o optimizer) placeAndGroup(q *tree.Query) {
	best := o.cheapest(tree.Leaves(q.From...))
	if best.cost < worthRows {
		return
	}
	first, width := best.entries[0], 0
	if len(q.Group) == 1 && o.clustered(q.Group[0]) && varOf(q.Group[0]).Entry == first {
		o.place(q, best.entries)
		return
	}
	for _, r := range best.entries {
		width += o.Width(r)
	}
	sorts := !o.hashGroups(q) && (len(q.Group)+len(q.On) > 0 || q.Distinct || q.HasWindow)
	if sorts && best.rows*float64(cellBytes+width) > memoryMax {
		return
	}
	o.place(q, best.entries)
	o.common.Sequential[first] = o.best(nil, first, 1).sequential && !sorts &&
		!slices.ContainsFunc(indexesOf(first), func(i *catalog.Index) bool { return o.covers(i, first) })
}

func (o optimizer) place(q *tree.Query, entries []*tree.Entry) {
	q.Where, q.From = allOf(conjunctsOf(q)), nil
	for i, r := range entries {
		q.From, o.common.Placed[r] = append(q.From, &tree.FromEntry{Entry: r}), i > 0
	}
}

func allOf(conjuncts []tree.Expr) (all tree.Expr) {
	for _, x := range conjuncts {
		all = tree.Both(all, x)
	}
	return all
}
