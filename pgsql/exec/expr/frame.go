package expr

import (
	"fmt"
	"runtime/debug"
	"slices"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/types"
)

// Layout says how large the Frame of a plan is.
type Layout struct{ slots, arguments, results, constants int }

// Frame has all that changes while a query runs.
type Frame struct {
	Slots  []types.Value
	Params []types.Value
	Env    *builtin.Env
	Meter  *types.Meter
	// Catalogs serves the functions that read rows of the system catalogs.
	Catalogs Catalogs
	// Subquery runs the sub-query with a number (Query.Number).
	Subquery func(number int) *types.Value
	// Scratch is memory for Order.Hash.
	Scratch []byte

	arguments []types.Value // each call has a range of them
	results   []result      // each call has one
	constants []constant    // of the expressions that are Invariant
	counter   int64

	variables  Variables // while a Formula is computed
	subscripts []int32   // a stack, of the Elements that are being computed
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
	f.results, f.constants = make([]result, l.results), make([]constant, l.constants)
	f.Params, f.Env, f.Meter = params, env, env.Meter()
}

// Forget prepares the frame for another run, with other parameters.
func (f *Frame) Forget(params []types.Value) {
	clear(f.constants)
	f.Params = params
}

// Charge counts work in units of about a nanosecond, and ends the query if it has been canceled.
func (f *Frame) Charge(work int) { Check(f.Meter.Charge(work)) }

// result is where a call keeps its value.
type result struct {
	value  types.Value
	memory []byte
}

// resultBytesMax is the size of a value above which its call keeps neither it nor memory for the next one.
const resultBytesMax = 16 << 10

// keep copies the value of a function, which the next function would overwrite.
func (r *result) keep(kind types.Kind, number int64, bytes []byte) *types.Value {
	switch {
	case kind < types.Text:
	case len(bytes) > resultBytesMax:
		large := &types.Value{}
		large.Set(kind, number, slices.Clip(slices.Clone(bytes)))
		return large
	case len(bytes) > 0:
		r.memory = append(r.memory[:0], bytes...)
		bytes = slices.Clip(r.memory)
	default:
		bytes = []byte{}
	}
	r.value.Set(kind, number, bytes)
	return &r.value
}

func (r *result) integer(n int64) *types.Value {
	r.value.Set(types.Int, n, nil)
	return &r.value
}

// text takes a text that was appended to r.memory[:0].
func (r *result) text(bytes []byte) *types.Value {
	if len(bytes) > resultBytesMax {
		return new(types.TextBytes(slices.Clip(bytes)))
	}
	r.memory = bytes
	r.value.Set(types.Text, 0, slices.Clip(bytes))
	return &r.value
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

// ErrorOf returns the error for a recovered panic, which may be nil. A fault of the program ends only its own statement.
func ErrorOf(recovered any) error {
	switch cause := recovered.(type) {
	case nil:
		return nil
	case failure:
		return cause.err
	case error:
		return fmt.Errorf("panic in the executor: %w\n%s", cause, debug.Stack())
	}
	return fmt.Errorf("panic in the executor: %v\n%s", recovered, debug.Stack())
}
