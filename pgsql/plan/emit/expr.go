package emit

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/plan/tree"
	"polyreme/pgsql/plan/typeconv"
	"polyreme/pgsql/types"
)

// expr writes an expression.
func (e *emitter) expr(x tree.Expr) {
	e.common.Check()
	before, tests := e.collations, e.tests
	if e.tests = tests && testsOperands(x); !e.volatileFirst(x) {
		e.node(x)
	}
	e.tests = tests
	if e.collations != before {
		e.ownCollation(x)
	}
}

// ownCollation follows an expression that has a COLLATE somewhere in it. SQLite would compare the whole by that, as in
// CASE WHEN n COLLATE pg_numeric > '1' THEN 'a' END. https://sqlite.org/datatype3.html#assigning_collating_sequences_from_sql
func (e *emitter) ownCollation(x tree.Expr) {
	switch x.(type) {
	case *tree.Case, *tree.Choice, *tree.NullIf, *tree.Call, *tree.Op, *tree.Cast, *tree.Template, *tree.Subscript, *tree.FieldSelect, *tree.Row:
	default:
		return
	}
	if c, category := types.Collation(x.Type()), typeconv.Category(x.Type()); c != "" || category == 'S' || category == 'V' {
		e.s(" COLLATE ", cmp.Or(c, "BINARY"))
	}
}

func (e *emitter) node(x tree.Expr) {
	switch x := x.(type) {
	case *tree.Var:
		e.column(x.Entry, x.Col)
	case *tree.Const:
		e.value(x.Val)
	case *tree.Param:
		e.parameter(x.Num)
	case *tree.Op:
		if x.Op.SQL == builtin.Concatenation && e.longJoin(x) {
			return
		}
		e.template(x.Op.SQL, e.operands(withoutAffinity(x.Op, matched(x.Op, x.Args))), x.OID)
	case *tree.Call:
		e.call(x)
	case *tree.Cast:
		e.cast(x)
	case apart:
		e.s("(SELECT ")
		e.expr(x.Expr)
		e.s(")")
	case filled:
		e.filled(x)
	case *tree.Collate:
		e.expr(x.X)
	case *tree.Bool:
		e.bool(x)
	case *tree.NullTest:
		e.s("(")
		e.expr(x.X)
		if x.Not {
			e.s(" IS NOT NULL)")
		} else {
			e.s(" IS NULL)")
		}
	case *tree.BoolTest:
		e.boolTest(x)
	case *tree.Case:
		e.caseExpr(x)
	case *tree.Choice:
		e.listExpr(x)
	case *tree.SubLink: // of a constraint; SQLite takes the first row
		e.s("(")
		e.query(x.Query)
		e.s(")")
	case *tree.ArrayOp:
		e.arrayOp(x)
	default:
		e.rareExpr(x)
	}
}

// ParamsDirect is how many parameters a statement may have that SQLite knows as such.
// With more, all are in lists of paramsListed (sqlite.BindAll).
const (
	ParamsDirect = 32766
	paramsListed = 128
)

func (e *emitter) parameter(n int) {
	if e.common.Binding != nil {
		n = e.common.Binding.Parameter(n)
	}
	if e.common.Binding != nil || e.common.Params <= ParamsDirect {
		e.s("?")
		e.int(n)
		return
	}
	e.s("pg_parameter(?")
	e.int(1 + (n-1)/paramsListed)
	e.s(",")
	e.int((n - 1) % paramsListed)
	e.s(")")
}

