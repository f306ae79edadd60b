package analyze

import (
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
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
		left, right := a.exprList(s, l.Args), a.exprList(s, r.Args)
		x := a.compareRows(e.Op, left, right, e.Pos())
		ofColumn := s.clause == InGenerated || s.clause == InDefault || a.names.Views > 0 && s.Query == nil // a stored one may be printed anew
		if _, spelled := x.(*tree.Bool); spelled && (ofColumn || a.names.Options.ChangesSchema && tree.Varies(x)) {
			return a.shownAsRows(x, e, left, right)
		}
		return x
	case *ast.SubLink:
		if r.Kind == ast.ExprSubLink {
			return a.rowCompareQuery(s, e, l, r)
		}
	}
	return nil
}

// shownAsRows has the catalog keep an ordering of rows as that, where x spells it out. PostgreSQL computes the constant parts of a
// generated column before it knows their collations, and could not restore a comparison of two constant fields. The text of a
// varying field would be there twice.
func (a *Analyzer) shownAsRows(x tree.Expr, e *ast.BinaryExpr, left, right []tree.Expr) tree.Expr {
	if len(left) == 1 || e.Op.Name == "=" || e.Op.Name == "<>" {
		return x
	}
	parts := make([]tree.Expr, len(left))
	for i := range parts {
		parts[i] = a.makeOp(e.Op, left[i], right[i], e.Pos())
		if o, ok := parts[i].(*tree.Op); !ok || o.Op.Extension != "" { // a row has no place for the schema of each operator
			return x
		}
	}
	return &tree.Template{Base: tree.TypedBool(e.Pos()), SQL: "$2", Args: []tree.Expr{rowOrder(e.Op.Name, parts, e.Pos()), x}, Checks: true}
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
