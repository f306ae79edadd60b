package parse

import (
	"strings"

	"polyreme/pgsql/parse/ast"
	"polyreme/pgwire/pgerr"
)

// createPublication parses CREATE PUBLICATION after its word.
func (p *parser) createPublication() ast.Stmt {
	s := &ast.PublicationStmt{Verb: "CREATE", Name: p.colID()}
	if s.AllTables = p.accept2(kwFor, kwAll); s.AllTables {
		p.expect(kwTables)
	} else if p.accept(kwFor) {
		p.publishedObjects(s)
	}
	if p.accept(kwWith) {
		s.Options = p.relOptions()
	}
	return s
}

// alterPublication parses ALTER PUBLICATION after its word.
func (p *parser) alterPublication() ast.Stmt {
	s := &ast.PublicationStmt{Name: p.colID()}
	if !p.at(kwAdd) && !p.at(kwSet) && !p.at(kwDrop) {
		return p.renameOrGive(ast.ObjectPublication, s.Name)
	}
	s.Verb = strings.ToUpper(p.tok.str)
	if p.advance(); s.Verb == "SET" && p.at('(') {
		s.Options = p.relOptions()
	} else {
		p.publishedObjects(s)
	}
	return s
}

// publishedObjects parses a list of tables and schemas. A name without words before it is of the kind of the last one.
func (p *parser) publishedObjects(s *ast.PublicationStmt) {
	var tables, schemas bool
	for more := true; more; more = p.accept(',') {
		at := p.tok.pos
		if p.accept(kwTable) {
			if tables, schemas = true, false; p.at(kwCurrentSchema) {
				p.syntaxError()
			}
		} else if p.accept2(kwTables, kwIn) {
			p.expect(kwSchema)
			tables, schemas = false, true
			if s.Schemas = append(s.Schemas, ""); !p.accept(kwCurrentSchema) {
				s.Schemas[len(s.Schemas)-1] = p.colID()
			}
			continue
		}
		t := ast.PublishedTable{Rel: &ast.RangeVar{}}
		if !p.accept(kwCurrentSchema) {
			if t.Rel, t.Columns = p.relationExpr(), p.optParenNames(); p.accept(kwWhere) {
				p.expect('(')
				t.Where = p.expr()
				p.expect(')')
			}
		}
		switch {
		case tables && t.Rel.Name == "":
			p.fail(at, "invalid table name")
		case tables:
			s.Tables = append(s.Tables, t)
		case !schemas:
			panic(bailout{pgerr.New(pgerr.SyntaxError, "invalid publication object list").At(ast.Character(p.lex.src, at)).
				WithDetail("One of TABLE or TABLES IN SCHEMA must be specified before a standalone table or schema name.")})
		case t.Where != nil:
			p.fail(at, "WHERE clause not allowed for schema")
		case t.Columns != nil:
			p.fail(at, "column specification not allowed for schema")
		case t.Rel.Schema != "" || t.Rel.Only:
			p.fail(at, "invalid schema name")
		default:
			s.Schemas = append(s.Schemas, t.Rel.Name)
		}
	}
}