func (e *emitter) rareExpr(x tree.Expr) {
	switch x := x.(type) {
	case *tree.Distinct:
		e.distinct(x)
	case *tree.NullIf:
		e.nullIf(x)
	case *tree.Let:
		e.let(x)
	case *tree.CaseTest:
		e.expr(x.Of.Arg)
	case *tree.Argument:
		e.argument(x)
	case *tree.Checked:
		e.checked(x)
	case *tree.Array:
		e.array(x)
	case *tree.Row:
		e.row(x)
	case *tree.FieldSelect:
		e.s("row_field(")
		e.expr(x.X)
		e.s(", ", strconv.Itoa(x.Field), ")")
	case *tree.RowCompare:
		e.rowCompare(x)
	case *tree.Subscript:
		e.subscript(x)
	case *tree.Template:
		if e.place == InPlainIndex {
			if choice := choiceByBytes(x); choice != nil {
				e.expr(choice)
				break
			}
		}
		args := x.Args
		if x.Shows {
			args = withBlanks(args)
		}
		e.expand(x.SQL, args, x.OID, false, false)
	case *rawExpr:
		x.write(e)
	default:
		panic(fmt.Sprintf("cannot emit %T", x))
	}
}

// template writes an operator or function; a template that is not in
// parentheses, nor a call, gets them.
func (e *emitter) template(sql string, args []tree.Expr, result types.OID) {
	atom := sql[len(sql)-1] == ')'
	if !atom {
		e.s("(")
	}
	e.expand(sql, args, result, false, false)
	if !atom {
		e.s(")")
	}
}

func (e *emitter) call(x *tree.Call) {
	if x.Body != nil && !tree.HasQuery(x.Body) { // else only a session runs the text, and calls the function
		e.inlineCall(x)
		return
	} else if tree.StrictOfNull(x) && tree.IsVolatile(x) { // an index may have such a call, and SQLite's may not
		e.s("NULL")
		return
	}
	args := shown(x.Fn.Name, x.Args)
	e.s("(")
	e.expand(x.Fn.SQL, args, x.OID, x.Variadic, false)
	e.s(")")
}

func (e *emitter) cast(x *tree.Cast) {
	if !x.Run {
		// A column would bring the collation of its own type to comparisons.
		if types.Collation(x.X.Type()) == "" || types.Collation(x.OID) != "" {
			e.expr(x.X)
			return
		}
		e.s("(")
		e.expr(x.X)
		e.s(" COLLATE BINARY)")
		return
	}
	at := len(e.buf)
	e.expr(x.X)
	source := x.X.Type()
	if source == types.UnknownOID {
		source = types.TextOID
	}
	sql, ok := builtin.CastSQL(source, x.OID, x.Typmod, x.Explicit, string(e.buf[at:]))
	if !ok {
		panic(fmt.Sprintf("cannot emit the cast from %s to %s", types.FormatType(source, -1), types.FormatType(x.OID, -1)))
	}
	e.buf = append(e.buf[:at], sql...)
}

// checked writes a value that becomes one of a domain: it is computed once, and tested.
func (e *emitter) checked(x *tree.Checked) {
	if len(x.Tests) == 0 {
		e.expr(x.X)
		return
	}
	name := x.Value.Columns[0].Physical
	if e.s("(SELECT CASE"); x.Each {
		name = "m2" // the elements have the other one
		e.s(" WHEN (SELECT count(CASE")
	}
	bare, prefix := e.bare, e.prefix
	e.bare, e.prefix = x.Value, ""
	for _, t := range x.Tests {
		e.s(" WHEN NOT ")
		e.test(t.Condition)
		e.s(" THEN pg_raise(")
		for i, field := range [...]string{t.Error.Code, t.Error.Message, "", t.Error.Schema, "", "", t.Error.Constraint} {
			e.comma(i)
			e.quote([]byte(field))
		}
		e.s(")")
	}
	e.bare, e.prefix = bare, prefix
	if x.Each {
		e.s(" END) FROM (SELECT value AS ", x.Value.Columns[0].Physical, " FROM ")
		e.unnest(&tree.Template{Base: x.Base, SQL: name})
		e.s(")) THEN NULL")
	}
	e.s(" ELSE ", name, " END FROM (SELECT ")
	e.expr(x.X)
	e.s(" AS ", name, "))")
}

func (e *emitter) boolTest(x *tree.BoolTest) {
	e.s("(")
	e.expr(x.X)
	e.s(" IS ")
	if x.Not {
		e.s("NOT ")
	}
	e.s([...]string{"TRUE", "FALSE", "NULL"}[x.Kind], ")")
}

