package types

import "bytes"

// Values whose bytes differ although they are equal, and that have no collation
//
// A table keeps the sign of a zero in an array or a vector, and the trailing blanks in a column of bpchar. Neither counts in a comparison. So
// an index has these values in their key form, which lacks both, and whose bytes are in the order of the type.

// HasKeyForm tells whether a column of a type may store values that are not in their key form.
func HasKeyForm(oid OID, typmod int32) bool { return StoresBlanks(oid, typmod) || HasSignedZeros(oid) }

// KeyForm returns that of a value, which may be as a table stores it.
func KeyForm(oid OID, v Value) Value {
	if oid == BpcharOID && v.Kind == Text {
		return TextBytes(trimRightBlanks(v.Bytes))
	}
	return UnsignZeros(oid, v)
}

// HasSignedZeros tells whether a type is a vector, or an array of floats or of vectors.
func HasSignedZeros(oid OID) bool {
	if elem := ElemOf(oid); elem != 0 {
		return isFloat(StoredAs(elem)) || HasSignedZeros(elem)
	}
	return DefinitionOf(oid).UnsignZeros != nil
}

// negativeZero is how the bytes of -0 begin in arrays and vectors.
var negativeZero = []byte{0x7f, 0xff}

// UnsignZeros puts 0 in the place of each -0 in the arrays and vectors within a value of any type. It does not change the memory of that value.
func UnsignZeros(oid OID, v Value) Value {
	switch elem := ElemOf(oid); {
	case !bytes.Contains(v.Bytes, negativeZero):
	case DefinitionOf(oid).UnsignZeros != nil:
		return BlobValue(DefinitionOf(oid).UnsignZeros(v.Bytes))
	case elem != 0:
		return unsignElements(elem, v)
	case IsRow(oid):
		var row []byte
		for r := ReadRecord(v.Bytes); r.Next(); {
			row = AppendRecord(row, AppendRecordField(nil, RecordField{Name: string(r.Name), Type: r.Type, Typmod: r.Typmod}), UnsignZeros(r.Type, r.Value))
		}
		return TextBytes(row)
	}
	return v
}

func unsignElements(elem OID, v Value) Value {
	array, err := DecodeArray(v.Bytes)
	if err != nil {
		return v
	}
	for i, x := range array.Elems {
		if x.Kind == Float && x.Float64() == 0 {
			array.Elems[i] = FloatValue(0)
		} else if x.Kind != Float && !isFloat(elem) {
			array.Elems[i] = UnsignZeros(elem, x)
		}
	}
	return array.Value()
}

// Zeros returns a new value as the format of the log has it: up to format 7, arrays and vectors had no -0.
func (e *Env) Zeros(oid OID, v Value) Value {
	if e == nil || !e.UnsignedZeros {
		return v
	}
	return UnsignZeros(oid, v)
}

func isFloat(oid OID) bool { return oid == Float4OID || oid == Float8OID }
