package emit

import (
	"slices"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan/tree"
	"polyreme/pgsql/types"
)

// A value of char(n) is stored without the blanks that fill it up: comparisons and texts made
// of it know nothing of them. What is listed here sees them.
var (
	patternOperators = []string{"~~", "!~~", "~~*", "!~~*", "~", "!~", "~*", "!~*"}

	showing = []string{
		"concat", "concat_ws", "format", "to_json", "to_jsonb", "json_build_array", "jsonb_build_array",
		"json_build_object", "jsonb_build_object", "json_agg", "jsonb_agg", "json_object_agg", "jsonb_object_agg",
	}
)

// filled is a value of char(n) with its blanks.
type filled struct{ tree.Expr }

func (e *emitter) filled(x filled) {
	e.s(builtin.Filled, "(")
	e.expr(x.Expr)
	e.s(", ")
	e.int(int(FilledTo(x.Expr)))
	e.s(")")
}

// shown returns the arguments as a function of that name sees them.
func shown(name string, args []tree.Expr) []tree.Expr {
	if !slices.ContainsFunc(args, isFilled) || !slices.Contains(showing, name) {
		return args
	}
	return withBlanks(args)
}

func withBlanks(args []tree.Expr) []tree.Expr {
	args = slices.Clone(args)
	for i, x := range args {
		if isFilled(x) {
			args[i] = filled{x}
		}
	}
	return args
}

// matched returns the operands as an operator sees them.
func matched(op *builtin.Operator, args []tree.Expr) []tree.Expr {
	if op.Left != types.BpcharOID || !isFilled(args[0]) || !slices.Contains(patternOperators, op.Name) {
		return args
	}
	return []tree.Expr{filled{args[0]}, args[1]}
}

func isFilled(x tree.Expr) bool { return x.Type() == types.BpcharOID && FilledTo(x) >= 0 }

// FilledTo returns the type modifier by which a value of char(n), or those in an array, are
// filled up, -1 if they are not. It is that of the type, or where an expression gives a value of
// others on, like CASE and array_agg, that of these.
func FilledTo(x tree.Expr) int32 {
	if oid := x.Type(); x.Mod() >= 0 || oid != types.BpcharOID && oid != types.BpcharArrayOID {
		return x.Mod()
	}
	switch x := x.(type) {
	case *tree.Case:
		results := []tree.Expr{x.Else}
		for _, w := range x.Whens {
			results = append(results, w.Then)
		}
		return allFilledTo(results)
	case *tree.Choice:
		return allFilledTo(x.Args)
	case *tree.NullIf:
		return FilledTo(x.Left)
	case *tree.Subscript:
		return FilledTo(x.X)
	case *tree.Collate:
		return FilledTo(x.X)
	case *tree.Aggregate:
		if len(x.Args) == 1 {
			return FilledTo(x.Args[0])
		}
	case *tree.SubLink:
		if q := x.Query; x.Kind == ast.ExprSubLink && q.Op == 0 && q.Values == nil {
			return FilledTo(q.Visible()[0].X)
		}
	case *tree.WindowCall:
		if len(x.Args) > 0 {
			return FilledTo(x.Args[0])
		}
	case *tree.Var:
		if q := x.Entry.Query; q != nil && q.Op == 0 && q.Values == nil && x.Col < len(q.Visible()) {
			return FilledTo(q.Visible()[x.Col].X)
		}
	}
	return -1
}

// allFilledTo is FilledTo for the values of which an expression gives one.
func allFilledTo(xs []tree.Expr) int32 {
	mod := int32(-1)
	for _, x := range xs {
		if x == nil || tree.IsNull(tree.WithoutImplicit(x)) {
			continue
		}
		n := FilledTo(x)
		if n < 0 || mod >= 0 && n != mod {
			return -1
		}
		mod = n
	}
	return mod
}
