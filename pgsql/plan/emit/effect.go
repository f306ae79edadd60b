package emit

import "polyreme/pgsql/plan/tree"

// effectsAfterSort tells whether some columns of q must be computed after its
// rows are sorted, or read.
func (e *emitter) effectsAfterSort(q *tree.Query) bool {
	if len(q.Order) == 0 && !q.RowsFirst || q.Distinct || q.Sets != nil || e.collated {
		return false
	}
	for i := range q.Targets {
		if q.Postponed(i) {
			return true
		}
	}
	return false
}

// sorted writes q with a query around it that computes what has effects.
func (e *emitter) sorted(q *tree.Query, m mode) {
	within := *q
	within.Targets = append([]tree.Target(nil), q.Targets...)
	var read []tree.Expr // by the postponed columns, as o1, o2, …
	n := 0
	e.s("SELECT ")
	for i := range within.Targets {
		t := &within.Targets[i]
		if t.Junk {
			continue
		}
		if n++; n > 1 {
			e.s(", ")
		}
		if q.Postponed(i) {
			restore := e.anchored(&rawExpr{write: func(e *emitter) { e.s("m1") }})
			e.expr(tree.Rewrite(t.X, func(x tree.Expr) tree.Expr { return fromWithin(x, &read) }))
			restore()
			t.X = &tree.Const{Base: tree.Typed(t.X.Type(), t.X.Mod(), -1)}
		} else {
			e.s("m")
			e.int(n)
		}
		if m == inner {
			e.s(" AS m")
			e.int(n)
		}
	}
	e.s(" FROM (")
	defer e.s(")")
	if q.RowsFirst {
		defer e.materialized()()
	}
	var more func()
	if len(read) > 0 {
		more = func() { e.named(read) }
	}
	e.selectBody(&within, inner, more)
	e.orderBy(&within)
	e.limits(&within)
}

// fromWithin returns the column that stands for x in the query around, or nil
// where x is made there.
func fromWithin(x tree.Expr, read *[]tree.Expr) tree.Expr {
	switch x.(type) {
	case *tree.Var, *tree.Aggregate, *tree.WindowCall, *tree.SubLink, *rawExpr:
	default:
		return nil
	}
	*read = append(*read, x)
	n := len(*read)
	return &rawExpr{Base: tree.Typed(x.Type(), x.Mod(), x.Position()), write: func(e *emitter) {
		e.s("o")
		e.int(n)
	}}
}

// named writes columns o1, o2, ….
func (e *emitter) named(columns []tree.Expr) {
	for i, x := range columns {
		e.comma(i)
		e.expr(x)
		e.s(" AS o")
		e.int(i + 1)
	}
}
