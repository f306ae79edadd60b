package tree

import (
	"cmp"
	"slices"
	"strings"
)

// NeverTrue tells whether the constants in a condition keep it from being true, as in 1 = 0. x may be nil.
func NeverTrue(x Expr) bool {
	switch x := x.(type) {
	case *Const:
		return x.Val.IsNull() || !x.Val.Bool()
	case *Bool:
		switch x.Kind {
		case Not:
			c, ok := x.Args[0].(*Const)
			return ok && (c.Val.IsNull() || c.Val.Bool())
		case Or:
			return !slices.ContainsFunc(x.Args, func(y Expr) bool { return !NeverTrue(y) })
		}
		return slices.ContainsFunc(x.Args, NeverTrue)
	case *Op:
		return IsComparison(x.Op) && failsComparison(x)
	}
	return false
}

// failsComparison tells whether a comparison is of two constants, and is false or NULL for them.
func failsComparison(x *Op) bool {
	left, leftIsConst := x.Args[0].(*Const)
	right, rightIsConst := x.Args[1].(*Const)
	if !leftIsConst || !rightIsConst {
		return false
	}
	if left.Val.IsNull() || right.Val.IsNull() {
		return true
	}
	if left.OID != right.OID { // their storage forms may not compare
		return false
	}
	order := cmp.Compare(x.Op.Order.Compare(left.OID, left.Val, right.Val), 0)
	return !strings.Contains(x.Op.Name, [...]string{"<", "=", ">"}[order+1]) // "<>" holds for less and for greater
}
