package analyze

import "polyreme/pgsql/tree"

// An operand is computed once
//
// Many forms are spelled out with an operand in several places: row IS NULL tests each field, and the ordering of rows compares each
// field twice. Such a form just puts the same node into all these places. Analyzer.expr sees every node that a form makes, and binds
// the operands that it has more than once (tree.Let). Only those are bound that call a varying function, so that indexes still match
// columns, constants and immutable expressions. A form that PostgreSQL computes twice says so by tree.Again.

// operands knows the expressions of a statement that may call a varying function.
type operands struct {
	calls   int // of such functions, so far
	varying map[tree.Expr]bool
}

// once completes a new expression, which may call a varying function.
func (a *Analyzer) once(x tree.Expr) tree.Expr {
	if a.prints || x == nil {
		return x
	}
	x = tree.Once(x, a.operands.varying)
	if a.operands.varying == nil {
		a.operands.varying = map[tree.Expr]bool{}
	}
	a.operands.varying[x] = true
	return x
}

// named counts the calls in what a name stands for. The column of a view that is written to is its expression.
func (a *Analyzer) named(x tree.Expr) tree.Expr {
	if _, column := x.(*tree.Var); !column && tree.Varies(x) {
		a.operands.calls++
	}
	return x
}

// substituted completes an expression in which others have taken the places of columns. It shares no call with further such expressions.
func (a *Analyzer) substituted(x tree.Expr) tree.Expr {
	if !tree.Varies(x) {
		return x
	}
	return tree.Again(a.once(x))
}

// spelledOut returns what computes a form, and is printed as the form was written if its operand varies. The text of the spelled one
// would have that operand several times, and would compute it as often.
func spelledOut(operand, written, spelled tree.Expr) tree.Expr {
	if !tree.Varies(operand) {
		return spelled
	}
	return &tree.Template{Base: tree.Typed(spelled.Type(), spelled.Mod(), spelled.Position()), SQL: "$2", Args: []tree.Expr{written, spelled}, Checks: true, Lax: true}
}
