package emit

import (
	"slices"
	"strings"

	"polyreme/pgsql/plan/tree"
)

// A volatile operand is computed once for each row. That needs care where an expression is written
// with its operand in several places, or as a sub-query: SQLite runs one only once unless it reads a
// column of the query around. Such operands are computed first, beside any such column, the anchor:
//
//	(SELECT r2.m1 > 1 OR r2.m1 > 2 FROM (SELECT random() AS m1, r1.c1 AS anchor) AS r2)

// anchored sets the anchor for the expressions that are written until restore is called.
func (w *writer) anchored(x tree.Expr) (restore func()) {
	was := w.anchor
	w.anchor = x
	return func() { w.anchor = was }
}

// volatileFirst writes x with its volatile operands computed first, if it needs that.
func (e *emitter) volatileFirst(x tree.Expr) bool {
	if e.single() || !encloses(x) {
		return false
	}
	var first []int
	for i := 0; x.Operand(i) != nil; i++ {
		if _, row := (*x.Operand(i)).(*tree.Row); !row && tree.IsVolatile(*x.Operand(i)) {
			first = append(first, i)
		}
	}
	if first == nil || e.anchor == nil {
		return false
	}
	operands := make([]tree.Expr, len(first))
	for n, i := range first {
		operands[n] = *x.Operand(i)
	}
	e.computedFirst(operands, func(values *tree.Entry) tree.Expr {
		over := x.Copied()
		for n, i := range first {
			*over.Operand(i) = tree.NewVar(values, n, -1)
		}
		return over
	})
	return true
}

// computedFirst writes some operands as the columns of an entry, and the expression that over makes of these.
func (e *emitter) computedFirst(operands []tree.Expr, over func(values *tree.Entry) tree.Expr) {
	values := e.common.NewEntry(nil, tree.SubqueryEntry)
	for _, x := range operands {
		values.Columns = append(values.Columns, tree.Column{OID: x.Type(), Typmod: x.Mod(), Collation: e.common.Collations.OfColumn(x)})
	}
	e.s("(SELECT ")
	e.expr(over(values))
	e.s(" FROM (SELECT ")
	for n, x := range operands {
		e.expr(x)
		e.s(" AS ")
		e.columnName(values, n)
		e.s(", ")
	}
	if e.anchor != nil {
		e.expr(e.anchor)
	} else { // it is a row of VALUES
		e.s("NULL")
	}
	e.s(" AS anchor) AS ")
	e.alias(values)
	e.s(")")
}

// let writes the volatile values of x first. In a check and in an index no sub-query is allowed, so there they stand in all their places.
func (e *emitter) let(x *tree.Let) {
	at := slices.IndexFunc(x.Values, tree.IsVolatile)
	if at < 0 || e.single() && e.place != InColumn {
		e.expr(x.X)
		return
	}
	if e.single() {
		defer e.anchored(&rawExpr{write: func(e *emitter) { e.s("rowid") }})()
	}
	e.computedFirst(x.Values[at:at+1], func(values *tree.Entry) tree.Expr {
		return tree.Rewrite(x, func(y tree.Expr) tree.Expr {
			if y != x.Values[at] {
				return nil
			}
			return tree.NewVar(values, 0, -1)
		})
	})
}

// encloses tells whether the operands of x may be written within a sub-query.
func encloses(x tree.Expr) bool {
	switch x := x.(type) {
	case *tree.Choice:
		return x.Kind != tree.Coalesce
	case *tree.ArrayOp:
		return x.Array != nil || !x.IsIn()
	case *tree.Call:
		if x.Body == nil {
			return strings.HasPrefix(x.Fn.SQL, "(SELECT ")
		}
		repeats := func(uses int) bool { return uses > 1 }
		return x.Strict || slices.ContainsFunc(x.Uses(), repeats) || tree.Contains(x.Body, mayEnclose)
	case *tree.Checked:
		return true
	}
	return false
}

// mayEnclose is encloses without a look into further bodies.
func mayEnclose(x tree.Expr) bool {
	if call, ok := x.(*tree.Call); ok && call.Body != nil {
		return true
	}
	return encloses(x)
}

// volatileCase returns the operand and the values of a CASE over a volatile operand, where SQLite's
// CASE of that form compares as PostgreSQL does; else nil.
func volatileCase(x *tree.Case) (operand tree.Expr, values []tree.Expr) {
	if !tree.IsVolatile(x.Arg) {
		return nil, nil
	}
	for _, w := range x.Whens {
		test, ok := w.When.(*tree.Op)
		if !ok || !tree.NativeOp(test.Op, "=") || operand != nil && operand.Type() != test.Args[0].Type() {
			return nil, nil
		}
		operand, values = test.Args[0], append(values, test.Args[1])
	}
	return operand, values
}
