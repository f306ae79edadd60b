package emit

import (
	"slices"

	"polyreme/pgsql/plan/tree"
)

// Some expressions are written as sub-queries: GREATEST, ANY and ALL, casts to domains, bodies of
// functions. SQLite takes a window function in one, or an aggregate that names no column, for the
// sub-query's own, and beside window functions it finds no aggregate there. A query that has such
// is written as two, of which the lower computes them:
//
//	SELECT greatest(count(*), 2) FROM t
//	SELECT greatest(r2.m1, 2) FROM (SELECT count(*) AS m1 FROM t) AS r2

// hoisted is what the upper query reads from the lower one.
type hoisted struct {
	rows    *tree.Entry
	windows bool        // the lower one computes these too, not only the groups
	columns map[any]int // of rows, by columnOf or by the node of a call
	outer   *hoisted    // of a query around
}

type columnOf struct {
	entry  *tree.Entry
	column int
}

// strays tells whether SQLite would take aggregates, and window functions, of q for another query's.
func strays(q *tree.Query) (aggregates, windows bool) {
	if !q.Grouping && !q.HasWindow {
		return false, false
	}
	named := func(x tree.Expr) bool {
		v, ok := x.(*tree.Var)
		return ok && v.Entry.Owner == q.Level && !v.Entry.Lateral
	}
	var look func(x tree.Expr, within bool)
	look = func(x tree.Expr, within bool) {
		switch x := x.(type) {
		case nil:
			return
		case *tree.Aggregate:
			aggregates = aggregates || within && (q.HasWindow || !tree.Contains(x, named))
			return
		case *tree.WindowCall:
			windows = windows || within
		case *tree.ArrayOp: // its array is in FROM, where no aggregate of another query may be
			aggregates = aggregates || !x.IsIn() && tree.Contains(x.Array, tree.IsAggregate)
		case *tree.Call: // so may be an argument
			aggregates = aggregates || tree.Contains(x.Body, overArray) && tree.Contains(x, tree.IsAggregate)
		}
		within = within || encloses(x)
		for i := 0; x.Operand(i) != nil; i++ {
			look(*x.Operand(i), within)
		}
	}
	for _, x := range q.AfterGrouping() {
		look(x, false)
	}
	return aggregates, windows
}

func overArray(x tree.Expr) bool {
	op, ok := x.(*tree.ArrayOp)
	return ok && op.Array != nil
}

// hoist returns the upper query, which has the expressions of q as they are: from now on the
// emitter writes columns of the lower one for what that computes.
func (e *emitter) hoist(q *tree.Query, windows bool) *tree.Query {
	h := &hoisted{rows: e.common.NewEntry(q.Level, tree.SubqueryEntry), windows: windows, columns: map[any]int{}, outer: e.hoisted}
	lower := *q
	lower.CTEs, lower.Targets, lower.On, lower.Distinct, lower.Tail = nil, nil, nil, false, tree.Tail{}
	h.rows.Query, e.hoisted = &lower, h
	upper := &tree.Query{
		Level: q.Level, From: []tree.FromItem{&tree.FromEntry{Entry: h.rows}},
		Targets: slices.Clone(q.Targets), Distinct: q.Distinct, On: q.On, Tail: q.Tail,
	}
	if !windows {
		upper.Where, lower.Having = q.Having, nil
		upper.HasWindow, lower.HasWindow = q.HasWindow, false
		if q.Hashing == tree.GroupByHash {
			lower.Hashing = tree.HashGroups
		}
	}
	for _, x := range append(upper.AfterGrouping(), upper.Where) {
		h.gather(x)
	}
	return upper
}

// gather gives the lower query the columns that x needs.
func (h *hoisted) gather(x tree.Expr) {
	switch x := x.(type) {
	case nil:
		return
	case *tree.Var:
		h.add(columnOf{x.Entry, x.Col}, x)
	case *tree.Aggregate:
		h.add(x, x)
		return
	case *tree.WindowCall:
		if h.windows {
			h.add(x, x)
			return
		}
	case *tree.SubLink:
		tree.WalkQuery(x.Query, func(y tree.Expr) bool {
			if v, ok := y.(*tree.Var); ok && v.Entry.Owner == h.rows.Owner {
				h.gather(v)
			}
			return true
		})
	}
	for i := 0; x.Operand(i) != nil; i++ {
		h.gather(*x.Operand(i))
	}
}

func (h *hoisted) add(key any, x tree.Expr) {
	if _, there := h.columns[key]; !there {
		h.columns[key] = len(h.rows.Columns)
		h.rows.Columns = append(h.rows.Columns, tree.Column{OID: x.Type(), Typmod: x.Mod()})
		h.rows.Query.Targets = append(h.rows.Query.Targets, tree.Target{X: x})
	}
}

// of returns the one, h or around it, that has a column for key; or nil.
func (h *hoisted) of(key any) *hoisted {
	for ; h != nil; h = h.outer {
		if _, ok := h.columns[key]; ok {
			break
		}
	}
	return h
}

// write writes the column that stands for key, if there is one.
func (h *hoisted) write(e *emitter, key any) bool {
	if h = h.of(key); h != nil {
		e.column(h.rows, h.columns[key])
	}
	return h != nil
}
