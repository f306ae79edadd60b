package planner

import (
	"slices"

	"polyreme/pgsql/exec/expr"
)

// totalFunctions are some that conditions often call, and that have a result for all values of a column.
var totalFunctions = []string{
	"lower", "upper", "textlike", "textnlike", "texticlike", "texticnlike", "text_starts_with", "jsonb_object_field", "jsonb_object_field_text",
	"arraycontains", "arraycontained", "arrayoverlap", "jsonb_contains", "jsonb_contained", "jsonb_exists", "ts_match_vq", "ts_match_qv",
}

// cannotFail tells whether an expression may be computed for more of the rows with some slots than the statement asks for.
// Statistics show that an index or ANALYZE computes it for any row.
func (p *planner) cannotFail(x *expr.Expr, own expr.Slots) bool {
	if expr.Leakproof(x, own) || p.expressionFacts(x).stats != nil {
		return true
	}
	switch x.Kind {
	case expr.Compare, expr.In, expr.InArray, expr.And, expr.Or, expr.Not, expr.IsNull, expr.Coalesce, expr.Operator:
	case expr.Call:
		if !slices.Contains(totalFunctions, x.Name) && p.boundsOf(x, own) == nil {
			return false
		}
	default:
		return false
	}
	return !slices.ContainsFunc(x.Args, func(arg *expr.Expr) bool { return !p.cannotFail(arg, own) })
}
