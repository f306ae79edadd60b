package analyze

import (
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan/tree"
	"polyreme/pgwire/pgerr"
)

// rowComparison handles row op row and row op (sub-query); it returns nil where
// neither side is a row.
func (a *Analyzer) rowComparison(s *Scope, e *ast.BinaryExpr) tree.Expr {
	l, lok := e.Left.(*ast.RowExpr)
	if !lok {
		return nil
	}
	switch r := e.Right.(type) {
	case *ast.RowExpr:
		return a.compareRows(e.Op, a.exprList(s, l.Args), a.exprList(s, r.Args), e.Pos())
	case *ast.SubLink:
		if r.Kind == ast.ExprSubLink {
			return a.rowCompareQuery(s, e, l, r)
		}
	}
	return nil
}

// rowCompareQuery is (a, b) = (SELECT x, y …).
func (a *Analyzer) rowCompareQuery(s *Scope, e *ast.BinaryExpr, l *ast.RowExpr, r *ast.SubLink) tree.Expr {
	q := a.subquery(s, r.Query, nil)
	left := a.exprList(s, l.Args)
	cols := q.Visible()
	if len(cols) > len(left) {
		a.failf(r.Pos(), pgerr.SyntaxError, "subquery has too many columns")
	}
	if len(cols) < len(left) {
		a.failf(r.Pos(), pgerr.SyntaxError, "subquery has too few columns")
	}
	if e.Op.Name != "=" {
		a.fail(e.Pos(), pgerr.Unsupported("comparison of a row and a sub-query by %s is not supported", e.Op.Name))
	}
	link := &tree.SubLink{Base: tree.TypedBool(e.Pos()), Kind: ast.AnySubLink, Query: q, OpName: "="}
	a.linkTests(link, ast.Operator{Name: "="}, left, cols, e.Pos())
	return link
}
