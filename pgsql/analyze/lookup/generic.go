package lookup

import (
	"cmp"
	"slices"

	"polyreme/pgsql/analyze/typeconv"
	"polyreme/pgsql/builtin"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// ResolveGenerics is enforce_generic_type_consistency: it replaces polymorphic
// types among declared by actual ones and returns the actual result type.
func (l *Names) ResolveGenerics(in, declared []types.OID, result types.OID, pos int) ([]types.OID, types.OID) {
	generic := typeconv.IsPolymorphic(result)
	for _, d := range declared {
		generic = generic || typeconv.IsPolymorphic(d)
	}
	if !generic {
		return declared, result
	}
	elem, compat, ok := typeconv.GenericTypes(in, declared)
	if !ok {
		l.Failf(pos, pgerr.DatatypeMismatch, "arguments declared \"anyelement\" are not all alike")
	}
	actual := func(d, given types.OID) types.OID {
		return l.actualType(cmp.Or(typeconv.RangeAmong(d, in, declared), d), elem, compat, given, pos)
	}
	out := make([]types.OID, len(declared))
	for i, d := range declared {
		out[i] = actual(d, in[i])
	}
	return out, actual(result, 0)
}

func (l *Names) actualType(d, elem, compat, in types.OID, pos int) types.OID {
	if typeconv.IsCompatible(d) {
		elem = cmp.Or(compat, types.TextOID)
	}
	switch {
	case !typeconv.IsPolymorphic(d):
		return d
	case d == types.AnyarrayOID && (elem == 0 && in == d || elem != 0 && types.ElemOf(in) == elem):
		return in
	case elem == 0:
		l.Failf(-1, pgerr.DatatypeMismatch, "could not determine polymorphic type because input has type unknown")
	case typeconv.IsOfRanges(d) && (l.Views == 0 || typeconv.Over(d, elem) == 0): // a stored text keeps the range that was built in
		l.Failf(-1, pgerr.DatatypeMismatch, "could not determine polymorphic type %s because input has type unknown", l.TypeText(d))
	case d == types.AnyarrayOID, d == types.AnycompatiblearrayOID:
		return l.ArrayType(elem, pos)
	}
	return typeconv.Over(d, elem)
}

// Actual returns a function that a schema declares with the types that its results have for some
// arguments.
func Actual(fn *builtin.Function, args []tree.Expr) *builtin.Function {
	if !slices.ContainsFunc(fn.AllArgs, typeconv.IsPolymorphic) {
		return fn
	}
	in := make([]types.OID, len(args))
	for i, x := range args {
		in[i] = x.Type()
	}
	actual := *fn
	actual.AllArgs = nil
	for _, oid := range fn.AllArgs {
		actual.AllArgs = append(actual.AllArgs, typeconv.Concrete(oid, in, fn.Args))
	}
	return &actual
}

// ArrayType returns the array over elem or raises 42704.
func (l *Names) ArrayType(elem types.OID, pos int) types.OID {
	if t := types.ArrayOf(elem); t != 0 {
		return t
	}
	l.Failf(pos, pgerr.UndefinedObject, "could not find array type for data type %s", l.TypeText(elem))
	return 0
}
