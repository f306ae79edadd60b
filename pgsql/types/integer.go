package types

import (
	"encoding/binary"
	"math"
	"strconv"

	"polyreme/pgwire/pgerr"
)

func init() {
	implement(Int2OID, behaviour{
		input: int2In, receive: int2Recv, output: intOut, send: int2Send, class: "INTEGER", hashed: hashedInt4,
		spelling: "smallint",
	})
	implement(Int4OID, behaviour{
		input: int4In, receive: int4Recv, output: intOut, send: int4Send, class: "INTEGER", hashed: hashedInt4,
		spelling: "integer",
	})
	implement(Int8OID, behaviour{
		input: int8In, receive: int8Recv, output: intOut, send: int8Send, class: "INTEGER", hashed: hashedInt8,
		spelling: "bigint",
	})
	for oid, name := range map[OID]string{OidOID: "oid", XidOID: "xid", CidOID: "cid"} {
		input := func(text []byte) (Value, error) { return uint32In(text, name) }
		implement(oid, behaviour{
			input: withoutMods(input), receive: withoutMods(uint32Recv), output: intOut, send: int4Send, class: "INTEGER", hashed: hashedInt4,
		})
	}
	decimal := &Env{OldInput: func() bool { return true }}
	xid8In := func(text []byte) (Value, error) { return intIn(text, "xid8", math.MinInt64, math.MaxInt64, decimal) }
	implement(Xid8OID, behaviour{
		input: withoutMods(xid8In), receive: int8Recv, output: intOut, send: int8Send, class: "INTEGER", hashed: hashedInt8,
		to: map[OID]conversion{XidOID: func(v Value, _ int32) (Value, error) { return IntValue(int64(uint32(v.Int64()))), nil }},
	})
}

func int2In(_ int32, text []byte, env *Env) (Value, error) {
	return intIn(text, "smallint", math.MinInt16, math.MaxInt16, env)
}

func int4In(_ int32, text []byte, env *Env) (Value, error) {
	return intIn(text, "integer", math.MinInt32, math.MaxInt32, env)
}

func int8In(_ int32, text []byte, env *Env) (Value, error) {
	return intIn(text, "bigint", math.MinInt64, math.MaxInt64, env)
}

func intIn(text []byte, typeName string, low, high int64, env *Env) (Value, error) {
	n, overflow, ok := parseInt(trimSpace(text))
	if !ok && !env.oldInput() {
		n, overflow, ok = parseInt(PlainDigits(trimSpace(text)))
	}
	if !ok {
		return Value{}, invalidSyntax(typeName, text)
	}
	if overflow || n < low || n > high {
		return Value{}, valueOutOfRange(typeName, text)
	}
	return IntValue(n), nil
}

func valueOutOfRange(typeName string, text []byte) error {
	return pgerr.New(pgerr.NumericValueOutOfRange, "value \"%s\" is out of range for type %s", text, typeName)
}

// parseInt reads an optional sign and decimal digits, and nothing else.
func parseInt(s []byte) (n int64, overflow, ok bool) {
	negative := false
	if len(s) > 0 && (s[0] == '-' || s[0] == '+') {
		negative = s[0] == '-'
		s = s[1:]
	}
	if len(s) == 0 {
		return 0, false, false
	}
	for _, c := range s {
		d := int64(c - '0')
		if c < '0' || c > '9' {
			return 0, false, false
		}
		// Accumulates downwards: the negative range is the larger one.
		if n < (math.MinInt64+d)/10 {
			overflow = true
			continue
		}
		n = n*10 - d
	}
	if !negative {
		if n == math.MinInt64 {
			overflow = true
		}
		n = -n
	}
	return n, overflow, true
}

func uint32In(text []byte, typeName string) (Value, error) {
	n, overflow, ok := parseInt(trimSpace(text))
	if !ok {
		return Value{}, invalidSyntax(typeName, text)
	}
	if overflow || n < math.MinInt32 || n > math.MaxUint32 {
		return Value{}, valueOutOfRange(typeName, text)
	}
	return IntValue(int64(uint32(n))), nil
}

func intOut(dst []byte, v Value, _ *Env) []byte { return strconv.AppendInt(dst, v.Int64(), 10) }

func int2Send(dst []byte, v Value, _ *Env) []byte {
	return binary.BigEndian.AppendUint16(dst, uint16(v.Int64()))
}

func int4Send(dst []byte, v Value, _ *Env) []byte {
	return binary.BigEndian.AppendUint32(dst, uint32(v.Int64()))
}

func int8Send(dst []byte, v Value, _ *Env) []byte {
	return binary.BigEndian.AppendUint64(dst, uint64(v.Int64()))
}

func int2Recv(_ int32, data []byte, _ *Env) (Value, error) {
	if err := checkLength(data, 2); err != nil {
		return Value{}, err
	}
	return IntValue(int64(int16(binary.BigEndian.Uint16(data)))), nil
}

func int4Recv(_ int32, data []byte, _ *Env) (Value, error) {
	if err := checkLength(data, 4); err != nil {
		return Value{}, err
	}
	return IntValue(int64(int32(binary.BigEndian.Uint32(data)))), nil
}

func uint32Recv(data []byte) (Value, error) {
	if err := checkLength(data, 4); err != nil {
		return Value{}, err
	}
	return IntValue(int64(binary.BigEndian.Uint32(data))), nil
}

func int8Recv(_ int32, data []byte, _ *Env) (Value, error) {
	if err := checkLength(data, 8); err != nil {
		return Value{}, err
	}
	return IntValue(int64(binary.BigEndian.Uint64(data))), nil
}
