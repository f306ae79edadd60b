package expr

import (
	"slices"

	"polyreme/pgsql/types"
)

// The values that conditions give. Nobody changes them.
var (
	null    = &types.Value{}
	yes, no = new(types.BoolValue(true)), new(types.BoolValue(false))
)

// Boolean returns a value that must not be changed.
func Boolean(value bool) *types.Value {
	if value {
		return yes
	}
	return no
}

// truth returns a boolean of SQL's three values.
func truth(value, unknown bool) *types.Value {
	if unknown {
		return null
	}
	return Boolean(value)
}

// Filter compiles the AND of some conditions. The result is nil where there is none.
func (c *Compiler) Filter(conditions []*Expr) Test {
	tests := make([]Test, len(conditions))
	for i, x := range conditions {
		if tests[i] = c.tests[x]; tests[i] == nil {
			if tests[i] = c.Test(x); c.tests == nil {
				c.tests = map[*Expr]Test{}
			}
			c.tests[x] = tests[i]
		}
	}
	return allOf(tests)
}

func allOf(tests []Test) Test {
	switch len(tests) {
	case 0:
		return nil
	case 1:
		return tests[0]
	}
	return func(f *Frame) bool {
		for _, test := range tests {
			if !test(f) {
				return false
			}
		}
		return true
	}
}

// Test compiles a condition for which NULL is as good as false.
func (c *Compiler) Test(x *Expr) Test {
	switch {
	case c.cached(x):
	case x.Kind == And:
		return allOf(c.eachTest(x.Args))
	case x.Kind == Or:
		tests := c.eachTest(x.Args)
		return func(f *Frame) bool {
			for _, test := range tests {
				if test(f) {
					return true
				}
			}
			return false
		}
	case x.Kind == Compare && x.Op&nullSafe == 0:
		return c.compareTest(x)
	}
	eval := c.Eval(x)
	return func(f *Frame) bool {
		v := eval(f)
		return !v.IsNull() && v.Bool()
	}
}

func (c *Compiler) eachTest(xs []*Expr) []Test {
	tests := make([]Test, len(xs))
	for i, x := range xs {
		tests[i] = c.Test(x)
	}
	return tests
}

// compareTest reads a column in its slot, which most conditions have on their left.
func (c *Compiler) compareTest(x *Expr) Test {
	op, order := x.Op, x.Order
	if x.Args[0].Kind == Column {
		slot, right := x.Args[0].Slot, c.Eval(x.Args[1])
		return func(f *Frame) bool { return order.holds(&f.Slots[slot], op, right(f)) }
	}
	left, right := c.Eval(x.Args[0]), c.Eval(x.Args[1])
	return func(f *Frame) bool { return order.holds(left(f), op, right(f)) }
}

func (c *Compiler) compare(x *Expr) Eval {
	left, right, op, order := c.Eval(x.Args[0]), c.Eval(x.Args[1]), x.Op, x.Order
	return func(f *Frame) *types.Value {
		a, b := left(f), right(f)
		if op&nullSafe != 0 {
			return Boolean(order.Same(a, b) == (op == NotDistinct))
		} else if a.IsNull() || b.IsNull() {
			return null
		}
		return Boolean(op.Holds(order.Compare(a, b)))
	}
}

func (c *Compiler) rowCompare(x *Expr) Eval {
	operands, orders, op := make([][]Eval, len(x.Args)), make([]Order, len(x.Args)), x.Args[0].Op
	for i, field := range x.Args {
		operands[i], orders[i] = c.Evals(field.Args), field.Order
	}
	return func(f *Frame) *types.Value {
		order := 0
		for i := 0; i < len(operands) && order == 0; i++ {
			a, b := operands[i][0](f), operands[i][1](f)
			if a.IsNull() || b.IsNull() {
				return null
			}
			order = orders[i].Compare(a, b)
		}
		return Boolean(op.Holds(order))
	}
}

// connective computes AND or OR from the left, and stops at an operand that decides.
func (c *Compiler) connective(x *Expr) Eval {
	args, decides := c.Evals(x.Args), x.Kind == Or
	return func(f *Frame) *types.Value {
		unknown := false
		for _, arg := range args {
			if v := arg(f); v.IsNull() {
				unknown = true
			} else if v.Bool() == decides {
				return v
			}
		}
		return truth(!decides, unknown)
	}
}

