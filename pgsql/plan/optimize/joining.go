package optimize

import (
	"iter"
	"slices"
	"strings"

	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan/tree"
)

// joining is an item of FROM as the inner side of a loop.
type joining struct {
	q            *tree.Query
	item         *tree.FromItem
	kind         ast.JoinType
	inner, outer []*tree.Entry
	on           *tree.Expr  // where a new condition goes
	conditions   []tree.Expr // that a pair of rows has to meet
}

// joinings yields those of a query, from below. Each is as the query is when its turn comes.
func joinings(q *tree.Query) iter.Seq[joining] {
	return func(yield func(joining) bool) {
		for _, j := range joins(q.From...) {
			if !yield(joiningOf(q, j)) {
				return
			}
		}
		for i := 1; i < len(q.From); i++ {
			if !yield(joining{q, &q.From[i], ast.JoinInner, tree.Leaves(q.From[i]), tree.Leaves(q.From[:i]...), &q.Where, tree.Conjuncts(q.Where)}) {
				return
			}
		}
	}
}

func joiningOf(q *tree.Query, join *tree.Join) joining {
	j := joining{q, &join.Right, join.Kind, tree.Leaves(join.Right), tree.Leaves(join.Left), &join.On, tree.Conjuncts(join.On)}
	if !isOuter(join) {
		j.kind = ast.JoinInner
	}
	switch {
	case !slices.ContainsFunc(joins(q.From...), isOuter):
		j.conditions = conjunctsOf(q)
	case !isOuter(join) && !slices.ContainsFunc(tree.Leaves(join), func(r *tree.Entry) bool { return tree.OuterJoinedEntry(q, r) }):
		j.conditions = append(j.conditions, tree.Conjuncts(q.Where)...)
	}
	return j
}

// keepsAll tells whether inner rows without a match are in the result.
func (j joining) keepsAll() bool { return j.kind == ast.JoinRight || j.kind == ast.JoinFull }

// filters are the conditions without which inner rows are of no use, as far as they can be tested twice. A comparison of WHERE
// is one under any join, for it does not hold for the NULLs that take the place of a row.
func (j joining) filters() (all []tree.Expr) {
	for _, x := range j.conditions {
		if !j.keepsAll() && readsOnly(x, j.inner...) && !tree.Contains(x, calls) {
			all = append(all, x)
		}
	}
	for _, x := range tree.Conjuncts(j.q.Where) {
		if v := restricted(x, tree.ContainsVar); v != nil && slices.Contains(j.inner, v.Entry) && !slices.Contains(all, x) {
			all = append(all, x)
		}
	}
	return all
}

// restricted returns the column that x compares, in SQLite's own way, with values that do not vary; or nil.
func restricted(x tree.Expr, varies func(tree.Expr) bool) *tree.Var {
	column := func(operand tree.Expr, values ...tree.Expr) *tree.Var {
		if slices.ContainsFunc(values, func(y tree.Expr) bool {
			return varies(y) || tree.HasQuery(y) || tree.IsVolatile(y) || tree.Contains(y, calls) || tree.Contains(y, tree.IsAggregate)
		}) {
			return nil
		}
		v, _ := tree.WithoutRelabel(operand).(*tree.Var)
		return v
	}
	switch x := x.(type) {
	case *tree.ArrayOp:
		if !x.All && tree.NativeOp(x.Op, "=") {
			return column(x.Left, append([]tree.Expr{x.Array}, x.List...)...)
		}
	case *tree.Op:
		for i := 0; i < 2 && tree.IsComparison(x.Op); i++ {
			if v := column(x.Args[i], x.Args[1-i]); v != nil {
				return v
			}
		}
	}
	return nil
}

// readsOnly tells whether x reads some of the entries, and nothing else, and has the same value each time.
func readsOnly(x tree.Expr, entries ...*tree.Entry) bool {
	return tree.ContainsVar(x) && !tree.HasQuery(x) && !tree.IsVolatile(x) && !readsOther(x, entries...)
}

// readsOther tells whether x reads a column of none of some entries.
func readsOther(x tree.Expr, entries ...*tree.Entry) bool {
	return tree.Contains(x, func(y tree.Expr) bool {
		v, ok := y.(*tree.Var)
		return ok && !slices.Contains(entries, v.Entry)
	})
}

