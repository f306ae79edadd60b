package tree

import "polyreme/pgsql/types"

// CommonTypmod is the typmod that all expressions share, or -1.
func CommonTypmod(xs []Expr, oid types.OID) int32 {
	mod := int32(-1)
	for i, x := range xs {
		if x.Type() != oid || i > 0 && x.Mod() != mod {
			return -1
		}
		mod = x.Mod()
	}
	return mod
}

// CommonConst is the type of an array's elements so far, y the next: 0 unless
// all of them are constants of that type.
func CommonConst(from types.OID, n int, y Expr) types.OID {
	_, constant := y.(*Const)
	switch {
	case !constant:
		return 0
	case n == 0:
		return y.Type()
	case from == y.Type():
		return from
	}
	return 0
}
