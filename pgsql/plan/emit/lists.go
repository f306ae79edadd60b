package emit

import (
	"slices"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/plan/tree"
	"polyreme/pgsql/types"
)

// Each constant in a text costs SQLite some hundred bytes, as a node of its syntax tree and as instructions. So a
// long list of constants is written as one, an array.

const (
	// longList is the number of constants from which a list is long.
	longList = 10_000
	// listPartMax is how many values of IN go into one array.
	listPartMax = 1 << 18
)

// isLongList tells whether a list is long and has only constants.
func isLongList(list []tree.Expr) bool {
	return len(list) >= longList && !slices.ContainsFunc(list, func(x tree.Expr) bool {
		_, constant := x.(*tree.Const)
		return !constant
	})
}

// arrayOf makes the array of a list of constants.
func arrayOf(list []tree.Expr) types.Value {
	if len(list) > types.ArrayItemsMax {
		panic(types.ArrayTooLarge())
	}
	var array []byte
	for _, x := range list {
		array = types.AppendArrayElem(array, x.(*tree.Const).Val)
	}
	return types.BlobValue(types.AppendArrayEnd(array, []types.ArrayDim{{Len: int32(len(list)), Lower: 1}}))
}

// inValues writes what is within the parentheses of IN.
func (e *emitter) inValues(list []tree.Expr) {
	if e.single() || !isLongList(list) {
		e.list(list)
		return
	}
	unnest, union := implemented("unnest", types.AnyarrayOID), ""
	for part := range slices.Chunk(list, listPartMax) {
		e.s(union, "SELECT value FROM ")
		e.expand(unnest.SQL, []tree.Expr{&tree.Const{Val: arrayOf(part)}}, part[0].Type(), false, false)
		union = " UNION ALL "
	}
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
