package planner

import (
	"polyreme/pgsql/builtin"
	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
)

// An expression of type character without a length gives values that know their blanks (types.Value.Blanks). So a value of char(n)
// gets them wherever it becomes the value of such an expression: as a result of CASE, in a branch of UNION, as an argument.

// withOwnBlanks returns bound, which has the values of x, with the blanks that the length of x gives them.
func withOwnBlanks(x tree.Expr, bound *expr.Expr) *expr.Expr {
	if !tree.IsFilled(x) {
		return bound
	} else if bound.Kind == expr.Const {
		return expr.Constant(types.WithOwnBlanks(types.BpcharOID, tree.FilledTo(x), bound.Value), bound.Type)
	}
	return expr.New(expr.Expr{Kind: expr.Blanks, Type: bound.Type, Number: int(tree.FilledTo(x)), Args: []*expr.Expr{bound}})
}

// bindAs binds an expression whose value may become that of another one.
func (p *planner) bindAs(result, x tree.Expr) *expr.Expr {
	if tree.HasOwnBlanks(result) && x.Mod() >= 0 {
		return withOwnBlanks(x, p.bind(x))
	}
	return p.bind(x)
}

// bindArguments binds those of a call.
func (p *planner) bindArguments(call tree.Expr, fn *builtin.Function, args []tree.Expr) []*expr.Expr {
	if tree.ShowsBlanks(fn.Name) && !fn.Called() {
		return p.bindShown(args, true)
	}
	bound := p.bindAll(args)
	for i, x := range args {
		if tree.HasOwnBlanks(call) || fn.Called() || fn == builtin.Fold {
			bound[i] = withOwnBlanks(x, bound[i])
		}
	}
	return bound
}

// bindShown binds some arguments. With blanks those of type character become texts that end in their blanks.
func (p *planner) bindShown(args []tree.Expr, blanks bool) []*expr.Expr {
	bound := p.bindAll(args)
	for i, x := range args {
		if blanks && (tree.IsFilled(x) || tree.HasOwnBlanks(x)) {
			bound[i] = call(builtin.Filled, x.Type(), bound[i], integer(int64(tree.FilledTo(x))))
		}
	}
	return bound
}
