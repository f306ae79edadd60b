package types

import (
	"strconv"

	"polyreme/pgwire/pgerr"
)

// typmodHeader is VARHDRSZ, which PostgreSQL adds to the length in a typmod.
const typmodHeader = 4

// modifier is what the typmod of a type does.
type modifier struct {
	// in makes the typmod of what stands in parentheses behind the type's name.
	in func(mods []int64) (int32, error)
	// parts is the inverse of in.
	parts func(typmod int32) []int64
	// out appends what format_type adds to the name.
	out func(dst []byte, typmod int32) []byte
	// apply is the length coercion: a cast of the type to itself.
	apply func(typmod int32, v Value, explicit bool) (Value, error)
	// widens tells whether every value under one typmod is the same under another.
	// nil: never. from may be -1.
	widens func(from, to int32) bool
}

// MakeTypmod returns the typmod of type oid with the given modifiers, as the type's
// typmodin function does.
func MakeTypmod(oid OID, mods []int64) (int32, error) {
	if t := ByOID(oid); t != nil && t.modifier != nil {
		return t.modifier.in(mods)
	}
	return 0, pgerr.New(pgerr.SyntaxError, "type modifier is not allowed for type \"%s\"", FormatType(oid, -1))
}

// TypmodParts takes a typmod apart into the modifiers that MakeTypmod makes it of.
func TypmodParts(oid OID, typmod int32) []int64 {
	if t := ByOID(oid); typmod >= 0 && t != nil && t.modifier != nil {
		return t.modifier.parts(typmod)
	}
	return nil
}

// Widens tells whether every value of type oid under one modifier is the same under
// another.
func Widens(oid OID, from, to int32) bool {
	if to < 0 || from == to {
		return true
	}
	t := ByOID(oid)
	return t != nil && t.modifier != nil && t.modifier.widens != nil && t.modifier.widens(from, to)
}

// ApplyTypmod forces v, of type oid, into typmod: length, precision and scale,
// fields.
func ApplyTypmod(oid OID, typmod int32, v Value, explicit bool) (Value, error) {
	t := ByOID(oid)
	switch {
	case typmod < 0 || v.IsNull() || t == nil || t.modifier == nil:
		return v, nil
	case t.IsArray():
		return mapArray(v, func(e Value) (Value, error) { return t.modifier.apply(typmod, e, explicit) })
	}
	return t.modifier.apply(typmod, v, explicit)
}

func invalidModifier() error { return pgerr.New(pgerr.InvalidParameterValue, "invalid type modifier") }

func appendLengthMod(dst []byte, n int32) []byte {
	dst = append(dst, '(')
	dst = strconv.AppendInt(dst, int64(n), 10)
	return append(dst, ')')
}

// lengthModifier is (n): at most, or exactly, n characters or bits. The typmod is n and
// header.
func lengthModifier(name string, most int64, header int32, apply func(typmod int32, v Value, explicit bool) (Value, error)) *modifier {
	return &modifier{
		in: func(mods []int64) (int32, error) {
			switch {
			case len(mods) != 1:
				return 0, invalidModifier()
			case mods[0] < 1:
				return 0, pgerr.New(pgerr.InvalidParameterValue, "length for type %s must be at least 1", name)
			case mods[0] > most:
				return 0, pgerr.New(pgerr.InvalidParameterValue, "length for type %s cannot exceed %d", name, most)
			}
			return int32(mods[0]) + header, nil
		},
		parts: func(typmod int32) []int64 { return []int64{int64(typmod - header)} },
		out: func(dst []byte, typmod int32) []byte {
			if typmod < header {
				return dst
			}
			return appendLengthMod(dst, typmod-header)
		},
		apply: apply,
	}
}

// precisionModifier is (p): the digits of the seconds' fraction, before the rest of the
// type's name.
func precisionModifier(rest string, round func(typmod int32, v Value) Value) *modifier {
	const precisionMax = 6
	return &modifier{
		in: func(mods []int64) (int32, error) {
			if len(mods) != 1 {
				return 0, invalidModifier()
			}
			return int32(min(mods[0], precisionMax)), nil
		},
		parts: func(typmod int32) []int64 { return []int64{int64(typmod)} },
		out: func(dst []byte, typmod int32) []byte {
			if typmod >= 0 {
				dst = appendLengthMod(dst, typmod)
			}
			return append(dst, rest...)
		},
		apply:  func(typmod int32, v Value, _ bool) (Value, error) { return round(typmod, v), nil },
		widens: func(from, to int32) bool { return to == precisionMax || from >= 0 && to >= from },
	}
}