// SQLite compares each constant among the operands of a query with all before it while it
// prepares the query, and cannot be stopped there. It does not do so with what a sub-query
// gives: the constants after the first constantsCompared are written as one. Those in VALUES,
// IN and ANY are no operands.
const constantsCompared = 500

// apart is a constant that is written as a sub-query.
type apart struct{ tree.Expr }

// operands returns the operands of an operator as they are to be written.
func (e *emitter) operands(args []tree.Expr) []tree.Expr {
	written := args
	for i, x := range args {
		if e.another(x) {
			if &written[0] == &args[0] {
				written = slices.Clone(args)
			}
			written[i] = apart{x}
		}
	}
	return written
}

// another counts x if it is a constant, and tells whether it is one to be written apart.
func (e *emitter) another(x tree.Expr) bool {
	switch x.(type) {
	case *tree.Const, *tree.Param:
		e.constants++
	default:
		return false
	}
	return !e.single() && e.constants > constantsCompared
}

// caseOperand writes an operand of CASE.
func (e *emitter) caseOperand(x tree.Expr) {
	if e.another(x) {
		x = apart{x}
	}
	e.expr(x)
}

func (e *emitter) caseExpr(x *tree.Case) {
	e.s("CASE")
	operand, values := volatileCase(x)
	if operand != nil {
		e.s(" ")
		e.comparedBy(x.Whens[0].When.(*tree.Op).Op, operand)
	}
	for i, w := range x.Whens {
		if operand != nil {
			w.When = values[i]
		}
		e.s(" WHEN ")
		done := e.testing()
		e.caseOperand(w.When)
		done()
		e.s(" THEN ")
		e.caseOperand(w.Then)
	}
	e.s(" ELSE ")
	e.expr(x.Else)
	e.s(" END")
}

func (e *emitter) listExpr(x *tree.Choice) {
	if len(x.Args) == 1 {
		e.expr(x.Args[0])
		return
	}
	if x.Kind == tree.Coalesce {
		e.s("coalesce(")
		e.list(x.Args)
		e.s(")")
		return
	}
	if e.single() {
		e.s("(")
		e.extreme(x, len(x.Args)-1)
		e.s(")")
		return
	}
	// GREATEST and LEAST pass over nulls, as aggregates do.
	fn := "max"
	if x.Kind == tree.Least {
		fn = "min"
	}
	e.s("(SELECT ", fn, "(v")
	e.collation(e.common.Collations.SQLite(x.Args...))
	e.s(") FROM (")
	for i, arg := range x.Args {
		if i > 0 {
			e.s(" UNION ALL ")
		}
		e.s("SELECT ")
		e.expr(arg)
		if i == 0 {
			e.s(" AS v")
		}
	}
	e.s("))")
}

// extreme writes GREATEST or LEAST of the arguments up to the given one without a
// sub-query, which CHECK and indexes may not have.
func (e *emitter) extreme(x *tree.Choice, last int) {
	if last == 0 {
		e.expr(x.Args[0])
		return
	}
	e.s("CASE WHEN ")
	e.extreme(x, last-1)
	e.s(" IS NULL THEN ")
	e.expr(x.Args[last])
	e.s(" WHEN ")
	e.extreme(x, last-1)
	e.collation(e.common.Collations.SQLite(x.Args...))
	if x.Kind == tree.Greatest {
		e.s(" < ")
	} else {
		e.s(" > ")
	}
	e.expr(x.Args[last])
	e.s(" THEN ")
	e.expr(x.Args[last])
	e.s(" ELSE ")
	e.extreme(x, last-1)
	e.s(" END")
}

