package planner

import (
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/exec/expr"
)

// neverNull tells whether a slot has a column of the scan that is declared NOT NULL.
func (s *scan) neverNull(slot expr.Slot) bool {
	if s.table.System || s.gone || s.oldNulls || !s.outputs.Has(slot) || !s.has(slot) {
		return false
	}
	column := s.columnOf(s.table, slot)
	return column != nil && column.NotNull
}

// withoutNullTests returns some conditions with the outcome in the place of each test for NULL of a slot that is never NULL.
func withoutNullTests(quals []*expr.Expr, neverNull func(expr.Slot) bool) []*expr.Expr {
	decides := func(x *expr.Expr) bool {
		return x.Kind == expr.IsNull && x.Args[0].Kind == expr.Column && neverNull(x.Args[0].Slot)
	}
	outcome := func(x *expr.Expr) *expr.Expr {
		switch {
		case decides(x):
			return expr.False
		case x.Kind == expr.Not && decides(x.Args[0]):
			return expr.True
		case x.Kind == expr.And || x.Kind == expr.Or:
			return nil
		}
		return x
	}
	var decided []*expr.Expr
	changed := false
	for i, x := range quals {
		y := x
		if !x.Volatile() {
			y = expr.Replace(x, outcome)
		}
		if y != x && !changed {
			decided, changed = slices.Clone(quals[:i]), true
		}
		if changed {
			decided = append(decided, expr.Conjuncts(y)...)
		}
	}
	if !changed {
		return quals
	}
	return decided
}

// neverMet tells whether one of some conditions is the constant false or NULL.
func neverMet(quals []*expr.Expr) bool {
	return slices.ContainsFunc(quals, func(x *expr.Expr) bool { return x.Kind == expr.Const })
}

// hasOldNulls tells whether the snapshot is from before a NOT NULL constraint of a table.
func (p *planner) hasOldNulls(table *catalog.Relation) bool {
	return slices.Contains(p.Facts.Lacks.NotNulls, table.OID)
}
