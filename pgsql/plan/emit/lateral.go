package emit

import (
	"slices"
	"strconv"

	"polyreme/pgsql/plan/tree"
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
func (e *emitter) lateralColumn(r *tree.Entry, col int) { e.expr(inlinedColumn(r, col)) }

func inlinedColumn(r *tree.Entry, col int) tree.Expr {
	if r.Query.Values != nil {
		return r.Query.Values[0][col]
	}
	return r.Query.Output(col).X
}

// sideBySide writes functions that read columns of the query. The rows of all get their numbers, and those
// with the same number become one.
func (e *emitter) sideBySide(r *tree.Entry) {
	var of []int // for each column, the number of its call
	var names []string
	for i, c := range r.Function.Calls {
		for _, name := range callColumnNames(c) {
			of, names = append(of, i), append(names, name)
		}
	}
	e.s("row_set((SELECT row_list(")
	for k := range names {
		e.s("m", strconv.Itoa(k+1), ", ")
	}
	e.s("n) FROM (SELECT n")
	for k := range names {
		e.s(", max(m", strconv.Itoa(k+1), ") AS m", strconv.Itoa(k+1))
	}
	e.s(" FROM (")
	for i, c := range r.Function.Calls {
		if i > 0 {
			e.s(" UNION ALL ")
		}
		// A function that reads nothing of the query is called once for all its rows.
		once, own := tree.IsVolatile(c) && !tree.ContainsVar(c), slices.Index(of, i)
		e.s("SELECT f.rowid AS n")
		for k, name := range names {
			if e.s(", "); of[k] == i && once {
				e.s("f.m", strconv.Itoa(k-own+1))
			} else if of[k] == i {
				e.s("f.")
				e.name(name)
			} else {
				e.s("NULL")
			}
			e.s(" AS m", strconv.Itoa(k+1))
		}
		if e.s(" FROM "); once {
			e.s("row_set((SELECT row_list(")
			for k, name := range callColumnNames(c) {
				e.comma(k)
				e.name(name)
			}
			e.s(") FROM ")
		}
		if e.callRows(c); once {
			e.s("))")
		}
		e.s(" AS f")
	}
	e.s(") GROUP BY n ORDER BY n))) AS ")
	e.alias(r)
}
