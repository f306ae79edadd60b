package planner

import (
	"polyreme/pgsql/builtin"
	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/planner/distribution"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
)

// This file binds conditions over a list or a range of values that the statement spells out as ones that an index can serve.

// bindValuesList binds "x IN (VALUES …)" as "x IN (…)". It returns nil unless there are several values, and none depends on a row.
func (p *planner) bindValuesList(x *tree.SubLink) *expr.Expr {
	q := x.Query
	if x.Kind != ast.AnySubLink || len(x.Tests) != 1 || len(q.Values) < 2 || q.Order != nil || q.Limit != nil || q.Offset != nil || q.CTEs != nil {
		return nil
	}
	list := make([]tree.Expr, len(q.Values))
	for i, row := range q.Values {
		if list[i] = row[0]; !isLiteral(row[0]) && (len(list) > comparedMax || !isFixed(row[0])) {
			return nil
		}
	}
	oid := list[0].Type()
	if _, plain := q.Targets[0].X.(*tree.Var); !plain || types.ArrayOf(oid) == 0 || oid == types.BpcharOID || tree.Contains(x.Tests[0], isSubLink) {
		return nil
	}
	left, value := expr.New(expr.Expr{Kind: expr.Param, Type: x.Tests[0].Type()}), expr.New(expr.Expr{Kind: expr.Param, Type: oid, Number: 1})
	test := p.comparisonWith(x, []*expr.Expr{left}, []*expr.Expr{value})
	if test.Kind != expr.Compare || test.Op != expr.Equal || !expr.Same(test.Args[0], left) || !expr.Same(test.Args[1], value) {
		return nil
	}
	in := expr.Expr{Kind: expr.InArray, Type: types.BoolOID, Args: []*expr.Expr{p.bind(x.Tests[0]), constantArray(list, types.ArrayOf(oid))}, Order: test.Order}
	if in.Args[1] == nil {
		in.Kind, in.Args = expr.In, append(in.Args[:1], p.bindAll(list)...)
	}
	written := &tree.ArrayOp{Base: tree.TypedBool(-1), Op: &builtin.Operator{Name: "="}, Left: x.Tests[0], List: list}
	return p.noteSource(written, expr.New(in))
}

func isSubLink(x tree.Expr) bool {
	_, is := x.(*tree.SubLink)
	return is
}

// isFixed tells whether an expression computes one value from constants and parameters, in any session.
func isFixed(x tree.Expr) bool {
	return !tree.Contains(x, func(y tree.Expr) bool {
		_, parameter := y.(*tree.Param)
		return !parameter && !isLiteral(y) && !isImmutable(y)
	})
}

// Containment returns the operands of "value <@ range" or "range @> value", if the value can be compared with the bounds. Otherwise they are nil.
func Containment(x tree.Expr) (value, within tree.Expr) {
	op, ok := x.(*tree.Op)
	if !ok || len(op.Args) != 2 || op.Op.Declared() || op.Op.Name != "@>" && op.Op.Name != "<@" {
		return nil, nil
	} else if value, within = op.Args[0], op.Args[1]; op.Op.Name == "@>" {
		value, within = within, value
	}
	if of := within.Type(); types.RangeTypeOf(of) != of || types.RangeElem(of) != value.Type() || !types.BoundsAreNumbers(value.Type()) {
		return nil, nil
	}
	return value, within
}

// bindContainment binds "x <@ range" and "range @> x" as comparisons with the bounds of a constant range, or returns nil. As since
// PostgreSQL 17, no value is in an empty range and each is in one without bounds, NULL included.
func (p *planner) bindContainment(x *tree.Op) *expr.Expr {
	value, ranges := Containment(x)
	if !p.ComparesBounds || ranges == nil || !isFixed(ranges) || tree.Contains(value, isSubLink) {
		return nil
	}
	compute := valuesOf([]*expr.Expr{p.bind(ranges)})
	if compute == nil {
		return nil
	}
	values, known := compute(&distribution.Facts{}) // which has no parameters
	if !known || values[0].IsNull() {
		return nil
	}
	r, filled := types.ParseRange(values[0].Bytes)
	if !filled {
		return expr.False
	} else if r.Lower.Value != nil && r.Upper.Value != nil && tree.IsVolatile(x) {
		return nil
	}
	element := p.bind(value)
	var tests []*expr.Expr
	for side, bound := range []types.Bound{r.Lower, r.Upper} {
		op := []expr.Comparison{expr.Greater, expr.Less}[side]
		if bound.Inclusive {
			op |= expr.Equal
		}
		if bound.Value != nil {
			tests = append(tests, expr.Compared(element, op, expr.Constant(types.BoundValue(element.Type, bound.Value), element.Type), p.orderOf(value)))
		}
	}
	return expr.All(tests...)
}
