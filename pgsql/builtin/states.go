package builtin

import (
	"math"
	"strconv"

	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// registerStates implements the functions that PostgreSQL's sums and averages are made of, and that aggregates of
// schemas may use, too.
func registerStates(r *registry) {
	r.scalar("int8inc_any", func(_ *Env, a []types.Value) (types.Value, error) { return int8Type.value(addInt64(a[0].Int64(), 1)) })
	for _, width := range []string{"int2", "int4"} {
		r.native("coalesce($1 + $2, $1, $2)", width+"_sum")
		r.scalar(width+"_avg_accum", countAndSum(1))
		r.scalar(width+"_avg_accum_inv", countAndSum(-1))
	}
	r.scalar("int8_avg", func(_ *Env, a []types.Value) (types.Value, error) {
		s, err := stateOf(a[0], 2, "expected 2-element int8 array")
		if err != nil || s[0].Int64() == 0 {
			return types.Value{}, err
		}
		return FunctionByOID(numericDivOID).Try(types.DefaultEnv(), []types.Value{decimal(s[1]), decimal(s[0])}), nil
	})
	r.scalar("float8_accum", func(_ *Env, a []types.Value) (types.Value, error) {
		s, err := stateOf(a[0], 3, "float8_accum: expected 3-element float8 array")
		if err != nil {
			return types.Value{}, err
		}
		x, n, sum, squares := a[1].Float8(), s[0].Float8()+1, s[1].Float8()+a[1].Float8(), s[2].Float8()
		if off := float64(x*n) - sum; n > 1 {
			squares += float64(off*off) / float64(n*(n-1))
		}
		if math.IsInf(sum, 0) || math.IsNaN(sum) {
			squares = math.NaN()
		}
		next := types.NewArray([]types.Value{types.Float8Value(n), types.Float8Value(sum), types.Float8Value(squares)})
		return next.Value(), nil
	})
	r.scalar("float8_avg", func(_ *Env, a []types.Value) (types.Value, error) {
		s, err := stateOf(a[0], 3, "float8_avg: expected 3-element float8 array")
		if err != nil || s[0].Float8() == 0 {
			return types.Value{}, err
		}
		return types.Float8Value(s[1].Float8() / s[0].Float8()), nil
	})
}

const numericDivOID = 1727

func decimal(integer types.Value) types.Value {
	return types.TextValue(strconv.FormatInt(integer.Int64(), 10))
}

// countAndSum adds an integer to a state of these two, or with the sign -1 takes it away.
func countAndSum(sign int64) Scalar {
	return func(_ *Env, a []types.Value) (types.Value, error) {
		s, err := stateOf(a[0], 2, "expected 2-element int8 array")
		if err != nil {
			return types.Value{}, err
		}
		next := types.NewArray([]types.Value{types.IntValue(s[0].Int64() + sign), types.IntValue(s[1].Int64() + sign*a[1].Int64())})
		return next.Value(), nil
	}
}

// stateOf returns the elements of an array that must have n, none of them NULL.
func stateOf(v types.Value, n int, otherwise string) ([]types.Value, error) {
	array, err := types.DecodeArray(v.Bytes)
	if err == nil && (len(array.Elems) != n || anyNull(array.Elems)) {
		err = pgerr.New(pgerr.InvalidParameterValue, "%s", otherwise)
	}
	return array.Elems, err
}
