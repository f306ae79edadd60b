package parse

import "polyreme/pgsql/parse/ast"

// createTextSearch parses CREATE TEXT SEARCH after its words.
func (p *parser) createTextSearch() ast.Stmt {
	switch word := p.textSearchObject(); word {
	case "CONFIGURATION":
		return &ast.CreateTSConfigStmt{Name: p.anyName(), Options: p.relOptions()}
	case "DICTIONARY":
		return &ast.CreateTSDictionaryStmt{Name: p.anyName(), Options: p.relOptions()}
	default:
		return p.unsupported("CREATE TEXT SEARCH " + word)
	}
}

// alterTextSearch parses ALTER TEXT SEARCH after its words.
func (p *parser) alterTextSearch() ast.Stmt {
	word := p.textSearchObject()
	if word != "CONFIGURATION" && word != "DICTIONARY" {
		return p.unsupported("ALTER TEXT SEARCH " + word)
	}
	switch name := p.anyName(); {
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
