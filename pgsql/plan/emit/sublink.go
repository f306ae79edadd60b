package emit

import (
	"strconv"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan/tree"
	"polyreme/pgsql/plan/typeconv"
	"polyreme/pgsql/types"
)

// arrayOp writes x op ANY|ALL (…).
func (e *emitter) arrayOp(x *tree.ArrayOp) {
	if x.Array == nil {
		e.inList(x)
		return
	}
	native := x.IsIn()
	if native && (e.single() || e.searchedOnce(x) || tree.Contains(x.Array, tree.IsAggregate)) { // SQLite has no aggregate in FROM that is another query's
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
	elem := &tree.SubVar{Base: tree.Typed(types.ElemOf(x.Array.Type()), -1, x.Pos)}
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

// searchedOnce tells whether x = ANY (array) looks for the same value in all rows. For IN, SQLite would make an index of each array.
func (e *emitter) searchedOnce(x *tree.ArrayOp) bool {
	switch tree.WithoutRelabel(x.Left).(type) {
	case *tree.Const, *tree.Param:
		return e.bare == nil && !tree.HasQuery(x.Array)
	}
	return false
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

// subLink writes a sub-query in an expression.
func (e *emitter) subLink(x *tree.SubLink) {
	switch x.Kind {
	case ast.ExistsSubLink:
		e.exists(x, false)
	case ast.ExprSubLink:
		e.scalar(x.Query)
	case ast.ArraySubLink:
		e.arraySubLink(x)
	default:
		e.quantified(x)
	}
}

// scalar writes a sub-query of one value; more than one row is an error.
func (e *emitter) scalar(q *tree.Query) {
	if q.SingleRow {
		e.s("(")
		e.query(q, inner)
		e.s(")")
		return
	}
	e.s("(SELECT pg_single(m1) FROM (")
	e.query(q, inner)
	e.s("))")
}

func (e *emitter) arraySubLink(x *tree.SubLink) {
	col := &tree.SubVar{Base: tree.Typed(x.Query.Visible()[0].X.Type(), -1, x.Pos)}
	arg := types.AnynonarrayOID
	if typeconv.Elem(col.OID) != 0 {
		arg = types.AnyarrayOID
	}
	fn := implemented("array_agg", arg)
	e.s("(SELECT coalesce(")
	e.expand(fn.SQL, []tree.Expr{col}, x.OID, false, false)
	e.s(", ")
	empty := types.NewArray(nil)
	e.value(empty.Value())
	e.s(") FROM (")
	e.query(x.Query, inner)
	e.s("))")
}

// quantified writes IN, ANY and ALL over a sub-query. The comparison with its only row is ANY, too.
func (e *emitter) quantified(x *tree.SubLink) {
	any := x.Kind != ast.AllSubLink
	in := true
	for _, op := range x.Ops {
		in = in && (any && tree.NativeOp(op, "=") || !any && tree.NativeOp(op, "<>") && len(x.Ops) == 1)
	}
	if in {
		e.inQuery(x, any == x.Not)
		return
	}
	if x.Not {
		e.s("(NOT ")
	}
	e.quantify(!any, func() {
		if x.Equals != nil {
			e.fieldOrder(x, 0)
			return
		}
		if len(x.Ops) > 1 && x.OpName != "=" && x.OpName != "<>" {
			e.rowCompare(&tree.RowCompare{Base: x.Base, Op: x.OpName, Left: x.Tests, Right: x.Compared, Ops: x.Ops})
			return
		}
		e.s("(")
		for i, op := range x.Ops {
			if i > 0 {
				if x.OpName == "<>" {
					e.s(" OR ")
				} else {
					e.s(" AND ")
				}
			}
			e.expand(op.SQL, []tree.Expr{x.Tests[i], x.Compared[i]}, types.BoolOID, false, false)
		}
		e.s(")")
	}, func() {
		if x.Kind == ast.RowSubLink {
			e.onlyRow(x)
			return
		}
		e.innerQuery(x.Query, tree.Outside(x.Query) == nil || callsFunctions(x.Query)) // else SQLite computes it again for each row that is tested
	})
	if x.Not {
		e.s(")")
	}
}

// fieldOrder writes the ordering of rows from a field on: the first ones that are not equal decide.
func (e *emitter) fieldOrder(x *tree.SubLink, i int) {
	compare := func(op *builtin.Operator) {
		e.expand(op.SQL, []tree.Expr{x.Tests[i], x.Compared[i]}, types.BoolOID, false, false)
	}
	if i == len(x.Equals) {
		compare(x.Ops[i])
		return
	}
	e.s("CASE WHEN ")
	compare(x.Equals[i])
	e.s(" THEN ")
	e.fieldOrder(x, i+1)
	e.s(" ELSE ")
	compare(x.Ops[i])
	e.s(" END")
}

// onlyRow writes a query that gives the row of a sub-query, or NULLs for none; more than one is an error.
func (e *emitter) onlyRow(x *tree.SubLink) {
	e.s("SELECT ")
	for i := range x.Tests {
		name := "m" + strconv.Itoa(i+1)
		e.comma(i)
		e.s("pg_single(", name, ") AS ", name)
	}
	e.s(" FROM (")
	e.query(x.Query, inner)
	e.s(")")
}

// callsFunctions tells whether a query calls a function that the session runs.
func callsFunctions(q *tree.Query) bool {
	return tree.QueryContains(q, func(x tree.Expr) bool {
		f, ok := x.(*tree.Call)
		return ok && f.Fn.Called() && f.Body == nil
	})
}

func (e *emitter) inQuery(x *tree.SubLink, not bool) {
	e.s("(")
	if len(x.Tests) > 1 {
		e.s("(")
	}
	for i, t := range x.Tests {
		e.comma(i)
		if x.Ops == nil {
			e.compared(t)
		} else {
			e.comparedBy(x.Ops[i], t)
		}
	}
	if len(x.Tests) > 1 {
		e.s(")")
	}
	if not {
		e.s(" NOT")
	}
	e.s(" IN (")
	plain := true
	for _, c := range x.Compared {
		_, ok := c.(*tree.SubVar)
		plain = plain && ok
	}
	if !plain {
		e.s("SELECT ")
		e.list(x.Compared)
		e.s(" FROM (")
	}
	if x.Kind == ast.RowSubLink {
		e.onlyRow(x)
	} else {
		e.query(x.Query, inner)
	}
	if !plain {
		e.s(")")
	}
	e.s("))")
}
