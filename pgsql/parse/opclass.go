package parse

import "polyreme/pgsql/parse/ast"

// atOperatorGroup tells whether CLASS or FAMILY follows OPERATOR.
func (p *parser) atOperatorGroup() bool { return (p.at(kwClass) || p.at(kwFamily)) && p.peek(1) != '.' }

// operatorGroupKind parses that word.
func (p *parser) operatorGroupKind() ast.ObjectType {
	if p.accept(kwClass) {
		return ast.ObjectOpClass
	}
	p.expect(kwFamily)
	return ast.ObjectOpFamily
}

// operatorGroup parses the name of an operator class or family with its access method.
func (p *parser) operatorGroup() ast.ObjectWithArgs {
	name := p.anyName()
	p.expect(kwUsing)
	return ast.ObjectWithArgs{Name: name, Using: p.colID()}
}

// createOperatorGroup parses what follows CREATE OPERATOR for a class or a family.
func (p *parser) createOperatorGroup() ast.Stmt {
	if p.operatorGroupKind() == ast.ObjectOpFamily {
		return &ast.CreateOpFamilyStmt{Family: p.operatorGroup()}
	}
	s := &ast.CreateOpClassStmt{Class: ast.ObjectWithArgs{Name: p.anyName()}, Default: p.accept(kwDefault)}
	p.expectAll(kwFor, kwType)
	s.Type = p.typeName()
	p.expect(kwUsing)
	if s.Class.Using = p.colID(); p.accept(kwFamily) {
		s.Family = p.anyName()
	}
	p.expect(kwAs)
	for more := true; more; more = p.accept(',') {
		s.Items = append(s.Items, p.opClassItem())
	}
	return s
}

// alterOperatorGroup parses what follows ALTER OPERATOR for a class or a family.
func (p *parser) alterOperatorGroup() ast.Stmt {
	kind, group := p.operatorGroupKind(), p.operatorGroup()
	if kind == ast.ObjectOpClass || !p.at(kwAdd) && !p.at(kwDrop) {
		return p.alterDefined(kind, nil, &group)
	}
	s, item := &ast.AlterOpFamilyStmt{Family: group, Drop: p.at(kwDrop)}, p.opClassItem
	if p.advance(); s.Drop {
		item = p.droppedOpClassItem
	}
	for more := true; more; more = p.accept(',') {
		s.Items = append(s.Items, item())
	}
	return s
}

func (p *parser) opClassItem() ast.OpClassItem {
	if p.accept(kwStorage) {
		return ast.OpClassItem{Storage: p.typeName()}
	}
	item := p.numberedItem()
	if item.Function {
		if p.accept('(') {
			item.Types = p.typeList()
			p.expect(')')
		}
		item.Object = p.functionWithArgs(ast.ObjectFunction)
		return item
	}
	if item.Object.Name = p.operatorName(); p.at('(') {
		item.Object.Args = p.operandTypes()
	}
	if p.accept(kwFor) && !p.accept(kwSearch) {
		p.expectAll(kwOrder, kwBy)
		item.OrderBy = p.anyName()
	}
	p.accept(kwRecheck) // old dumps have it, and it means nothing
	return item
}

func (p *parser) droppedOpClassItem() ast.OpClassItem {
	item := p.numberedItem()
	p.expect('(')
	item.Types = p.typeList()
	p.expect(')')
	return item
}

// numberedItem parses OPERATOR or FUNCTION with its number.
func (p *parser) numberedItem() ast.OpClassItem {
	function := p.accept(kwFunction)
	if !function {
		p.expect(kwOperator)
	}
	return ast.OpClassItem{Function: function, Number: p.intConst()}
}
