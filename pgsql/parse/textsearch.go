package parse

import "polyreme/pgsql/parse/ast"

// createTextSearch parses CREATE TEXT SEARCH after its words.
func (p *parser) createTextSearch() ast.Stmt {
	switch p.textSearchObject() {
	case "CONFIGURATION":
		return &ast.CreateTSConfigStmt{Name: p.anyName(), Options: p.relOptions()}
	case "DICTIONARY":
		return &ast.CreateTSDictionaryStmt{Name: p.anyName(), Options: p.relOptions()}
	case "PARSER":
		return &ast.CreateTSParserStmt{Name: p.anyName(), Options: p.relOptions()}
	default:
		return &ast.CreateTSTemplateStmt{Name: p.anyName(), Options: p.relOptions()}
	}
}

// alterTextSearch parses ALTER TEXT SEARCH after its words.
func (p *parser) alterTextSearch() ast.Stmt {
	word := p.textSearchObject()
	switch name := p.anyName(); {
	case (word == "PARSER" || word == "TEMPLATE") && p.at(kwOwner):
		p.syntaxError()
		return nil
	case word == "PARSER":
		return p.alterDefined(ast.ObjectTSParser, name, nil)
	case word == "TEMPLATE":
		return p.alterDefined(ast.ObjectTSTemplate, name, nil)
	case word == "DICTIONARY" && p.at('('):
		return &ast.AlterTSDictionaryStmt{Name: name, Options: p.relOptions()}
	case word == "DICTIONARY":
		return p.alterDefined(ast.ObjectTSDictionary, name, nil)
	case p.at(kwAdd) || p.at(kwAlter) || p.at(kwDrop):
		return p.alterMapping(name)
	default:
		return p.alterDefined(ast.ObjectTSConfiguration, name, nil)
	}
}

func (p *parser) alterMapping(name []string) ast.Stmt {
	s, drop := &ast.AlterTSConfigStmt{Name: name, Add: p.at(kwAdd)}, p.at(kwDrop)
	p.advance()
	p.expect(kwMapping)
	if s.MissingOk = drop && p.ifExists(); s.Add || drop || !p.at(kwReplace) {
		p.expect(kwFor)
		for more := true; more; more = p.accept(',') {
			s.Tokens = append(s.Tokens, p.colID())
		}
	}
	if drop {
		return s
	}
	if !s.Add && p.accept(kwReplace) {
		s.Replace = p.anyName()
	}
	p.expect(kwWith)
	for more := true; more; more = s.Replace == nil && p.accept(',') {
		s.Dictionaries = append(s.Dictionaries, p.anyName())
	}
	return s
}
