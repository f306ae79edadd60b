package expr

import "polyreme/pgsql/types"

// Numeric computes a value of the type numeric without making its storage form, which is a text. ok is false for NULL.
type Numeric func(*Frame) (n types.Numeric, ok bool)

// Numeric compiles an expression of the type numeric.
func (c *Compiler) Numeric(x *Expr) Numeric {
	switch {
	case x.Kind == Const:
		n, ok := types.NumericOf(x.Value), !x.Value.IsNull()
		return func(*Frame) (types.Numeric, bool) { return n, ok }
	case x.Kind == Operator, x.Kind == Native && x.Name == "TEXT": // the second is the cast of an integer
		return c.Numeric(x.Args[0])
	case x.Kind == Call && x.Routine.OverNumerics() != nil && !c.cached(x):
		return c.arithmetic(x)
	}
	eval := c.Eval(x)
	return func(f *Frame) (types.Numeric, bool) {
		switch v := eval(f); v.Kind {
		case types.Null:
			return types.Numeric{}, false
		case types.Int:
			return types.NumericInt(v.Int64()), true
		default:
			return types.StoredNumeric(v.Bytes), true
		}
	}
}

// arithmetic compiles the call of an operator over two numerics.
func (c *Compiler) arithmetic(x *Expr) Numeric {
	if c.Interrupt != nil {
		c.Interrupt()
	}
	op, left, right := x.Routine.OverNumerics(), c.Numeric(x.Args[0]), c.Numeric(x.Args[1])
	return func(f *Frame) (types.Numeric, bool) {
		a, hasLeft := left(f)
		b, hasRight := right(f)
		if !hasLeft || !hasRight {
			return types.Numeric{}, false
		}
		f.Charge(a.Work() + b.Work())
		n, err := op(a, b)
		Check(err)
		return n, true
	}
}

// printed gives a numeric its storage form, in one of the frame's results.
func printed(compute Numeric, at int) Eval {
	return func(f *Frame) *types.Value {
		n, ok := compute(f)
		if !ok {
			return null
		}
		f.Charge(n.Work())
		return f.results[at].text(n.Append(f.results[at].memory[:0]))
	}
}
