package optimize

import (
	"cmp"
	"slices"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan/tree"
	"polyreme/pgsql/types"
)

// Some entries are closed to SQLite. Into a UNION ALL, which a table with descendants is too, it moves comparisons with
// constants, but mostly no others. Into a table behind its policies or a security barrier it moves nothing. It reads such an entry as a
// whole, whatever indexes its tables have. The rules here say inside of it what the query wants.

const (
	lookupCost = 25 // of a sub-query for each row
	callCost   = 50 // of a function with statements of its own
	// lookupBytesMax is what the rows of the most common key may take. They become one value, which has at most types.ValueBytesMax.
	lookupBytesMax = types.ValueBytesMax / 16
)

// barrier tells whether an entry hides rows from the conditions of its query.
func (o optimizer) barrier(r *tree.Entry) bool { return r.Hides() && !o.common.Leakproof }

func (o optimizer) closed(r *tree.Entry) bool {
	if r.Family != nil || o.barrier(r) {
		return true
	}
	all := branches(r)
	return len(all) > 1 || len(all) == 1 && slices.ContainsFunc(tree.Leaves(all[0].From...), o.closed)
}

// branches returns the queries whose rows are together those of a sub-query, if a condition can be added to each.
func branches(r *tree.Entry) []*tree.Query {
	if r.Query == nil || r.Lateral {
		return nil
	}
	all := []*tree.Query{r.Query}
	for i := 0; i < len(all); {
		switch q := all[i]; {
		case q.Op == ast.Union && q.All && !q.Recast && q.Limit == nil && q.Offset == nil && len(q.Order) == 0:
			all = slices.Replace(all, i, i+1, q.Left, q.Right)
		case tree.Simple(q) && len(q.Locking) == 0 && q.Hashing == tree.NoHashing:
			i++
		default:
			return nil
		}
	}
	return all
}

// columnIn returns the column that a branch gives for one of its entry, or nil.
func columnIn(branch *tree.Query, v *tree.Var) *tree.Var {
	if t := branch.Output(v.Col); t != nil {
		if column, ok := t.X.(*tree.Var); ok && column.OID == v.OID && column.Entry.Owner == branch.Level {
			return column
		}
	}
	return nil
}

// storedIn returns the columns of tables that v is made of; nil where it has other values, too.
func storedIn(v *tree.Var) (all []*tree.Var) {
	r := v.Entry
	if r.Family != nil && !r.Columns[v.Col].Hidden {
		for _, table := range r.Family {
			if table.Key == nil {
				column := tree.Column{Relation: table.OID, Num: table.Column(r.Relation.ColumnByNum(r.Columns[v.Col].Num).Name).Num}
				all = append(all, &tree.Var{Base: v.Base, Entry: &tree.Entry{Relation: table, Columns: []tree.Column{column}}})
			}
		}
		return all
	}
	if r.Kind == tree.RelationEntry && r.Relation.Stored() && r.Family == nil {
		return []*tree.Var{v}
	}
	for _, branch := range branches(r) {
		column := columnIn(branch, v)
		if column == nil || len(tree.Leaves(branch.From...)) > 1 {
			return nil
		}
		stored := storedIn(column)
		if stored == nil {
			return nil
		}
		all = append(all, stored...)
	}
	return all
}

// inOrder tells whether an index has the order of a column, in each table that stores it.
func inOrder(v *tree.Var) bool {
	if v == nil || v.Entry.Family == nil {
		return len(leading(v)) > 0
	}
	all := storedIn(v)
	return all != nil && !slices.ContainsFunc(all, func(column *tree.Var) bool { return len(leading(column)) == 0 })
}

// plainFamily tells whether an entry is all rows of a table and its descendants.
func plainFamily(r *tree.Entry) bool { return r.Family != nil && r.Filter == nil && r.Sample == nil }

// search is what it takes to find the rows that have one value in a column.
type search struct {
	cost, rows float64
	bounded    bool // the rows of any value fit lookupBytesMax
}

