package parse

import "polyreme/pgsql/parse/ast"

// objectWords returns the words of an object type in a command.
func objectWords(o ast.ObjectType) string {
	switch o {
	case ast.ObjectTable:
		return "TABLE"
	case ast.ObjectIndex:
		return "INDEX"
	case ast.ObjectMatView:
		return "MATERIALIZED VIEW"
	case ast.ObjectFunction:
		return "FUNCTION"
	case ast.ObjectProcedure:
		return "PROCEDURE"
	}
	return "ROUTINE"
}

// anyNameObject parses the words of an object that has a dotted name:
// object_type_any_name of the grammar.
func (p *parser) anyNameObject() (ast.ObjectType, bool) {
	o := ast.ObjectNone
	switch p.tok.kind {
	case kwTable:
		o = ast.ObjectTable
	case kwSequence:
		o = ast.ObjectSequence
	case kwView:
		o = ast.ObjectView
	case kwIndex:
		o = ast.ObjectIndex
	case kwCollation:
		o = ast.ObjectCollation
	case kwConversion:
		o = ast.ObjectConversion
	case kwStatistics:
		o = ast.ObjectStatistics
	case kwMaterialized:
		p.advance()
		p.expect(kwView)
		return ast.ObjectMatView, true
	case kwForeign:
		if p.peek(1) != kwTable {
			return o, false
		}
		p.advance()
		o = ast.ObjectForeignTable
	case kwText:
		p.advance()
		p.expect(kwSearch)
		switch p.textSearchObject() {
		case "PARSER":
			return ast.ObjectTSParser, true
		case "DICTIONARY":
			return ast.ObjectTSDictionary, true
		case "TEMPLATE":
			return ast.ObjectTSTemplate, true
		}
		return ast.ObjectTSConfiguration, true
	default:
		return o, false
	}
	p.advance()
	return o, true
}

// nameObject parses the words of an object that has a simple name:
// drop_type_name of the grammar.
func (p *parser) nameObject() (ast.ObjectType, bool) {
	o := ast.ObjectNone
	switch p.tok.kind {
	case kwAccess:
		p.advance()
		p.expect(kwMethod)
		return ast.ObjectAccessMethod, true
	case kwEvent:
		p.advance()
		p.expect(kwTrigger)
		return ast.ObjectEventTrigger, true
	case kwForeign:
		p.expectAll(kwForeign, kwData, kwWrapper)
		return ast.ObjectForeignDataWrapper, true
	case kwProcedural:
		p.advance()
		p.expect(kwLanguage)
		return ast.ObjectLanguage, true
	case kwExtension:
		o = ast.ObjectExtension
	case kwLanguage:
		o = ast.ObjectLanguage
	case kwPublication:
		o = ast.ObjectPublication
	case kwSchema:
		o = ast.ObjectSchema
	case kwServer:
		o = ast.ObjectForeignServer
	default:
		return o, false
	}
	p.advance()
	return o, true
}

// ownedObject parses the words of an object that belongs to a relation.
func (p *parser) ownedObject() (ast.ObjectType, bool) {
	switch {
	case p.accept(kwPolicy):
		return ast.ObjectPolicy, true
	case p.accept(kwRule):
		return ast.ObjectRule, true
	case p.accept(kwTrigger):
		return ast.ObjectTrigger, true
	}
	return ast.ObjectNone, false
}

// functionObject parses the words of a function or its like.
func (p *parser) functionObject() (ast.ObjectType, bool) {
	switch {
	case p.accept(kwFunction):
		return ast.ObjectFunction, true
	case p.accept(kwProcedure):
		return ast.ObjectProcedure, true
	case p.accept(kwRoutine):
		return ast.ObjectRoutine, true
	case p.accept(kwAggregate):
		return ast.ObjectAggregate, true
	}
	return ast.ObjectNone, false
}

