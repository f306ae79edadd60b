package analyze

import (
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan/tree"
	"polyreme/pgwire/pgerr"
)

// checkRecursiveRefs raises 42P19 unless the recursive term reads the query once,
// in its own FROM clause and not within an outer join.
func (a *Analyzer) checkRecursiveRefs(x *tree.CTE, def *ast.CommonTableExpr) {
	term := x.Query.Right
	message := ""
	switch {
	case x.Refs > 1:
		message = "must not appear more than once"
	case term.Op != ast.SetOpNone || len(term.CTEs) > 0:
		a.fail(def.Pos(), pgerr.Unsupported("this form of recursive query is not supported"))
	case x.Ref.Owner != term.Level:
		message = "must not appear within a subquery"
	case term.HasAgg:
		a.failf(-1, pgerr.InvalidRecursion, "aggregate functions are not allowed in a recursive query's recursive term")
	}
	for _, item := range term.From {
		if tree.OuterJoined(item, func(r *tree.Entry) bool { return r.CTE == x }, false) {
			message = "must not appear within an outer join"
		}
	}
	if message != "" {
		a.failf(-1, pgerr.InvalidRecursion, "recursive reference to query \"%s\" %s", def.Name, message)
	}
}

// checkRecursiveForm raises 0A000 for clauses that a recursive query cannot have.
func (a *Analyzer) checkRecursiveForm(sel *ast.SelectStmt) {
	clause, pos := "", -1
	switch {
	case len(sel.OrderBy) > 0:
		clause, pos = "ORDER BY", sel.OrderBy[0].Pos()
	case sel.Offset != nil:
		clause, pos = "OFFSET", sel.Offset.Pos()
	case sel.Limit != nil:
		clause, pos = "LIMIT", sel.Limit.Pos()
	default:
		return
	}
	a.failf(pos, pgerr.FeatureNotSupported, "%s in a recursive query is not implemented", clause)
}
