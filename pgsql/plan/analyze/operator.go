package analyze

import (
	"slices"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan/tree"
	"polyreme/pgsql/plan/typeconv"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// This file applies operators to typed expressions: it chooses one by the types of its
// operands, converts these, and compares rows field by field.
// https://www.postgresql.org/docs/15/typeconv-oper.html

// makeOp resolves the operator and coerces the operands (make_op). left is nil
// for a prefix operator.
func (b *Analyzer) makeOp(name ast.Operator, left, right tree.Expr, pos int) tree.Expr {
	if left == nil {
		op := b.names.Operator(name, 0, right.Type(), pos)
		right = b.coerceOperand(right, op.Right, pos)
		return b.FinishOp(op, []tree.Expr{right}, pos)
	}
	if l, ok := left.(*tree.Row); ok {
		if r, ok := right.(*tree.Row); ok {
			if l.Whole && r.Whole && !l.OfTrigger() && (name.Is("=") || name.Is("<>")) && sameTypes(l.Args, r.Args) {
				return b.distinctRows(l, r, name.Is("="), pos)
			}
			if l.Written() && r.Written() {
				return b.compareRows(name, l.Args, r.Args, pos)
			}
		}
	}
	op := b.names.Operator(name, left.Type(), right.Type(), pos)
	args := []tree.Expr{left, right}
	b.Operands(op, args, pos)
	return b.FinishOp(op, args, pos)
}

func sameTypes(xs, ys []tree.Expr) bool {
	return slices.EqualFunc(xs, ys, func(x, y tree.Expr) bool { return x.Type() == y.Type() })
}

// Operands coerces both operands to the operator's types, polymorphic ones
// included.
func (b *Analyzer) Operands(op *builtin.Operator, args []tree.Expr, pos int) {
	if !typeconv.IsPolymorphic(op.Left) && !typeconv.IsPolymorphic(op.Right) {
		args[0] = b.coerceOperand(args[0], op.Left, pos)
		args[1] = b.coerceOperand(args[1], op.Right, pos)
		return
	}
	actual, _ := b.names.ResolveGenerics([]types.OID{args[0].Type(), args[1].Type()}, []types.OID{op.Left, op.Right}, op.Result, pos)
	args[0] = b.coerceOperand(args[0], actual[0], pos)
	args[1] = b.coerceOperand(args[1], actual[1], pos)
}

// coerceOperand converts x to the type that an operator or a function takes.
func (b *Analyzer) coerceOperand(x tree.Expr, oid types.OID, pos int) tree.Expr {
	if x.Type() == oid {
		return x
	}
	return b.coerceType(x, oid, -1, typeconv.Implicit, pos)
}

// FinishOp builds the node; its result type follows from the actual operands.
func (b *Analyzer) FinishOp(op *builtin.Operator, args []tree.Expr, pos int) tree.Expr {
	if !op.Implemented() {
		b.fail(pos, pgerr.Unsupported("operator %s is not supported", b.operatorText(op)))
	}
	result := op.Result
	if typeconv.IsPolymorphic(result) {
		in := make([]types.OID, len(args))
		declared := []types.OID{op.Left, op.Right}[2-len(args):]
		for i, x := range args {
			in[i] = x.Type()
		}
		_, result = b.names.ResolveGenerics(in, declared, result, pos)
	}
	if fn := builtin.FunctionByOID(op.Func); fn != nil && fn.Volatility == 'v' {
		b.names.MarkVolatile()
	}
	return &tree.Op{Base: tree.Typed(result, -1, pos), Op: op, Args: args}
}

func (b *Analyzer) operatorText(op *builtin.Operator) string {
	return typeconv.OperatorSignature(ast.Operator{Name: op.Name}, op.Left, op.Right, b.names.TypeText)
}

// makeDistinct is IS [NOT] DISTINCT FROM.
func (b *Analyzer) makeDistinct(left, right tree.Expr, not bool, pos int) tree.Expr {
	if tree.IsNullConst(right) || tree.IsNullConst(left) {
		x := left
		if tree.IsNullConst(left) {
			x = right
		}
		if x.Type() == types.UnknownOID {
			x = b.ResolveUnknown(x)
		}
		return &tree.NullTest{Base: tree.TypedBool(pos), X: x, Not: !not}
	}
	op := b.names.Equality(left.Type(), right.Type(), pos)
	args := []tree.Expr{left, right}
	b.Operands(op, args, pos)
	b.FinishOp(op, args, pos)
	return &tree.Distinct{Base: tree.TypedBool(pos), Op: op, Left: args[0], Right: args[1], Not: not}
}
