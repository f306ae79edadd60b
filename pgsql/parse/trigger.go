package parse

import (
	"strconv"

	"polyreme/pgsql/parse/ast"
	"polyreme/pgwire/pgerr"
)

// createTrigger parses CREATE [CONSTRAINT] TRIGGER after CREATE [OR REPLACE].
func (p *parser) createTrigger(replace bool) ast.Stmt {
	s := &ast.CreateTrigStmt{Replace: replace, Constraint: p.accept(kwConstraint)}
	p.expect(kwTrigger)
	s.Name = p.colID()
	switch {
	case !s.Constraint && p.accept(kwBefore):
		s.Timing = ast.Before
	case !s.Constraint && p.accept(kwInstead):
		p.expect(kwOf)
		s.Timing = ast.InsteadOf
	default:
		p.expect(kwAfter)
	}
	for more := true; more; more = p.accept(kwOr) {
		p.triggerEvent(s)
	}
	p.expect(kwOn)
	s.Rel = p.qualifiedName()
	if s.Constraint {
		p.constraintTriggerLevel(s)
	} else {
		p.triggerLevel(s)
	}
	if p.accept(kwWhen) {
		p.expect('(')
		s.When = p.expr()
		p.expect(')')
	}
	p.expect(kwExecute)
	if !p.accept(kwProcedure) {
		p.expect(kwFunction)
	}
	s.Function = p.funcName()
	p.expect('(')
	for more := !p.at(')'); more; more = p.accept(',') {
		s.Args = append(s.Args, p.triggerArgument())
	}
	p.expect(')')
	if s.Constraint && replace {
		panic(bailout{pgerr.New(pgerr.FeatureNotSupported, "CREATE OR REPLACE CONSTRAINT TRIGGER is not supported")})
	}
	return s
}

func (p *parser) triggerEvent(s *ast.CreateTrigStmt) {
	event := ast.OnUpdate
	switch {
	case p.accept(kwInsert):
		event = ast.OnInsert
	case p.accept(kwDelete):
		event = ast.OnDelete
	case p.accept(kwTruncate):
		event = ast.OnTruncate
	default:
		p.expect(kwUpdate)
		if p.accept(kwOf) {
			s.Columns = p.nameList()
		}
	}
	if s.Events&event != 0 {
		p.failNear("duplicate trigger events specified")
	}
	s.Events |= event
}

// triggerLevel parses REFERENCING and FOR EACH.
func (p *parser) triggerLevel(s *ast.CreateTrigStmt) {
	for more := p.accept(kwReferencing); more; more = p.at(kwNew) || p.at(kwOld) {
		var t ast.TriggerTransition
		if t.New = p.accept(kwNew); !t.New {
			p.expect(kwOld)
		}
		if t.Table = p.accept(kwTable); !t.Table {
			p.expect(kwRow)
		}
		p.accept(kwAs)
		t.Name = p.colID()
		s.Transitions = append(s.Transitions, t)
	}
	if p.accept(kwFor) {
		p.accept(kwEach)
		if s.Row = p.accept(kwRow); !s.Row {
			p.expect(kwStatement)
		}
	}
}

// constraintTriggerLevel parses what a constraint trigger has in their place.
func (p *parser) constraintTriggerLevel(s *ast.CreateTrigStmt) {
	if p.accept(kwFrom) {
		s.From = p.qualifiedName()
	}
	like := ast.Constraint{Kind: ast.ConstraintUnique} // it may have the same attributes
	p.constraintAttrs(&like, "TRIGGER", false)
	p.expectAll(kwFor, kwEach, kwRow)
	s.Row, s.Deferrable, s.InitiallyDeferred = true, like.Deferrable, like.InitiallyDeferred
}

func (p *parser) triggerArgument() string {
	switch text := p.tok.str; {
	case p.at(tInteger):
		return strconv.Itoa(p.intConst())
	case p.accept(tNumber), p.accept(tString):
		return text
	}
	return p.colLabel()
}

// alterTrigger parses ALTER TRIGGER after its word.
func (p *parser) alterTrigger() ast.Stmt {
	s := &ast.RenameStmt{Object: ast.ObjectTrigger, Sub: p.colID()}
	p.expect(kwOn)
	s.Rel = p.qualifiedName()
	if p.at(kwDepends) || p.at(kwNo) {
		return p.unsupported("ALTER TRIGGER … DEPENDS ON EXTENSION")
	}
	p.expectAll(kwRename, kwTo)
	s.NewName = p.colID()
	return s
}
