package deparse

import "polyreme/pgsql/plan/tree"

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
		if parts := q.Visible(); parts[0].Name == "select 0" {
			p.nested(parts[0].X.(*tree.SubLink).Query, false)
		} else {
			p.action(parts)
		}
	})
}
