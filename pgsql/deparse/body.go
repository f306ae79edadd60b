package deparse

import (
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
)

// Returned prints the expression after RETURN in the definition of a function.
func Returned(x tree.Expr, source string, printer *Printer) (string, error) {
	return printed(source, printer, false, func(p *deparser) {
		p.flat = true
		p.element(x, true)
	})
}

// Atomic prints a statement of BEGIN ATOMIC, given as the query that a rule would have of it.
func Atomic(q *tree.Query, source string, printer *Printer) (string, error) {
	return printed(source, printer, false, func(p *deparser) {
		p.indent = 1
		parts := q.Visible()
		if parts[0].Name != "select 0" {
			p.action(parts)
		} else if sel := parts[0].X.(*tree.SubLink).Query; len(sel.Targets) == 1 && sel.Targets[0].Name == ast.Returned {
			p.s(" RETURN ")
			p.indent += 8
			p.element(sel.Targets[0].X, true)
		} else {
			p.nested(sel, false)
		}
	})
}
