package deparse

import "polyreme/pgsql/tree"

// simple is ruleutils' isSimpleNode: whether x needs no parentheses as an
// operand of parent. show tells that implicit casts are written.
func (p *deparser) simple(x, parent tree.Expr, show bool) bool {
	switch x := asWritten(x).(type) {
	case *tree.Var, *tree.Const, *tree.Subscript, *tree.Array, *tree.Row, *tree.Choice, *tree.NullIf, *tree.Aggregate, *tree.WindowCall, *tree.Case, *tree.Call:
		return true
	case *tree.FieldSelect:
		return true
	case *tree.Template:
		return x.Words != nil && (!x.Postfix || separated(parent))
	case *tree.Checked:
		return x.Result && p.simple(x.X, parent, show)
	case *tree.Cast:
		if x.Implicit && !x.Explicit && !show {
			return p.simple(x.X, parent, show)
		}
		return p.simple(x.X, x, show)
	case *tree.Op:
		if above, ok := parent.(*tree.Op); ok {
			return simpleOperator(x, above)
		}
		return separated(parent)
	case *tree.SubLink, *tree.NullTest, *tree.BoolTest, *tree.Distinct:
		return separated(parent)
	case *tree.Bool:
		above, ok := parent.(*tree.Bool)
		if !ok {
			return separated(parent)
		}
		if x.Kind == tree.Or {
			return above.Kind == tree.Or
		}
		return above.Kind != tree.Not
	}
	return false
}

// separated tells whether parent sets its operands apart by itself.
func separated(parent tree.Expr) bool {
	switch parent.(type) {
	case *tree.Bool, *tree.Subscript, *tree.Array, *tree.Row, *tree.Choice, *tree.NullIf, *tree.Aggregate, *tree.WindowCall, *tree.Case, *tree.Call:
		return true
	}
	return false
}

// simpleOperator decides about an operator below another: only + - and * / %
// have a known precedence.
func simpleOperator(x, above *tree.Op) bool {
	rank, outer := operatorRank(x), operatorRank(above)
	switch {
	case rank == 0 || outer == 0:
		return false
	case rank != outer:
		return rank > outer
	}
	return above.Args[0] == tree.Expr(x)
}

func operatorRank(x *tree.Op) int {
	if len(x.Args) != 2 || len(x.Op.Name) != 1 {
		return 0
	}
	switch x.Op.Name[0] {
	case '+', '-':
		return 1
	case '*', '/', '%':
		return 2
	}
	return 0
}

// asWritten returns the operator of a schema in the place of the call of its function, and anything else as it is.
func asWritten(x tree.Expr) tree.Expr {
	if call, ok := x.(*tree.Call); ok && call.Operator != nil {
		return &tree.Op{Base: call.Base, Op: call.Operator, Args: call.Args}
	}
	return x
}
