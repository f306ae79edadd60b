package builtin

import (
	"slices"
	"strings"

	"polyreme/pgsql/types"
	"polyreme/sqlfsm/spill"
)

// The executor calls the Go functions of templates directly, by the names that the templates have for them.

// ScalarRoutine is a Go function that gives one value.
type ScalarRoutine = scalarEntry

// AggregateRoutine is an aggregate that is computed in Go.
type AggregateRoutine = aggregateEntry

// SetRoutine is a Go function that gives rows.
type SetRoutine = setEntry

// ScalarNamed returns the function that a template calls by a name, or nil.
func ScalarNamed(name string) *ScalarRoutine {
	return named(Builtins().scalars, name, func(s scalarEntry) string { return s.name })
}

// AggregateNamed returns the aggregate that a template calls by a name, or nil.
func AggregateNamed(name string) *AggregateRoutine {
	return named(Builtins().aggregates, name, func(a aggregateEntry) string { return a.name })
}

// SetNamed returns the set-returning function that a template calls by a name, or nil.
func SetNamed(name string) *SetRoutine {
	return named(Builtins().sets, name, func(s setEntry) string { return s.name })
}

func named[T any](sorted []T, name string, nameOf func(T) string) *T {
	if at, found := slices.BinarySearchFunc(sorted, name, func(e T, name string) int { return strings.Compare(nameOf(e), name) }); found {
		return &sorted[at]
	}
	return nil
}

// Strict tells whether the result is NULL where an argument is.
func (s *scalarEntry) Strict() bool { return s.strict }

// Volatile tells whether two calls with the same arguments may differ.
func (s *scalarEntry) Volatile() bool { return s.volatile }

// OverIntegers returns the function as one of two integers that are not NULL, or nil if it is no such function.
func (s *scalarEntry) OverIntegers() func(x, y int64) (int64, error) {
	if !s.strict {
		return nil
	}
	return s.integer2
}

// OverNumerics returns the function as one of two numerics that are not NULL, or nil if it is no such function.
func (s *scalarEntry) OverNumerics() NumericOperator { return s.numeric2 }

// Call computes the function. The result is valid until the next call of any function with the Env.
func (s *scalarEntry) Call(e *Env, args []types.Value) (types.Value, error) {
	if skip, err := e.chargeArguments(args, s.strict, s.numeric); skip || err != nil {
		return types.Value{}, err
	}
	v, err := s.run(e, args)
	if err == nil && v.Bytes != nil {
		err = e.made(&v)
	}
	return v, err
}

const longArgumentsBytes = 64 << 10

// chargeArguments charges for reading the arguments of a call. It tells to skip the call if that is strict and one is NULL.
func (e *Env) chargeArguments(args []types.Value, strict, numeric bool) (skip bool, err error) {
	size := 0
	for i := range args {
		if strict && args[i].Kind == types.Null {
			return true, nil
		}
		size += len(args[i].Bytes)
	}
	if size > longArgumentsBytes {
		if err := e.meter.AdmitUnpacking(args); err != nil {
			return false, err
		}
	}
	if numeric {
		size += digitsWork(args)
	}
	return false, e.meter.Charge(size)
}

// New returns the state of the aggregate before its first row.
func (a *aggregateEntry) New() Aggregate { return a.make() }

// OverNumerics tells whether its state is a NumericAggregate.
func (a *aggregateEntry) OverNumerics() bool {
	_, is := a.make().(NumericAggregate)
	return is
}

// Collects tells whether the state grows with each row, as that of string_agg does.
func (a *aggregateEntry) Collects() bool { return strings.Contains(a.name, "agg") }

// Admits charges for a row of the aggregate, and tells whether the state is to see that row.
func (a *aggregateEntry) Admits(e *Env, args []types.Value) (bool, error) {
	skip, err := e.chargeArguments(args, a.skipNulls, a.numeric)
	return !skip, err
}

// Start calls the function. The rows are nil where it is strict and an argument is NULL. They may alias the arguments.
func (s *setEntry) Start(e *Env, args []types.Value) (Rows, error) {
	if s.strict && anyNull(args) {
		return nil, nil
	}
	return s.start(e, args)
}

// Meter counts the work of the statement that runs, and ends it when it is canceled.
func (e *Env) Meter() *types.Meter { return e.meter }

// SpillSpace is where the statement that runs has its temporary files.
func (e *Env) SpillSpace() *spill.Space {
	if e.conn == nil {
		return e.space
	}
	return e.conn.SpillSpace()
}

// Compute has SQLite run a query for one value, on the connection of the Env.
func (e *Env) Compute(sql string, params []types.Value) (types.Value, error) {
	if e.conn == nil {
		return types.Value{}, unsupportedFunction(sql)
	}
	if len(params) == 0 {
		params = []types.Value{{}}
	}
	return e.compute(sql, params[0], params[1:])
}

// CollationNamed returns the comparison of texts that SQLite knows by a name, or nil.
func CollationNamed(name string) func(a, b []byte) int {
	for _, c := range typeCollations {
		if c.name == name {
			return c.compare
		}
	}
	return types.CollationNamed(name)
}
