package types

import "slices"

// A base type that a schema declares is read, written and stored as a built-in type (docs/decisions/0132). It has the OID
//
//	0x74000006 + stored << 21 + kin << 20 + n << 3
//
// where stored is a place in baseStorages. kin is 1 if the type has the category of that built-in type, and 0 for the category U.
const (
	basesFrom    OID = 0x74000006
	storageShift     = 21
	kinBit           = 1 << 20
)

// baseStorages is part of the format, and has room for 32 types. The first place is that of shell types, which have no values.
var baseStorages = []OID{
	0, BoolOID, Int2OID, Int4OID, Int8OID, OidOID, Float4OID, Float8OID, NumericOID, MoneyOID, TextOID, VarcharOID, ByteaOID,
	DateOID, TimeOID, TimetzOID, TimestampOID, TimestamptzOID, IntervalOID, UUIDOID, InetOID, MacaddrOID, JSONOID, JSONBOID,
}

// BaseStorages returns the types that a base type can be stored as.
func BaseStorages() []OID { return baseStorages[1:] }

// BaseOID is EnumOID for a base type that is stored as one of BaseStorages, or with 0 for a shell type.
func BaseOID(stored OID, kin bool, n uint32) OID {
	oid := basesFrom + OID(slices.Index(baseStorages, stored))<<storageShift + OID(n*declaredStep)%kinBit
	if kin {
		return oid | kinBit
	}
	return oid
}

// storagePlace returns the place in baseStorages that an OID has in it, or -1.
func storagePlace(oid OID) int {
	if at := int((oid - basesFrom) >> storageShift); at < len(baseStorages) && oid%declaredStep == basesFrom%declaredStep {
		return at
	}
	return -1
}

// IsShell tells whether a type has only a name so far.
func IsShell(oid OID) bool { return storagePlace(oid) == 0 }

// IsBase tells whether a type is a base type that a schema declares.
func IsBase(oid OID) bool { return storagePlace(oid) > 0 }

// StoredAs returns the built-in type whose values such a type has. Any other type is returned as it is.
func StoredAs(oid OID) OID {
	if at := storagePlace(oid); at > 0 {
		return baseStorages[at]
	}
	return oid
}

// declaredBase makes the row of a shell type, of a base type or of the array over it; nil for others.
func declaredBase(oid OID) *Type {
	if IsShell(oid) {
		return &Type{OID: oid, Name: "???", Len: 4, ByVal: true, Kind: 'p', Category: 'P', Delim: ',', Align: 'i', Storage: 'p'}
	} else if !IsBase(oid &^ 1) {
		return nil
	}
	t := *ByOID(StoredAs(oid &^ 1))
	t.OID, t.Array, t.Name, t.Preferred, t.Collation = oid&^1, oid|1, "???", false, 0
	t.spelling, t.unmodified, t.to, t.from = "", "", nil, nil
	if oid&kinBit == 0 {
		t.Category = 'U'
	}
	if oid == t.Array {
		return arrayType(&t)
	}
	return &t
}

// sameBits are the types of numbers that have the same size.
var sameBits = [...][2]OID{{Int4OID, Float4OID}, {Int8OID, Float8OID}, {Int4OID, OidOID}}

// Reinterprets tells whether a cast WITHOUT FUNCTION between a base type and another type takes the bits of a number for another.
func Reinterprets(from, to OID) bool {
	a, b := StoredAs(from), StoredAs(to)
	return (a != from || b != to) && (slices.Contains(sameBits[:], [2]OID{a, b}) || slices.Contains(sameBits[:], [2]OID{b, a}))
}

// convertBase is such a cast, or one that has nothing to do. done is false where the value has to go through its text.
func convertBase(from, to OID, v Value, env *Env) (r Value, done bool, err error) {
	if Reinterprets(from, to) {
		r, err = ParseBinary(to, -1, AppendBinary(nil, from, -1, v, env), env)
		return r, true, err
	}
	return v, SameStorage(from, to), nil
}
