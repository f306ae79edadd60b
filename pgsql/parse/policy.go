package parse

import "polyreme/pgsql/parse/ast"

// policy parses CREATE POLICY or ALTER POLICY after these words.
func (p *parser) policy(create bool) ast.Stmt {
	s := &ast.PolicyStmt{Create: create, Name: p.colID(), Command: '*'}
	p.expect(kwOn)
	s.Rel = p.qualifiedName()
	if !create && p.accept2(kwRename, kwTo) {
		return &ast.RenameStmt{Object: ast.ObjectPolicy, Rel: s.Rel, Sub: s.Name, NewName: p.colID()}
	}
	if create && p.accept(kwAs) {
		at := p.tok.pos
		word := p.colID()
		if s.Restrictive = word == "restrictive"; !s.Restrictive && word != "permissive" {
			p.fail(at, "unrecognized row security option \"%s\"", word)
		}
	}
	if create && p.accept(kwFor) {
		if s.Command = map[string]byte{"all": '*', "select": 'r', "insert": 'a', "update": 'w', "delete": 'd'}[p.tok.str]; s.Command == 0 {
			p.failToken(&p.tok)
		}
		p.advance()
	}
	if p.accept(kwTo) {
		s.Roles = p.roleList()
	}
	if p.accept(kwUsing) {
		s.Conditions[0] = p.conditionText()
	}
	if p.accept2(kwWith, kwCheck) {
		s.Conditions[1] = p.conditionText()
	}
	return s
}

func (p *parser) conditionText() string {
	from := p.tok.pos
	p.expect('(')
	p.expr()
	to := p.tok.pos
	p.expect(')')
	return p.lex.src[from : to+1]
}
