package optimize

import (
	"slices"

	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan/tree"
	"polyreme/pgsql/types"
)

func newQuery() *tree.Query {
	q := &tree.Query{Level: &tree.Level{}}
	q.Level.Query = q
	return q
}

// over returns a query without targets over a copy of an entry. copied turns an expression without sub-queries into one over that.
func (o optimizer) over(r *tree.Entry, where tree.Expr) (q *tree.Query, copied func(tree.Expr) tree.Expr) {
	q = newQuery()
	twin := o.common.NewEntry(q.Level, r.Kind)
	id := twin.ID
	*twin = *r
	twin.ID, twin.Owner = id, q.Level
	copied = func(x tree.Expr) tree.Expr {
		return tree.Rewrite(x, func(y tree.Expr) tree.Expr {
			if v, ok := y.(*tree.Var); ok && v.Entry == r {
				return &tree.Var{Base: v.Base, Entry: twin, Col: v.Col}
			}
			return nil
		})
	}
	q.From, q.Where = []tree.FromItem{&tree.FromEntry{Entry: twin}}, copied(where)
	return q, copied
}

// largeTable returns the one table of a query that can be asked again, if it is worth it.
func (o optimizer) largeTable(q *tree.Query) *tree.Entry {
	leaves := tree.Leaves(q.From...)
	if len(leaves) != 1 || !o.analyzed(leaves[0]) && !plainFamily(leaves[0]) || o.Joined(leaves) < worthRows ||
		q.Having != nil || q.HasWindow || tree.HasQuery(q.Where) || tree.Outside(q) != nil {
		return nil
	}
	return leaves[0]
}

// extremesOf returns the aggregates of a query without groups if all are min or max of a column that an index begins with.
func extremesOf(q *tree.Query) (all []*tree.Aggregate) {
	if !q.Grouping || len(q.Group)+len(q.Order)+len(q.On) > 0 || q.Having != nil {
		return nil
	}
	for _, t := range q.Targets {
		if tree.HasQuery(t.X) || tree.Contains(t.X, func(x tree.Expr) bool {
			call, ok := x.(*tree.Aggregate)
			if ok {
				all = append(all, call)
			}
			return ok && (!isExtreme(call) || call.Filter != nil || len(call.Order) > 0 || call.OID == types.BpcharOID || !inOrder(varOf(call.Args[0])))
		}) {
			return nil
		}
	}
	return all
}

func isExtreme(call *tree.Aggregate) bool { return call.Fn.Name == "min" || call.Fn.Name == "max" }

// splitExtremes gives each of several min and max a sub-query: SQLite looks at the end of an index only for one that is alone.
func (o optimizer) splitExtremes(q *tree.Query) bool {
	const shareMin = 0.05 // of the rows meet the conditions: else an index for these is as good
	r := o.largeTable(q)
	if r == nil || len(extremesOf(q)) < 2 || o.Matches(nil, r) < shareMin*o.size(r) {
		return false
	}
	for i := range q.Targets {
		q.Targets[i].X = tree.Rewrite(q.Targets[i].X, func(x tree.Expr) tree.Expr {
			call, ok := x.(*tree.Aggregate)
			if !ok {
				return nil
			}
			sub, copied := o.over(r, q.Where)
			alone := &tree.Aggregate{Base: call.Base, Fn: call.Fn, Args: []tree.Expr{copied(call.Args[0])}, Owner: sub.Level}
			sub.Targets, sub.Grouping, sub.HasAgg, sub.SingleRow = []tree.Target{{X: alone}}, true, true, true
			return &tree.SubLink{Base: call.Base, Kind: ast.ExprSubLink, Query: sub}
		})
	}
	q.From, q.Where, q.Grouping, q.HasAgg = nil, nil, false, false
	return true
}

