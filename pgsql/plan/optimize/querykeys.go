package optimize

import (
	"slices"

	"polyreme/pgsql/plan/tree"
)

// Sub-queries as keys of a join
//
// One on the outer side is computed once more, for the look-up. One on the inner side cannot be copied: it moves into the
// query that makes the hash table, and the join reads it from there.

// isKey is readsOnly for a side of an equality, which may have sub-queries that only read tables.
func isKey(x tree.Expr, entries ...*tree.Entry) bool {
	if !tree.HasQuery(x) {
		return readsOnly(x, entries...)
	}
	free := freeEntries(x)
	return free != nil && !slices.ContainsFunc(free, func(r *tree.Entry) bool { return !slices.Contains(entries, r) }) &&
		!tree.IsVolatile(x) && !hasArgument(x) && !tree.Contains(x, func(y tree.Expr) bool {
		link, ok := y.(*tree.SubLink)
		return calls(y) || ok && !onlyReadsTables(link.Query)
	})
}

// onlyReadsTables tells whether a sub-query may be written twice. One within another would multiply.
func onlyReadsTables(q *tree.Query) bool {
	plain := tree.SubLinks(q) == nil && !locksRows(q)
	tree.EachQuery(q, func(q *tree.Query) {
		plain = plain && !slices.ContainsFunc(tree.Leaves(q.From...), func(r *tree.Entry) bool { return r.CTE != nil })
	})
	return plain
}

// freeEntries returns those that x reads, but for those of its own sub-queries.
func freeEntries(x tree.Expr) (free []*tree.Entry) {
	own := map[*tree.Level]bool{}
	tree.Walk(x, func(y tree.Expr) bool {
		switch y := y.(type) {
		case *tree.SubLink:
			tree.EachQuery(y.Query, func(q *tree.Query) { own[q.Level] = true })
		case *tree.Var:
			if !own[y.Entry.Owner] && !slices.Contains(free, y.Entry) {
				free = append(free, y.Entry)
			}
		}
		return true
	})
	return free
}

// liftKeys takes expressions out of their places. put makes them columns of the entry that has become of the inner side.
func (o optimizer) liftKeys(places []*tree.Expr) (put func(r *tree.Entry)) {
	var keys []tree.Expr
	for _, place := range places {
		keys = append(keys, *place)
		set(o, place, tree.Expr(tree.NewInt(0, (*place).Type())))
	}
	return func(r *tree.Entry) {
		for i, key := range keys {
			r.Query.Targets, r.Columns = append(r.Query.Targets, tree.Target{X: key}), append(r.Columns, tree.Column{OID: key.Type(), Typmod: key.Mod()})
			set(o, places[i], tree.Expr(tree.NewVar(r, len(r.Columns)-1, -1)))
		}
	}
}