func (c *Compiler) in(x *Expr) Eval {
	left, items, order := c.Eval(x.Args[0]), c.Evals(x.Args[1:]), x.Order
	if !slices.ContainsFunc(x.Args[1:], func(item *Expr) bool { return !c.lasts(item) }) {
		return c.inSet(left, order, func(f *Frame) (values []types.Value, null bool) {
			for _, item := range items {
				values = append(values, *item(f))
			}
			return values, false
		})
	}
	return func(f *Frame) *types.Value {
		a, unknown := left(f), false
		for _, item := range items {
			if b := item(f); a.IsNull() || b.IsNull() {
				unknown = true
			} else if order.Same(a, b) {
				return Boolean(true)
			}
		}
		return truth(false, unknown)
	}
}

// ElementCount is how many elements an array has. NULL has none.
func ElementCount(array types.Value) (count int) {
	for r := types.ReadArray(array.Bytes); !array.IsNull() && r.Next(); {
		count++
	}
	return count
}

// Elements appends the elements of an array.
func Elements(dst []types.Value, array types.Value) []types.Value {
	if array.IsNull() {
		return dst
	}
	dst = slices.Grow(dst, ElementCount(array))
	r := types.ReadArray(array.Bytes)
	for r.Next() {
		dst = append(dst, r.Elem)
	}
	Check(r.Err())
	return dst
}

func (c *Compiler) inArray(x *Expr) Eval {
	left, array, order := c.Eval(x.Args[0]), c.Eval(x.Args[1]), x.Order
	if c.lasts(x.Args[1]) {
		return c.inSet(left, order, func(f *Frame) ([]types.Value, bool) {
			v := array(f)
			return Elements(nil, *v), v.IsNull()
		})
	}
	return func(f *Frame) *types.Value {
		a, list := left(f), array(f)
		if list.IsNull() {
			return list
		}
		f.Charge(len(list.Bytes))
		r, unknown := types.ReadArray(list.Bytes), false
		for r.Next() {
			if a.IsNull() || r.Elem.IsNull() {
				unknown = true
			} else if order.Same(a, &r.Elem) {
				return Boolean(true)
			}
		}
		Check(r.Err())
		return truth(false, unknown)
	}
}

// valueSet has the values of an invariant list in their order, for a binary search.
type valueSet struct {
	values []types.Value // without NULL
	null   bool          // the list has a NULL, or is NULL itself
}

func (s *valueSet) has(v *types.Value, order *Order) bool {
	const fewValues = 4 // are sooner tested for equality than searched
	values := s.values
	for len(values) > fewValues {
		if middle := len(values) / 2; order.Compare(v, &values[middle]) < 0 {
			values = values[:middle]
		} else {
			values = values[middle:]
		}
	}
	for i := range values {
		if order.Same(v, &values[i]) {
			return true
		}
	}
	return false
}

// inSet looks for a value in a list that is the same for all rows. list also tells whether the list itself is NULL.
func (c *Compiler) inSet(left Eval, order Order, list func(*Frame) ([]types.Value, bool)) Eval {
	at := c.newConstant()
	return func(f *Frame) *types.Value {
		v, set := left(f), f.constants[at].set
		if set == nil {
			all, null := list(f)
			set = &valueSet{null: null || slices.ContainsFunc(all, types.Value.IsNull)}
			set.values = slices.DeleteFunc(all, types.Value.IsNull)
			slices.SortFunc(set.values, func(a, b types.Value) int {
				f.Charge(1 + len(a.Bytes))
				return order.Compare(&a, &b)
			})
			f.constants[at].set = set
		}
		if v.IsNull() {
			return truth(false, set.null || len(set.values) > 0)
		}
		found := set.has(v, &order)
		return truth(found, !found && set.null)
	}
}

func (c *Compiler) anyElement(x *Expr) Eval {
	array, test, slot := c.Eval(x.Args[0]), c.Eval(x.Args[1]), x.Slot
	return func(f *Frame) *types.Value {
		list := array(f)
		if list.IsNull() {
			return list
		}
		r, unknown := types.ReadArray(list.Bytes), false
		for r.Next() {
			f.Charge(1 + len(r.Elem.Bytes))
			f.Slots[slot].Assign(&r.Elem)
			if v := test(f); v.IsNull() {
				unknown = true
			} else if v.Bool() {
				return yes
			}
		}
		Check(r.Err())
		return truth(false, unknown)
	}
}
