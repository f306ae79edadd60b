package expr

import (
	"fmt"
	"slices"

	"polyreme/pgsql/types"
)

// Eval computes a value.
type Eval func(*Frame) *types.Value

// Test tells whether a condition is true. It is not where the condition is NULL.
type Test func(*Frame) bool

// Compiler hands out the slots of one plan, and compiles its expressions.
type Compiler struct {
	Layout Layout
	// Interrupt, unless it is nil, is called for each node. It may end the work by a panic.
	Interrupt func()
	tests     map[*Expr]Test // all partitions of a table have the same conditions
	constant  bool           // what is being compiled is computed only once anyway
	eachRow   bool           // see ForEachRow
}

// NewSlots returns the first of so many slots that nothing uses yet.
func (c *Compiler) NewSlots(n int) Slot {
	c.Layout.slots += n
	return Slot(c.Layout.slots - n + 1)
}

// Evals compiles some expressions.
func (c *Compiler) Evals(xs []*Expr) []Eval {
	evals := make([]Eval, len(xs))
	for i, x := range xs {
		evals[i] = c.Eval(x)
	}
	return evals
}

// Eval compiles an expression. Its invariant parts are computed when they are first needed, and then kept.
func (c *Compiler) Eval(x *Expr) Eval {
	if c.Interrupt != nil {
		c.Interrupt()
	}
	if !c.cached(x) {
		return c.node(x)
	}
	c.constant = true
	compute, at := c.node(x), c.newConstant()
	c.constant = false
	return func(f *Frame) *types.Value {
		k := &f.constants[at]
		if !k.known {
			k.value, k.known = *compute(f), true
		}
		return &k.value
	}
}

// cached tells whether the value of x is worth keeping. A sub-query keeps its result by itself.
func (c *Compiler) cached(x *Expr) bool {
	return c.lasts(x) && !c.constant && x.Kind != Const && x.Kind != Param && x.Kind != Subquery
}

// lasts tells whether the first value of x serves for the whole run.
func (c *Compiler) lasts(x *Expr) bool { return x.Invariant() && !(c.eachRow && x.stable) }

// ForEachRow has the expressions that are compiled until done is called call the STABLE functions of the schema each time, as
// PostgreSQL does. That is for values which are shown or stored: a generator of ids that is wrongly declared STABLE then gives each
// row its own. A condition keeps the first result, so that a policy does not run a function for each row.
func (c *Compiler) ForEachRow() (done func()) {
	before := c.eachRow
	c.eachRow = true
	return func() { c.eachRow = before }
}

func (c *Compiler) newConstant() int {
	c.Layout.constants++
	return c.Layout.constants - 1
}

func (c *Compiler) newResult() int {
	c.Layout.results++
	return c.Layout.results - 1
}

func (c *Compiler) node(x *Expr) Eval {
	switch x.Kind {
	case Const:
		v := new(x.Value)
		return func(*Frame) *types.Value { return v }
	case Param:
		n := x.Number - 1
		return func(f *Frame) *types.Value { return &f.Params[n] }
	case Column:
		slot := x.Slot
		return func(f *Frame) *types.Value { return &f.Slots[slot] }
	case Call:
		return c.call(x)
	case Native:
		return c.native(x)
	case Lookup:
		return c.lookup(x)
	case Compare:
		return c.compare(x)
	case RowCompare:
		return c.rowCompare(x)
	case In:
		return c.in(x)
	case InArray:
		return c.inArray(x)
	case AnyElement:
		return c.anyElement(x)
	case And, Or:
		return c.connective(x)
	case Not:
		arg := c.Eval(x.Args[0])
		return func(f *Frame) *types.Value {
			v := arg(f)
			return truth(!v.Bool(), v.IsNull())
		}
	case IsNull:
		arg := c.Eval(x.Args[0])
		return func(f *Frame) *types.Value { return Boolean(arg(f).IsNull()) }
	case Case:
		return c.cases(x)
	case Coalesce:
		return c.coalesce(x)
	case Extreme:
		return c.extreme(x)
	case Concat:
		return c.concat(x)
	case Blanks:
		arg, typmod, at := c.Eval(x.Args[0]), int32(x.Number), c.newResult()
		return func(f *Frame) *types.Value {
			f.results[at].value = types.WithOwnBlanks(types.BpcharOID, typmod, *arg(f))
			return &f.results[at].value
		}
	case Element:
		return c.element(x)
	case Let:
		return c.let(x)
	case Operator:
		return c.Eval(x.Args[0])
	case Counter:
		at := c.newResult()
		return func(f *Frame) *types.Value {
			f.counter++
			return f.results[at].integer(f.counter)
		}
	case Subquery:
		constant, eachRow := c.constant, c.eachRow
		c.constant, c.eachRow = false, false
		number := x.Query.Number()
		c.constant, c.eachRow = constant, eachRow
		return c.copied(func(f *Frame) *types.Value { return f.Subquery(number) })
	}
	panic(fmt.Sprintf("cannot compile an expression of kind %d", x.Kind))
}

