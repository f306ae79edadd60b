package types

import (
	"bytes"
	"encoding/binary"
	"math"
)

// ByElements tells whether a type is an array whose bytes do not tell its order, because its elements need a collation.
func ByElements(oid OID) bool { return Collation(ElemOf(oid)) != "" }

// AppendEqualKey appends bytes that are the same for all values of a type which Compare takes for equal. Values that are
// not equal mostly get others.
func AppendEqualKey(dst []byte, oid OID, v Value) []byte {
	oid = StoredAs(oid)
	switch collation, elem := Collation(oid), ElemOf(oid); {
	case v.IsNull():
		return append(dst, 0)
	case isNumber(v) && (oid == Float4OID || oid == Float8OID):
		f := 0.0 // also for -0
		if v.Kind == Int {
			f = float64(v.Int64())
		} else if v.Float64() != 0 {
			f = v.Float64()
		}
		return binary.BigEndian.AppendUint64(dst, math.Float64bits(f))
	case collation == RangeCollation && RangeElem(oid) == IntervalOID: // equal bounds may have other texts
		return dst
	case collation == NumericCollation, collation == JSONBCollation, collation == RangeCollation:
		return append(appendWithoutScales(dst, v.Bytes), 0)
	case collation == CaselessCollation:
		return append(AppendLower(dst, v.Bytes), 0)
	case collation == IntervalCollation:
		days, micros := IntervalOf(v).span()
		return binary.AppendVarint(binary.AppendVarint(dst, days), micros)
	case collation != "" && DefinitionOf(oid).EqualKey != nil:
		return DefinitionOf(oid).EqualKey(dst, v)
	case collation == RecordCollation:
		for r := ReadRecord(v.Bytes); r.Next(); {
			dst = AppendEqualKey(dst, r.Type, r.Value)
		}
		return dst
	case collation != "":
		return dst
	case elem != 0 && Collation(elem) != "":
		for r := ReadArray(v.Bytes); r.Next(); {
			dst = AppendEqualKey(dst, elem, r.Elem)
		}
		return dst
	}
	return AppendTagged(dst, UnsignZeros(oid, v))
}

// appendWithoutScales appends a text without the zeros at the ends of its decimal fractions, and without signs.
func appendWithoutScales(dst, text []byte) []byte {
	for len(text) > 0 {
		c := text[0]
		if text = text[1:]; c == '.' {
			rest := bytes.TrimLeft(text, "0123456789")
			if digits := bytes.TrimRight(text[:len(text)-len(rest)], "0"); len(digits) > 0 {
				dst = append(append(dst, '.'), digits...)
			}
			text = rest
		} else if c != '-' {
			dst = append(dst, c)
		}
	}
	return dst
}

// FloatKey maps floats to integers in their order, with NaN last. Equal floats get the same. Inverted indexes store these.
func FloatKey(f float64) uint64 {
	switch {
	case math.IsNaN(f):
		return math.MaxUint64
	case f < 0:
		return ^math.Float64bits(f)
	}
	return math.Float64bits(f) | 1<<63
}
