package optimize

import (
	"math"
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/plan/tree"
)

// tellShares tells SQLite how many rows conditions on a large table find, where an index begins with their column
// and has no other. Those of several columns it knows together.
func (o optimizer) tellShares(q *tree.Query) (told bool) {
	for _, r := range scanned(q.From...) {
		for _, c := range o.conditions[r] {
			if !c.known || o.size(r) < worthRows || !onlyAlone(c.of) || tree.UniqueMatch(r, c.parts[0]) {
				continue
			}
			share := math.Exp2(math.Floor(math.Log2(max(c.share, fewRows/o.size(r)))))
			for _, x := range c.parts {
				if op, ok := x.(*tree.Op); ok && tree.IsComparison(op.Op) {
					o.common.Shares[x], told = math.Pow(share, 1/float64(len(c.parts))), true
				}
			}
		}
	}
	return told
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
func (o optimizer) takeOrderedIndex(q *tree.Query) (changed bool) {
	key, wanted := firstKey(q), o.wanted(q)
	if ends := extremesOf(q); len(ends) == 1 {
		key, wanted = varOf(ends[0].Args[0]), 1
	}
	if len(leading(key)) == 0 || isRowID(key.Entry, columnOf(key).num) { // each index has that order too
		return false
	}
	walked := wanted/o.Joined(scanned(q.From...)) + 1/o.values(key)*float64(max(len(q.Order)-1, 0))
	for _, c := range o.conditions[key.Entry] {
		if c.known && !same(c.of, key) && onlyAlone(c.of) && c.share > caution*max(walked, 0.005) {
			for _, x := range c.parts {
				o.common.Unindexed[x], changed = true, true
			}
		}
	}
	return changed
}

// sortScatteredRows has ORDER BY sort all rows of a table, where the index that has the order would find them all over it.
func (o optimizer) sortScatteredRows(q *tree.Query) bool {
	leaves := tree.Leaves(q.From...)
	if q != o.top || o.changes(q) || o.facts.Cursor || q.Limit != nil || len(q.Order) == 0 || q.Grouping || q.HasWindow || q.Distinct || len(q.On)+len(q.Locking) > 0 ||
		len(leaves) != 1 || !o.understood(q) {
		return false
	}
	const bytesPerCost = 64 // that a sort writes to its files, and reads
	r, key := leaves[0], varOf(q.Order[0].X)
	sorted := 1 + SortCost + float64(o.Width(r))/bytesPerCost
	if len(leading(key)) == 0 || key.Entry != r || !o.best(nil, r, 1).sequential ||
		slices.ContainsFunc(leading(key), func(i *catalog.Index) bool { return entryCost+o.rowCost(i, r) <= sorted }) {
		return false
	}
	o.common.Sequential[r] = true
	return true
}

// endsAtLimit tells whether a query needs no more rows of its join than LIMIT and OFFSET say, if they come in its order.
func endsAtLimit(q *tree.Query) bool {
	return q.Limit != nil && !q.Grouping && !q.HasWindow && tree.PlainTargets(q)
}

// firstKey returns the column that such a query is ordered by, or nil.
func firstKey(q *tree.Query) *tree.Var {
	if !endsAtLimit(q) || len(q.Order) == 0 {
		return nil
	}
	return varOf(q.Order[0].X)
}

// beginWithOrder has a join with ORDER BY … LIMIT begin with the table whose index has the order, where few of its rows give enough.
func (o optimizer) beginWithOrder(q *tree.Query) bool {
	key, leaves := firstKey(q), tree.Leaves(q.From...)
	if len(leaves) < 2 || len(leading(key)) == 0 || !slices.Contains(leaves, key.Entry) || !o.understood(q) {
		return false
	}
	first := key.Entry
	rest := o.cheapest(slices.DeleteFunc(slices.Clone(leaves), func(r *tree.Entry) bool { return r == first }), first)
	for i := 1; i < len(rest.entries); i++ {
		if p := o.best(rest.entries[:i], rest.entries[i], 1); p.once > 0 || p.sequential { // that would not be less for fewer rows
			return false
		}
	}
	walked := o.wanted(q)/rest.rows + 1/o.values(key)*float64(len(q.Order)-1)
	if caution*walked*(farCost*o.size(first)+rest.cost) >= o.cheapest(leaves).cost {
		return false
	}
	o.place(q, rest.entries)
	return true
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

// groupsInOrder tells whether the first entry of a join gives its groups one after the other.
func (o optimizer) groupsInOrder(q *tree.Query, first *tree.Entry) bool {
	return len(q.Group) == 1 && o.clustered(q.Group[0]) && varOf(q.Group[0]).Entry == first
}

// changes tells whether a query finds the rows of an UPDATE or DELETE.
func (o optimizer) changes(q *tree.Query) bool { return q == o.top && o.target != nil }

// orderJoins decides on the order of a query's tables, and on how the first is read.
func (o optimizer) orderJoins(q *tree.Query) bool {
	if o.changes(q) || !o.understood(q) {
		return false
	}
	best := o.cheapest(tree.Leaves(q.From...))
	if best.cost < worthRows {
		return false
	}
	first, width := best.entries[0], 0
	if o.groupsInOrder(q, first) {
		o.place(q, best.entries)
		return true
	}
	for _, r := range best.entries {
		width += o.Width(r)
	}
	sorts := q.Hashing == tree.NoHashing && (len(q.Group)+len(q.On) > 0 || q.Distinct || q.HasWindow)
	if sorts && best.rows*float64(cellBytes+width) > memoryMax {
		return false
	}
	o.place(q, best.entries)
	o.common.Sequential[first] = o.best(nil, first, 1).sequential && !sorts &&
		!slices.ContainsFunc(indexesOf(first), func(i *catalog.Index) bool { return o.covers(i, first) })
	return true
}

// place has SQLite join the entries of an inner join in an order.
func (o optimizer) place(q *tree.Query, entries []*tree.Entry) {
	o.list(q, entries)
	for i, r := range entries {
		o.common.Placed[r] = i > 0
	}
}

// list writes an inner join as a list of its entries, with all conditions in WHERE.
func (o optimizer) list(q *tree.Query, entries []*tree.Entry) {
	var from []tree.FromItem
	for _, r := range entries {
		from = append(from, &tree.FromEntry{Entry: r})
	}
	set(o, &q.Where, allOf(conjunctsOf(q)))
	set(o, &q.From, from)
}

func allOf(conjuncts []tree.Expr) (all tree.Expr) {
	for _, x := range conjuncts {
		all = tree.Both(all, x)
	}
	return all
}
