package exec

import (
	"math"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// WindowCall is the call of a window function, or of an aggregate with OVER. As in PostgreSQL, its arguments are computed each time
// that they are needed, and for no other rows.
type WindowCall struct {
	// Name is that of the window function, "" for an aggregate.
	Name string
	AggregateFunction
	Slot   expr.Slot // gets the result
	Filter expr.Test
	Args   []expr.Eval
	Frame  Frame
	// Volatile tells that Filter or Args may give other values each time, so that a row cannot be taken out of an aggregate again.
	Volatile bool
}

// windowFunction is the state of a WindowCall.
type windowFunction struct {
	*WindowCall
	p    *partition
	args []types.Value // of the row that the aggregate has last looked at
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

// argumentAt computes argument i for a row. The value is valid until the function looks at another row.
func (f *windowFunction) argumentAt(i, row int) types.Value {
	f.pointer.at(f.p, row)
	f.pointer.load(f.p)
	return *f.Args[i](&f.p.r.Frame)
}

// takes tells whether a row counts for the aggregate. If so, args has its arguments.
func (f *windowFunction) takes(w *rowPointer, row int) bool {
	r := f.p.r
	w.at(f.p, row)
	if w.load(f.p); !r.passes(f.Filter) {
		return false
	}
	for i, arg := range f.Args {
		f.args[i].Assign(arg(&r.Frame))
	}
	return f.admits(r, f.args)
}

// compute returns the result for the current row. row has the values before its slots.
func (f *windowFunction) compute(current int, row []types.Value) types.Value {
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
		return f.ntile(current)
	case "lag":
		return f.shifted(current, -1)
	case "lead":
		return f.shifted(current, 1)
	case "":
		f.findFrame(current, row)
		return f.aggregate(current)
	}
	f.findFrame(current, row)
	return f.pick(current)
}

// ntile takes the number of buckets from the first row that has one. The first buckets get the rows that are left over.
func (f *windowFunction) ntile(current int) types.Value {
	if current == 0 || f.buckets.IsNull() {
		f.buckets, f.from = f.argumentAt(0, current), current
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
func (f *windowFunction) shifted(current, direction int) types.Value {
	if len(f.Args) > 1 {
		offset := f.argumentAt(1, current)
		if offset.IsNull() {
			return offset
		}
		direction *= int(offset.Int64())
	}
	if f.p.has(current + direction) {
		return f.argumentAt(0, current+direction)
	} else if len(f.Args) > 2 {
		return f.argumentAt(2, current)
	}
	return types.Value{}
}

// pick is first_value, last_value or nth_value.
func (f *windowFunction) pick(current int) types.Value {
	at, step, skip := f.head, 1, int64(0)
	switch f.Name {
	case "last_value":
		at, step = f.tail-1, -1
	case "nth_value":
		if n := f.argumentAt(1, current); n.IsNull() {
			return n
		} else if skip = n.Int64() - 1; skip < 0 {
			expr.Fail(pgerr.New(pgerr.InvalidArgumentForNthValue, "argument of nth_value must be greater than zero"))
		}
		if !f.excludes() {
			at, skip = at+int(skip), 0
		}
	}
	for ; at >= f.head && at < f.tail; at += step {
		if !f.excluded(current, at) {
			if skip--; skip < 0 {
				return f.argumentAt(0, at)
			}
		}
	}
	return types.Value{}
}

// aggregate computes the aggregate of the frame. It goes on from the state of the row before where it can.
func (f *windowFunction) aggregate(current int) types.Value {
	r := f.p.r
	inverter, inverts := f.state.(builtin.Inverter)
	if f.state == nil || f.excludes() || f.head > f.from && (!inverts || f.Volatile || f.head >= f.to) {
		f.state, f.from, f.to, f.known = f.newState(f.slides()), f.head, f.head, false
	}
	for ; f.from < f.head; f.from++ {
		if f.takes(&f.leaving, f.from) {
			expr.Check(inverter.Inverse(r.Env, f.args))
			f.known = false
		}
	}
	for ; f.to < f.tail; f.to++ {
		if !f.excluded(current, f.to) && f.takes(&f.pointer, f.to) {
			expr.Check(f.state.Step(r.Env, f.args))
			f.known = false
		}
	}
	if !f.known {
		f.result, f.known = resultOf(r, f.state), true
	}
	return f.result
}
