package emit

import (
	"slices"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/plan/tree"
	"polyreme/pgsql/types"
)

// function writes a function in FROM. One set-returning function is a
// table-valued function; others are put together in a sub-query, by row number.
func (e *emitter) function(r *tree.Entry) {
	defer e.anchored(anchorOfCalls(r.Function.Calls))()
	if f, ok := tree.SoleSetCall(r); ok && e.nested > 0 && f.Fn.Called() && !tree.ReadsOwner(f, r.Owner) {
		// The table of such functions has very many columns, and a join in parentheses takes all that its tables have.
		e.s("(SELECT rowid AS rowid")
		for _, name := range f.Fn.Columns {
			e.s(", ")
			e.name(name)
		}
		e.s(" FROM ")
		e.callRows(f)
		e.s(") AS ")
		e.alias(r)
		return
	} else if ok {
		e.expand(f.Fn.SQL, f.Args, f.OID, f.Variadic, false)
		e.s(" AS ")
		e.alias(r)
		return
	}
	if tree.Correlated(r) {
		e.sideBySide(r)
		return
	}
	e.functions(r)
}

// functions writes several functions side by side (ROWS FROM): a full join by
// row number.
func (e *emitter) functions(r *tree.Entry) {
	e.s("(SELECT ")
	col := 0
	for i, c := range r.Function.Calls {
		for k, name := range callColumnNames(c) {
			if i+k > 0 {
				e.s(", ")
			}
			col++
			e.s("f")
			e.int(i)
			e.s(".")
			e.name(name)
			e.s(" AS m")
			e.int(col)
		}
	}
	if r.Function.Ordinality {
		e.s(", coalesce(")
		for i := range r.Function.Calls {
			e.comma(i)
			e.s("f")
			e.int(i)
			e.s(".rowid")
		}
		if len(r.Function.Calls) == 1 {
			e.s(", 1")
		}
		e.s(") AS m")
		e.int(col + 1)
	}
	e.s(" FROM ")
	for i, c := range r.Function.Calls {
		if i > 0 {
			e.s(" FULL JOIN ")
		}
		e.callRows(c)
		e.s(" AS f")
		e.int(i)
		for k := range i {
			if k == 0 {
				e.s(" ON f")
				e.int(i)
				e.s(".rowid = coalesce(")
			} else {
				e.s(", ")
			}
			e.s("f")
			e.int(k)
			e.s(".rowid")
			if k == i-1 {
				if i == 1 {
					e.s(", NULL")
				}
				e.s(")")
			}
		}
	}
	e.s(") AS ")
	e.alias(r)
}

// callRows writes a call as a table with a rowid.
func (e *emitter) callRows(c tree.Expr) {
	if f, ok := tree.SetCall(c); ok {
		e.expand(f.Fn.SQL, f.Args, f.OID, f.Variadic, false)
		return
	}
	e.s("(SELECT ")
	if tree.IsVolatile(c) {
		e.s("DISTINCT ") // else SQLite calls it once for each use of the column, or never
	}
	e.expr(c)
	e.s(" AS value, 1 AS rowid)")
}

func callColumnNames(c tree.Expr) []string {
	f, ok := tree.SetCall(c)
	if !ok {
		return []string{"value"}
	}
	return f.Fn.Columns
}

// implemented returns the function with exactly these argument types, which has to be there.
func implemented(name string, args ...types.OID) *builtin.Function {
	for _, fn := range builtin.Functions(name) {
		if slices.Equal(fn.Args, args) && fn.Implemented() {
			return fn
		}
	}
	panic("no function " + name)
}
