package plan

import (
	"polyreme/pgsql/analyze"
	"polyreme/pgsql/analyze/lookup"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/exec/expr"
	queryplanner "polyreme/pgsql/planner"
	"polyreme/pgsql/planner/distribution"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
)

// RowFormula plans an expression that the catalog has over the columns of a table. Each column is the parameter with its number. The formula
// is nil where the expression needs more than these values: a session, a table, or a function that is volatile.
func RowFormula(cat *catalog.Catalog, table *catalog.Relation, text string) (_ *expr.Formula, result types.OID, err error) {
	defer lookup.Recover(&err)
	a := newPlanner("", lookup.Options{Catalog: cat}, analyze.CatalogText)
	x := tree.Rewrite(a.analyzer.CatalogExpr(a.analyzer.RelationScope(table), text), func(y tree.Expr) tree.Expr {
		if v, ok := y.(*tree.Var); ok {
			return &tree.Param{Base: tree.Typed(v.Type(), v.Mod(), -1), Num: int(v.Entry.Columns[v.Col].Num)}
		}
		return nil
	})
	if a.names.Found.Effects != 0 || tree.HasQuery(x) {
		return nil, x.Type(), nil
	}
	q, config := a.analyzer.StoredQuery("SELECT 1"), a.plannerConfig(&distribution.Facts{})
	q.Targets[0].X, config.WithFormula = x, true
	return queryplanner.Plan(q, config).Formula, x.Type(), nil
}
