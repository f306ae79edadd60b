package emit

import (
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/plan/tree"
	"polyreme/pgsql/types"
)

// An index that calls a user's function is over hidden columns (catalog.HiddenColumn). Where a condition
// has one of its expressions it reads that column instead, and so SQLite can use the index.

// noteOuterJoins remembers the entries of a query that a join may fill with NULLs. A function need not
// give NULL for such a row, as its hidden column would.
func (e *emitter) noteOuterJoins(q *tree.Query) {
	for _, item := range q.From {
		if _, join := item.(*tree.Join); join {
			tree.OuterJoined(item, func(r *tree.Entry) bool {
				e.outer = append(e.outer, r)
				return false
			}, false)
		}
	}
}

// withHidden returns a condition with the hidden columns of the query's tables in it.
func (e *emitter) withHidden(where tree.Expr) tree.Expr {
	for _, r := range e.scanned {
		if r.Kind != tree.RelationEntry || r.Family != nil || r.Filter != nil || r.Sample != nil {
			continue
		}
		for _, i := range r.Relation.Indexes {
			if i.Computed && i.Physical != "" && !i.Inverted && !slices.Contains(e.outer, r) {
				where = searcher{e, r, r.Relation, where}.over(i)
			}
		}
	}
	return where
}

// over returns the condition with the hidden columns of an index in it, if all its rows are in the index.
func (s searcher) over(i *catalog.Index) tree.Expr {
	if !s.callsAll(i.Where) || !s.implies(i.Where) {
		return s.where
	}
	conjuncts := slices.Clone(tree.Conjuncts(s.where))
	for n, key := range i.Columns {
		if key.Num != 0 || !s.callsAll(key.Expr) {
			continue
		}
		stored := relabelled(s.common.Stored(s.entry, s.table, key.Expr))
		is := func(x tree.Expr) bool { return x.Type() == key.Type && tree.Equal(relabelled(x), stored) }
		for at, x := range conjuncts {
			if !tree.Contains(x, is) {
				continue // advice about it stays in force
			}
			conjuncts[at] = tree.Rewrite(x, func(y tree.Expr) tree.Expr {
				if is(y) {
					return tree.HiddenVar(s.entry, i.HiddenKey(n), key.Type)
				}
				return nil
			})
		}
	}
	if i.Where != "" {
		conjuncts = append(conjuncts, tree.HiddenVar(s.entry, i.HiddenPredicate(), types.BoolOID))
	}
	return &tree.Bool{Base: tree.TypedBool(-1), Kind: tree.And, Args: conjuncts}
}

// callsAll tells whether the condition calls all functions of users that a text of the catalog does. If not,
// the text is not analyzed: the client may lack the privilege for them.
func (s searcher) callsAll(text string) bool {
	return !slices.ContainsFunc(catalog.UsedFunctions(text), func(oid uint32) bool {
		return !tree.Contains(s.where, func(x tree.Expr) bool {
			f, ok := x.(*tree.Call)
			return ok && uint32(f.Fn.OID) == oid
		})
	})
}
