package emit

import (
	"slices"

	"polyreme/pgsql/plan/tree"
)

// noOrdinal returns a key of ORDER BY or GROUP BY in a form that SQLite does not take for the number of a column. It does so with
// whatever its parser makes an integer of: (4), +4, 4 IS NULL, a AND 0.
func (e *emitter) noOrdinal(x tree.Expr) tree.Expr {
	if !mayFold(x, e.body) {
		return x
	}
	return &tree.Template{Base: tree.Typed(x.Type(), x.Mod(), -1), SQL: "coalesce($1, NULL)", Args: []tree.Expr{x}}
}

// mayFold tells whether the value of x may be known without a row. in has the arguments of the body that x is part of.
func mayFold(x tree.Expr, in *frame) bool {
	switch x := x.(type) {
	case nil:
		return true
	case *tree.Var:
		if r := x.Entry; !r.Lateral || !tree.Inlined(r) {
			return false
		} else if r.Query.Values != nil {
			return mayFold(r.Query.Values[0][x.Col], in)
		}
		return mayFold(x.Entry.Query.Output(x.Col).X, in)
	case *tree.Aggregate, *tree.WindowCall, *tree.SubLink, *rawExpr:
		return false
	case *tree.Argument:
		return x.Field > 0 || mayFold(in.args[x.Num-1], in.outer)
	case *tree.Call:
		if x.Body != nil {
			return mayFold(x.Body, &frame{args: x.Args, outer: in})
		} else if x.Volatile() {
			return false
		}
	case *tree.Bool:
		if x.Kind == tree.And {
			return slices.ContainsFunc(x.Args, func(y tree.Expr) bool { return mayFold(y, in) })
		}
	}
	for i := 0; x.Operand(i) != nil; i++ {
		if !mayFold(*x.Operand(i), in) {
			return false
		}
	}
	return true
}