// boundGroups has GROUP BY or DISTINCT ON with ORDER BY … LIMIT read the first values of its first key alone. SQLite makes all groups
// before it sorts them, unless the key is never NULL:
//
//	WHERE … AND (k IN (SELECT DISTINCT k FROM t WHERE … ORDER BY k LIMIT n) OR k IS NULL)
func (o optimizer) boundGroups(q *tree.Query) bool {
	const shareMax = 0.05
	r := o.largeTable(q)
	if r == nil || q.Limit == nil || len(q.Order) == 0 || q.Distinct || q.WithTies || tree.HasQuery(q.Limit) || tree.HasQuery(q.Offset) || q.Grouping && len(q.On) > 0 {
		return false
	}
	key, ok := q.Order[0].X.(*tree.Var)
	if !ok || len(leading(key)) == 0 || o.described(key) == nil || o.wanted(q)/o.values(key)+o.described(key).Nulls > shareMax*o.Matches(nil, r)/o.size(r) ||
		!slices.ContainsFunc(slices.Concat(q.Group, q.On), func(x tree.Expr) bool { return tree.Equal(x, key) }) ||
		len(q.Group) == 1 && r.Relation.ColumnByNum(columnOf(key).num).NotNull {
		return false
	}
	sub, copied := o.over(r, q.Where)
	first := tree.SortKey{X: copied(key), Desc: q.Order[0].Desc, NullsFirst: q.Order[0].NullsFirst}
	sub.Targets, sub.Distinct, sub.Order, sub.Limit = []tree.Target{{X: first.X}}, true, []tree.SortKey{first}, lastRow(q)
	in := &tree.SubLink{Base: tree.TypedBool(-1), Kind: ast.AnySubLink, OpName: "=", Query: sub, Tests: []tree.Expr{key}, Compared: []tree.Expr{&tree.SubVar{Base: key.Base}}}
	q.Where = tree.Both(q.Where, &tree.Bool{Base: in.Base, Kind: tree.Or, Args: []tree.Expr{in, &tree.NullTest{Base: in.Base, X: key}}})
	return true
}

// lastRow is the number of the last row that a query with LIMIT needs.
func lastRow(q *tree.Query) tree.Expr {
	if q.Offset == nil {
		return q.Limit
	}
	return &tree.Template{Base: tree.Typed(types.Int8OID, -1, -1), SQL: "($1 + max($2, 0))", Args: []tree.Expr{q.Limit, q.Offset}}
}

// limitRowNumbers ends a sub-query at the last row whose row_number() the query around it takes. With a single window SQLite gives
// the rows in its order.
func (optimizer) limitRowNumbers(q *tree.Query) (changed bool) {
	for _, x := range tree.Conjuncts(q.Where) {
		v, within := restrictionOf(x)
		last := within.high.value
		if len(within.among) == 1 {
			last = within.among[0]
		}
		if v == nil || last == nil || given(last) == nil || !types.IsInteger(last.Type()) || !slices.Contains(tree.Leaves(q.From...), v.Entry) {
			continue
		}
		if sub := v.Entry.Source(); sub != nil && !v.Entry.Lateral && (v.Entry.CTE == nil || v.Entry.CTE.Refs == 1) && numbersAll(sub, sub.Output(v.Col)) {
			sub.Limit = &tree.Template{Base: tree.Typed(types.Int8OID, -1, -1), SQL: "max($1, 0)", Args: []tree.Expr{last}}
			changed = true
		}
	}
	return changed
}

// numbersAll tells whether a target is the number of each row that its query gives.
func numbersAll(q *tree.Query, t *tree.Target) bool {
	if t == nil || !tree.PlainTargets(q) || q.Limit != nil || q.Offset != nil || len(q.Order) > 0 || q.Sets != nil {
		return false
	}
	call, ok := t.X.(*tree.WindowCall)
	return ok && call.Fn.Name == "row_number" && len(call.Win.Partition) == 0 && !tree.QueryContains(q, func(x tree.Expr) bool {
		other, ok := x.(*tree.WindowCall)
		return ok && other != call
	})
}
