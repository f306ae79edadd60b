package optimize

import (
	"slices"
	"strings"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan/tree"
	"polyreme/pgsql/types"
)

// reword gives the conditions of WHERE the words in which SQLite finds an index for them, or computes less.
func reword(q *tree.Query) {
	conjuncts, changed := tree.Conjuncts(q.Where), false
	for i, x := range conjuncts {
		if link, ok := x.(*tree.SubLink); ok && repeatable(link) {
			conjuncts[i] = withoutScans(link)
		} else if y := affirmed(x, false); y != x && slices.ContainsFunc(tree.Conjuncts(y), searchable) {
			conjuncts[i] = y
		}
		changed = changed || conjuncts[i] != x
	}
	if changed {
		q.Where = allOf(conjuncts)
	}
}

// repeatable tells whether a test over a sub-query may be written more than once. One within another would multiply.
func repeatable(link *tree.SubLink) bool {
	return link.Ops != nil && tree.SubLinks(link.Query) == nil && !slices.ContainsFunc(link.Tests, tree.HasQuery) && tree.Outside(link.Query) == nil &&
		!slices.ContainsFunc(link.Compared, func(x tree.Expr) bool { _, plain := x.(*tree.SubVar); return !plain || isRow(x) })
}

// withoutScans returns a condition for such a test with which SQLite does not go over all rows of the sub-query each time.
func withoutScans(link *tree.SubLink) tree.Expr {
	switch op := link.Ops[0]; {
	case len(link.Ops) == 1 && !link.Not && isBound(op) && types.Collation(link.Compared[0].Type()) == types.Collation(link.Tests[0].Type()):
		return withExtreme(link)
	case len(link.Ops) > 1 && link.Not && link.Kind == ast.AnySubLink && !slices.ContainsFunc(link.Ops, func(op *builtin.Operator) bool { return !tree.NativeOp(op, "=") }):
		return nullsApart(link)
	}
	return link
}

// searchable tells whether an index begins with a column of a condition. The words of a partial index must stay what they are.
func searchable(x tree.Expr) bool {
	return slices.ContainsFunc(Compared(x), func(v *tree.Var) bool { return len(leading(v)) > 0 && !special(v.Entry) })
}

var negators = map[string]string{"=": "<>", "<>": "=", "<": ">=", ">=": "<", ">": "<=", "<=": ">"}

// affirmed is x, or with not its negation, without NOT and = true as far as there is another way to say that.
func affirmed(x tree.Expr, not bool) tree.Expr {
	switch x := x.(type) {
	case *tree.Bool:
		if x.Kind == tree.Not {
			return affirmed(x.Args[0], !not)
		}
		if not {
			dual := &tree.Bool{Base: x.Base, Kind: tree.And + tree.Or - x.Kind}
			for _, arg := range x.Args {
				dual.Args = append(dual.Args, affirmed(arg, true))
			}
			return dual
		}
	case *tree.NullTest:
		if not && !isRow(x.X) {
			return &tree.NullTest{Base: x.Base, X: x.X, Not: !x.Not}
		}
	case *tree.Op:
		if c, ok := x.Args[len(x.Args)-1].(*tree.Const); ok && equality(x) != nil && c.OID == types.BoolOID && !c.Val.IsNull() && varOf(x.Args[0]) == nil {
			return affirmed(x.Args[0], not == c.Val.Bool())
		}
		if op := negator(x.Op); not && op != nil {
			return &tree.Op{Base: x.Base, Op: op, Args: x.Args}
		}
	}
	if not {
		return &tree.Bool{Base: tree.TypedBool(-1), Kind: tree.Not, Args: []tree.Expr{x}}
	}
	return x
}

// negator returns that of a comparison of SQLite's own, else nil.
func negator(of *builtin.Operator) *builtin.Operator {
	for _, op := range builtin.Operators(negators[of.Name]) {
		if op.Left == of.Left && op.Right == of.Right && tree.IsComparison(of) && op.SQL == strings.Replace(of.SQL, " "+of.Name+" ", " "+op.Name+" ", 1) {
			return op
		}
	}
	return nil
}

// isBound tells whether an operator is SQLite's own <, <=, > or >=.
func isBound(op *builtin.Operator) bool {
	return op.Name != "=" && op.Name != "<>" && tree.IsComparison(op)
}

// withExtreme has an inequality with ANY or ALL look at the one row that decides.
//
//	x > ANY (SELECT v …)    x > (SELECT v … ORDER BY v NULLS LAST LIMIT 1)
//	x > ALL (SELECT v …)    x > (SELECT v … ORDER BY v DESC NULLS FIRST LIMIT 1) OR NOT EXISTS (SELECT v …)
func withExtreme(link *tree.SubLink) tree.Expr {
	op, all, first := link.Ops[0], link.Kind == ast.AllSubLink, tree.Pick(link.Query, 0)
	value := first.Targets[0].X
	first.Order, first.Limit, first.SingleRow = []tree.SortKey{{X: value, Desc: all == (op.Name[0] == '>'), NullsFirst: all}}, tree.NewInt(1, types.Int8OID), true
	extreme := &tree.SubLink{Base: tree.Typed(value.Type(), value.Mod(), -1), Kind: ast.ExprSubLink, Query: first}
	test := &tree.Op{Base: link.Base, Op: op, Args: []tree.Expr{link.Tests[0], extreme}}
	if !all {
		return test
	}
	none := affirmed(&tree.SubLink{Base: link.Base, Kind: ast.ExistsSubLink, Query: link.Query}, true)
	return &tree.Bool{Base: link.Base, Kind: tree.Or, Args: []tree.Expr{test, none}}
}

// nullsApart has NOT IN of several columns compare with each row only where a NULL may leave the answer open.
//
//	((a, b) IN (SELECT v, w …)) IS NOT TRUE AND (a, b) NOT IN (SELECT v, w … WHERE v IS NULL OR w IS NULL) AND
//	(a IS NOT NULL AND b IS NOT NULL OR (a, b) NOT IN (SELECT v, w …))
func nullsApart(link *tree.SubLink) tree.Expr {
	in, open := *link, *link
	in.Not, open.Query = false, tree.Pick(link.Query, 0)
	rows, someNull := tree.Leaves(open.Query.From...)[0], &tree.Bool{Base: link.Base, Kind: tree.Or}
	open.Query.Targets, open.Query.Where = nil, someNull
	var noneNull tree.Expr
	for col, x := range link.Tests {
		open.Query.Targets = append(open.Query.Targets, tree.Target{X: tree.NewVar(rows, col, -1)})
		someNull.Args = append(someNull.Args, &tree.NullTest{Base: link.Base, X: tree.NewVar(rows, col, -1)})
		noneNull = tree.Both(noneNull, &tree.NullTest{Base: link.Base, X: x, Not: true})
	}
	return allOf([]tree.Expr{notTrue(&in), &open, &tree.Bool{Base: link.Base, Kind: tree.Or, Args: []tree.Expr{noneNull, link}}})
}

// notTrue is x IS NOT TRUE, written so that SQLite does not find out whether x is false or NULL.
func notTrue(x tree.Expr) tree.Expr {
	return &tree.Template{Base: tree.TypedBool(-1), SQL: "iif($1, 0, 1)", Args: []tree.Expr{x}}
}
