package tree

import (
	"slices"

	"polyreme/pgsql/builtin"
)

// Volatile tells whether the call itself may give another value each time. That of a function
// whose body is here depends on what is in that.
func (x *Call) Volatile() bool { return x.Fn.Volatility == 'v' && x.Body == nil }

// arguments calls visit with the arguments in a body that are those of its own call. often tells
// that an argument may be asked for more than once there.
func arguments(x Expr, often bool, visit func(x *Argument, often bool)) {
	Walk(x, func(y Expr) bool {
		switch y := y.(type) {
		case *Argument:
			visit(y, often)
		case *Call:
			for _, arg := range y.Args {
				arguments(arg, often, visit)
			}
			return y.Body == nil && len(y.Args) == 0
		case *SubLink:
			if often {
				return true
			}
			for _, test := range y.Tests {
				arguments(test, true, visit)
			}
			WalkQuery(y.Query, func(z Expr) bool {
				arguments(z, true, visit)
				return false
			})
			return false
		}
		return true
	})
}

// Uses counts how often a body asks for each of n arguments; in a sub-query once is often.
func (x *Call) Uses() []int {
	uses := make([]int, len(x.Args))
	arguments(x.Body, false, func(a *Argument, often bool) {
		if uses[a.Num-1]++; often {
			uses[a.Num-1]++
		}
	})
	return uses
}

// NullWith tells whether a body is NULL where one of the n arguments is, so that a strict function
// need not look at them.
func NullWith(body Expr, n int) bool {
	seen := make([]bool, n)
	var strict func(x Expr) bool
	strict = func(x Expr) bool {
		var args []Expr
		switch x := x.(type) {
		case *Const:
			return true
		case *Argument:
			seen[x.Num-1] = seen[x.Num-1] || x.Field == 0
			return true
		case *Cast:
			return strict(x.X)
		case *Op:
			if f := builtin.FunctionByOID(x.Op.Func); f == nil || !f.Strict {
				return false
			}
			args = x.Args
		case *Call:
			if !x.Fn.Strict || x.Fn.Kind != 'f' {
				return false
			}
			args = x.Args
		default:
			return false
		}
		for _, arg := range args {
			if !strict(arg) {
				return false
			}
		}
		return true
	}
	if !strict(body) {
		return false
	}
	for _, found := range seen {
		if !found {
			return false
		}
	}
	return true
}

// Inlinable tells whether a query may stand where its function is called. SQLite takes an aggregate
// of nothing but columns of the queries around for one of theirs.
func Inlinable(q *Query) bool {
	return !QueryContains(q, func(x Expr) bool {
		g, ok := x.(*Aggregate)
		if !ok || len(g.Args) == 0 {
			return false
		}
		own := false
		outer := false
		for _, arg := range g.Args {
			Walk(arg, func(y Expr) bool {
				switch y.(type) {
				case *Var:
					own = true
				case *Argument:
					outer = true
				}
				return true
			})
		}
		return outer && !own
	})
}

// Separable tells whether the arguments of a call may stand in its body. Aggregates and window
// functions belong to the query of the call, which SQLite does not find from within a sub-query.
func Separable(x *Call) bool {
	around := false
	for _, arg := range x.Args {
		Walk(arg, func(y Expr) bool {
			switch y.(type) {
			case *SubLink:
				return false
			case *Aggregate, *WindowCall:
				around = true
			}
			return true
		})
	}
	return !around || !HasQuery(x.Body)
}

// NeverNull tells whether all arguments are constants other than NULL.
func NeverNull(args []Expr) bool {
	return !slices.ContainsFunc(args, func(x Expr) bool {
		k, ok := x.(*Const)
		return !ok || k.Val.IsNull()
	})
}
