package emit

import "polyreme/pgsql/plan/tree"

func (e *emitter) lateralLeaf(r *tree.Entry) {
	if tree.Inlined(r) {
		e.s("(SELECT 1) AS ")
		e.alias(r)
		return
	}
	e.s("row_set((SELECT row_list(")
	if len(r.Query.Targets) == 0 {
		e.s("1") // there are rows all the same
	}
	for i := range r.Columns {
		if r.Columns[i].Presence {
			continue // the row set's own, the last
		}
		e.comma(i)
		e.s("m")
		e.int(i + 1)
	}
	e.s(") FROM (")
	e.query(r.Query, inner)
	e.s("))) AS ")
	e.alias(r)
}

// lateralColumn writes a column of an inlined sub-query.
func (e *emitter) lateralColumn(r *tree.Entry, col int) { e.expr(inlinedColumn(r, col)) }

func inlinedColumn(r *tree.Entry, col int) tree.Expr {
	if r.Query.Values != nil {
		return r.Query.Values[0][col]
	}
	return r.Query.Output(col).X
}
