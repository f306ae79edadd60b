package emit

import (
	"polyreme/pgsql/plan/tree"
	"polyreme/pgsql/types"
)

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
func (e *emitter) lateralColumn(r *tree.Entry, col int) {
	if r.Query.Values != nil {
		e.expr(r.Query.Values[0][col])
		return
	}
	e.expr(r.Query.Output(col).X)
}

// sideBySide writes several correlated functions in step.
func (e *emitter) sideBySide(r *tree.Entry) {
	series := implemented("generate_series", types.Int4OID, types.Int4OID)
	most := &rawExpr{Base: tree.Typed(types.Int4OID, -1, -1), write: func(e *emitter) {
		e.s("max(")
		for i, c := range r.Function.Calls {
			e.comma(i)
			f, _ := tree.SetCall(c)
			e.s("(SELECT count(*) FROM ")
			e.expand(f.Fn.SQL, f.Args, f.OID, f.Variadic, false)
			e.s(")")
		}
		e.s(")")
	}}
	e.expand(series.SQL, []tree.Expr{tree.NewInt(1, types.Int4OID), most}, types.Int4OID, false, false)
	e.s(" AS ")
	e.alias(r)
	for i, c := range r.Function.Calls {
		f, _ := tree.SetCall(c)
		e.s(" LEFT JOIN ")
		e.expand(f.Fn.SQL, f.Args, f.OID, f.Variadic, false)
		for _, part := range []string{" AS r", " ON r"} {
			e.s(part)
			e.int(r.ID)
			e.s("p")
			e.int(i + 1)
		}
		e.s(".rowid = ")
		e.alias(r)
		e.s(".", series.Columns[0])
	}
}
