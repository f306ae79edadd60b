package tree

import (
	"polyreme/pgsql/builtin"
	"polyreme/pgsql/effect"
)

// Formula is an expression that builtin.Fold computes with parameters of its own. X is no operand: it has nothing of the statement in it.
type Formula struct {
	Base
	X Expr
}

// Operand implements Expr.
func (x *Formula) Operand(int) *Expr { return nil }

// Copied implements Expr.
func (x *Formula) Copied() Expr { return new(*x) }

// Same implements Expr.
func (x *Formula) Same(other Expr) bool {
	y, ok := other.(*Formula)
	return ok && Equal(x.X, y.X)
}

// DeclaredOperator returns the operator of a schema that an expression applies by its template, or nil.
func DeclaredOperator(x Expr) (op *builtin.Operator) {
	switch x := x.(type) {
	case *Op:
		op = x.Op
	case *ArrayOp:
		op = x.Op
	case *Distinct:
		op = x.Op
	case *NullIf:
		op = x.Op
	}
	if op == nil || !op.Declared() {
		return nil
	}
	return op
}

// hiddenEffects returns what the functions do that an expression calls without having them as operands.
func hiddenEffects(x Expr) effect.Set {
	if f, ok := x.(*Formula); ok {
		return EffectsOf(f.X)
	}
	if op := DeclaredOperator(x); op != nil && builtin.FunctionByOID(op.Func) == nil {
		return effect.Calls
	}
	return 0
}

// CallsUnseen tells whether a declared function is among these.
func CallsUnseen(x Expr) bool { return hiddenEffects(x).Has(effect.Calls) }
