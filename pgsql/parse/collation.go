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
	return p.alterNamed(ast.ObjectCollation, name)
}

// alterNamed parses RENAME TO, SET SCHEMA and OWNER TO after the name of an object.
func (p *parser) alterNamed(object ast.ObjectType, name []string) ast.Stmt {
	switch {
	case p.accept(kwRename):
		p.expect(kwTo)
		return &ast.RenameStmt{Object: object, Names: name, NewName: p.colID()}
	case p.accept(kwSet):
		p.expect(kwSchema)
		return &ast.AlterObjectSchemaStmt{Object: object, Names: name, NewSchema: p.colID()}
	}
	return p.ownerTo(object, name, nil)
}
