package types

import "slices"

// A type of ranges that a schema declares has the OID
//
//	0x78000006 + subtype << 22 + n << 4, and 8 more for its multiranges
//
// where subtype is a place in rangeSubtypes. Texts are there twice: with the default collation, and with "C". Both compare bytes.
const rangesFrom OID = 0x78000006

const subtypeShift = 22

var rangeSubtypes = []OID{
	Int2OID, Int4OID, Int8OID, NumericOID, Float4OID, Float8OID, DateOID, TimeOID, TimestampOID, TimestamptzOID, MoneyOID,
	TextOID, TextOID, VarcharOID, VarcharOID, UUIDOID, InetOID, MacaddrOID, ByteaOID, IntervalOID, TimetzOID, 1007, 1016, // int4[], int8[]
	VarbitOID, // since format 7
}

// numberSubtypes is how many of them are in the order of some numbers. The others came with format 6.
const numberSubtypes = 11

// BoundsAreNumbers tells whether ranges keep the values of a type as numbers.
func BoundsAreNumbers(elem OID) bool { return !slices.Contains(rangeSubtypes[numberSubtypes:], elem) }

// RangeOID is EnumOID for ranges over a type, perhaps with the collation "C". It is 0 where there can be none.
func RangeOID(elem OID, inC bool, n uint32) OID {
	at := slices.Index(rangeSubtypes, elem)
	if at < 0 {
		return 0
	} else if inC {
		at++
	}
	return rangesFrom + OID(at)<<subtypeShift + OID(n<<4)%(1<<subtypeShift)
}

// RangeInC tells whether a type of ranges that a schema declares has been given the collation "C".
func RangeInC(oid OID) bool {
	at := int((oid - rangesFrom) >> subtypeShift)
	return at > 0 && at < len(rangeSubtypes) && rangeSubtypes[at-1] == rangeSubtypes[at]
}

// rangeTypeOf returns the type that ranges or multiranges are of; the zero one for other types.
func rangeTypeOf(oid OID) *rangeType {
	if at := int((oid - rangesFrom) >> subtypeShift); at < len(rangeSubtypes) && oid%declaredStep == rangesFrom%declaredStep {
		return &rangeType{oid: oid &^ declaredStep, multi: oid | declaredStep, elem: rangeSubtypes[at]}
	}
	return builtinRange(func(t *rangeType) bool { return t.oid == oid || t.multi == oid })
}

// IsMultirange tells whether a type is that of a multirange.
func IsMultirange(oid OID) bool { return oid != 0 && rangeTypeOf(oid).multi == oid }

// RangeKin returns the types of the ranges and the multiranges that one of them belongs to, else 0.
func RangeKin(oid OID) (ranges, multiranges OID) {
	t := rangeTypeOf(oid)
	return t.oid, t.multi
}

// declaredRange makes the row of such a type or of the array over it, nil for others.
func declaredRange(oid OID) *Type {
	of := rangeTypeOf(oid &^ 1)
	if of.elem == 0 {
		return nil
	}
	t := &Type{OID: oid &^ 1, Name: "???", Len: -1, Kind: 'r', Category: 'R', Delim: ',', Array: oid | 1, Align: 'd', Storage: 'x', Implemented: true}
	if t.behaviour = of.ofRanges(); t.OID == of.multi {
		t.Kind, t.behaviour = 'm', of.ofMultiranges()
	}
	if oid == t.Array {
		return arrayType(t)
	}
	return t
}
