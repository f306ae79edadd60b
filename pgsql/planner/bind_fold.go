package planner

import (
	"polyreme/pgsql/builtin"
	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
)

// foldOf returns what computes an aggregate that a schema declares. args are those of builtin.Fold.
func (p *planner) foldOf(args []tree.Expr) *builtin.AggregateRoutine {
	var formulas [3]builtin.Formula
	for i := range formulas {
		if x, given := args[1+i].(*tree.Formula); given {
			formulas[i] = p.compiler.Function(p.bindFormula(x, func(number int, oid types.OID) *expr.Expr {
				return expr.New(expr.Expr{Kind: expr.Param, Type: oid, Number: number})
			}))
		}
	}
	return builtin.FoldOf(formulas[0], formulas[1], formulas[2])
}

// bindFoldResult binds the last state of such an aggregate, and the call of its final function if it has one.
func (p *planner) bindFoldResult(x *tree.Template) *expr.Expr {
	state := p.expand(expr.Template{SQL: x.SQL, Args: p.bindAll(x.Args), Result: x.Args[2].Type()}, nil)
	final, given := x.Args[0].(*tree.Formula)
	if !given {
		return state
	}
	return p.compiler.Share(state, func(state *expr.Expr) *expr.Expr {
		return p.bindFormula(final, func(int, types.OID) *expr.Expr { return state })
	})
}

// bindFormula binds an expression that has nothing of the statement in it.
func (p *planner) bindFormula(x *tree.Formula, parameter func(number int, oid types.OID) *expr.Expr) *expr.Expr {
	levels, outer := p.levels, p.ofFormula
	defer func() { p.levels, p.ofFormula = levels, outer }()
	p.levels, p.ofFormula = nil, parameter
	return p.bind(x.X)
}
