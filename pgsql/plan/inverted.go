package plan

import (
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/tree"
)

// storedOver is tree.Common.Stored.
func (a planner) storedOver(r *tree.Entry, table *catalog.Relation, text string) tree.Expr {
	x := a.analyzer.CatalogExpr(a.analyzer.RelationScope(table), text)
	return tree.Rewrite(x, func(y tree.Expr) tree.Expr {
		if v, ok := y.(*tree.Var); ok {
			if c := r.Relation.Column(v.Entry.Columns[v.Col].Name); c != nil {
				return tree.VarOf(r, c.Num)
			}
		}
		return nil
	})
}