// dropStmt parses DROP.
func (p *parser) dropStmt() ast.Stmt {
	p.advance()
	s := &ast.DropStmt{}
	var ok bool
	if s.Object, ok = p.anyNameObject(); ok {
		s.Concurrently = s.Object == ast.ObjectIndex && p.accept(kwConcurrently)
		s.MissingOk = p.ifExists()
		s.Names = p.anyNameList()
		s.Behavior = p.dropBehavior()
		return s
	}
	if s.Object, ok = p.ownedObject(); ok {
		s.MissingOk = p.ifExists()
		s.Names = [][]string{{p.colID()}}
		p.expect(kwOn)
		s.Owner = p.anyName()
		s.Behavior = p.dropBehavior()
		return s
	}
	if s.Object, ok = p.functionObject(); ok {
		s.MissingOk = p.ifExists()
		s.Functions = p.functionsWithArgs(s.Object)
		s.Behavior = p.dropBehavior()
		return s
	}
	if s.Object, ok = p.nameObject(); ok {
		s.MissingOk = p.ifExists()
		s.Names = singleNames(p.nameList())
		s.Behavior = p.dropBehavior()
		return s
	}
	return p.dropOther(s)
}

// dropOther parses DROP of what has a form of its own.
func (p *parser) dropOther(s *ast.DropStmt) ast.Stmt {
	first := p.tok
	k := first.kind
	p.advance()
	switch k {
	case kwType, kwDomain:
		s.Object = ast.ObjectType_
		if k == kwDomain {
			s.Object = ast.ObjectDomain
		}
		s.MissingOk = p.ifExists()
		s.Types = p.typeList()
		s.Behavior = p.dropBehavior()
		return s
	case kwUser:
		if p.accept(kwMapping) {
			return p.userMapping("DROP")
		}
		return p.dropRole()
	case kwRole, kwGroup:
		return p.dropRole()
	case kwDatabase:
		return p.dropDatabase()
	case kwOwned:
		p.expect(kwBy)
		return &ast.DropOwnedStmt{Roles: p.roleList(), Behavior: p.dropBehavior()}
	case kwOperator:
		return p.dropOperator(s)
	case kwCast:
		s.Object, s.MissingOk = ast.ObjectCast, p.ifExists()
		s.Functions, s.Behavior = []ast.ObjectWithArgs{p.castTypes()}, p.dropBehavior()
		return s
	case kwTransform:
		s.Object, s.MissingOk = ast.ObjectTransform, p.ifExists()
		p.expect(kwFor)
		s.Types = []*ast.TypeName{p.typeName()}
		p.expect(kwLanguage)
		s.Using, s.Behavior = p.colID(), p.dropBehavior()
		return s
	case kwSubscription:
		return p.dropSubscription()
	case kwTablespace:
		s.Object, s.MissingOk, s.Names = ast.ObjectTablespace, p.ifExists(), [][]string{{p.colID()}}
		return s
	}
	p.failToken(&first)
	return nil
}

// dropOperator parses DROP OPERATOR [CLASS|FAMILY] after its word.
func (p *parser) dropOperator(s *ast.DropStmt) ast.Stmt {
	if p.atOperatorGroup() {
		s.Object, s.MissingOk, s.Functions = p.operatorGroupKind(), p.ifExists(), []ast.ObjectWithArgs{p.operatorGroup()}
	} else {
		s.Object, s.MissingOk = ast.ObjectOperator, p.ifExists()
		for more := true; more; more = p.accept(',') {
			s.Functions = append(s.Functions, p.operatorWithArgs())
		}
	}
	s.Behavior = p.dropBehavior()
	return s
}

// operatorWithArgs parses an operator's name and the types of its operands.
func (p *parser) operatorWithArgs() ast.ObjectWithArgs {
	return ast.ObjectWithArgs{Name: p.operatorName(), Args: p.operandTypes()}
}

// operandTypes parses these types. NONE gives nil.
func (p *parser) operandTypes() (args []*ast.TypeName) {
	p.expect('(')
	for {
		if p.accept(kwNone) {
			args = append(args, nil)
		} else {
			args = append(args, p.typeName())
		}
		if !p.accept(',') {
			break
		}
	}
	if len(args) == 1 && p.at(')') {
		panic(bailout{p.missingArgument(p.tok.pos)})
	}
	if len(args) != 2 {
		p.syntaxError()
	}
	p.expect(')')
	return args
}

// dropDatabase parses DROP DATABASE after its word.
func (p *parser) dropDatabase() ast.Stmt {
	s := &ast.DropdbStmt{MissingOk: p.ifExists()}
	s.Name = p.colID()
	p.acceptWith()
	if !p.accept('(') {
		return s
	}
	for {
		s.Options = append(s.Options, ast.DefElem{At: p.here(), Name: "force"})
		p.expect(kwForce)
		if !p.accept(',') {
			break
		}
	}
	p.expect(')')
	return s
}
