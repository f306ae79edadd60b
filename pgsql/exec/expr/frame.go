package expr

import (
	"polyreme/pgsql/builtin"
	"polyreme/pgsql/types"
)

// Layout says how large the Frame of a plan is.
type Layout struct{ slots, arguments, buffers, constants int }

// Frame has all that changes while a query runs.
type Frame struct {
	Slots  []types.Value
	Params []types.Value
	Env    *builtin.Env
	Meter  *types.Meter
	// Subquery runs the sub-query with a number (Query.Number).
	Subquery func(number int) types.Value
	// Scratch is memory for Order.Hash.
	Scratch []byte

	arguments []types.Value // each call has a range of them
	buffers   [][]byte      // each call has one for its result
	constants []constant    // of the expressions that are Invariant
	counter   int64
}

// constant is the value of an invariant expression, or the set of an invariant list, once it is known.
type constant struct {
	known bool
	value types.Value
	set   *valueSet
}

// Init prepares a frame for a plan.
func (f *Frame) Init(l Layout, env *builtin.Env, params []types.Value) {
	values := make([]types.Value, 1+l.slots+l.arguments)
	f.Slots, f.arguments = values[:1+l.slots], values[1+l.slots:]
	f.buffers, f.constants = make([][]byte, l.buffers), make([]constant, l.constants)
	f.Params, f.Env, f.Meter = params, env, env.Meter()
}

// Forget prepares the frame for another run, with other parameters.
func (f *Frame) Forget(params []types.Value) {
	clear(f.constants)
	f.Params = params
}

// Charge counts work in units of about a nanosecond, and ends the query if it has been canceled.
func (f *Frame) Charge(work int) { Check(f.Meter.Charge(work)) }

// bufferBytesMax is the size of a result above which its call keeps no memory for the next one.
const bufferBytesMax = 16 << 10

// keep copies the result of a function to the buffer of its call: the next function would overwrite it.
func (f *Frame) keep(buffer int, v *types.Value) {
	if len(v.Bytes) > bufferBytesMax {
		*v = v.Clone()
	} else if len(v.Bytes) > 0 {
		f.buffers[buffer] = append(f.buffers[buffer][:0], v.Bytes...)
		v.Bytes = f.buffers[buffer][:len(v.Bytes):len(v.Bytes)]
	} else {
		v.Bytes = []byte{}
	}
}

// failure is the panic of Fail.
type failure struct{ err error }

// Fail ends the query with an error.
func Fail(err error) { panic(failure{err}) }

// Check ends the query if there is an error.
func Check(err error) {
	if err != nil {
		Fail(err)
	}
}

// Catch returns the error of a recovered panic, or nil if that was not one of Fail.
func Catch(recovered any) error {
	f, _ := recovered.(failure)
	return f.err
}
