package types

import (
	"strconv"

	"polyreme/pgwire/pgerr"
)

// numericModifier is (precision, scale).
var numericModifier = modifier{
	in: func(mods []int64) (int32, error) {
		if len(mods) > 2 || len(mods) == 0 {
			return 0, pgerr.New(pgerr.InvalidParameterValue, "invalid NUMERIC type modifier")
		}
		if mods[0] < 1 || mods[0] > numericPrecisionMax {
			return 0, pgerr.New(pgerr.InvalidParameterValue, "NUMERIC precision %d must be between 1 and %d", mods[0], numericPrecisionMax)
		}
		scale := int64(0)
		if len(mods) == 2 {
			if scale = mods[1]; scale < -numericPrecisionMax || scale > numericPrecisionMax {
				return 0, pgerr.New(pgerr.InvalidParameterValue, "NUMERIC scale %d must be between %d and %d",
					scale, -numericPrecisionMax, numericPrecisionMax)
			}
		}
		return MakeNumericTypmod(int(mods[0]), int(scale)), nil
	},
	parts: func(typmod int32) []int64 {
		precision, scale, ok := NumericTypmod(typmod)
		if !ok {
			return nil
		}
		return []int64{int64(precision), int64(scale)}
	},
	out: appendNumericMod,
	apply: func(typmod int32, v Value, _ bool) (Value, error) {
		n, err := NumericOf(v).ApplyTypmod(typmod)
		if err != nil {
			return Value{}, err
		}
		return n.Value(), nil
	},
	widens: func(from, to int32) bool {
		precision, scale, _ := NumericTypmod(from)
		newPrecision, newScale, _ := NumericTypmod(to)
		return from >= 0 && newScale == scale && newPrecision >= precision
	},
}

func appendNumericMod(dst []byte, typmod int32) []byte {
	precision, scale, ok := NumericTypmod(typmod)
	if !ok {
		return dst
	}
	dst = append(dst, '(')
	dst = strconv.AppendInt(dst, int64(precision), 10)
	dst = append(dst, ',')
	dst = strconv.AppendInt(dst, int64(scale), 10)
	return append(dst, ')')
}

// NumericTypmod takes the typmod of numeric(precision, scale) apart; ok is
// false where there is none. The scale may be negative.
func NumericTypmod(typmod int32) (precision, scale int, ok bool) {
	if typmod < typmodHeader {
		return 0, 0, false
	}
	m := typmod - typmodHeader
	return int(m >> 16 & 0xffff), int((m&0x7ff)^1024) - 1024, true
}

// MakeNumericTypmod returns the typmod of numeric(precision, scale).
func MakeNumericTypmod(precision, scale int) int32 {
	return (int32(precision)<<16 | int32(scale)&0x7ff) + typmodHeader
}
