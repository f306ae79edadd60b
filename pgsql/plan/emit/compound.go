package emit

import (
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan/tree"
	"polyreme/pgsql/types"
)

// compound writes a set operation. SQLite's operands cannot be parenthesised
// and associate to the left, so all but a plain left operand is a sub-query.
func (e *emitter) compound(q *tree.Query, m mode) {
	if q.All && q.Op != ast.Union {
		e.compoundAll(q, m)
		e.orderBy(q)
		e.limits(q)
		return
	}
	e.operand(q.Left, q, true)
	e.s([...]string{"", " UNION ", " INTERSECT ", " EXCEPT "}[q.Op])
	if q.All {
		e.s("ALL ")
	}
	e.operand(q.Right, q, false)
	e.orderBy(q)
	e.limits(q)
}

// operand writes one side of a set operation.
func (e *emitter) operand(q, parent *tree.Query, left bool) {
	plain := len(q.CTEs) == 0 && len(q.Order) == 0 && q.Limit == nil && q.Offset == nil && len(q.On) == 0
	if q.Op != ast.SetOpNone {
		plain = plain && left && !(q.All && q.Op != ast.Union)
	}
	// In an ordered set operation SQLite does not find what a group reads beside its columns.
	grouped := q.Grouping && needsCollation(parent)
	if plain && !grouped && q.Op == ast.SetOpNone && q.Values == nil {
		e.collated = needsCollation(parent)
		e.query(q, inner)
		return
	}
	if q.Recast {
		e.recast(q)
		return
	}
	if plain && q.Op != ast.SetOpNone && !needsCollation(parent) {
		e.query(q, inner)
		return
	}
	e.s("SELECT ")
	for i, t := range parent.Targets {
		e.comma(i)
		e.operandColumn(i, t.X.Type())
		e.s(" AS m")
		e.int(i + 1)
	}
	e.s(" FROM (")
	e.query(q, inner)
	e.s(")")
}

// recast writes a set operation whose columns are converted for the one around
// it.
func (e *emitter) recast(q *tree.Query) {
	e.s("SELECT ")
	for i := range q.Targets {
		e.comma(i)
		e.expr(q.Targets[i].X)
		e.s(" AS m")
		e.int(i + 1)
	}
	e.s(" FROM (")
	e.query(q, inner)
	e.s(") AS ")
	e.alias(q.Out)
}

// needsCollation tells whether the rows of a set operation are compared under a
// collation.
func needsCollation(q *tree.Query) bool {
	if q.Op == ast.Union && q.All {
		return false
	}
	for _, t := range q.Targets {
		if types.Collation(t.X.Type()) != "" {
			return true
		}
	}
	return false
}

// compoundAll writes INTERSECT ALL and EXCEPT ALL: each copy of a row gets a
// number, and the numbered rows are compared.
func (e *emitter) compoundAll(q *tree.Query, m mode) {
	e.s("SELECT ")
	for i := range q.Targets {
		e.comma(i)
		e.s("m")
		e.int(i + 1)
	}
	e.s(" FROM (")
	for side, operand := range []*tree.Query{q.Left, q.Right} {
		if side == 1 {
			e.s([...]string{"", "", " INTERSECT ", " EXCEPT "}[q.Op])
		}
		e.s("SELECT ")
		for i, t := range q.Targets {
			e.operandColumn(i, t.X.Type())
			e.s(" AS m")
			e.int(i + 1)
			e.s(", ")
		}
		e.s("row_number() OVER (PARTITION BY ")
		for i, t := range q.Targets {
			e.comma(i)
			e.operandColumn(i, t.X.Type())
		}
		e.s(") AS n FROM (")
		e.query(operand, inner)
		e.s(")")
	}
	e.s(")")
}

// operandColumn writes column i of an operand, under the collation of its type.
func (w *writer) operandColumn(i int, of types.OID) {
	w.s("m")
	w.int(i + 1)
	if c := types.Collation(of); c != "" {
		w.s(" COLLATE ", c)
	}
}
