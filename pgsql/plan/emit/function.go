package emit

import (
	"slices"
	"strconv"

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
		e.s("row_set((SELECT row_list(")
		for k := range columnCount(r.Function.Calls) + 1 {
			e.comma(k)
			e.s("m", strconv.Itoa(k+1))
		}
		e.s(") FROM (")
		e.functions(r)
		e.s("))) AS ")
	} else {
		e.s("(")
		e.functions(r)
		e.s(") AS ")
	}
	e.alias(r)
}

func columnCount(calls []tree.Expr) (n int) {
	for _, c := range calls {
		n += len(callColumnNames(c))
	}
	return n
}

// functions writes the query of one function, or of several side by side (ROWS FROM). Its last column has the numbers of the rows.
func (e *emitter) functions(r *tree.Entry) {
	calls := r.Function.Calls
	arrays := unnested(calls)
	if len(calls) > 1 && arrays == nil {
		e.sideBySide(r)
		return
	}
	names := callColumnNames(calls[0])
	if arrays != nil {
		names = nil
		for k := range arrays {
			names = append(names, "v"+strconv.Itoa(k+1))
		}
	}
	e.s("SELECT ")
	for k, name := range names {
		e.s("f.")
		e.name(name)
		e.s(" AS m", strconv.Itoa(k+1), ", ")
	}
	e.s("f.rowid AS m", strconv.Itoa(len(names)+1), " FROM ")
	if arrays != nil {
		e.expand("array_unnest_many($*)", arrays, 0, false, false)
	} else {
		e.callRows(calls[0])
	}
	e.s(" AS f")
}

// unnested returns the arrays of unnest(a, b, …), if one function can read them side by side.
func unnested(calls []tree.Expr) (arrays []tree.Expr) {
	if len(calls) < 2 || len(calls) > builtin.UnnestColumnsMax {
		return nil
	}
	for _, c := range calls {
		f, ok := tree.SetCall(c)
		if !ok || f.Fn.SQL != implemented("unnest", types.AnyarrayOID).SQL || tree.IsVolatile(f) {
			return nil
		}
		arrays = append(arrays, f.Args[0])
	}
	return arrays
}

// sideBySide writes the query of several functions. The rows of all get their numbers, and those with the same number become one.
// That is its last column.
func (e *emitter) sideBySide(r *tree.Entry) {
	var of []int // for each column, the number of its call
	var names []string
	for i, c := range r.Function.Calls {
		for _, name := range callColumnNames(c) {
			of, names = append(of, i), append(names, name)
		}
	}
	e.s("SELECT ")
	for k := range names {
		e.s("max(m", strconv.Itoa(k+1), ") AS m", strconv.Itoa(k+1), ", ")
	}
	e.s("n AS m", strconv.Itoa(len(names)+1), " FROM (")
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
	e.s(") GROUP BY n ORDER BY n")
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
