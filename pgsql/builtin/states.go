package builtin

import (
	"cmp"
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
	r.scalar("float8_combine", combining("float8_combine", 1))
	r.scalar("float8_regr_combine", combining("float8_regr_combine", 2))
	r.scalar("float8_avg", func(_ *Env, a []types.Value) (types.Value, error) {
		s, err := stateOf(a[0], 3, "float8_avg: expected 3-element float8 array")
		if err != nil || s[0].Float8() == 0 {
			return types.Value{}, err
		}
		return types.Float8Value(s[1].Float8() / s[0].Float8()), nil
	})
}

// combining joins two states over one or two variables, by the formula of Chan, Golub and LeVeque. A state has the count, then for each
// variable its sum and the sum of its squared deviations, and with two variables the sum of the products of their deviations.
func combining(name string, variables int) Scalar {
	return func(_ *Env, a []types.Value) (types.Value, error) {
		malformed := name + ": expected " + strconv.Itoa(3*variables) + "-element float8 array"
		first, err := stateOf(a[0], 3*variables, malformed)
		second, failure := stateOf(a[1], 3*variables, malformed)
		if err = cmp.Or(err, failure); err != nil {
			return types.Value{}, err
		}
		n, m := first[0].Float8(), second[0].Float8()
		if n == 0 {
			return a[1], nil
		} else if m == 0 {
			return a[0], nil
		}
		both := make([]types.Value, len(first))
		sum := func(at int) float64 { return first[at].Float8() + second[at].Float8() }
		apart := func(at int) float64 { return first[at].Float8()/n - second[at].Float8()/m } // the two means
		products := func(at, x, y int) types.Value {
			return types.Float8Value(sum(at) + float64(float64(float64(n*m)*apart(x))*apart(y))/(n+m))
		}
		both[0] = types.Float8Value(n + m)
		for at := 1; at < 2*variables; at += 2 {
			both[at], both[at+1] = types.Float8Value(sum(at)), products(at+1, at, at)
		}
		if variables == 2 {
			both[5] = products(5, 1, 3)
		}
		joined := types.NewArray(both)
		return joined.Value(), nil
	}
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
