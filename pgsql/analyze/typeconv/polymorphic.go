package typeconv

import (
	"cmp"

	"polyreme/pgsql/types"
)

// IsPolymorphic tells whether the type stands for others: anyelement and its kin.
func IsPolymorphic(oid types.OID) bool {
	switch oid {
	case types.AnyelementOID, types.AnyarrayOID, types.AnynonarrayOID, types.AnyenumOID, types.AnyrangeOID,
		types.AnycompatibleOID, types.AnycompatiblearrayOID, types.AnycompatiblenonarrayOID, types.AnycompatiblerangeOID,
		types.AnymultirangeOID, anycompatiblemultirangeOID:
		return true
	}
	return false
}

const anycompatiblemultirangeOID types.OID = 4538

// IsCompatible tells whether a polymorphic type is of the family of anycompatible.
func IsCompatible(oid types.OID) bool {
	switch oid {
	case types.AnycompatibleOID, types.AnycompatiblearrayOID, types.AnycompatiblenonarrayOID, types.AnycompatiblerangeOID, anycompatiblemultirangeOID:
		return true
	}
	return false
}

// IsOfRanges tells whether a polymorphic type stands for ranges or multiranges.
func IsOfRanges(oid types.OID) bool {
	return oid == types.AnyrangeOID || oid == types.AnymultirangeOID || oid == types.AnycompatiblerangeOID || oid == anycompatiblemultirangeOID
}

// Over returns the type that a polymorphic one is where its family stands for elem, 0 for none.
func Over(oid, elem types.OID) types.OID {
	switch oid {
	case types.AnyarrayOID, types.AnycompatiblearrayOID:
		return types.ArrayOf(elem)
	case types.AnyrangeOID, types.AnycompatiblerangeOID:
		return types.RangeOf(elem)
	case types.AnymultirangeOID, anycompatiblemultirangeOID:
		return types.MultirangeOf(elem)
	}
	return elem
}

// within is the inverse of Over.
func within(oid, actual types.OID) types.OID {
	switch {
	case oid == types.AnyarrayOID, oid == types.AnycompatiblearrayOID:
		return types.ElemOf(actual)
	case !IsOfRanges(oid):
		return actual
	case kin(oid, actual) == actual:
		return types.RangeElem(actual)
	}
	return 0
}

// consistentGenerics is check_generic_type_consistency: do the actual types fit
// the polymorphic ones?
func consistentGenerics(in, declared []types.OID) bool {
	elem, compat, ok := GenericTypes(in, declared)
	if !ok {
		return false
	}
	for _, d := range declared {
		switch d {
		case types.AnynonarrayOID:
			if elem != 0 && Elem(elem) != 0 {
				return false
			}
		case types.AnyenumOID:
			if t := types.ByOID(elem); elem != 0 && (t == nil || t.Kind != 'e') {
				return false
			}
		case types.AnycompatiblenonarrayOID:
			if Elem(compat) != 0 {
				return false
			}
		}
	}
	return true
}

// GenericTypes finds the element types that anyelement and anycompatible stand
// for; 0 where all arguments are unknown.
func GenericTypes(in, declared []types.OID) (elem, compat types.OID, ok bool) {
	var compatible []types.OID
	var fixed types.OID // by a range: it is not converted
	for i, d := range declared {
		t := in[i]
		if t == types.UnknownOID || t == 0 {
			continue
		}
		if !IsPolymorphic(d) || d == types.AnyarrayOID && t == d {
			continue
		}
		switch e := within(d, t); {
		case IsOfRanges(d) && RangeAmong(d, in, declared) != t:
			return 0, 0, false
		case e == 0, !IsCompatible(d) && elem != 0 && elem != e, IsCompatible(d) && IsOfRanges(d) && fixed != 0 && fixed != e:
			return 0, 0, false
		case !IsCompatible(d):
			elem = e
		case IsOfRanges(d):
			compatible, fixed = append(compatible, e), e
		default:
			compatible = append(compatible, e)
		}
	}
	if len(compatible) > 0 {
		if compat = commonOfTypes(compatible); compat == 0 || fixed != 0 && compat != fixed {
			return 0, 0, false
		}
	}
	return elem, compat, true
}

// commonOfTypes is select_common_type over types alone; 0 means there is none.
func commonOfTypes(oids []types.OID) types.OID {
	best := oids[0]
	for _, t := range oids[1:] {
		switch {
		case t == best, t == types.RecordOID && types.IsComposite(best):
		case best == types.RecordOID && types.IsComposite(t):
			best = t
		case Category(t) != Category(best):
			return 0
		case !Preferred(Category(best), best) && CanCoerce([]types.OID{best}, []types.OID{t}, Implicit) &&
			!CanCoerce([]types.OID{t}, []types.OID{best}, Implicit):
			best = t
		}
	}
	for _, t := range oids {
		if !CanCoerce([]types.OID{t}, []types.OID{best}, Implicit) {
			return 0
		}
	}
	return best
}

// Concrete returns the type that a polymorphic one is in a call with some actual arguments, and
// any other type itself.
func Concrete(oid types.OID, actual, declared []types.OID) types.OID {
	if !IsPolymorphic(oid) || actual == nil {
		return oid
	}
	elem, compat, _ := GenericTypes(actual, declared)
	if IsCompatible(oid) {
		elem = cmp.Or(compat, types.TextOID)
	}
	return cmp.Or(RangeAmong(oid, actual, declared), Over(oid, elem))
}

// RangeAmong returns the type that a polymorphic one of ranges has by the first such argument of its family, or 0.
func RangeAmong(oid types.OID, in, declared []types.OID) types.OID {
	for i, d := range declared {
		if IsOfRanges(oid) && IsOfRanges(d) && IsCompatible(d) == IsCompatible(oid) && kin(oid, in[i]) != 0 {
			return kin(oid, in[i])
		}
	}
	return 0
}

// kin returns the ranges or the multiranges, as a polymorphic type says, that belong to an actual one.
func kin(oid, actual types.OID) types.OID {
	ranges, multiranges := types.RangeKin(actual)
	if oid == types.AnyrangeOID || oid == types.AnycompatiblerangeOID {
		return ranges
	}
	return multiranges
}