// searchBy returns nil where there is no index, or a large table lacks it.
func (o optimizer) searchBy(v *tree.Var) *search {
	var s search
	var bytes float64
	indexed, unique, analyzed := false, true, false
	for _, column := range storedIn(v) {
		t, indexes := o.facts.Tables[column.Entry.Relation.OID], leading(column)
		if len(indexes) == 0 && t != nil && t.Rows > fewRows || len(indexes) == 0 && t == nil && column.Entry.Relation != v.Entry.Relation {
			return nil // but for a parent, which is mostly empty
		}
		rows, most := 1.0, 1.0
		if !slices.ContainsFunc(indexes, func(i *catalog.Index) bool { return i.Unique && len(i.Columns) == 1 }) {
			if c := o.described(column); c != nil {
				rows = t.Rows / max(c.Distinct, 1)
				most = max(rows, t.Rows*slices.Max(append([]float64{0}, c.Frequencies...)))
			}
			unique = unique && len(indexes) == 0
		}
		if t != nil {
			bytes += most * float64(t.Width())
		}
		s.cost, s.rows = s.cost+descentCost+nearCost*rows, s.rows+rows
		indexed, analyzed = indexed || len(indexes) > 0, analyzed || t != nil
	}
	if s.bounded = (unique || analyzed) && bytes < lookupBytesMax; !indexed {
		return nil
	}
	return &s
}

// searchJoin is searchBy for a join of tables. It returns nil unless a unique key leads from the table of the column to each other one.
func (o optimizer) searchJoin(tables []*tree.Entry, v *tree.Var) *search {
	if v == nil || !slices.Contains(tables, v.Entry) || slices.ContainsFunc(tables, func(r *tree.Entry) bool { return !r.Plain() }) {
		return nil
	}
	s, reached := o.searchBy(v), []*tree.Entry{v.Entry}
	for s != nil && len(reached) < len(tables) {
		next := slices.IndexFunc(tables, func(r *tree.Entry) bool {
			return !slices.Contains(reached, r) && tree.UniqueMatch(r, allOf(o.Conditions(reached, r)))
		})
		if next < 0 {
			return nil
		}
		reached, s.cost = append(reached, tables[next]), s.cost+s.rows*(descentCost+nearCost)
	}
	return s
}

// left is how many rows of an entry its own conditions leave. A table with descendants has no statistics of its own.
func (o optimizer) left(r *tree.Entry) float64 {
	rows := o.Matches(nil, r)
	for _, c := range o.ready(nil, r) {
		if c.among != nil && c.of != nil {
			if s := o.searchBy(c.of); s != nil {
				rows = min(rows, s.rows*float64(len(c.among)))
			}
		}
	}
	return rows
}

// lookUpRows makes a LATERAL sub-query of a closed entry that is joined to few rows, with the conditions of the join. A join
// on the right of a LEFT JOIN is as closed.
func (o optimizer) lookUpRows(q *tree.Query) (changed bool) {
	if o.changes(q) {
		return false
	}
	if slices.ContainsFunc(tree.Leaves(q.From...), o.closed) {
		o.fewRowsFirst(q)
	}
	for j := range joinings(q) {
		if keys := o.lookupKeys(j); keys != nil {
			o.moveAway(j, append(keys, j.filters()...)).Lateral, changed = true, true
			o.estimateAnew()
		}
	}
	return changed
}

// fewRowsFirst changes the order of inner joins where a closed entry can then be looked up.
func (o optimizer) fewRowsFirst(q *tree.Query) {
	leaves := tree.Leaves(q.From...)
	if slices.ContainsFunc(leaves, dependent) {
		return
	}
	if len(leaves) > joinedMax || slices.ContainsFunc(joins(q.From...), isOuter) {
		for _, j := range joins(q.From...) {
			turned := tree.Join{Kind: j.Kind, Left: j.Right, Right: j.Left, On: j.On}
			if !isOuter(j) && o.lookupKeys(joiningOf(q, j)) == nil && o.lookupKeys(joiningOf(q, &turned)) != nil {
				set(o, j, turned)
			}
		}
		return
	}
	first := slices.MinFunc(leaves, func(a, b *tree.Entry) int { return cmp.Compare(o.needed(q, a, o.left(a)), o.needed(q, b, o.left(b))) })
	order, found := []*tree.Entry{first}, false
	for len(order) < len(leaves) {
		rest := slices.DeleteFunc(slices.Clone(leaves), func(r *tree.Entry) bool { return slices.Contains(order, r) })
		next := slices.MinFunc(rest, func(a, b *tree.Entry) int { return cmp.Compare(o.Matches(order, a), o.Matches(order, b)) })
		item := tree.FromItem(&tree.FromEntry{Entry: next})
		found = found || o.lookupKeys(joining{q, &item, ast.JoinInner, []*tree.Entry{next}, order, nil, conjunctsOf(q)}) != nil
		order = append(order, next)
	}
	if found {
		o.list(q, order)
	}
}

