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

// rowCompareQuery is (a, b) op (SELECT x, y …).
func (a *Analyzer) rowCompareQuery(s *Scope, e *ast.BinaryExpr, l *ast.RowExpr, r *ast.SubLink) tree.Expr {
	q := a.subquery(s, r.Query, nil)
	left := a.exprList(s, l.Args)
	cols := q.Visible()
	if len(cols) > len(left) {
		a.failf(e.Pos(), pgerr.SyntaxError, "subquery has too many columns")
	}
	if len(cols) < len(left) {
		a.failf(e.Pos(), pgerr.SyntaxError, "subquery has too few columns")
	}
	link := &tree.SubLink{Base: tree.TypedBool(e.Pos()), Kind: ast.RowSubLink, Query: q, OpName: e.Op.Name}
	a.linkTests(link, e.Op, left, cols, e.Pos())
	return link
}
