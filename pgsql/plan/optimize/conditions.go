package optimize

import (
	"slices"
	"strings"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/plan/tree"
	"polyreme/pgsql/types"
)

// reword gives each condition of WHERE the words that a function has for it.
func reword(q *tree.Query, words func(tree.Expr) tree.Expr) bool { return rewordAt(&q.Where, words) }

// rewordAt is reword for the conditions at any place.
func rewordAt(place *tree.Expr, words func(tree.Expr) tree.Expr) (changed bool) {
	conjuncts := tree.Conjuncts(*place)
	for i, x := range conjuncts {
		conjuncts[i] = words(x)
		changed = changed || conjuncts[i] != x
	}
	if changed {
		*place = allOf(conjuncts)
	}
	return changed
}

// factorOr takes the equalities of a join out of an OR whose arms all have them.
//
//	a.x = b.x AND p OR a.x = b.x AND q    a.x = b.x AND (p OR q)
func (optimizer) factorOr(q *tree.Query) (changed bool) {
	places := []*tree.Expr{&q.Where}
	for _, j := range joins(q.From...) {
		places = append(places, &j.On)
	}
	for _, place := range places {
		changed = rewordAt(place, factored) || changed
	}
	return changed
}

func factored(x tree.Expr) tree.Expr {
	common := commonKeys(x)
	if common == nil {
		return x
	}
	rest := &tree.Bool{Base: tree.TypedBool(-1), Kind: tree.Or}
	for _, arm := range x.(*tree.Bool).Args {
		left := slices.DeleteFunc(slices.Clone(tree.Conjuncts(arm)), func(y tree.Expr) bool { return among(y, common) })
		if len(left) == 0 {
			return allOf(common)
		}
		rest.Args = append(rest.Args, allOf(left))
	}
	return allOf(append(common, rest))
}

// commonKeys returns the equalities between several entries that all arms of an OR have.
func commonKeys(x tree.Expr) (common []tree.Expr) {
	or, ok := x.(*tree.Bool)
	if !ok || or.Kind != tree.Or {
		return nil
	}
	for _, y := range tree.Conjuncts(or.Args[0]) {
		lacks := func(arm tree.Expr) bool { return !among(y, tree.Conjuncts(arm)) }
		if joinsEntries(y) && !slices.ContainsFunc(or.Args, lacks) {
			common = append(common, y)
		}
	}
	return common
}

// joinsEntries tells whether x is an equality between several, which may be computed once for all arms.
func joinsEntries(x tree.Expr) bool {
	equal, _ := equalSides(x)
	return equal != nil && !tree.HasQuery(x) && !tree.IsVolatile(x) && len(freeEntries(x)) > 1
}

// mayHaveCommonKeys tells whether all arms of an OR have such an equality with a parameter. Its value decides whether they are the same.
func mayHaveCommonKeys(x tree.Expr) bool {
	withParam := func(y tree.Expr) bool {
		return joinsEntries(y) && tree.Contains(y, func(z tree.Expr) bool { _, param := z.(*tree.Param); return param })
	}
	or, ok := x.(*tree.Bool)
	return ok && or.Kind == tree.Or && !slices.ContainsFunc(or.Args, func(arm tree.Expr) bool { return !slices.ContainsFunc(tree.Conjuncts(arm), withParam) })
}

func among(x tree.Expr, all []tree.Expr) bool {
	return slices.ContainsFunc(all, func(y tree.Expr) bool { return tree.Equal(x, y) })
}

// moveNotInward takes NOT out of the conditions for which SQLite then finds an index.
func (optimizer) moveNotInward(q *tree.Query) bool {
	return reword(q, func(x tree.Expr) tree.Expr {
		if y := affirmed(x, false); y != x && slices.ContainsFunc(tree.Conjuncts(y), searchable) {
			return y
		}
		return x
	})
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
