package parse

import "polyreme/pgsql/parse/ast"

// createCollation parses CREATE COLLATION after its words.
func (p *parser) createCollation() ast.Stmt {
	s := &ast.CreateCollationStmt{IfNotExists: p.ifNotExists()}
	if s.Name = p.anyName(); p.accept(kwFrom) {
		s.Options = []ast.DefElem{{At: ast.NoPos, Name: "from", Arg: &ast.TypeName{At: ast.NoPos, Names: p.anyName()}}}
	} else {
		s.Options = p.relOptions()
	}
	return s
}

// alterCollation parses ALTER COLLATION after its words.
func (p *parser) alterCollation() ast.Stmt {
	name := p.anyName()
	if p.accept(kwRefresh) {
		p.expect(kwVersion)
		return &ast.RefreshCollationStmt{Name: name}
	}
	return p.alterDefined(ast.ObjectCollation, name, nil)
}