// dependent tells whether an entry may read those before it.
func dependent(r *tree.Entry) bool {
	return r.Lateral || r.Hashed() || r.Function != nil && tree.HasVars(r.Function.Calls)
}

// needed is how many of some rows a query reads whose join begins with an entry.
func (o optimizer) needed(q *tree.Query, first *tree.Entry, rows float64) float64 {
	if key := firstKey(q); endsAtLimit(q) && len(q.Order) == 0 || key != nil && key.Entry == first && inOrder(key) {
		return min(rows, caution*o.wanted(q))
	}
	return rows
}

// lookupKeys returns the equalities by which the inner side is to be looked up, nil where it is better read as a whole.
func (o optimizer) lookupKeys(j joining) (keys []tree.Expr) {
	r, tables := j.inner[0], scanned(*j.item)
	searchBy, rows := o.searchBy, o.left(r)
	switch {
	case len(j.inner) == 1 && !j.keepsAll() && o.closed(r):
	case j.kind == ast.JoinLeft && len(tables) > 1 && !slices.ContainsFunc(j.inner, o.closed):
		searchBy, rows = func(v *tree.Var) *search { return o.searchJoin(tables, varOf(v)) }, o.Joined(tables)
	default:
		return nil
	}
	var best *search
	for _, x := range j.conditions {
		v := restricted(x, func(y tree.Expr) bool { return !readsOnly(y, j.outer...) })
		if v == nil || !slices.Contains(j.inner, v.Entry) || equality(x) == nil {
			continue
		}
		if s := searchBy(v); s != nil && s.bounded && (best == nil || s.cost < best.cost) {
			best = s
		}
		keys = append(keys, x)
	}
	each, loops := 0.0, o.needed(j.q, j.outer[0], o.Joined(j.outer))
	if len(j.outer) == 1 {
		loops = min(loops, o.left(j.outer[0]))
	}
	if tree.Contains(r.Filter, calls) {
		each = callCost
	}
	if best == nil || loops*(lookupCost+best.cost+each*best.rows) >= rows*(1+SortCost+each) || !o.movable(j, builtin.RowSetColumnsMax) {
		return nil
	}
	return keys
}

// moveConditionsInside repeats comparisons of columns with values from outside of a query within its closed entries. They tell
// nothing of hidden rows. An entry that gets one with a column of another query is read anew each time, and so needs an index for it.
func (o optimizer) moveConditionsInside(q *tree.Query) (changed bool) {
	leaves := tree.Leaves(q.From...)
	own := func(x tree.Expr) bool {
		return tree.ReadsOwner(x, q.Level) || slices.ContainsFunc(leaves, func(r *tree.Entry) bool { return tree.Reads(x, r) })
	}
	for _, r := range leaves {
		if r == o.target || !o.closed(r) {
			continue
		}
		var fixed, varying []tree.Expr
		searched := false
		for _, x := range conditionsOn(q, r) {
			switch v := restricted(x, own); {
			case v == nil || v.Entry != r || storedIn(v) == nil:
			case readsOther(x, r) || hasArgument(x):
				varying, searched = append(varying, x), searched || equality(x) != nil && o.searchBy(v) != nil
			case o.hidesWithin(r): // else SQLite moves it
				fixed = append(fixed, x)
			}
		}
		if searched {
			fixed = append(fixed, varying...)
		}
		for _, x := range fixed {
			o.moveInside(r, x)
			changed = true
		}
	}
	return changed
}

// hidesWithin tells whether an entry is a barrier, or a sub-query over one.
func (o optimizer) hidesWithin(r *tree.Entry) bool {
	return o.barrier(r) || slices.ContainsFunc(branches(r), func(q *tree.Query) bool { return slices.ContainsFunc(tree.Leaves(q.From...), o.hidesWithin) })
}

