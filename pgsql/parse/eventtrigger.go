package parse

import "polyreme/pgsql/parse/ast"

// createEventTrigger parses CREATE EVENT TRIGGER after its words.
func (p *parser) createEventTrigger() ast.Stmt {
	s := &ast.CreateEventTrigStmt{Name: p.colID()}
	p.expect(kwOn)
	s.Event = p.colLabel()
	for more := p.accept(kwWhen); more; more = p.accept(kwAnd) {
		filter := ast.EventFilter{Variable: p.colID()}
		p.expectAll(kwIn, '(')
		for more := true; more; more = p.accept(',') {
			filter.Values = append(filter.Values, p.stringConst())
		}
		p.expect(')')
		s.When = append(s.When, filter)
	}
	if p.expect(kwExecute); !p.accept(kwProcedure) {
		p.expect(kwFunction)
	}
	s.Function = p.funcName()
	p.expectAll('(', ')')
	return s
}

// alterEventTrigger parses ALTER EVENT TRIGGER after its words.
func (p *parser) alterEventTrigger() ast.Stmt {
	s := &ast.AlterEventTrigStmt{Name: p.colID()}
	switch {
	case p.accept(kwDisable):
		s.Enabled = 'D'
	case p.accept2(kwEnable, kwReplica):
		s.Enabled = 'R'
	case p.accept2(kwEnable, kwAlways):
		s.Enabled = 'A'
	case p.accept(kwEnable):
		s.Enabled = 'O'
	default:
		return p.renameOrGive(ast.ObjectEventTrigger, s.Name)
	}
	return s
}
