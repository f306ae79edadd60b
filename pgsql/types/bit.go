package types

import (
	"encoding/binary"

	"polyreme/pgwire/pgerr"
)

// BitsMax is the most bits that a value of bit or varbit may have.
const BitsMax = 10 << 20 * 8

// A bit string is stored as the TEXT of its digits, 0 and 1, which SQLite orders as
// PostgreSQL does.
func init() {
	implement(BitOID, behaviour{
		input:   withMods(func(typmod int32, text []byte) (Value, error) { return bitsIn(text, typmod, fitBit) }),
		receive: withMods(func(typmod int32, data []byte) (Value, error) { return bitsRecv(data, typmod, fitBit) }),
		send:    bitsSend, spelling: "bit", unmodified: `"bit"`, modifier: lengthModifier("bit", BitsMax, 0, fitBit),
		from: map[OID]conversion{Int4OID: numberToBits, Int8OID: numberToBits},
		to:   map[OID]conversion{Int4OID: bitsToInt4, Int8OID: bitsToInt8},
	})
	implement(VarbitOID, behaviour{
		input:   withMods(func(typmod int32, text []byte) (Value, error) { return bitsIn(text, typmod, fitVarbit) }),
		receive: withMods(func(typmod int32, data []byte) (Value, error) { return bitsRecv(data, typmod, fitVarbit) }),
		send:    bitsSend, spelling: "bit varying", modifier: lengthModifier("varbit", BitsMax, 0, fitVarbit),
	})
	ByOID(VarbitOID).modifier.widens = func(from, to int32) bool { return from >= 0 && to >= from }
}

// bitsIn reads b and binary digits, x and hexadecimal ones, or binary digits alone.
func bitsIn(text []byte, typmod int32, fit func(int32, Value, bool) (Value, error)) (Value, error) {
	digits := text
	if len(digits) > 0 && digits[0]|0x20 == 'x' {
		v, err := hexBits(digits[1:])
		if err != nil {
			return Value{}, err
		}
		return fit(typmod, v, false)
	}
	if len(digits) > 0 && digits[0]|0x20 == 'b' {
		digits = digits[1:]
	}
	if len(digits) > BitsMax {
		return Value{}, TooManyBits()
	}
	for i, c := range digits {
		if c != '0' && c != '1' {
			n, _ := prefixChars(digits[i:], 1)
			return Value{}, pgerr.New(pgerr.InvalidTextRepresentation, "\"%s\" is not a valid binary digit", digits[i:i+n])
		}
	}
	return fit(typmod, TextBytes(digits), false)
}

func hexBits(digits []byte) (Value, error) {
	if len(digits) > BitsMax/4 {
		return Value{}, TooManyBits()
	}
	bits := make([]byte, 0, 4*len(digits))
	for i, c := range digits {
		d, ok := hexValue(c)
		if !ok {
			n, _ := prefixChars(digits[i:], 1)
			return Value{}, pgerr.New(pgerr.InvalidTextRepresentation, "\"%s\" is not a valid hexadecimal digit", digits[i:i+n])
		}
		bits = AppendBits(bits, uint64(d), 4)
	}
	return TextBytes(bits), nil
}

// TooManyBits is the error of a bit string longer than BitsMax.
func TooManyBits() error {
	return pgerr.New(pgerr.ProgramLimitExceeded, "bit string length exceeds the maximum allowed (%d)", BitsMax)
}

// AppendBits appends the lowest count bits of n; those beyond 64 repeat its sign.
func AppendBits(dst []byte, n uint64, count int) []byte {
	for i := count - 1; i >= 0; i-- {
		dst = append(dst, '0'+byte(uint64(int64(n)>>min(i, 63))&1))
	}
	return dst
}

// fitBit makes v exactly typmod bits long, by zeros at its end, where that is allowed.
func fitBit(typmod int32, v Value, explicit bool) (Value, error) {
	n := int(typmod)
	switch {
	case n <= 0 || len(v.Bytes) == n:
		return v, nil
	case !explicit:
		return Value{}, pgerr.New(pgerr.StringDataLengthMismatch, "bit string length %d does not match type bit(%d)", len(v.Bytes), n)
	case len(v.Bytes) > n:
		return TextBytes(v.Bytes[:n]), nil
	case n > ValueBytesMax:
		return Value{}, ValueTooLarge()
	}
	bits := append(make([]byte, 0, n), v.Bytes...)
	for len(bits) < n {
		bits = append(bits, '0')
	}
	return TextBytes(bits), nil
}

func fitVarbit(typmod int32, v Value, explicit bool) (Value, error) {
	n := int(typmod)
	switch {
	case n <= 0 || len(v.Bytes) <= n:
		return v, nil
	case !explicit:
		return Value{}, pgerr.New(pgerr.StringDataRightTruncation, "bit string too long for type bit varying(%d)", n)
	}
	return TextBytes(v.Bytes[:n]), nil
}

// bitsSend writes the number of bits, then eight to a byte.
func bitsSend(dst []byte, v Value, _ *Env) []byte {
	dst = binary.BigEndian.AppendUint32(dst, uint32(len(v.Bytes)))
	from := len(dst)
	for i, c := range v.Bytes {
		if i%8 == 0 {
			dst = append(dst, 0)
		}
		dst[from+i/8] |= c & 1 << (7 - i%8)
	}
	return dst
}

func bitsRecv(data []byte, typmod int32, fit func(int32, Value, bool) (Value, error)) (Value, error) {
	if len(data) < 4 {
		return Value{}, insufficientData()
	}
	n := int32(binary.BigEndian.Uint32(data))
	data = data[4:]
	if n < 0 || n > BitsMax {
		return Value{}, pgerr.New(pgerr.InvalidBinaryRepresentation, "invalid length in external bit string")
	}
	if err := checkLength(data, (int(n)+7)/8); err != nil {
		return Value{}, err
	}
	bits := make([]byte, n)
	for i := range bits {
		bits[i] = '0' + data[i/8]>>(7-i%8)&1
	}
	return fit(typmod, TextBytes(bits), false)
}

// numberToBits takes the lowest bits of a number; bit without a length is bit(1).
func numberToBits(v Value, typmod int32) (Value, error) {
	n := max(int(typmod), 1)
	if n > ValueBytesMax {
		return Value{}, ValueTooLarge()
	}
	return TextBytes(AppendBits(make([]byte, 0, n), uint64(v.Int64()), n)), nil
}

func bitsToInt4(v Value, _ int32) (Value, error) {
	n, ok := bitsNumber(v, 32)
	if !ok {
		return Value{}, outOfRange("integer")
	}
	return IntValue(int64(int32(n))), nil
}

func bitsToInt8(v Value, _ int32) (Value, error) {
	n, ok := bitsNumber(v, 64)
	if !ok {
		return Value{}, outOfRange("bigint")
	}
	return IntValue(int64(n)), nil
}

func bitsNumber(v Value, most int) (n uint64, ok bool) {
	for _, c := range v.Bytes {
		n = n<<1 | uint64(c&1)
	}
	return n, len(v.Bytes) <= most
}
