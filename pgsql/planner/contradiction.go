package planner

import (
	"slices"

	"polyreme/pgsql/exec/expr"
)

// Programs that add filter to filter write conditions which exclude each other. A scan would search a whole table for their rows.

// refuseNull tells whether one of some conditions wants a column to be NULL, and another refuses that.
func refuseNull(quals []*expr.Expr) bool {
	return isComparable(quals) && slices.ContainsFunc(quals, func(x *expr.Expr) bool {
		return x.Kind == expr.IsNull && x.Args[0].Kind == expr.Column && slices.ContainsFunc(quals, func(y *expr.Expr) bool { return expr.Rejects(y, x.Reads()) })
	})
}

func isComparable(quals []*expr.Expr) bool {
	return len(quals) > 1 && len(quals) <= comparedMax && !slices.ContainsFunc(quals, (*expr.Expr).Volatile)
}

// preconditions returns what has to hold for any row to meet some conditions: "a = x AND a > y" needs "x > y".
func (p *planner) preconditions(quals []*expr.Expr, own expr.Slots) (all []*expr.Expr) {
	if !isComparable(quals) {
		return nil
	}
	for i, x := range quals {
		fixed, ok := comparisonOf(x, own)
		if !ok || fixed.op != expr.Equal || x.Costly() {
			continue
		}
		for k, y := range quals {
			if r, ok := comparisonOf(y, own); ok && (k > i || r.op != expr.Equal) && !y.Costly() && r.isAbout(fixed) {
				if needed := expr.Compared(fixed.values[0], r.op, r.values[0], r.order); p.cannotFail(needed, needed.Reads()) {
					all = append(all, expr.Conjuncts(p.decided(needed))...)
				}
			}
		}
	}
	return all
}
