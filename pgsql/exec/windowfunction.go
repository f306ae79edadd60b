package exec

import (
	"math"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/exec/rowstore"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// WindowCall is the call of a window function, or of an aggregate with OVER.
type WindowCall struct {
	// Name is that of the window function, "" for an aggregate.
	Name string
	AggregateFunction
	Slot   expr.Slot // gets the result
	Filter expr.Test
	Args   []expr.Eval
	Frame  Frame
}

// appendValues appends whether the row passes FILTER, and the arguments. These are not computed for a row that does not pass.
func (c *WindowCall) appendValues(r *Run, record []byte) []byte {
	passes := types.BoolValue(r.passes(c.Filter))
	record = rowstore.AppendValue(record, &passes)
	for _, arg := range c.Args {
		var v types.Value
		if passes.Bool() {
			v = *arg(&r.Frame)
		}
		record = rowstore.AppendValue(record, &v)
	}
	return record
}

// windowFunction is the state of a WindowCall.
type windowFunction struct {
	*WindowCall
	p     *partition
	place int // of its values in a record
	frameFinder
	pointer rowPointer

	group, rank int64 // of the last row
	buckets     types.Value

	state    builtin.Aggregate // has the rows from from up to to
	from, to int
	leaving  rowPointer
	result   types.Value
	known    bool // result is that of the state
}

func (f *windowFunction) beginPartition() {
	f.head, f.tail, f.group, f.state = 0, 0, 0, nil
}

// argumentsAt returns the arguments of a row, and whether the row passes FILTER.
func (f *windowFunction) argumentsAt(w *rowPointer, n int) (args []types.Value, passes bool) {
	row := w.at(f.p, n, f.place+1+len(f.Args))
	return row[f.place+1:], row[f.place].Bool()
}

// compute returns the result for the current row, of which row has the values.
func (f *windowFunction) compute(current int, row []types.Value) types.Value {
	args := row[f.place+1 : f.place+1+len(f.Args)]
	if group := row[groupPlace].Int64(); group != f.group {
		f.group, f.rank = group, int64(current)+1
	}
	switch f.Name {
	case "row_number":
		return types.IntValue(int64(current) + 1)
	case "rank":
		return types.IntValue(f.rank)
	case "dense_rank":
		return types.IntValue(f.group)
	case "percent_rank":
		return types.FloatValue(float64(f.rank-1) / float64(max(f.p.clamp(math.MaxInt)-1, 1)))
	case "cume_dist":
		f.tail = f.firstOfGroup(&f.tailPointer, f.tail, f.group+1)
		return types.FloatValue(float64(f.tail) / float64(f.p.clamp(math.MaxInt)))
	case "ntile":
		return f.ntile(current, args[0])
	case "lag":
		return f.shifted(current, -1, args)
	case "lead":
		return f.shifted(current, 1, args)
	case "":
		f.findFrame(current, row)
		return f.aggregate(current)
	}
	f.findFrame(current, row)
	return f.pick(current, args)
}

// ntile takes the number of buckets from the first row that has one. The first buckets get the rows that are left over.
func (f *windowFunction) ntile(current int, argument types.Value) types.Value {
	if current == 0 || f.buckets.IsNull() {
		f.buckets, f.from = argument, current
	}
	if f.buckets.IsNull() {
		return f.buckets
	} else if f.buckets.Int64() <= 0 {
		expr.Fail(pgerr.New(pgerr.InvalidArgumentForNtile, "argument of ntile must be greater than zero"))
	}
	rows, at := int64(f.p.clamp(math.MaxInt)), int64(current-f.from)
	size, larger := rows/f.buckets.Int64(), rows%f.buckets.Int64()
	if at < larger*(size+1) {
		return types.IntValue(at/(size+1) + 1)
	}
	return types.IntValue((at-larger)/size + 1)
}

// shifted is lag or lead.
func (f *windowFunction) shifted(current, direction int, args []types.Value) types.Value {
	if len(args) > 1 {
		if args[1].IsNull() {
			return args[1]
		}
		direction *= int(args[1].Int64())
	}
	if f.p.has(current + direction) {
		other, _ := f.argumentsAt(&f.pointer, current+direction)
		return other[0]
	} else if len(args) > 2 {
		return args[2]
	}
	return types.Value{}
}

// pick is first_value, last_value or nth_value.
func (f *windowFunction) pick(current int, args []types.Value) types.Value {
	at, step, skip := f.head, 1, int64(0)
	switch f.Name {
	case "last_value":
		at, step = f.tail-1, -1
	case "nth_value":
		if args[1].IsNull() {
			return args[1]
		} else if skip = args[1].Int64() - 1; skip < 0 {
			expr.Fail(pgerr.New(pgerr.InvalidArgumentForNthValue, "argument of nth_value must be greater than zero"))
		}
		if !f.excludes() {
			at, skip = at+int(skip), 0
		}
	}
	for ; at >= f.head && at < f.tail; at += step {
		if other, _ := f.argumentsAt(&f.pointer, at); !f.excluded(current, at, &f.pointer) {
			if skip--; skip < 0 {
				return other[0]
			}
		}
	}
	return types.Value{}
}

// aggregate computes the aggregate of the frame. It goes on from the state of the row before where it can.
func (f *windowFunction) aggregate(current int) types.Value {
	r := f.p.r
	inverter, inverts := f.state.(builtin.Inverter)
	if f.state == nil || f.excludes() || f.head > f.from && (!inverts || f.head >= f.to) {
		f.state, f.from, f.to, f.known = f.newState(f.slides()), f.head, f.head, false
	}
	for ; f.from < f.head; f.from++ {
		if args, passes := f.argumentsAt(&f.leaving, f.from); passes && f.admits(r, args) {
			expr.Check(inverter.Inverse(r.Env, args))
			f.known = false
		}
	}
	for ; f.to < f.tail; f.to++ {
		if args, passes := f.argumentsAt(&f.pointer, f.to); passes && !f.excluded(current, f.to, &f.pointer) && f.admits(r, args) {
			expr.Check(f.state.Step(r.Env, args))
			f.known = false
		}
	}
	if !f.known {
		f.result, f.known = resultOf(r, f.state), true
	}
	return f.result
}
