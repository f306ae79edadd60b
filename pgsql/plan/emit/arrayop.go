package emit

import (
	"polyreme/pgsql/builtin"
	"polyreme/pgsql/plan/tree"
	"polyreme/pgsql/types"
)

// arrayOp writes x op ANY|ALL (…).
func (e *emitter) arrayOp(x *tree.ArrayOp) {
	if x.Array == nil {
		e.inList(x)
		return
	}
	native := x.IsIn()
	if native && e.single() {
		if x.All {
			e.s("(NOT ")
			defer e.s(")")
		}
		e.s(builtin.AnyEqual, "(")
		e.list([]tree.Expr{canonicalIn(x.Op.Order, x.Array), canonicalIn(x.Op.Order, x.Left)})
		e.s(", ")
		e.int(int(types.ElemOf(x.Array.Type())))
		e.s(")")
		return
	}
	if native {
		e.s("CASE WHEN ")
		e.expr(x.Array)
		e.s(" IS NULL THEN NULL ELSE ")
		e.inArray(x)
		e.s(" END")
		return
	}
	elem := &tree.Template{Base: tree.Typed(types.ElemOf(x.Array.Type()), -1, x.Pos), SQL: "m1"}
	e.s("CASE WHEN ")
	e.expr(x.Array)
	e.s(" IS NULL THEN NULL ELSE ")
	e.quantify(x.All, func() {
		e.expand(x.Op.SQL, []tree.Expr{x.Left, elem}, types.BoolOID, false, false)
	}, func() {
		e.s("SELECT value AS m1 FROM ")
		e.unnest(x.Array)
	})
	e.s(" END")
}

// inArray writes x [NOT] IN over the elements of an array.
func (e *emitter) inArray(x *tree.ArrayOp) {
	e.s("(")
	e.comparedBy(x.Op, x.Left)
	if x.All {
		e.s(" NOT")
	}
	e.s(" IN (SELECT value FROM ")
	e.unnest(x.Array)
	e.s("))")
}

// unnest writes the table of the elements of an array.
func (e *emitter) unnest(array tree.Expr) {
	fn := implemented("unnest", types.AnyarrayOID)
	e.expand(fn.SQL, []tree.Expr{array}, types.ElemOf(array.Type()), false, false)
}

// quantify writes ANY or ALL of a test over the rows of a query: null where it
// is undecided.
func (e *emitter) quantify(all bool, test, rows func()) {
	e.s("(SELECT CASE WHEN count(*) = 0 THEN ")
	if all {
		e.s("1 WHEN min(b) = 0 THEN 0 WHEN count(b) < count(*) THEN NULL ELSE 1")
	} else {
		e.s("0 WHEN max(b) = 1 THEN 1 WHEN count(b) < count(*) THEN NULL ELSE 0")
	}
	e.s(" END FROM (SELECT ")
	test()
	e.s(" AS b FROM (")
	rows()
	e.s(")))")
}

func (e *emitter) inList(x *tree.ArrayOp) {
	if x.IsIn() {
		e.s("(")
		e.comparedBy(x.Op, x.Left)
		if x.All {
			e.s(" NOT")
		}
		e.s(" IN (")
		e.inValues(x.List)
		e.s("))")
		return
	}
	word := " OR "
	if x.All {
		word = " AND "
	}
	e.s("(")
	e.chain(word, len(x.List), func(i int) {
		e.s("(")
		e.expand(x.Op.SQL, []tree.Expr{x.Left, x.List[i]}, types.BoolOID, false, false)
		e.s(")")
	})
	e.s(")")
}
