package emit

import (
	"slices"

	"polyreme/pgsql/plan/tree"
)

// SQLite gives an aggregate to the innermost query of which it names a column. It may see fewer of these than the tree has: a column of an
// inlined sub-query is an expression, the body of a function may leave an argument out, its parser drops what stands beside FALSE
// under AND, and it looks into the WITH queries that a sub-query reads. Such an aggregate gets a condition that is true, and
// names a column of its own query.

func (e *emitter) heldInItsQuery(x *tree.Aggregate) *tree.Aggregate {
	anchor, _ := e.anchor.(*tree.Var)
	own, strays := false, false
	var visit func(y tree.Expr) bool
	visit = func(y tree.Expr) bool {
		switch y := y.(type) {
		case *tree.SubLink:
			strays = true
		case *tree.Bool:
			if tree.Contains(y, mayBeDropped) {
				strays = true
				return false
			}
		case *tree.Call:
			if dropsArguments(y) {
				strays = true
				return false
			}
		case *tree.Var:
			if y.Entry.Owner != x.Owner {
				strays = true
			} else if inlined(y.Entry) {
				anchor = y
				tree.Walk(inlinedColumn(y.Entry, y.Col), visit)
			} else {
				own = true
			}
		}
		return !own
	}
	if tree.Walk(x, visit); own || !strays || anchor == nil || anchor.Entry.Owner != x.Owner {
		return x
	}
	held := *x
	held.Filter = &rawExpr{Base: tree.TypedBool(-1), write: func(e *emitter) {
		if e.s("CASE WHEN typeof("); inlined(anchor.Entry) { // AND might drop it
			e.alias(anchor.Entry)
			e.s(`."1"`)
		} else {
			e.expr(anchor)
		}
		if e.s(") = '' THEN 0"); x.Filter != nil {
			e.s(" WHEN ")
			e.test(x.Filter)
			e.s(" THEN 1 END")
		} else {
			e.s(" ELSE 1 END")
		}
	}}
	return &held
}

func inlined(r *tree.Entry) bool { return r.Lateral && tree.Inlined(r) }

// mayBeDropped tells whether x is an AND with a constant.
func mayBeDropped(x tree.Expr) bool {
	b, ok := x.(*tree.Bool)
	return ok && b.Kind == tree.And && slices.ContainsFunc(b.Args, func(arg tree.Expr) bool { return !tree.ContainsVar(arg) })
}

// dropsArguments tells whether the body that is written for a call may lack an argument, or a field of one.
func dropsArguments(x *tree.Call) bool {
	return x.Body != nil && (slices.Contains(x.Uses(), 0) || tree.Contains(x.Body, func(y tree.Expr) bool {
		switch y := y.(type) {
		case *tree.Argument:
			return y.Field > 0
		case *tree.Call:
			return y.Body != nil
		}
		return mayBeDropped(y)
	}))
}
