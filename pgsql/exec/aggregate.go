package exec

import (
	"slices"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/exec/rowstore"
	"polyreme/pgsql/types"
)

// Aggregate makes one row of each run of rows with equal keys: it is PostgreSQL's GroupAggregate. Without keys it makes one
// row of all rows, also of none.
type Aggregate struct {
	Input Node
	Keys  []GroupKey
	// Kept are the slots that have the values of the group's first row. The slots of Keys come first.
	Kept  []expr.Slot
	Calls []AggregateCall
	Stage Stage
}

// Stage says which part of the work an Aggregate does. Below a Gather a partial one makes the states of each morsel, and above it
// a final one combines these.
type Stage uint8

// The stages.
const (
	WholeStage Stage = iota
	PartialStage
	FinalStage
)

func (s Stage) String() string { return [...]string{"", "Partial", "Finalize"}[s] }

// AggregateCall is the call of an aggregate function.
type AggregateCall struct {
	AggregateFunction
	Slot   expr.Slot // gets the result
	Filter expr.Test
	Args   []expr.Eval
	// Numeric takes the place of Args for a builtin.NumericAggregate.
	Numeric expr.Numeric
	// Collects tells that its state grows with each row.
	Collects bool

	// A call with ORDER BY or DISTINCT computes Inputs for each row, and sorts these. Its Args read only their slots.
	// Sorting is nil if the rows come in that order.
	Inputs   []Assignment
	Sorting  *rowstore.Sorting
	Distinct []GroupKey
}

// accumulator gives rows to the states of some calls.
type accumulator struct {
	r       *Run
	calls   []AggregateCall
	stage   Stage
	args    []types.Value
	sorters []*rowstore.Sorter // for each call; nil unless it sorts
	last    []savedKeys        // for each call with DISTINCT whose rows come sorted: the keys of the last row in the group
}

func (r *Run) newAccumulator(n *Aggregate) accumulator {
	calls := n.Calls
	a := accumulator{r: r, calls: calls, stage: n.Stage, sorters: make([]*rowstore.Sorter, len(calls)), last: make([]savedKeys, len(calls))}
	for i := range calls {
		if calls[i].Sorting != nil {
			a.sorters[i] = r.newSorter(calls[i].Sorting)
		}
	}
	return a
}

// begin appends the states of a new group.
func (a *accumulator) begin(states []builtin.Aggregate) []builtin.Aggregate {
	for i := range a.calls {
		if states = append(states, a.calls[i].newState(false)); a.sorters[i] != nil {
			a.sorters[i].Close()
		}
		a.last[i].record = a.last[i].record[:0]
	}
	return states
}

// elementBytes is about what a state takes for a value that it collects, besides the bytes of a text.
const elementBytes = 16

// add gives the row in the slots to the states of its group. It returns by about how many bytes these have grown.
func (a *accumulator) add(states []builtin.Aggregate) (grown int64) {
	for i := range a.calls {
		switch call := &a.calls[i]; {
		case a.stage == FinalStage:
			if partial := call.Args[0](&a.r.Frame); !partial.IsNull() {
				expr.Check(states[i].(builtin.Combiner).Combine(a.r.Env, *partial))
			}
		case !a.r.passes(call.Filter):
		case call.Sorting != nil:
			a.r.assign(call.Inputs)
			a.sorters[i].Add(a.r.Slots)
		case call.Inputs != nil && !a.takesSorted(i):
		default:
			if a.step(call, states[i]); call.Collects {
				for i := range a.args {
					grown += elementBytes + int64(len(a.args[i].Bytes))
				}
			}
		}
	}
	return grown
}

// takesSorted computes the inputs of a call whose rows come sorted, and tells whether DISTINCT lets them pass.
func (a *accumulator) takesSorted(i int) bool {
	call, last := &a.calls[i], &a.last[i]
	if a.r.assign(call.Inputs); len(last.record) > 0 && last.same(a.r, call.Distinct) {
		return false
	}
	last.save(a.r, call.Distinct)
	return true
}

func (a *accumulator) step(call *AggregateCall, state builtin.Aggregate) {
	if call.Numeric != nil {
		if n, ok := call.Numeric(&a.r.Frame); ok {
			a.r.Charge(n.Work())
			expr.Check(state.(builtin.NumericAggregate).StepNumeric(n))
		}
		return
	}
	a.args = slices.Grow(a.args[:0], len(call.Args))[:len(call.Args)]
	for i, arg := range call.Args {
		a.args[i].Assign(arg(&a.r.Frame))
	}
	if call.admits(a.r, a.args) {
		expr.Check(state.Step(a.r.Env, a.args))
	}
}

// finish puts the results of a group into their slots.
func (a *accumulator) finish(states []builtin.Aggregate) {
	for i := range a.calls {
		call := &a.calls[i]
		if sorter := a.sorters[i]; sorter != nil {
			var last savedKeys
			sorter.Sort()
			if counted, ok := states[i].(builtin.Counted); ok {
				counted.Expect(sorter.NotNull)
			}
			for first := true; sorter.Next(a.r.Slots); first = false {
				if call.Distinct == nil || first || !last.same(a.r, call.Distinct) {
					last.save(a.r, call.Distinct)
					a.step(call, states[i])
				}
			}
		}
		if a.stage == PartialStage {
			partial, err := states[i].(builtin.Combiner).Partial(a.r.Env)
			expr.Check(err)
			a.r.Slots[call.Slot] = partial.Clone()
		} else {
			a.r.Slots[call.Slot] = resultOf(a.r, states[i])
		}
	}
}

type aggregate struct {
	*Aggregate
	accumulator
	input  iterator
	states []builtin.Aggregate
	first  []byte // the kept values of the group
	ahead  stash  // those of the first row of the next group
	begun  bool
}

func (n *Aggregate) open(r *Run) iterator {
	return &aggregate{Aggregate: n, accumulator: r.newAccumulator(n), input: n.Input.open(r)}
}

func (it *aggregate) rewind() {
	it.input.rewind()
	it.begun, it.ahead.full = false, false
}

func (it *aggregate) next() bool {
	r, more := it.r, it.ahead.full
	if it.ahead.restore(r, it.Kept); !it.begun {
		if more, it.begun = it.input.next(), true; !more && len(it.Keys) == 0 {
			r.setNull(it.Kept)
			it.finish(it.begin(it.states[:0]))
			return true
		}
	}
	if !more {
		return false
	}
	it.first, it.states = rowstore.Append(r.Meter, it.first[:0], r.Slots, it.Kept), it.begin(it.states[:0])
	for it.add(it.states); it.input.next(); it.add(it.states) {
		if !beginsWithKeys(r, it.first, it.Keys) {
			it.ahead.save(r, it.Kept)
			break
		}
	}
	it.finish(it.states)
	rowstore.Cut(it.first, r.Slots, it.Kept)
	return true
}
