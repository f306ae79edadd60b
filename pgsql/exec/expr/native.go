package expr

import (
	"bytes"
	"slices"
	"strconv"

	"polyreme/pgsql/types"
)

// typeOf is the only native that is not strict.
const typeOf = "typeof"

// natives are SQLite's operators, casts and functions as far as templates use them. buffer is empty memory for a result.
var natives = map[string]func(args []types.Value, buffer []byte) types.Value{
	"&":      onIntegers(func(a, b int64) int64 { return a & b }),
	"|":      onIntegers(func(a, b int64) int64 { return a | b }),
	">>":     onIntegers(func(a, b int64) int64 { return a >> uint64(b) }),
	"+":      onIntegers(func(a, b int64) int64 { return a + b }),
	"-":      onIntegers(func(a, b int64) int64 { return a - b }),
	"*":      onIntegers(func(a, b int64) int64 { return a * b }),
	"/":      divide,
	"substr": substr,
	"min":    func(a []types.Value, _ []byte) types.Value { return slices.MinFunc(a, types.CompareNative) },
	"max":    func(a []types.Value, _ []byte) types.Value { return slices.MaxFunc(a, types.CompareNative) },
	"~":      func(a []types.Value, _ []byte) types.Value { return types.IntValue(^a[0].Int64()) },
	"REAL":   func(a []types.Value, _ []byte) types.Value { return types.FloatValue(a[0].Float8()) },
	"TEXT": func(a []types.Value, buffer []byte) types.Value {
		if a[0].Kind == types.Int {
			return types.TextBytes(strconv.AppendInt(buffer, a[0].Int64(), 10))
		}
		return types.TextBytes(a[0].Bytes)
	},
	"length": func(a []types.Value, _ []byte) types.Value { return types.IntValue(int64(len(a[0].Bytes))) }, // of bits
	typeOf: func(a []types.Value, _ []byte) types.Value {
		return types.TextValue([...]string{"null", "integer", "real", "text", "blob"}[a[0].Kind])
	},
}

func (c *Compiler) native(x *Expr) Eval {
	arguments, compute, strict, at := c.arguments(x), natives[x.Name], x.Name != typeOf, c.newResult()
	const digitsMax = 20
	return func(f *Frame) *types.Value {
		args, own := arguments(f), &f.results[at]
		if strict && slices.ContainsFunc(args, types.Value.IsNull) {
			return null
		}
		if own.memory == nil {
			own.memory = make([]byte, 0, digitsMax)
		}
		v := compute(args, own.memory)
		own.value.Set(v.Kind, v.Int64(), slices.Clip(v.Bytes))
		return &own.value
	}
}

// arity is the number of arguments of the natives that are written as functions.
var arity = map[string][]int{"length": {1}, typeOf: {1}, "min": {2}, "max": {2}, "substr": {2, 3}}

// onIntegers makes a native of an operator that templates apply to integers only.
func onIntegers(op func(a, b int64) int64) func([]types.Value, []byte) types.Value {
	return func(a []types.Value, _ []byte) types.Value { return types.IntValue(op(a[0].Int64(), a[1].Int64())) }
}

func divide(a []types.Value, _ []byte) types.Value {
	if a[1].Int64() == 0 {
		return types.Value{}
	}
	return types.IntValue(a[0].Int64() / a[1].Int64())
}

// substr counts the characters of a text from 1, or from its end if the start is negative. No template gives it a negative length.
func substr(a []types.Value, _ []byte) types.Value {
	chars := bytes.Runes(a[0].Bytes)
	from, length := a[1].Int64()-1, int64(len(chars))
	if from < -1 {
		from += length + 1
	}
	to := length
	if len(a) == 3 {
		to = from + a[2].Int64()
	}
	return types.TextValue(string(chars[min(max(from, 0), length):min(max(to, 0), length)]))
}
