package builtin

import (
	"cmp"
	"fmt"
	"slices"

	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// Only entries of released formats call what is here (format6.go).
//
// SQLite finds the frame of a row only for offsets that are constant numbers. For all others a window function is
//
//	pg_frame(description, start, end, key, filter, arguments…) OVER (… ROWS BETWEEN CURRENT ROW AND UNBOUNDED FOLLOWING)
//
// SQLite gives such an aggregate all rows of the partition first. Then it asks for one result after the other, and takes
// the first row out after each. So pg_frame has all rows, knows the current one, and finds its frame as PostgreSQL does
// (nodeWindowAgg.c).

// The places of its arguments.
const (
	framingStart = 1 + iota
	framingEnd
	framingKey
	framingFilter
	framingArguments
)

func registerFrames(r *registry) {
	r.aggregates = append(r.aggregates, aggregateEntry{name: "pg_frame", invertible: true, make: func() Aggregate { return &framing{} }})
}

// frameDescription is the first argument of pg_frame, which has these fields with blanks between them.
type frameDescription struct {
	Function         string // first_value, last_value, nth_value, or what aggregateNamed knows
	Mode             ast.FrameMode
	Start, End       ast.BoundKind
	Exclude          ast.FrameExclusion
	Key              types.OID // of the value that tells peers, and that RANGE measures by
	Desc, NullsFirst bool
}

// aggregateNamed returns an aggregate that is computed in Go, or nil.
func aggregateNamed(name string) *aggregateEntry {
	for _, all := range [][]aggregateEntry{ownAggregates, Builtins().aggregates} {
		if at := slices.IndexFunc(all, func(a aggregateEntry) bool { return a.name == name }); at >= 0 {
			return &all[at]
		}
	}
	return nil
}

// framing is pg_frame over one partition.
type framing struct {
	frameDescription
	offsets [2]types.Value // of the start and the end
	rows    []framedRow
	size    int   // of the rows
	groups  []int // the first row of each group of peers

	current    int
	head, tail int // the frame of a row so far is rows[head:tail]; neither ever goes back

	aggregate *aggregateEntry // nil for a function that takes one row of the frame
	state     Aggregate       // has rows[from:to]
	from, to  int
}

type framedRow struct {
	key    types.Value
	group  int
	counts bool // the aggregate takes it
	args   []types.Value
}

// Step implements Aggregate.
func (f *framing) Step(_ *Env, a []types.Value) error {
	if f.rows == nil {
		if err := f.begin(a); err != nil {
			return err
		}
	}
	row := framedRow{key: a[framingKey].Clone(), args: make([]types.Value, len(a)-framingArguments)}
	for i := range row.args {
		row.args[i] = a[framingArguments+i].Clone()
	}
	row.counts = a[framingFilter].Bool() && (f.aggregate == nil || !f.aggregate.skipNulls || !anyNull(row.args))
	if n := len(f.rows); n == 0 || !f.peers(f.rows[n-1].key, row.key) {
		f.groups = append(f.groups, n)
	}
	row.group = len(f.groups) - 1
	f.rows, f.size = append(f.rows, row), f.size+rowSize(a[framingKey:])
	return keptRows(f.size)
}

func (f *framing) begin(a []types.Value) error {
	if _, err := fmt.Sscan(string(a[0].Bytes), &f.Function, &f.Mode, &f.Start, &f.End, &f.Exclude, &f.Key, &f.Desc, &f.NullsFirst); err != nil {
		return fmt.Errorf("description of a frame: %w", err)
	}
	f.aggregate = aggregateNamed(f.Function)
	for i, kind := range []ast.BoundKind{f.Start, f.End} {
		offset, which := a[framingStart+i], [...]string{"starting", "ending"}[i]
		switch f.offsets[i] = offset.Clone(); {
		case kind != ast.OffsetPreceding && kind != ast.OffsetFollowing:
		case offset.IsNull():
			return pgerr.New(pgerr.NullValueNotAllowed, "frame %s offset must not be null", which)
		case f.Mode != ast.FrameRange && offset.Int64() < 0:
			return pgerr.New(pgerr.InvalidPrecedingOrFollowingSize, "frame %s offset must not be negative", which)
		}
	}
	return nil
}

func (f *framing) peers(a, b types.Value) bool {
	return a.IsNull() == b.IsNull() && (a.IsNull() || types.Compare(f.Key, a, b) == 0)
}

// Inverse implements Inverter: the next row becomes the current one.
func (f *framing) Inverse(*Env, []types.Value) error {
	f.current++
	return nil
}

// Result implements Aggregate.
func (f *framing) Result(e *Env) (v types.Value, err error) {
	if f.current >= len(f.rows) { // SQLite asks once more at the end
		return v, nil
	}
	var headErr error
	f.head, headErr = f.bound(e, f.Start, f.head, 0)
	f.tail, err = f.bound(e, f.End, f.tail, 1)
	if err = cmp.Or(headErr, err); err != nil {
		return v, err
	}
	if f.aggregate == nil {
		return f.pick(e)
	}
	return f.fold(e)
}

// bound returns the first row of the frame for end 0, and the one after its last for end 1. was is that of the row before.
func (f *framing) bound(e *Env, kind ast.BoundKind, was, end int) (int, error) {
	distance := 0
	switch kind {
	case ast.UnboundedPreceding:
		return 0, nil
	case ast.UnboundedFollowing:
		return len(f.rows), nil
	case ast.OffsetPreceding, ast.OffsetFollowing:
		if f.Mode == ast.FrameRange {
			return f.rangeBound(e, kind, was, end)
		}
		if distance = int(min(f.offsets[end].Int64(), int64(len(f.rows)))); kind == ast.OffsetPreceding {
			distance = -distance
		}
	}
	if f.Mode == ast.FrameRows {
		return min(max(f.current+distance+end, 0), len(f.rows)), nil
	}
	if group := f.rows[f.current].group + distance + end; group < len(f.groups) {
		return f.groups[max(group, 0)], nil
	}
	return len(f.rows), nil
}

// rangeBound is bound for RANGE with an offset. NULLs are as far from all values as can be.
func (f *framing) rangeBound(e *Env, kind ast.BoundKind, at, end int) (int, error) {
	base := f.rows[f.current].key
	for ; at < len(f.rows); at++ {
		order, key := 0, f.rows[at].key // of the row to the bound, as the window sorts
		switch {
		case !key.IsNull() && !base.IsNull():
			var err error
			if order, err = CompareShifted(e, f.Key, key, base, f.offsets[end], (kind == ast.OffsetPreceding) != f.Desc, (end == 1) != f.Desc); err != nil {
				return 0, err
			} else if f.Desc {
				order = -order
			}
		case key.IsNull() && base.IsNull():
		case key.IsNull() == f.NullsFirst:
			order = -1
		default:
			order = 1
		}
		if order >= end {
			break
		}
	}
	return at, nil
}

// excluded tells whether EXCLUDE takes a row out of the frame.
func (f *framing) excluded(i int) bool {
	peer := f.rows[i].group == f.rows[f.current].group
	return f.Exclude == ast.ExcludeCurrentRow && i == f.current || f.Exclude == ast.ExcludeGroup && peer || f.Exclude == ast.ExcludeTies && peer && i != f.current
}

// pick computes one of the pickers.
func (f *framing) pick(e *Env) (v types.Value, err error) {
	at, step, n := f.head, 1, int64(1)
	switch f.Function {
	case "last_value":
		at, step = f.tail-1, -1
	case "nth_value":
		nth := f.rows[f.current].args[1]
		if n = nth.Int64(); nth.IsNull() {
			return v, nil
		}
	}
	for ; at >= f.head && at < f.tail && err == nil; at += step {
		if f.excluded(at) {
			err = e.meter.Charge(1)
		} else if n--; n == 0 {
			return f.rows[at].args[0], nil
		}
	}
	return v, err
}

// fold computes the aggregate. It goes on from the state of the row before where it can.
func (f *framing) fold(e *Env) (types.Value, error) {
	inverter, inverts := f.state.(Inverter)
	if f.state == nil || f.Exclude != ast.ExcludeNoOthers || f.head > f.from && (!inverts || f.head >= f.to) {
		f.state, f.from, f.to = f.aggregate.make(), f.head, f.head
	}
	var err error
	for ; f.from < f.head && err == nil; f.from++ {
		if row := &f.rows[f.from]; row.counts {
			err = inverter.Inverse(e, row.args)
		}
	}
	for ; f.to < f.tail && err == nil; f.to++ {
		row := &f.rows[f.to]
		if err = e.meter.Charge(rowSize(row.args)); err == nil && row.counts && !f.excluded(f.to) {
			err = f.state.Step(e, row.args)
		}
	}
	if err != nil {
		return types.Value{}, err
	}
	return f.state.Result(e)
}
