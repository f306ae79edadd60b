package emit

import (
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/plan/tree"
)

// Among writes an UPDATE or DELETE that changes no other rows than those in one more parameter, a JSON array of
// SQLite rowids. Its condition is checked again, as PostgreSQL does after a wait. There sub-queries see the
// statement's first snapshot, so a term that asks one about nothing but a row's key stays true.
func Among(common *tree.Common, c *tree.Change) []Op {
	among, array := *c, common.Params+1
	among.Where = &rawExpr{Base: tree.TypedBool(-1), write: func(e *emitter) {
		e.rowID(c.Target)
		e.s(" IN (SELECT value FROM json_each(")
		e.parameter(array)
		e.s("))")
	}}
	for _, term := range tree.Conjuncts(c.Where) {
		if !tree.HasQuery(term) || !readsOnlyKey(c, term) {
			among.Where = tree.Both(among.Where, term)
		}
	}
	return Change(common, &among)
}

// readsOnlyKey tells whether an expression has no other columns of a change's tables than the target's primary key and ctid.
func readsOnlyKey(c *tree.Change, x tree.Expr) bool {
	return !tree.Contains(x, func(y tree.Expr) bool {
		v, ok := y.(*tree.Var)
		if !ok || v.Entry.Owner != c.Target.Owner {
			return false
		}
		column := &v.Entry.Columns[v.Col]
		return v.Entry != c.Target || !column.Hidden && !slices.ContainsFunc(c.Target.Relation.Constraints, func(k *catalog.Constraint) bool {
			return k.Kind == catalog.PrimaryKey && slices.Contains(k.Columns, column.Num)
		})
	})
}
