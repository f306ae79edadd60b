package types

import (
	"bytes"
	"encoding/binary"
	"encoding/hex"
)

// A range keeps a bound as a number where its type is in the order of some. Another is the byte tagged, and in hexadecimal the OID of its
// type in four bytes and its tagged value. So two bounds can be compared without knowing their range.
const tagged = 'x'

// BoundText is the text that a range over elem keeps of a bound, nil for NULL.
func BoundText(elem OID, v Value) []byte {
	switch {
	case v.IsNull():
		return nil
	case !BoundsAreNumbers(elem):
		return hex.AppendEncode([]byte{tagged}, AppendTagged(binary.BigEndian.AppendUint32(nil, uint32(elem)), v))
	case v.Kind == Int:
		return NumericInt(v.Int64()).Append(nil)
	case v.Kind == Float:
		n, _ := ParseText(NumericOID, -1, AppendFloat(nil, v.Float64(), 64, 1), nil)
		return n.Bytes
	}
	return bytes.Clone(v.Bytes)
}

// BoundValue is the value that a range has as a bound.
func BoundValue(elem OID, text []byte) Value {
	if of, v := untagBound(text); of != 0 {
		return v
	}
	switch elem {
	case NumericOID:
		return TextBytes(text)
	case Float4OID, Float8OID:
		v, _ := float8In(text)
		return v
	}
	n, _, _ := parseInt(text)
	return IntValue(n)
}

// untagBound reads a bound that is not a number. For one that is, or is damaged, the type is 0.
func untagBound(text []byte) (OID, Value) {
	if len(text) == 0 || text[0] != tagged {
		return 0, Value{}
	}
	data, err := hex.AppendDecode(nil, text[1:])
	if err != nil || len(data) < 4 {
		return 0, Value{}
	}
	v, _, ok := CutTagged(data[4:])
	if oid := OID(binary.BigEndian.Uint32(data)); ok && !BoundsAreNumbers(oid) {
		return oid, v
	}
	return 0, Value{}
}

// compareBounds orders the texts of two bounds.
func compareBounds(a, b []byte) int {
	if oid, x := untagBound(a); oid != 0 {
		_, y := untagBound(b)
		return Compare(oid, x, y)
	}
	return CompareNumericText(a, b)
}

// Has tells whether a value is in one of the ranges.
func (l Ranges) Has(v Value) bool {
	if len(l) == 0 || l[0].Lower.Value == nil && l[0].Upper.Value == nil {
		return len(l) > 0
	}
	known := l[0].Lower.Value
	if known == nil {
		known = l[0].Upper.Value
	}
	elem, _ := untagBound(known)
	point := Bound{Value: BoundText(elem, v), Inclusive: true}
	return l.Contains(Ranges{{Lower: point, Upper: point}})
}