// conditionsOn returns those of WHERE, and those of the join that an entry's rows have to meet to be in the result.
func conditionsOn(q *tree.Query, r *tree.Entry) []tree.Expr {
	all := tree.Conjuncts(q.Where)
	for _, j := range joins(q.From...) {
		if !isOuter(j) && slices.Contains(tree.Leaves(j), r) || j.Kind == ast.JoinLeft && slices.Contains(tree.Leaves(j.Right), r) {
			all = append(all, tree.Conjuncts(j.On)...)
		}
	}
	return all
}

// moveInside repeats a condition within an entry.
func (o optimizer) moveInside(r *tree.Entry, x tree.Expr) {
	if r.Query == nil {
		set(o, &r.Inside.Where, tree.Both(r.Inside.Where, tree.Unshared(x)))
	}
	for _, branch := range branches(r) {
		set(o, &branch.Where, tree.Both(branch.Where, tree.Unshared(tree.Rewrite(x, func(y tree.Expr) tree.Expr {
			if v, ok := y.(*tree.Var); ok && v.Entry == r {
				return columnIn(branch, v)
			}
			return nil
		}))))
	}
}

// moveOrderInside serves ORDER BY … LIMIT by an index of a closed table.
func (o optimizer) moveOrderInside(q *tree.Query) bool {
	return q.Sets == nil && (o.orderBehindBarrier(q) || o.firstOfEachDescendant(q))
}

// keysOf returns the first keys of an order that are columns of an entry.
func keysOf(r *tree.Entry, order []tree.SortKey) (keys []tree.SortKey) {
	for _, k := range order {
		v := varOf(k.X)
		if v == nil || v.Entry != r || v.OID != k.X.Type() {
			break
		}
		k.X = tree.Unshared(v)
		keys = append(keys, k)
	}
	return keys
}

// orderBehindBarrier has a table behind its policies give its rows in order. SQLite takes them as they come if it is the first of its join.
func (o optimizer) orderBehindBarrier(q *tree.Query) bool {
	key, leaves := firstKey(q), tree.Leaves(q.From...)
	if len(leading(key)) == 0 || key.Entry.Family != nil || !o.barrier(key.Entry) || o.changes(q) || keysOf(key.Entry, q.Order) == nil {
		return false
	}
	r := key.Entry
	switch at := slices.Index(leaves, r); {
	case len(leaves) > 0 && scanned(q.From...)[0] == r:
	case at < 0 || slices.ContainsFunc(joins(q.From...), isOuter) || slices.ContainsFunc(leaves, dependent):
		return false
	default:
		o.list(q, slices.Concat(leaves[at:at+1], leaves[:at], leaves[at+1:]))
	}
	set(o, &r.Inside.Order, keysOf(r, q.Order))
	return true
}

// firstOfEachDescendant has a query over a table with descendants take the first rows of each alone, also for min and max.
func (o optimizer) firstOfEachDescendant(q *tree.Query) bool {
	leaves := tree.Leaves(q.From...)
	if len(leaves) != 1 || !plainFamily(leaves[0]) || leaves[0] == o.target || leaves[0].Claimed {
		return false
	}
	r, order, limit, wanted := leaves[0], q.Order, lastRow(q), o.wanted(q)
	if ends := extremesOf(q); len(ends) == 1 {
		order, limit, wanted = []tree.SortKey{{X: ends[0].Args[0], Desc: ends[0].Fn.Name == "max"}}, tree.NewInt(1, types.Int8OID), 1
	} else if firstKey(q) == nil {
		return false
	}
	keys := keysOf(r, order)
	if len(keys) < len(order) || !inOrder(varOf(keys[0].X)) || caution*wanted*float64(len(r.Family)) > o.size(r) || o.locksLater(joining{q: q}) ||
		tree.ContainsVar(limit) || tree.IsVolatile(limit) || q.Where != nil && (!readsOnly(q.Where, r) || tree.Contains(q.Where, calls)) {
		return false
	}
	set(o, &r.Inside, tree.Inside{Where: tree.Both(r.Inside.Where, tree.Unshared(q.Where)), Order: keys, Limit: limit})
	return true
}
