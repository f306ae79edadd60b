package parse

import "polyreme/pgsql/parse/ast"

// createTablespace parses CREATE TABLESPACE after its word.
func (p *parser) createTablespace() ast.Stmt {
	s := &ast.CreateTablespaceStmt{Name: p.colID(), Owner: ast.RoleSpec{Kind: ast.RoleCurrentUser}}
	if p.accept(kwOwner) {
		s.Owner = p.roleSpec()
	}
	p.expect(kwLocation)
	if s.Location = p.stringConst(); p.accept(kwWith) {
		s.Options = p.relOptions()
	}
	return s
}

// alterTablespace parses ALTER TABLESPACE after its word.
func (p *parser) alterTablespace() ast.Stmt {
	s := &ast.AlterTablespaceStmt{Name: p.colID()}
	switch {
	case p.accept(kwSet):
		s.Cmd.Kind = ast.ATSetOptions
	case p.accept(kwReset):
		s.Cmd.Kind = ast.ATResetOptions
	default:
		return p.renameOrGive(ast.ObjectTablespace, s.Name)
	}
	s.Cmd.Options = p.relOptions()
	return s
}
