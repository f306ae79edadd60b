package types

import (
	"cmp"
	"sync/atomic"
)

// Types that schemas declare
//
// Their rows are in the catalog, at a version. But what can be done with a value follows from
// the sort of type that it has, and the OID says which that is. So the rules of conversion, the
// encoders and the functions in SQLite ask ByOID, as for any other type, and need no catalog:
// only labels and names are looked up (Env).
//
//	0x70000000 + 8 n        an enum
//	0x70000000 + 8 n + 1    the array over it
//	0x70000000 + 8 n + 2    a domain; its values have the type that it is over
//	0x70000000 + 8 n + 3    the array over it
//	0x70000000 + 8 n + 4    a composite type: the rows of the relation n
//	0x70000000 + 8 n + 5    the array over it
//	0x70000000 + 8 n + 6    a type of an extension, whose number is in the program, of ranges, or a base type
//	0x70000000 + 8 n + 7    the array over it
//
// No other object gets an OID of this range (service/oid).
const (
	DeclaredFrom OID = 0x70000000
	DeclaredEnd  OID = 0x80000000

	declaredStep = 8
)

// EnumOID returns the OID of an enum that is made with the number n, which any object may
// have had. The array over it has the next one.
func EnumOID(n uint32) OID {
	return DeclaredFrom + OID(n%uint32((DeclaredEnd-DeclaredFrom)/declaredStep))*declaredStep
}

// DomainOID is EnumOID for a domain.
func DomainOID(n uint32) OID { return EnumOID(n) + 2 }

// IsDomain tells whether a type is a domain that a schema declares.
func IsDomain(oid OID) bool { return isNumbered(oid) && oid%declaredStep == 2 }

// IsDomainArray tells whether a type is the array over a domain, whose OID is the one before.
func IsDomainArray(oid OID) bool { return isNumbered(oid) && oid%declaredStep == 3 }

// Made returns the number that a declared type was made with.
func Made(oid OID) uint32 { return uint32((oid - DeclaredFrom) / declaredStep) }

// IsDeclared tells whether a schema declares the type. That is so for the rows of the system catalogs, too.
func IsDeclared(oid OID) bool { return isNumbered(oid) || CatalogRow(oid) != 0 }

// isNumbered tells whether a type has an OID of that range.
func isNumbered(oid OID) bool { return oid >= DeclaredFrom && oid < DeclaredEnd }

// declaredTypes keeps the rows that were asked for last. A row depends on nothing but its
// OID, so that it does not matter who made it.
var declaredTypes [256]atomic.Pointer[Type]

// declaredByOID returns the row of a type that schemas declare, without its name. Domains have
// none: no value is of them.
func declaredByOID(oid OID) *Type {
	if !isNumbered(oid) {
		return catalogRowType(oid)
	}
	kept := &declaredTypes[oid%OID(len(declaredTypes))]
	if t := kept.Load(); t != nil && t.OID == oid {
		return t
	}
	var t *Type
	switch oid % declaredStep {
	case 0:
		t = enumType(oid)
	case 4:
		t = compositeType(oid, oid+1)
	case 1, 5:
		t = arrayType(declaredByOID(oid - 1))
	case 6, 7:
		t = cmp.Or(extensionTypes[oid], declaredRange(oid), declaredBase(oid))
	}
	if t == nil {
		return nil
	}
	kept.Store(t)
	return t
}

// arrayType makes the row of the array over a type.
func arrayType(elem *Type) *Type {
	t := &Type{
		OID: elem.Array, Name: "_" + elem.Name, Len: -1, Kind: 'b', Category: 'A', Delim: elem.Delim,
		Elem: elem.OID, Input: "array_in", Output: "array_out", Send: "array_send", Align: 'i', Storage: 'x', Implemented: elem.Implemented,
	}
	t.behaviour = arrayBehaviour(t, elem.modifier)
	return t
}
