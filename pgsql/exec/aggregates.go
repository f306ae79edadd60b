package exec

import (
	"polyreme/pgsql/builtin"
	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/types"
)

// AggregateFunction is what an Aggregate or a WindowAgg computes over some rows: a routine, or else count, min or max.
type AggregateFunction struct {
	Routine *builtin.AggregateRoutine
	// Extreme is Less for min and Greater for max, and 0 for count.
	Extreme expr.Comparison
	Order   expr.Order // of min and max
}

// newState returns the state before the first row. One that slides can take rows out again.
func (f *AggregateFunction) newState(slides bool) builtin.Aggregate {
	switch {
	case f.Routine != nil:
		return f.Routine.New()
	case f.Extreme == 0:
		return new(count)
	case slides:
		return &slidingExtreme{of: f}
	}
	return &extreme{of: f}
}

// Combines tells whether the function can be computed in stages.
func (f *AggregateFunction) Combines() bool { return f.Routine == nil || f.Routine.Combines() }

// admits tells whether the state is to see a row.
func (f *AggregateFunction) admits(r *Run, args []types.Value) bool {
	if f.Routine == nil {
		return len(args) == 0 || !args[0].IsNull()
	}
	admitted, err := f.Routine.Admits(r.Env, args)
	expr.Check(err)
	return admitted
}

// resultOf returns a copy of the result of a state.
func resultOf(r *Run, state builtin.Aggregate) types.Value {
	v, err := state.Result(r.Env)
	expr.Check(err)
	expr.Check(r.Meter.Room(len(v.Bytes)))
	return v.Clone()
}

type count int64

func (c *count) Step(*builtin.Env, []types.Value) error {
	*c++
	return nil
}

func (c *count) Inverse(*builtin.Env, []types.Value) error {
	*c--
	return nil
}

func (c *count) Result(*builtin.Env) (types.Value, error) { return types.IntValue(int64(*c)), nil }

func (c *count) Partial(e *builtin.Env) (types.Value, error) { return c.Result(e) }

func (c *count) Combine(_ *builtin.Env, partial types.Value) error {
	*c += count(partial.Int64())
	return nil
}

// replaces tells whether a later value takes the place of the best one so far. Of equal values PostgreSQL keeps the later.
func (f *AggregateFunction) replaces(later, best *types.Value) bool {
	return (f.Extreme | expr.Equal).Holds(f.Order.Compare(later, best))
}

// extreme is min or max.
type extreme struct {
	of     *AggregateFunction
	best   types.Value
	memory []byte
}

func (x *extreme) Step(e *builtin.Env, args []types.Value) error {
	if x.best.IsNull() || x.of.replaces(&args[0], &x.best) {
		if x.best = args[0]; len(x.best.Bytes) > 0 {
			x.memory = append(x.memory[:0], x.best.Bytes...)
			x.best.Bytes = x.memory
		}
	}
	return e.Meter().Charge(len(args[0].Bytes))
}

func (x *extreme) Result(*builtin.Env) (types.Value, error) { return x.best, nil }

func (x *extreme) Partial(e *builtin.Env) (types.Value, error) { return x.Result(e) }

func (x *extreme) Combine(e *builtin.Env, partial types.Value) error {
	return x.Step(e, []types.Value{partial})
}

// slidingExtreme is min or max over a frame that rows leave. It keeps only the values that no later one replaces, so
// the first of these is the result.
type slidingExtreme struct {
	of          *AggregateFunction
	candidates  []numberedValue
	added, gone int
}

type numberedValue struct {
	types.Value
	number int
}

func (x *slidingExtreme) Step(e *builtin.Env, args []types.Value) error {
	n := len(x.candidates)
	for n > 0 && x.of.replaces(&args[0], &x.candidates[n-1].Value) {
		n--
	}
	x.candidates = append(x.candidates[:n], numberedValue{args[0].Clone(), x.added})
	x.added++
	return e.Meter().Charge(len(args[0].Bytes))
}

func (x *slidingExtreme) Inverse(*builtin.Env, []types.Value) error {
	if x.gone++; x.candidates[0].number < x.gone {
		x.candidates = x.candidates[1:]
	}
	return nil
}

func (x *slidingExtreme) Result(*builtin.Env) (types.Value, error) {
	if len(x.candidates) == 0 {
		return types.Value{}, nil
	}
	return x.candidates[0].Value, nil
}
