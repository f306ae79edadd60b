package optimize

import (
	"slices"

	"polyreme/pgsql/plan/optimize/distribution"
	"polyreme/pgsql/plan/tree"
	"polyreme/pgsql/types"
)

// One statement often serves a form whose fields may be left empty. No index serves its conditions as they are written:
//
//	WHERE ($1 IS NULL OR buyer = $1) AND ($2 = '' OR email = $2) AND CASE WHEN $3 THEN total > $4 ELSE true END
//
// An option is such a test of parameters and constants alone. What is made of a condition holds only for parameters with which
// the same options hold: Questions.Answer sees to that.

// isOption tells whether x is one.
func isOption(x tree.Expr) bool {
	switch x := x.(type) {
	case *tree.NullTest:
		return given(x.X) != nil
	case *tree.Op:
		return !tree.Nondeterministic(x) && (tree.NativeOp(x.Op, "=") || tree.NativeOp(x.Op, "<>")) && !slices.ContainsFunc(x.Args, func(arg tree.Expr) bool {
			return given(arg) == nil || !types.IsInteger(arg.Type()) && arg.Type() != types.TextOID && arg.Type() != types.BoolOID
		})
	case *tree.Bool:
		return x.Kind == tree.Not && given(x.Args[0]) != nil
	}
	return given(x) != nil
}

// given returns the parameter or constant that x is, or nil. A row is none: it is NULL with its fields.
func given(x tree.Expr) tree.Expr {
	if isRow(x) {
		return nil
	}
	switch x := x.(type) {
	case *tree.Const, *tree.Param:
		return x
	case *tree.Cast:
		if !x.Run {
			return given(x.X)
		}
	}
	return nil
}

// isRow tells whether x may be one.
func isRow(x tree.Expr) bool {
	t := types.ByOID(x.Type())
	return t == nil || t.Category == 'C' || t.Category == 'P'
}

// truth is that of a condition, for which NULL is as good as false.
type truth byte

const (
	undecided truth = iota
	fails
	holds
)

func truthOf(option tree.Expr, f *distribution.Facts) truth {
	var values []types.Value
	tree.Walk(option, func(x tree.Expr) bool {
		switch x := x.(type) {
		case *tree.Const:
			values = append(values, x.Val)
		case *tree.Param:
			if x.Num > len(f.Params) {
				option = nil
			} else {
				values = append(values, f.Params[x.Num-1])
			}
		}
		return true
	})
	is := !slices.ContainsFunc(values, types.Value.IsNull)
	switch x := option.(type) {
	case nil:
		return undecided
	case *tree.NullTest:
		is = is == x.Not
	case *tree.Op:
		a, b := values[0], values[1]
		is = is && (a.Kind == types.Int && a.Int64() == b.Int64() || a.Kind != types.Int && slices.Equal(a.Bytes, b.Bytes)) == (x.Op.Name == "=")
	case *tree.Bool:
		is = is && !values[0].Bool()
	default:
		is = is && values[0].Bool()
	}
	if is {
		return holds
	}
	return fails
}

// fold is what is left of a condition when its options are decided. decide is asked of all its parts, options or not.
func fold(x tree.Expr, decide func(tree.Expr) truth) (tree.Expr, truth) {
	switch x := x.(type) {
	case *tree.Bool:
		if x.Kind != tree.Not {
			return foldAll(x, decide)
		}
	case *tree.Case:
		if x.Arg == nil && x.Else != nil {
			return foldCase(x, decide)
		}
	case *tree.Op: // column = coalesce($1, column)
		if or, ok := x.Args[len(x.Args)-1].(*tree.Choice); ok && len(x.Args) == 2 && or.Kind == tree.Coalesce && given(or.Args[0]) != nil {
			if decide(&tree.NullTest{Base: x.Base, X: or.Args[0], Not: true}) == holds {
				return &tree.Op{Base: x.Base, Op: x.Op, Args: []tree.Expr{x.Args[0], or.Args[0]}}, undecided
			}
		}
	}
	return x, decide(x)
}

func foldAll(x *tree.Bool, decide func(tree.Expr) truth) (tree.Expr, truth) {
	ends, idle := fails, holds
	if x.Kind == tree.Or {
		ends, idle = holds, fails
	}
	var left []tree.Expr
	for _, arg := range x.Args {
		switch rest, is := fold(arg, decide); is {
		case ends:
			return rest, ends
		case undecided:
			left = append(left, rest)
		}
	}
	switch {
	case left == nil:
		return x, idle
	case len(left) == 1:
		return left[0], undecided
	}
	return &tree.Bool{Base: x.Base, Kind: x.Kind, Args: left}, undecided
}

func foldCase(x *tree.Case, decide func(tree.Expr) truth) (tree.Expr, truth) {
	var taken tree.Expr
	var is truth
	for _, when := range slices.Concat(x.Whens, []tree.When{{Then: x.Else}}) {
		chosen := holds
		if when.When != nil {
			_, chosen = fold(when.When, decide)
		}
		switch then, result := fold(when.Then, decide); {
		case taken != nil:
		case chosen == holds:
			taken, is = then, result
		case chosen == undecided:
			taken = x
		}
	}
	return taken, is
}

// optionsOf returns those of a condition, and all that may be a conjunct of it when they are decided.
func optionsOf(where tree.Expr) (options []tree.Expr, conjuncts tree.Expr) {
	if where == nil {
		return nil, nil
	}
	parts := &tree.Bool{Base: tree.TypedBool(-1), Kind: tree.And}
	fold(where, func(x tree.Expr) truth {
		if isOption(x) {
			options = append(options, x)
		} else {
			parts.Args = append(parts.Args, x)
		}
		return undecided
	})
	if options == nil {
		return nil, where
	}
	return options, parts
}

// decideOptions folds the condition of a query.
func (o optimizer) decideOptions(q *tree.Query) bool {
	if options, _ := optionsOf(q.Where); options == nil {
		return false
	}
	rest, is := fold(q.Where, func(x tree.Expr) truth {
		if !isOption(x) {
			return undecided
		}
		return truthOf(x, o.facts)
	})
	if q.Where = rest; is == holds {
		q.Where = nil
	}
	return true
}
