package plpgsql

import (
	"slices"
	"strings"

	"polyreme/pgsql/analyze/typeconv"
	"polyreme/pgsql/parse"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgwire/pgerr"
)

func (p *parser) assign() statement {
	s := &assign{place: p.place("assignment")}
	start, first := p.tok(), p.at
	to, ok := p.target()
	if !ok {
		p.fail(start, pgerr.SyntaxError, "\"%s\" is not a known variable", start.Text)
	}
	if isAny(p.tok(), "[", ".") && !p.atElement(to) {
		s.value = p.partAssignment(first, to)
	} else {
		for p.accept("[") {
			to.subscripts = append(to.subscripts, p.expression("]"))
			p.expect("]")
		}
		if !p.accept(":=") {
			p.expect("=")
		}
		s.value = p.expression(";")
	}
	s.to, s.value.kind, s.value.shown = to, assignment, p.body[start.Start:p.tokens[p.at-1].End]
	p.expect(";")
	return s
}

// atElement tells whether what follows a variable names one element of an array. Loops assign to these, so that needs no query.
func (p *parser) atElement(to target) bool {
	defer func(at int) { p.at = at }(p.at)
	path := p.text(":=", "=")
	for i := range path {
		if is(&path[i], ":") || is(&path[i], ".") && (i == 0 || is(&path[i-1], "]")) {
			return false
		}
	}
	v := p.function.variables[to.variable]
	return !v.record && typeconv.ElemOf(v.typ.OID) != 0
}

// partAssignment reads the rest of an assignment to a slice, a field or a key, which begins at the token first. It returns the query for
// the whole variable with that part replaced. Its text has a comma in the place of :=, so that all keeps its position.
func (p *parser) partAssignment(first int, to target) *expression {
	const prefix = "SELECT "
	names := (p.at - first + 1) / 2
	p.text(":=", "=")
	op := p.tok()
	p.advance()
	p.text(";")
	tokens := p.tokens[first:p.at]
	start, end := tokens[0].Start, tokens[len(tokens)-1].End
	text := prefix + p.body[start:op.Start] + "," + strings.Repeat(" ", op.End-op.Start-1) + p.body[op.End:end]
	e := p.parsed(&expression{text: text}, start-len(prefix), tokens)
	e.mentioned = append(e.mentioned, mention{to.variable, to.field})

	q, ok := e.raw.Stmt.(*ast.SelectStmt)
	if !ok || len(q.Targets) < 2 {
		p.failAt(op)
	}
	part, ok := q.Targets[0].Value.(*ast.IndirectionExpr)
	if !ok {
		part = &ast.IndirectionExpr{At: q.Targets[0].At, X: q.Targets[0].Value}
	}
	switch whole := part.X.(type) {
	case *ast.ColumnRef:
		for _, field := range slices.Backward(whole.Names[min(names, len(whole.Names)):]) {
			part.Steps = slices.Insert(part.Steps, 0, ast.Indirection{Kind: ast.FieldStep, Name: field})
			whole.Names = whole.Names[:len(whole.Names)-1]
		}
	case *ast.ParamRef:
		if to.field != "" && len(part.Steps) > 0 {
			part.X, part.Steps = &ast.ColumnRef{At: whole.At, Names: []string{identifier(&tokens[0]), to.field}}, part.Steps[1:]
		}
	default:
		p.failAt(op)
	}
	if len(part.Steps) == 0 {
		p.failAt(op)
	}
	part.Assigned, q.Targets[1].Value = q.Targets[1].Value, part
	q.Targets = q.Targets[1:]
	return e
}

func (p *parser) failAt(t *parse.Token) {
	p.fail(t, pgerr.SyntaxError, "syntax error at or near \"%s\"", p.body[t.Start:t.End])
}
