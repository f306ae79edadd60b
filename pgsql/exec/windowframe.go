package exec

import (
	"math"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// Frame says which rows of its partition a window function sees for a row.
// https://www.postgresql.org/docs/15/sql-expressions.html#SYNTAX-WINDOW-FUNCTIONS
type Frame struct {
	Mode    ast.FrameMode
	Bounds  [2]ast.BoundKind // the start and the end
	Offsets [2]expr.Eval     // nil where a bound has none
	Exclude ast.FrameExclusion
	// The first key of the order, by which RANGE measures its offsets:
	Type             types.OID
	Desc, NullsFirst bool
}

// frameFinder has the frame of the current row: the rows from head up to tail. Neither ever goes back within a partition.
type frameFinder struct {
	offsets                  [2]types.Value
	head, tail               int
	headPointer, tailPointer rowPointer
}

func (f *windowFunction) excludes() bool { return f.Frame.Exclude != ast.ExcludeNoOthers }

// slides tells whether rows leave the frame at its start.
func (f *windowFunction) slides() bool { return f.Frame.Bounds[0] != ast.UnboundedPreceding }

func (f *windowFunction) computeOffsets() {
	for i, offset := range f.Frame.Offsets {
		if offset == nil {
			continue
		}
		which := [...]string{"starting", "ending"}[i]
		if f.offsets[i] = offset(&f.p.r.Frame).Clone(); f.offsets[i].IsNull() {
			expr.Fail(pgerr.New(pgerr.NullValueNotAllowed, "frame %s offset must not be null", which))
		} else if f.Frame.Mode != ast.FrameRange && f.offsets[i].Int64() < 0 {
			expr.Fail(pgerr.New(pgerr.InvalidPrecedingOrFollowingSize, "frame %s offset must not be negative", which))
		}
	}
}

func (f *windowFunction) findFrame(current int, row []types.Value) {
	f.head = f.bound(0, &f.headPointer, f.head, current, row)
	f.tail = f.bound(1, &f.tailPointer, f.tail, current, row)
}

// bound returns the first row of the frame for end 0, and the row after its last for end 1. was is that of the row before.
func (f *windowFunction) bound(end int, w *rowPointer, was, current int, row []types.Value) int {
	distance := 0
	switch kind := f.Frame.Bounds[end]; kind {
	case ast.UnboundedPreceding:
		return 0
	case ast.UnboundedFollowing:
		return f.p.clamp(math.MaxInt)
	case ast.OffsetPreceding, ast.OffsetFollowing:
		if f.Frame.Mode == ast.FrameRange {
			return f.rangeBound(end, w, was, row[keyPlace])
		}
		if distance = int(min(f.offsets[end].Int64(), math.MaxInt/2)); kind == ast.OffsetPreceding {
			distance = -distance
		}
	}
	if f.Frame.Mode == ast.FrameRows {
		return f.p.clamp(current + distance + end)
	}
	return f.firstOfGroup(w, was, f.group+int64(distance+end))
}

// firstOfGroup returns the first row from one on whose group of peers has at least a number.
func (f *windowFunction) firstOfGroup(w *rowPointer, at int, group int64) int {
	for f.p.has(at) && w.groupAt(f.p, at) < group {
		at++
	}
	return at
}

// rangeBound is bound for RANGE with an offset. NULLs are as far from all values as can be.
func (f *windowFunction) rangeBound(end int, w *rowPointer, at int, base types.Value) int {
	frame := &f.Frame
	minus, upper := (frame.Bounds[end] == ast.OffsetPreceding) != frame.Desc, (end == 1) != frame.Desc
	for ; f.p.has(at); at++ {
		order, key := 0, w.at(f.p, at)[keyPlace] // of the row to the bound, as the window sorts
		switch {
		case !key.IsNull() && !base.IsNull():
			var err error
			order, err = builtin.CompareShifted(f.p.r.Env, frame.Type, key, base, f.offsets[end], minus, upper)
			if expr.Check(err); frame.Desc {
				order = -order
			}
		case key.IsNull() && base.IsNull():
		case key.IsNull() == frame.NullsFirst:
			order = -1
		default:
			order = 1
		}
		if order >= end {
			break
		}
	}
	return at
}

// excluded tells whether EXCLUDE takes a row out of the frame.
func (f *windowFunction) excluded(current, at int) bool {
	switch peer := f.excludes() && f.pointer.groupAt(f.p, at) == f.group; f.Frame.Exclude {
	case ast.ExcludeCurrentRow:
		return at == current
	case ast.ExcludeGroup:
		return peer
	case ast.ExcludeTies:
		return peer && at != current
	}
	return false
}
