package optimize

import (
	"cmp"
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/plan/tree"
)

// Costs are in rows that are read in their table's order, which is about 0.2 µs.
const (
	entryCost   = 0.5 // the next entry of an index
	nearCost    = 2   // a row by its id: near the last one, or in a table that the processor's cache holds
	farCost     = 10  // anywhere in a large table
	descentCost = 4   // finding a key in an index
	SortCost    = 5   // for each row, also of a transient index
	cachedRows  = 30_000
)

// path is a way to the rows of an entry.
type path struct {
	once, each float64 // costs: for the statement, and for each row of the entries before
	sequential bool
}

func (p path) cost(loops float64) float64 { return p.once + loops*p.each }

// indexesOf are those over all rows that have an order. The rowid is one, if it is a column.
func indexesOf(r *tree.Entry) (all []*catalog.Index) {
	if r.Kind == tree.RelationEntry {
		all = slices.DeleteFunc(slices.Clone(r.Relation.Indexes), func(i *catalog.Index) bool {
			return i.Where != "" || i.Inverted || i.Physical == "" && !i.Primary
		})
	}
	return all
}

func isRowID(r *tree.Entry, num int16) bool {
	key := r.Relation.RowIDPrimaryKey()
	return num <= 0 || key != nil && key.Num == num
}

// leading returns the indexes that begin with a column.
func leading(v *tree.Var) []*catalog.Index {
	if v == nil {
		return nil
	}
	return slices.DeleteFunc(indexesOf(v.Entry), func(i *catalog.Index) bool { return i.Columns[0].Num != columnOf(v).num })
}

// covers tells whether an index has all that is read of an entry.
func (e *Estimator) covers(i *catalog.Index, r *tree.Entry) bool {
	return !slices.ContainsFunc(e.used[r], func(col int) bool { return !i.HasColumn(r.Columns[col].Num) && !isRowID(r, r.Columns[col].Num) })
}

// rowCost is that of each row which is found through an index.
func (e *Estimator) rowCost(i *catalog.Index, r *tree.Entry) float64 {
	c := column{r.Relation.OID, i.Columns[0].Num}.in(e.facts)
	switch {
	case i.Physical == "" || e.covers(i, r):
		return entryCost
	case c == nil || e.size(r) < cachedRows || c.Distinct < 16: // the rows of each value are in order
		return nearCost
	}
	return farCost - (farCost-nearCost)*c.Correlation*c.Correlation
}

// narrowed is the share of an index that conditions leave to be read.
func narrowed(i *catalog.Index, r *tree.Entry, conditions []*condition) float64 {
	share := 1.0
	for _, key := range i.Columns {
		is := func(v *tree.Var) bool { return v != nil && v.Entry == r && columnOf(v).num == key.Num }
		least, equal := 1.0, false
		for _, c := range conditions {
			if is(c.of) || is(c.sides[0]) || is(c.sides[1]) {
				least, equal = min(least, c.share), equal || c.of == nil || c.among != nil
			}
		}
		if share *= least; !equal {
			break
		}
	}
	return share
}

// best is the cheapest path to an entry after some others, which give so many rows.
func (e *Estimator) best(before []*tree.Entry, r *tree.Entry, loops float64) path {
	rows, ready := e.size(r), e.ready(before, r)
	paths := []path{{each: rows, sequential: true}}
	joined := false // by an index, which SQLite then takes
	for _, i := range indexesOf(r) {
		if share := narrowed(i, r, ready); share < 1 {
			paths = append(paths, path{each: e.descent(i, r) + rows*share*e.rowCost(i, r)})
			joined = joined || len(before) > 0 && share < narrowed(i, r, e.ready(nil, r))
		}
	}
	if !joined && slices.ContainsFunc(ready, func(c *condition) bool { return c.gathers(r) }) {
		paths = append(paths, path{once: rows + SortCost*e.Matches(nil, r), each: descentCost + e.Matches(before, r)})
	}
	return slices.MinFunc(paths, func(a, b path) int { return cmp.Compare(a.cost(loops), b.cost(loops)) })
}

// gathers tells whether the rows of an entry can be gathered for a condition: by SQLite, if its side of an equality is a column, or in
// a hash table, if neither is.
func (c *condition) gathers(r *tree.Entry) bool {
	return len(c.reads) > 1 && equality(c.parts[0]) != nil &&
		(c.sides == [2]*tree.Var{} || slices.ContainsFunc(c.sides[:], func(v *tree.Var) bool { return v != nil && v.Entry == r }))
}

// Cost is that of reading an entry after some others, by a search or as a whole: for the statement, and for each of their rows.
func (e *Estimator) Cost(before []*tree.Entry, r *tree.Entry, searched bool) (once, each float64) {
	if !searched {
		return 0, e.size(r)
	}
	if p := e.best(before, r, e.Joined(before)); !p.sequential {
		return p.once, p.each
	}
	return 0, descentCost + nearCost*e.Matches(before, r)
}

func (e *Estimator) descent(i *catalog.Index, r *tree.Entry) float64 {
	if i.Physical == "" && e.size(r) < cachedRows {
		return nearCost
	}
	return descentCost
}

// order is one in which entries are joined.
type order struct {
	entries    []*tree.Entry
	rows, cost float64
}

// joinedMax is for how many entries all orders are tried.
const joinedMax = 8

// cheapest finds the best order for each subset of the entries, and so for all. They come after some others.
func (e *Estimator) cheapest(entries []*tree.Entry, before ...*tree.Entry) order {
	best := make([]order, 1<<len(entries))
	best[0] = order{entries: before, rows: e.Joined(before)}
	for set := range best {
		for i, r := range entries {
			from, to := &best[set], &best[set|1<<i]
			if from == to || to.entries != nil && to.cost <= from.cost {
				continue
			}
			if cost := from.cost + e.best(from.entries, r, from.rows).cost(from.rows); to.entries == nil || cost < to.cost {
				*to = order{append(slices.Clip(from.entries), r), max(from.rows*e.Matches(from.entries, r), 1), cost}
			}
		}
	}
	return best[len(best)-1]
}
