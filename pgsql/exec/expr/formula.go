package expr

import (
	"slices"
	"sync"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/types"
)

// Variables are the parameters of a Formula. Their owner may keep an array unpacked, and then finds its elements at once.
// The values do not change while anybody has them.
type Variables interface {
	// Value returns a parameter by its number, from 1.
	Value(number int) *types.Value
	// Null tells whether that is NULL.
	Null(number int) bool
	// Element returns one of a parameter that is an array. No subscript is NULL.
	Element(number int, subscripts []int32) (types.Value, error)
}

// Formula is an expression over Variables alone. PL/pgSQL computes such expressions without a run of the executor.
type Formula struct {
	value  Eval
	layout Layout
	whole  []int // the numbers of the parameters that it reads, other than by subscripts
	// lasts tells that the value is a parameter or a constant, so that it needs no copy.
	lasts bool
}

// Formula compiles an expression that is invariant, and not costly.
func (c *Compiler) Formula(x *Expr) *Formula {
	f := &Formula{lasts: x.Kind == Param || x.Kind == Const}
	var byElements func(*Expr) *Expr
	byElements = func(y *Expr) *Expr {
		if c.Interrupt != nil {
			c.Interrupt()
		}
		if y.Kind == Param && !slices.Contains(f.whole, y.Number) {
			f.whole = append(f.whole, y.Number)
		} else if y.Kind == Call && y.Name == builtin.ArrayElement && y.Args[0].Kind == Param && types.ArrayOf(y.Type) == y.Args[0].Type && !types.IsRow(y.Type) {
			element := Expr{Kind: Element, Type: y.Type, Number: y.Args[0].Number}
			for _, subscript := range y.Args[1:] {
				element.Args = append(element.Args, Replace(subscript, byElements))
			}
			return New(element)
		}
		return nil
	}
	own := Compiler{Layout: Layout{slots: c.Layout.slots}, Interrupt: c.Interrupt, constant: true}
	f.value = own.Eval(Replace(x, byElements))
	f.layout = own.Layout
	return f
}

func (c *Compiler) element(x *Expr) Eval {
	subscripts, number, at := c.Evals(x.Args), x.Number, c.newResult()
	return func(f *Frame) *types.Value {
		if f.variables.Null(number) { // PostgreSQL computes no subscript then
			return null
		}
		from, unknown := len(f.subscripts), false
		for _, subscript := range subscripts {
			n := subscript(f)
			f.subscripts, unknown = append(f.subscripts, int32(n.Int64())), unknown || n.IsNull()
		}
		own := f.subscripts[from:]
		if f.subscripts = f.subscripts[:from]; unknown {
			return null
		}
		v, err := f.variables.Element(number, own)
		Check(err)
		f.results[at].value.Assign(&v)
		return &f.results[at].value
	}
}

// Evaluator computes a Formula again and again, on one goroutine at a time.
type Evaluator struct {
	*Formula
	frame Frame
}

// Evaluator returns a new one.
func (f *Formula) Evaluator() *Evaluator { return &Evaluator{Formula: f} }

// Compute sets result to the value, whose bytes belong to the caller.
func (e *Evaluator) Compute(env *builtin.Env, variables Variables, result *types.Value) (err error) {
	f := &e.frame
	if f.Env != env {
		f.Init(e.layout, env, make([]types.Value, slices.Max(append([]int{0}, e.whole...))))
	}
	defer func() {
		clear(f.Params)
		f.variables, err = nil, ErrorOf(recover())
	}()
	f.variables, f.subscripts = variables, f.subscripts[:0]
	for _, number := range e.whole {
		f.Params[number-1].Assign(variables.Value(number))
	}
	f.Forget(f.Params)
	result.Assign(e.value(f))
	if result.Bytes != nil && !e.lasts && len(result.Bytes) <= resultBytesMax { // the frame does not use the memory of a large result again
		*result = result.Clone()
	}
	return nil
}

// Function compiles an expression over parameters alone, which may be volatile. Several goroutines may call the result at once.
func (c *Compiler) Function(x *Expr) builtin.Formula {
	own := Compiler{Layout: Layout{slots: c.Layout.slots}, Interrupt: c.Interrupt, constant: true}
	value := own.Eval(x)
	frames := sync.Pool{New: func() any { return new(Frame) }}
	return func(env *builtin.Env, args []types.Value) (result types.Value, err error) {
		f := frames.Get().(*Frame)
		if f.Env != env {
			f.Init(own.Layout, env, nil)
		}
		defer func() {
			f.Params, err = nil, ErrorOf(recover())
			frames.Put(f)
		}()
		f.Forget(args)
		return value(f).Clone(), nil
	}
}
