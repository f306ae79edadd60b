package analyze

import (
	"polyreme/pgsql/analyze/typeconv"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// frame checks and analyzes the bounds of a frame.
// https://www.postgresql.org/docs/15/sql-expressions.html#SYNTAX-WINDOW-FUNCTIONS
func (a *Analyzer) frame(s *Scope, w *tree.Window, f *ast.WindowFrame) {
	switch {
	case f.Start.Kind == ast.UnboundedFollowing:
		a.failf(f.Pos(), pgerr.WindowingError, "frame start cannot be UNBOUNDED FOLLOWING")
	case f.End.Kind == ast.UnboundedPreceding:
		a.failf(f.Pos(), pgerr.WindowingError, "frame end cannot be UNBOUNDED PRECEDING")
	case f.Start.Kind == ast.CurrentRow && f.End.Kind == ast.OffsetPreceding:
		a.failf(f.Pos(), pgerr.WindowingError, "frame starting from current row cannot have preceding rows")
	case f.Start.Kind == ast.OffsetFollowing && (f.End.Kind == ast.OffsetPreceding || f.End.Kind == ast.CurrentRow):
		a.failf(f.Pos(), pgerr.WindowingError, "frame starting from following row cannot have preceding rows")
	case f.Mode == ast.FrameGroups && len(w.Order) == 0:
		a.failf(f.Pos(), pgerr.WindowingError, "GROUPS mode requires an ORDER BY clause")
	case f.Mode == ast.FrameRange && (f.Start.Offset != nil || f.End.Offset != nil) && len(w.Order) != 1:
		a.failf(f.Pos(), pgerr.WindowingError, "RANGE with offset PRECEDING/FOLLOWING requires exactly one ORDER BY column")
	}
	w.Start = a.frameOffset(s, w, f.Start.Offset)
	w.End = a.frameOffset(s, w, f.End.Offset)
	a.checkOffset(f, w.Start, "starting")
	a.checkOffset(f, w.End, "ending")
}

func (a *Analyzer) frameOffset(s *Scope, w *tree.Window, e ast.Expr) tree.Expr {
	if e == nil {
		return nil
	}
	mode := [...]string{"RANGE", "ROWS", "GROUPS"}[w.Frame.Mode]
	x, oid := a.ExprIn(s, e, [...]Clause{inRangeOffset, inRowsOffset, inGroupsOffset}[w.Frame.Mode]), types.Int8OID
	if w.Frame.Mode == ast.FrameRange {
		oid = a.rangeOffsetType(w.Order[0].X.Type(), x)
	}
	return a.withoutVariables(s, a.coerceSpecific(x, oid, mode), mode)
}

// checkOffset raises the error of a constant offset at once: there may be no row to find it at.
func (a *Analyzer) checkOffset(f *ast.WindowFrame, x tree.Expr, which string) {
	switch c, _ := tree.WithoutRelabel(x).(*tree.Const); {
	case c == nil:
	case c.Val.IsNull():
		a.failf(-1, pgerr.NullValueNotAllowed, "frame %s offset must not be null", which)
	case f.Mode != ast.FrameRange && c.Val.Int64() < 0:
		a.failf(-1, pgerr.InvalidPrecedingOrFollowingSize, "frame %s offset must not be negative", which)
	case c.Val.Kind == types.Int && c.Val.Int64() < 0, c.OID == types.Float8OID && !(c.Val.Float8() >= 0):
		a.failf(-1, pgerr.InvalidPrecedingOrFollowingSize, "invalid preceding or following size in window function")
	}
}

// rangeOffsetType is the type that an offset has to have for a key, by PostgreSQL's functions in_range.
func (a *Analyzer) rangeOffsetType(key types.OID, offset tree.Expr) types.OID {
	const refused = "RANGE with offset PRECEDING/FOLLOWING is not supported for column type %s"
	oid := key
	switch given := offset.Type(); key {
	case types.Int2OID, types.Int4OID:
		if given == types.Int8OID || given == types.Int4OID {
			oid = given
		}
	case types.Int8OID, types.NumericOID:
	case types.Float4OID, types.Float8OID:
		oid = types.Float8OID
	case types.DateOID, types.TimestampOID, types.TimestamptzOID, types.TimeOID, types.TimetzOID, types.IntervalOID:
		oid = types.IntervalOID
	case types.VarcharOID:
		a.failf(offset.Position(), pgerr.FeatureNotSupported, refused, "text")
	default:
		a.failf(offset.Position(), pgerr.FeatureNotSupported, refused, a.names.TypeText(key))
	}
	if !typeconv.CanCoerce([]types.OID{offset.Type()}, []types.OID{oid}, typeconv.Implicit) {
		a.fail(offset.Position(), pgerr.New(pgerr.FeatureNotSupported, refused+" and offset type %s", a.names.TypeText(key), a.names.TypeText(offset.Type())).
			WithHint("Cast the offset value to an appropriate type."))
	}
	return oid
}
