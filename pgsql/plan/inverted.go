package plan

import (
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/plan/analyze"
	"polyreme/pgsql/plan/ddl"
	"polyreme/pgsql/plan/lookup"
	"polyreme/pgsql/plan/tree"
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

// FillIndex plans that an inverted index gets so many more rows. It counts 1 while others are left.
func FillIndex(cat *catalog.Catalog, i *catalog.Index, rows int64) (*Statement, error) {
	a := newPlanner("", lookup.Options{Catalog: cat}, analyze.CatalogText)
	return a.finished(func() *Statement {
		ops := ddl.New(a.analyzer).Invert(cat.RelationByOID(i.Table), i).Fill(rows)
		ops[len(ops)-1].Counts = true
		return &Statement{Kind: Utility, Ops: ops}
	})
}