func (e *emitter) distinct(x *tree.Distinct) {
	if tree.NativeOp(x.Op, "=") {
		e.s("(")
		e.comparedBy(x.Op, x.Left)
		if x.Not {
			e.s(" IS ")
		} else {
			e.s(" IS NOT ")
		}
		e.expr(x.Right)
		e.s(")")
		return
	}
	if x.Not {
		e.s("(NOT ")
	}
	e.s("CASE WHEN ")
	e.expr(x.Left)
	e.s(" IS NULL THEN ")
	e.expr(x.Right)
	e.s(" IS NOT NULL WHEN ")
	e.expr(x.Right)
	e.s(" IS NULL THEN 1 ELSE NOT (")
	e.expand(x.Op.SQL, []tree.Expr{x.Left, x.Right}, types.BoolOID, false, false)
	e.s(") END")
	if x.Not {
		e.s(")")
	}
}

func (e *emitter) nullIf(x *tree.NullIf) {
	if tree.NativeOp(x.Op, "=") && tree.IsVolatile(x.Left) {
		e.s("nullif(")
		e.comparedBy(x.Op, x.Left)
		e.s(", ")
		e.expr(x.Right)
		e.s(")")
		return
	}
	e.s("CASE WHEN ")
	e.expand(x.Op.SQL, []tree.Expr{x.Left, x.Right}, types.BoolOID, false, false)
	e.s(" THEN NULL ELSE ")
	e.expr(x.Left)
	e.s(" END")
}

func (e *emitter) array(x *tree.Array) {
	if len(x.Elems) == 0 {
		empty := types.NewArray(nil)
		e.value(empty.Value())
		return
	}
	if !x.Nested && isLongList(x.Elems) {
		e.value(arrayOf(x.Elems))
		return
	}
	parts := make([]string, len(x.Elems))
	for i, item := range x.Elems {
		at := len(e.buf)
		e.expr(item)
		parts[i] = string(e.buf[at:])
		e.buf = e.buf[:at]
	}
	if x.Nested {
		e.s(builtin.NestedArrayConstructor(parts))
	} else {
		e.s(builtin.ArrayConstructor(parts))
	}
}

// rowPartFields is how many fields one call of row_value gets: SQLite bounds the
// arguments of a function.
const rowPartFields = 100

// row writes a row as a value. That of a relation is NULL where an outer join found
// none.
func (e *emitter) row(x *tree.Row) {
	if x.Column != nil && (e.place != InPlainIndex || e.body == nil || !givenAsRow(x.Column, e.body.args)) {
		e.expr(x.Column)
		return
	}
	if x.Optional {
		e.s("iif(")
		e.expr(x.Present)
		e.s(" IS NOT NULL, ")
	}
	e.s("(")
	for i := 0; i == 0 || i < len(x.Args); i += rowPartFields {
		if i > 0 {
			e.s(" || ")
		}
		part := x.Args[i:min(i+rowPartFields, len(x.Args))]
		var fields []byte
		for k, f := range part {
			fields = builtin.AppendRowHeader(fields, types.RecordField{Name: tree.FieldName(x, i+k), Type: f.Type(), Typmod: f.Mod()})
		}
		e.s("row_value(")
		e.value(types.BlobValue(fields))
		for _, f := range part {
			e.s(", ")
			e.expr(f)
		}
		e.s(")")
	}
	e.s(")")
	if x.Optional {
		e.s(", NULL)")
	}
}

// rowCompare writes row values: all comparisons are SQLite's own.
func (e *emitter) rowCompare(x *tree.RowCompare) {
	e.s("((")
	for i, f := range x.Left {
		e.comma(i)
		e.comparedBy(x.Ops[i], f)
	}
	e.s(") ", x.Op, " (")
	e.list(x.Right)
	e.s("))")
}

func (e *emitter) subscript(x *tree.Subscript) {
	if !x.Slice {
		if x.OID == types.JSONBOID && x.X.Type() == types.JSONBOID {
			e.s("jsonb_get(")
		} else {
			e.s("array_get(")
		}
		e.expr(x.X)
		for _, i := range x.Upper {
			e.s(", ")
			e.expr(i)
		}
		e.s(")")
		return
	}
	e.expand("array_slice($*)", append([]tree.Expr{x.X}, x.SliceBounds()...), x.OID, false, false)
}
