package kernel

import (
	"encoding/binary"
	"math"
)

// Format is how the elements of a vector are stored. Its value is the number of bytes of one.
//
// An element is an IEEE 754 number in big-endian order. A negative one has all its bits flipped, and any other only its sign.
// So the bytes of vectors without -0 compare as their elements do, and an index needs no collation for them.
type Format uint8

// The formats.
const (
	Single Format = 4
	Half   Format = 2
)

const (
	singleSign = 1 << 31
	halfSign   = 1 << 15
	halfInf    = 0x7c00
)

// At returns an element of a stored vector.
func (f Format) At(v []byte, i int) float32 {
	if f == Half {
		key := binary.BigEndian.Uint16(v[2*i:])
		return FromHalf(key ^ (uint16(int16(^key)>>15) | halfSign))
	}
	key := binary.BigEndian.Uint32(v[4*i:])
	return math.Float32frombits(key ^ (uint32(int32(^key)>>31) | singleSign))
}

// Round returns the nearest number of the format, which may be infinite.
func (f Format) Round(x float32) float32 {
	if f == Half {
		return FromHalf(ToHalf(x))
	}
	return x
}

// Append appends an element that Round leaves as it is.
func (f Format) Append(v []byte, x float32) []byte {
	if f == Half {
		bits := ToHalf(x)
		return binary.BigEndian.AppendUint16(v, bits^(uint16(int16(bits)>>15)|halfSign))
	}
	bits := math.Float32bits(x)
	return binary.BigEndian.AppendUint32(v, bits^(uint32(int32(bits)>>31)|singleSign))
}

// FromHalf returns the number that has some bits in half precision.
func FromHalf(bits uint16) float32 {
	sign, rest := uint32(bits&halfSign)<<16, uint32(bits&^halfSign)
	switch {
	case rest >= halfInf:
		rest = 0x7f800000 | rest<<13
	case rest < 1<<10: // subnormal
		rest = math.Float32bits(float32(rest) * 0x1p-24)
	default:
		rest = rest<<13 + (127-15)<<23
	}
	return math.Float32frombits(sign | rest)
}

// ToHalf returns the bits of the nearest number in half precision, or of the even one of two.
func ToHalf(x float32) uint16 {
	sign, rest := uint16(math.Float32bits(x)>>16)&halfSign, math.Float32bits(x)&^singleSign
	switch size := math.Float32frombits(rest); {
	case size != size:
		return halfInf | 1<<9
	case size >= 65520:
		return sign | halfInf
	case size < 0x1p-14: // subnormal
		return sign | uint16(math.RoundToEven(float64(size)*0x1p24))
	}
	return sign | uint16((rest-(127-15)<<23+1<<12-1+rest>>13&1)>>13)
}
