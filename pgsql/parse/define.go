package parse

import "polyreme/pgsql/parse/ast"

// createAggregate parses CREATE AGGREGATE after its word.
func (p *parser) createAggregate(replace bool) ast.Stmt {
	s := &ast.CreateAggregateStmt{Replace: replace, Aggregate: ast.ObjectWithArgs{Name: p.funcName()}}
	if s.OldForm = p.at('(') && p.peek(2) == '='; !s.OldForm {
		p.aggregateParams(&s.Aggregate)
	}
	s.Options = p.relOptions()
	return s
}

// operatorName parses the name of an operator, with its schema before it.
func (p *parser) operatorName() []string {
	op := p.anyOperator()
	return append(op.Schema, op.Name)
}

// createOperator parses CREATE OPERATOR after its word.
func (p *parser) createOperator() ast.Stmt {
	if p.atOperatorGroup() {
		return p.createOperatorGroup()
	}
	return &ast.CreateOperatorStmt{Name: p.operatorName(), Options: p.relOptions()}
}

// alterOperator parses ALTER OPERATOR after its word.
func (p *parser) alterOperator() ast.Stmt {
	if p.atOperatorGroup() {
		return p.alterOperatorGroup()
	}
	op := p.operatorWithArgs()
	if p.at2(kwSet, '(') {
		p.advance()
		return &ast.AlterOperatorStmt{Operator: op, Options: p.relOptions()}
	}
	if p.at(kwRename) {
		p.syntaxError()
	}
	return p.alterDefined(ast.ObjectOperator, nil, &op)
}

// alterDefined parses RENAME TO, OWNER TO or SET SCHEMA.
func (p *parser) alterDefined(object ast.ObjectType, names []string, f *ast.ObjectWithArgs) ast.Stmt {
	switch {
	case p.accept(kwRename):
		p.expect(kwTo)
		return &ast.RenameStmt{Object: object, Names: names, Function: f, NewName: p.colID()}
	case p.accept(kwSet):
		p.expect(kwSchema)
		return &ast.AlterObjectSchemaStmt{Object: object, Names: names, Function: f, NewSchema: p.colID()}
	}
	return p.ownerTo(object, names, f)
}

// renameOrGive is alterDefined for an object that is in no schema.
func (p *parser) renameOrGive(object ast.ObjectType, name string) ast.Stmt {
	if p.at(kwSet) {
		p.syntaxError()
	}
	return p.alterDefined(object, []string{name}, nil)
}

// castTypes parses (source AS target).
func (p *parser) castTypes() ast.ObjectWithArgs {
	p.expect('(')
	source := p.typeName()
	p.expect(kwAs)
	target := p.typeName()
	p.expect(')')
	return ast.ObjectWithArgs{Args: []*ast.TypeName{source, target}}
}

// createCast parses CREATE CAST after its word.
func (p *parser) createCast() ast.Stmt {
	between := p.castTypes().Args
	s := &ast.CreateCastStmt{Source: between[0], Target: between[1], Method: 'b', Context: 'e'}
	switch {
	case p.accept2(kwWith, kwInout):
		s.Method = 'i'
	case p.accept(kwWith):
		p.expect(kwFunction)
		s.Method, s.Function = 'f', new(p.functionWithArgs(ast.ObjectFunction))
	default:
		p.expectAll(kwWithout, kwFunction)
	}
	if p.accept2(kwAs, kwImplicit) {
		s.Context = 'i'
	} else if p.accept(kwAs) {
		p.expect(kwAssignment)
		s.Context = 'a'
	}
	return s
}

// createAccessMethod parses CREATE ACCESS METHOD after its words.
func (p *parser) createAccessMethod() ast.Stmt {
	s := &ast.CreateAmStmt{Name: p.colID()}
	p.expect(kwType)
	if s.Index = p.accept(kwIndex); !s.Index {
		p.expect(kwTable)
	}
	p.expect(kwHandler)
	s.Handler = p.anyName()
	return s
}

// createConversion parses CREATE CONVERSION after its word.
func (p *parser) createConversion(isDefault bool) ast.Stmt {
	s := &ast.CreateConversionStmt{Name: p.anyName(), Default: isDefault}
	p.expect(kwFor)
	s.From = p.stringConst()
	p.expect(kwTo)
	s.To = p.stringConst()
	p.expect(kwFrom)
	s.Function = p.anyName()
	return s
}

// createStatistics parses CREATE STATISTICS after its word.
func (p *parser) createStatistics() ast.Stmt {
	s := &ast.CreateStatsStmt{IfNotExists: p.ifNotExists()}
	if s.IfNotExists || !p.at('(') && !p.at(kwOn) {
		s.Name = p.anyName()
	}
	s.Kinds = p.optParenNames()
	p.expect(kwOn)
	for more := true; more; more = p.accept(',') {
		s.Keys = append(s.Keys, p.indexKey())
	}
	p.expect(kwFrom)
	s.From = p.fromList()
	return s
}

// alterStatistics parses ALTER STATISTICS after its word.
func (p *parser) alterStatistics() ast.Stmt {
	s := &ast.AlterStatsStmt{MissingOk: p.ifExists(), Name: p.anyName()}
	if !s.MissingOk && !p.at2(kwSet, kwStatistics) {
		return p.alterDefined(ast.ObjectStatistics, s.Name, nil)
	}
	p.expectAll(kwSet, kwStatistics)
	if s.Target = -1; !p.accept(kwDefault) {
		s.Target = p.signedInt()
	}
	return s
}

func (p *parser) createRule(replace bool) ast.Stmt {
	s := &ast.RuleStmt{Replace: replace, Name: p.colID()}
	p.expectAll(kwAs, kwOn)
	if s.Event = map[string]byte{"select": '1', "update": '2', "insert": '3', "delete": '4'}[p.tok.str]; s.Event == 0 {
		p.failToken(&p.tok)
	}
	p.advance()
	p.expect(kwTo)
	if s.Rel = p.qualifiedName(); p.accept(kwWhere) {
		s.Where = p.expr()
	}
	p.expect(kwDo)
	if s.Instead = p.accept(kwInstead); !s.Instead {
		p.accept(kwAlso)
	}
	action := func() {
		if p.at(kwNotify) {
			s.Actions = append(s.Actions, p.statement())
		} else if !p.at(';') && !p.at(')') {
			s.Actions = append(s.Actions, p.preparable())
		}
	}
	switch {
	case p.accept(kwNothing):
	case p.accept('('):
		for action(); p.accept(';'); {
			action()
		}
		p.expect(')')
	default:
		if action(); s.Actions == nil {
			p.failToken(&p.tok)
		}
	}
	return s
}

func (p *parser) alterRule() ast.Stmt {
	s := &ast.RenameStmt{Object: ast.ObjectRule, Sub: p.colID()}
	p.expect(kwOn)
	s.Rel = p.qualifiedName()
	p.expectAll(kwRename, kwTo)
	s.NewName = p.colID()
	return s
}