func (c *Compiler) let(x *Expr) Eval {
	value, body, slot := c.Eval(x.Args[0]), c.Eval(x.Args[1]), x.Slot
	return c.copied(func(f *Frame) *types.Value {
		f.Slots[slot].Assign(value(f))
		return body(f)
	})
}

// copied gives a node a result of its own. That is for a value which another use of the same node would overwrite.
func (c *Compiler) copied(eval Eval) Eval {
	at := c.newResult()
	return func(f *Frame) *types.Value {
		v := eval(f)
		if len(v.Bytes) > resultBytesMax {
			return new(*v)
		}
		own := &f.results[at].value
		own.Assign(v)
		return own
	}
}

// arguments returns a function that computes the operands of x, into a range of the frame that is its own.
func (c *Compiler) arguments(x *Expr) func(*Frame) []types.Value {
	evals := c.Evals(x.Args)
	from := c.Layout.arguments
	to := from + len(evals)
	c.Layout.arguments = to
	return func(f *Frame) []types.Value {
		args := f.arguments[from:to:to]
		for i, eval := range evals {
			args[i].Assign(eval(f))
		}
		return args
	}
}

func (c *Compiler) call(x *Expr) Eval {
	routine, at := x.Routine, c.newResult()
	if op := routine.OverIntegers(); op != nil && len(x.Args) == 2 {
		left, right := c.Eval(x.Args[0]), c.Eval(x.Args[1])
		return func(f *Frame) *types.Value {
			a, b := left(f), right(f)
			if a.IsNull() || b.IsNull() {
				return null
			}
			n, err := op(a.Int64(), b.Int64())
			Check(err)
			return f.results[at].integer(n)
		}
	}
	if routine.OverNumerics() != nil {
		return printed(c.arithmetic(x), at)
	}
	arguments := c.arguments(x)
	return func(f *Frame) *types.Value {
		args := arguments(f)
		v, err := routine.Call(f.Env, args)
		Check(err)
		kept := f.results[at].keep(v.Kind, v.Int64(), v.Bytes)
		if len(v.Bytes) > resultBytesMax {
			clear(args) // a chain of calls must not hold all its large values
		}
		return kept
	}
}

func (c *Compiler) lookup(x *Expr) Eval {
	arguments, sql := c.arguments(x), x.Name
	if function := catalogFunctions[x.Name]; function != nil {
		return func(f *Frame) *types.Value {
			args := arguments(f)
			if slices.ContainsFunc(args, types.Value.IsNull) {
				return &types.Value{}
			}
			return new(function(f, args).Clone())
		}
	}
	return func(f *Frame) *types.Value {
		v, err := f.Env.Compute(sql, arguments(f))
		Check(err)
		return &v
	}
}

func (c *Compiler) concat(x *Expr) Eval {
	arguments, at := c.arguments(x), c.newResult()
	return func(f *Frame) *types.Value {
		args, size := arguments(f), 0
		for i := range args {
			if args[i].IsNull() {
				return null
			}
			size += len(args[i].Bytes)
		}
		Check(f.Meter.Room(size))
		text := f.results[at].memory[:0]
		if size > cap(text) || text == nil {
			text = make([]byte, 0, size)
		}
		for i := range args {
			text = append(text, args[i].Bytes...)
		}
		clear(args)
		return f.results[at].text(text)
	}
}

func (c *Compiler) cases(x *Expr) Eval {
	n := len(x.Args) / 2
	whens, results := make([]Test, n), make([]Eval, n+1)
	for i := range n {
		whens[i], results[i] = c.Test(x.Args[2*i]), c.Eval(x.Args[2*i+1])
	}
	results[n] = c.Eval(x.Args[2*n])
	return func(f *Frame) *types.Value {
		for i, when := range whens {
			if when(f) {
				return results[i](f)
			}
		}
		return results[n](f)
	}
}

func (c *Compiler) coalesce(x *Expr) Eval {
	args := c.Evals(x.Args)
	return func(f *Frame) (v *types.Value) {
		for _, arg := range args {
			if v = arg(f); !v.IsNull() {
				break
			}
		}
		return v
	}
}

func (c *Compiler) extreme(x *Expr) Eval {
	arguments, op, order := c.arguments(x), x.Op, x.Order
	return func(f *Frame) *types.Value {
		args := arguments(f)
		best := &args[0]
		for i := range args {
			if v := &args[i]; !v.IsNull() && (best.IsNull() || op.Holds(order.Compare(v, best))) {
				best = v
			}
		}
		return best
	}
}