// movable tells whether the inner side can be read by a query of its own, with some columns at most.
func (o optimizer) movable(j joining, columnsMax int) bool {
	columns := 0
	for _, r := range j.inner {
		if columns += len(o.used[r]); r == o.target || !independent(r, map[*tree.CTE]bool{}) || r.Relation != nil && r.Relation.System {
			return false
		}
	}
	if columns > columnsMax || len(j.inner) == 1 && j.inner[0].Hashed() || slices.ContainsFunc(joins(*j.item), func(join *tree.Join) bool {
		return tree.HasQuery(join.On) || readsOther(join.On, j.inner...) || hasArgument(join.On)
	}) {
		return false
	}
	// The text of a whole row asks its entry whether a join may have found none.
	return !o.locksLater(j) && !(slices.ContainsFunc(joins(*j.item), isOuter) && tree.QueryContains(j.q, func(x tree.Expr) bool {
		row, ok := x.(*tree.Row)
		return ok && row.Whole
	}))
}

// locksLater tells whether the inner side may still get columns for the rows that a query locks (tree.Claims).
func (o optimizer) locksLater(j joining) (later bool) {
	unclaimed := func(q *tree.Query) bool { return len(q.Locking) > 0 && !q.Claimed }
	tree.EachQuery(o.top, func(q *tree.Query) {
		if unclaimed(q) {
			tree.Parts(q, func(part *tree.Query) { later = later || part == j.q })
		}
	})
	for _, r := range j.inner {
		tree.Parts(r.Query, func(part *tree.Query) { later = later || unclaimed(part) })
	}
	return later
}

func hasArgument(x tree.Expr) bool {
	return tree.Contains(x, func(y tree.Expr) bool { _, argument := y.(*tree.Argument); return argument })
}

// independent tells whether an entry has the same rows whenever it is read. within are the queries of WITH that it is read by.
func independent(r *tree.Entry, within map[*tree.CTE]bool) bool {
	switch {
	case r.Lateral || tree.HasVars(r.Sample) || readsOther(r.Inside.Where, r) || hasArgument(r.Inside.Where):
		return false
	case r.Function != nil:
		calls := newQuery()
		for _, x := range r.Function.Calls {
			calls.Targets = append(calls.Targets, tree.Target{X: x})
		}
		return standsAlone(calls)
	case r.Source() == nil || within[r.CTE]:
		return true
	}
	return tree.Outside(r.Source()) == nil && readsIndependent(r, within)
}

// readsIndependent is independent for the queries of WITH that an entry reads. Within a recursive one, that has one row at a time.
func readsIndependent(r *tree.Entry, within map[*tree.CTE]bool) bool {
	if r.CTE != nil {
		within[r.CTE] = true
	}
	all := true
	tree.EachQuery(r.Source(), func(q *tree.Query) {
		for _, below := range tree.Leaves(q.From...) {
			all = all && below != r && (below.CTE == nil || independent(below, within))
		}
	})
	return all
}

// moveAway puts the inner side into a query of its own, which has some conditions and gives the columns that are read. It returns
// the entry for that query, which takes its place: all expressions read this one from now on. The conditions are copied first.
func (o optimizer) moveAway(j joining, where []tree.Expr) *tree.Entry {
	q, item := newQuery(), *j.item
	q.Where = tree.Unshared(allOf(where))
	for _, join := range joins(item) {
		set(o, &join.On, tree.Unshared(join.On))
	}
	to := o.common.NewEntry(j.inner[0].Owner, tree.SubqueryEntry)
	set(o, j.item, tree.FromItem(&tree.FromEntry{Entry: to}))
	tree.WalkQuery(o.top, func(x tree.Expr) bool {
		if v, ok := x.(*tree.Var); ok && slices.Contains(j.inner, v.Entry) {
			own, c := *v, v.Entry.Columns[v.Col]
			at := q.FindTarget(&own)
			if q.Targets[at].Junk = false; at == len(to.Columns) {
				to.Columns = append(to.Columns, tree.Column{Name: c.Name, OID: c.OID, Typmod: c.Typmod, Relation: c.Relation, Num: c.Num})
			}
			set(o, v, tree.Var{Base: v.Base, Entry: to, Col: at})
		}
		return true
	})
	var aliases []string
	for _, r := range j.inner {
		set(o, &r.Owner, q.Level)
		aliases = append(aliases, r.Alias)
	}
	q.From, to.Query, to.Alias = []tree.FromItem{item}, q, strings.Join(aliases, "_")
	o.common.Placed[to] = o.common.Placed[j.inner[0]]
	for _, r := range j.inner {
		delete(o.common.Placed, r)
	}
	return to
}
