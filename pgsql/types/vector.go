package types

import (
	"bytes"
	"encoding/binary"
	"math"
)

// Vector is a stored array of one dimension that is not decoded: a loop that reads or sets one element at a time would decode all each time.
type Vector struct {
	ArrayDim
	elems []byte
}

// ReadVector finds the dimension at the end of a stored array. It returns false unless that can only be the end of a vector.
func ReadVector(blob []byte) (Vector, bool) {
	for n := 1; n <= arrayDimsMax; n++ {
		at := len(blob) - 2 - 8*n
		if ends := at > 0 && blob[at] == arrayEnd && int(blob[at+1]) == n; ends != (n == 1) {
			return Vector{}, false
		}
	}
	end := len(blob) - 10
	d := ArrayDim{Len: int32(binary.BigEndian.Uint32(blob[end+2:])), Lower: int32(binary.BigEndian.Uint32(blob[end+6:]) ^ 1<<31)}
	return Vector{d, blob[:end]}, d.Len > 0 && int(d.Len) <= min(end, ArrayItemsMax)
}

// ArrayDims returns the dimensions of a stored array.
func ArrayDims(blob []byte) ([]ArrayDim, error) {
	if v, ok := ReadVector(blob); ok {
		return []ArrayDim{v.ArrayDim}, nil
	}
	return arrayDims(blob, nil)
}

// At returns the element with a subscript, NULL if there is none. It may alias the array.
func (v Vector) At(subscript int64) (Value, error) {
	n := subscript - int64(v.Lower)
	if n < 0 || n >= int64(v.Len) {
		return Value{}, nil
	}
	r := ReadArray(skipElems(v.elems, n))
	r.Next()
	return r.Elem, r.Err()
}

// End is the subscript after the last.
func (v Vector) End() int64 { return int64(v.Lower) + int64(v.Len) }

// AppendWith appends the stored array that has elem at a subscript, which may be End. It returns false for any other, and
// near the limits of arrays.
func (v Vector) AppendWith(dst []byte, subscript int64, elem Value) ([]byte, bool) {
	if subscript < int64(v.Lower) || subscript > v.End() || v.Len == ArrayItemsMax || v.End() >= math.MaxInt32 || len(v.elems)+len(elem.Bytes) > ValueBytesMax/2 {
		return nil, false
	}
	var from, after []byte
	if subscript == v.End() {
		v.Len++
	} else if from = skipElems(v.elems, subscript-int64(v.Lower)); len(from) == 0 {
		return nil, false
	} else {
		after = skipElems(from, 1)
	}
	dst = AppendArrayElem(append(dst, v.elems[:len(v.elems)-len(from)]...), elem)
	return AppendArrayEnd(append(dst, after...), []ArrayDim{v.ArrayDim}), true
}

// skipElems returns what follows n stored elements: nothing if they are damaged.
func skipElems(b []byte, n int64) []byte {
	at := 0
	for ; n > 0 && at < len(b); n-- {
		switch tag := int(b[at]); {
		case tag >= arrayZero-8 && tag <= arrayZero+8:
			at += 1 + max(tag-arrayZero, arrayZero-tag)
		case tag == arrayFloat:
			at += 9
		case tag == arrayNull:
			at++
		default:
			end := bytes.Index(b[at:], []byte{0, 0}) // a zero within has 0xff after it
			if end < 0 {
				return nil
			}
			at += end + 2
		}
	}
	return b[min(at, len(b)):]
}
