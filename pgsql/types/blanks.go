package types

import (
	"encoding/binary"
	"unicode/utf8"
)

// The trailing blanks of a value of type character do not count in comparisons, so its Bytes never have them. Where the type has a
// length, as char(5) does, that length tells how many there are. Where it has none, the value itself has their number. A column of
// such a type stores the blanks as a part of the text. Arrays and rows keep only the Bytes.

// StoresBlanks tells whether a type is character without a length.
func StoresBlanks(oid OID, typmod int32) bool { return oid == BpcharOID && typmod < 0 }

// JoinBlanks returns what a column of that type stores for a value, which may be NULL.
func JoinBlanks(v Value) Value {
	if v.Blanks() == 0 {
		return v
	}
	return TextBytes(bpcharEncoder(-1)(nil, v, nil))
}

// SplitBlanks is the inverse of JoinBlanks.
func SplitBlanks(stored Value) Value {
	if stored.Kind != Text {
		return stored
	}
	return BlankPadded(stored.Bytes)
}

// Blanks returns how many blanks follow the Bytes of a value of type character without a length.
func (v Value) Blanks() int {
	if v.Kind != Text {
		return 0
	}
	return int(v.num)
}

// BlankPadded returns a text as a value of type character without a length.
func BlankPadded(text []byte) Value {
	trimmed := trimRightBlanks(text)
	return Value{Kind: Text, num: int64(len(text) - len(trimmed)), Bytes: trimmed}
}

// WithOwnBlanks turns a value of char(n) into one of type character without a length. It leaves other values as they are.
func WithOwnBlanks(oid OID, typmod int32, v Value) Value {
	if oid == BpcharOID && typmod >= typmodHeader && v.Kind == Text {
		v.num = int64(max(int(typmod-typmodHeader)-utf8.RuneCount(v.Bytes), 0))
	}
	return v
}

// BlanksTag comes before the number of a value's Blanks in temporary records. It is no Kind.
const BlanksTag = 0xfe

// AppendWithBlanks is AppendTagged for a temporary record, which keeps the Blanks, too.
func AppendWithBlanks(dst []byte, v Value) []byte {
	if v.Blanks() > 0 {
		dst = binary.AppendUvarint(append(dst, BlanksTag), uint64(v.num))
	}
	return AppendTagged(dst, v)
}

// CutWithBlanks is CutTagged for what AppendWithBlanks has written.
func CutWithBlanks(b []byte) (v Value, rest []byte, ok bool) {
	if len(b) == 0 || b[0] != BlanksTag {
		return CutTagged(b)
	}
	count, size := binary.Uvarint(b[1:])
	v, rest, ok = CutTagged(b[1+max(size, 0):])
	v.num = int64(count)
	return v, rest, ok && size > 0
}

// bpcharEncoder writes values of type character with their blanks.
func bpcharEncoder(typmod int32) Encoder {
	const blanks = "                                                                "
	return func(dst []byte, v Value, _ *Env) []byte {
		dst = append(dst, v.Bytes...)
		for missing := WithOwnBlanks(BpcharOID, typmod, v).Blanks(); missing > 0; missing -= len(blanks) {
			dst = append(dst, blanks[:min(missing, len(blanks))]...)
		}
		return dst
	}
}
