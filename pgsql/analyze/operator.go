package analyze

import (
	"slices"

	"polyreme/pgsql/analyze/lookup"
	"polyreme/pgsql/analyze/typeconv"
	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// This file applies operators to typed expressions: it chooses one by the types of its
// operands, converts these, and compares rows field by field.
// https://www.postgresql.org/docs/15/typeconv-oper.html

// makeOp resolves the operator and coerces the operands (make_op). left is nil
// for a prefix operator.
func (a *Analyzer) makeOp(name ast.Operator, left, right tree.Expr, pos int) tree.Expr {
	if x := a.overDomains(name, left, right, pos); x != nil {
		return x
	}
	if left == nil {
		op := a.names.Operator(name, 0, right.Type(), pos)
		if op.Declared() {
			return a.operatorCall(op, []tree.Expr{right}, pos)
		}
		right = a.asBase(a.coerceOperand(right, op.Right, pos), op.Right)
		return a.FinishOp(op, []tree.Expr{right}, pos)
	}
	if l, ok := left.(*tree.Row); ok {
		if r, ok := right.(*tree.Row); ok {
			if l.Whole && r.Whole && a.comparesByFields(l, r) && (name.Is("=") || name.Is("<>")) && sameTypes(l.Args, r.Args) {
				return a.equalRows(l, r, name.Is("="), pos)
			}
			if l.Written() && r.Written() {
				return a.compareRows(name, asWritten(l), asWritten(r), pos)
			}
			at := slices.IndexFunc(l.Args, func(x tree.Expr) bool { return a.names.Unordered(x.Type()) })
			switch {
			case at < 0 || l.Whole:
			case name.Is("=") || name.Is("<>"):
				if a.sent && a.names.Views == 0 {
					a.failf(-1, pgerr.UndefinedFunction, "could not identify an equality operator for type %s", a.names.TypeText(l.Args[at].Type()))
				}
			case name.Name[0] == '<' || name.Name[0] == '>':
				a.failf(-1, pgerr.UndefinedFunction, "could not identify a comparison function for type %s", a.names.TypeText(l.Args[at].Type()))
			}
		}
	}
	op := a.names.Operator(name, left.Type(), right.Type(), pos)
	args := []tree.Expr{left, right}
	if op.Declared() {
		return a.operatorCall(op, args, pos)
	}
	a.Operands(op, args, pos)
	return a.FinishOp(op, args, pos)
}

func sameTypes(xs, ys []tree.Expr) bool {
	return slices.EqualFunc(xs, ys, func(x, y tree.Expr) bool { return x.Type() == y.Type() })
}

// Operands coerces both operands to the operator's types, polymorphic ones
// included.
func (a *Analyzer) Operands(op *builtin.Operator, args []tree.Expr, pos int) {
	left, right := op.Left, op.Right
	if typeconv.IsPolymorphic(left) || typeconv.IsPolymorphic(right) {
		actual, _ := a.names.ResolveGenerics([]types.OID{args[0].Type(), args[1].Type()}, []types.OID{left, right}, op.Result, pos)
		left, right = actual[0], actual[1]
	}
	args[0] = a.asBase(a.coerceOperand(args[0], left, pos), op.Left)
	args[1] = a.asBase(a.coerceOperand(args[1], right, pos), op.Right)
}

// coerceOperand converts x to the type that an operator or a function takes.
func (a *Analyzer) coerceOperand(x tree.Expr, oid types.OID, pos int) tree.Expr {
	if x.Type() == oid {
		return x
	}
	return a.coerceType(x, oid, -1, typeconv.Implicit, pos)
}

// FinishOp builds the node; its result type follows from the actual operands.
func (a *Analyzer) FinishOp(op *builtin.Operator, args []tree.Expr, pos int) tree.Expr {
	if !op.Implemented() {
		a.fail(pos, pgerr.Unsupported("operator %s is not supported", a.operatorText(op)))
	}
	if op.Declared() {
		a.names.MayExecute(uint32(op.Func))
		a.called(a.names.FunctionByOID(uint32(op.Func)))
	}
	result := op.Result
	if typeconv.IsPolymorphic(result) {
		in := make([]types.OID, len(args))
		declared := []types.OID{op.Left, op.Right}[2-len(args):]
		for i, x := range args {
			in[i] = x.Type()
		}
		_, result = a.names.ResolveGenerics(in, declared, result, pos)
	}
	if fn := builtin.FunctionByOID(op.Func); fn != nil && fn.Volatility == 'v' {
		a.names.MarkVolatile()
	}
	if v, ok := args[0].(*tree.Var); ok && (op.Name == "<=" || op.Name == "<") && v.OID == types.TidOID && v.Entry.Relation != nil && v.Entry.Columns[v.Col].Hidden {
		tables := []*catalog.Relation{v.Entry.Relation}
		if tables[0].Key != nil {
			tables = a.names.Catalog.Family(tables[0])
		}
		for _, table := range tables {
			a.names.Found.CtidLimits = append(a.names.Found.CtidLimits, lookup.CtidLimit{Table: table, Bound: args[1]})
		}
	}
	return &tree.Op{Base: tree.Typed(result, -1, pos), Op: a.collatedOperator(op, args...), Args: args}
}

func (a *Analyzer) operatorText(op *builtin.Operator) string {
	return typeconv.OperatorSignature(ast.Operator{Name: op.Name}, op.Left, op.Right, a.names.TypeText)
}

// makeDistinct is IS [NOT] DISTINCT FROM.
func (a *Analyzer) makeDistinct(left, right tree.Expr, not bool, pos int) tree.Expr {
	if tree.IsNullConst(right) || tree.IsNullConst(left) {
		x := left
		if tree.IsNullConst(left) {
			x = right
		}
		if x.Type() == types.UnknownOID {
			x = a.ResolveUnknown(x)
		}
		return &tree.NullTest{Base: tree.TypedBool(pos), X: x, Not: !not}
	}
	op := a.names.Equality(left.Type(), right.Type(), pos)
	args := []tree.Expr{left, right}
	a.Operands(op, args, pos)
	a.FinishOp(op, args, pos)
	return &tree.Distinct{Base: tree.TypedBool(pos), Op: a.collatedOperator(op, args...), Left: args[0], Right: args[1], Not: not}
}
