package emit

import (
	"fmt"

	"polyreme/pgsql/plan/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// A function in SQL whose body is one SELECT stands as that where it is called, with the arguments
// in their places. One that costs something, and may be asked for more than once, is computed before
// in a sub-query; SQLite does not merge one without a FROM clause into that around it:
//
//	(SELECT r3.m1 || r3.m1 FROM (SELECT upper(r1.c2) AS m1) AS r3)

// frame has the arguments of a body that is written.
type frame struct {
	args []tree.Expr
	// outer is the body in which the call is, to which the arguments belong.
	outer *frame
}

// bodyBytesMax is how long the text of a call may have become where another body begins within it. A constraint
// repeats arguments, and so those of calls in them many times.
const bodyBytesMax = 1 << 20

// inlineCall writes the body of a function in the place of its call.
func (e *emitter) inlineCall(x *tree.Call) {
	if e.calls == 0 {
		e.callStart = len(e.buf)
	}
	e.calls++
	defer func() { e.calls-- }()
	if len(e.buf)-e.callStart > bodyBytesMax || len(e.buf) > types.ValueBytesMax {
		panic(pgerr.New(pgerr.StatementTooComplex, "statement is too complex"))
	}
	f := &frame{args: x.Args, outer: e.body}
	uses := x.Uses()
	var before *tree.Entry
	for i, arg := range x.Args {
		if x.Strict {
			uses[i]++
		}
		if uses[i] < 2 || e.single() || e.cheap(arg, e.body) {
			continue
		}
		if before == nil {
			before = e.common.NewEntry(nil, tree.SubqueryEntry)
			before.Columns = make([]tree.Column, len(x.Args))
			f.args = append([]tree.Expr(nil), x.Args...)
		}
		before.Columns[i].OID, before.Columns[i].Typmod = arg.Type(), arg.Mod()
		f.args[i] = &tree.Var{Base: tree.Typed(arg.Type(), arg.Mod(), -1), Entry: before, Col: i}
	}
	e.s("(")
	if before != nil {
		e.s("SELECT ")
	}
	e.bodyOf(x, f)
	if before != nil {
		e.s(" FROM (SELECT ")
		n := 0
		for i, arg := range x.Args {
			if f.args[i] == arg {
				continue
			}
			e.comma(n)
			n++
			e.expr(arg)
			e.s(" AS m")
			e.int(i + 1)
		}
		e.s(") AS ")
		e.alias(before)
	}
	e.s(")")
}

func (e *emitter) bodyOf(x *tree.Call, f *frame) {
	e.body = f
	if x.Strict {
		e.s("CASE WHEN ")
		for i, arg := range x.Args {
			if i > 0 {
				e.s(" OR ")
			}
			e.argument(&tree.Argument{Base: tree.Typed(arg.Type(), -1, -1), Num: i + 1})
			e.s(" IS NULL")
		}
		e.s(" THEN NULL ELSE ")
	}
	e.expr(x.Body)
	if x.Strict {
		e.s(" END")
	}
	e.body = f.outer
}

// argument writes an argument where the body asks for it.
func (e *emitter) argument(x *tree.Argument) {
	f := e.body
	arg := f.args[x.Num-1]
	if x.Field > 0 {
		row, ok := arg.(*tree.Row)
		if !ok {
			panic(fmt.Sprintf("cannot emit a field of %T", arg))
		}
		arg = row.Args[x.Field-1]
	}
	e.body = f.outer
	e.expr(arg)
	e.body = f
}

// givenAsRow tells whether x is an argument for which the call has a row whose fields are known.
func givenAsRow(x tree.Expr, args []tree.Expr) bool {
	if arg, ok := x.(*tree.Argument); ok && arg.Field == 0 {
		_, ok = args[arg.Num-1].(*tree.Row)
		return ok
	}
	return false
}

// cheap tells whether an argument may as well be computed each time: it is a column or a constant.
func (e *emitter) cheap(x tree.Expr, of *frame) bool {
	switch x := x.(type) {
	case *tree.Const, *tree.Param, *tree.Var:
		return true
	case *tree.Cast:
		return !x.Run && e.cheap(x.X, of)
	case *tree.Row: // its fields are asked for
		return true
	case *tree.Argument:
		return e.cheap(of.args[x.Num-1], of.outer)
	}
	return false
}
