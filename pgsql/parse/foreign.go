package parse

import "polyreme/pgsql/parse/ast"

// foreignOptions parses the OPTIONS of CREATE or ALTER, if they follow.
func (p *parser) foreignOptions(create bool) []ast.DefElem {
	if create || !p.at(kwOptions) {
		return p.genericOptions()
	}
	return p.alterGenericOptions()
}

// wrapper parses CREATE or ALTER FOREIGN DATA WRAPPER after its words.
func (p *parser) wrapper(create bool) ast.Stmt {
	s := &ast.WrapperStmt{Create: create, Name: p.colID()}
	for p.at(kwHandler) || p.at(kwValidator) || p.at(kwNo) {
		at, no := p.here(), p.accept(kwNo)
		d := ast.DefElem{At: at, Name: p.tok.str}
		if !p.accept(kwHandler) {
			p.expect(kwValidator)
		}
		if !no {
			d.Arg = ast.DefNames(p.anyName())
		}
		s.Functions = append(s.Functions, d)
	}
	if s.Options = p.foreignOptions(create); !create && s.Functions == nil && s.Options == nil {
		return p.renameOrGive(ast.ObjectForeignDataWrapper, s.Name)
	}
	return s
}

// server parses CREATE or ALTER SERVER after its word.
func (p *parser) server(create bool) ast.Stmt {
	s := &ast.ServerStmt{Create: create, IfNotExists: create && p.ifNotExists(), Name: p.colID()}
	if create && p.accept(kwType) {
		s.Type = p.stringConst()
	}
	if p.accept(kwVersion) {
		if s.Version = new(""); !p.accept(kwNull) {
			*s.Version = p.stringConst()
		}
	}
	if create {
		p.expectAll(kwForeign, kwData, kwWrapper)
		s.Wrapper = p.colID()
	}
	if s.Options = p.foreignOptions(create); !create && s.Version == nil && s.Options == nil {
		return p.renameOrGive(ast.ObjectForeignServer, s.Name)
	}
	return s
}

// userMapping parses CREATE, ALTER or DROP USER MAPPING after its words.
func (p *parser) userMapping(verb string) ast.Stmt {
	s := &ast.UserMappingStmt{Verb: verb, Lenient: verb == "CREATE" && p.ifNotExists() || verb == "DROP" && p.ifExists()}
	if p.expect(kwFor); p.accept(kwUser) {
		s.User.Kind = ast.RoleCurrentUser
	} else {
		s.User = p.roleSpec()
	}
	p.expect(kwServer)
	if s.Server = p.colID(); verb == "CREATE" {
		s.Options = p.genericOptions()
	} else if verb == "ALTER" {
		s.Options = p.alterGenericOptions()
	}
	return s
}

// importForeignSchema parses IMPORT FOREIGN SCHEMA after its words.
func (p *parser) importForeignSchema() ast.Stmt {
	if p.colID(); p.accept2(kwLimit, kwTo) || p.accept(kwExcept) {
		p.expect('(')
		p.relationExprList()
		p.expect(')')
	}
	p.expectAll(kwFrom, kwServer)
	s := &ast.ImportForeignSchemaStmt{Server: p.colID()}
	p.expect(kwInto)
	s.Into = p.colID()
	p.genericOptions()
	return s
}
