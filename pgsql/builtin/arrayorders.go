package builtin

import (
	"math/bits"
	"slices"

	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// registerArrayOrders implements the functions that put the items of an array's first dimension into another order.
func registerArrayOrders(r *registry) {
	r.scalar("array_reverse", func(e *Env, a []types.Value) (types.Value, error) {
		return e.rearrange(a[0], func(items [][]types.Value) ([][]types.Value, error) {
			slices.Reverse(items)
			return items, nil
		})
	})
	r.scalar("array_shuffle", func(e *Env, a []types.Value) (types.Value, error) {
		return e.rearrange(a[0], func(items [][]types.Value) ([][]types.Value, error) { return e.sample(items, len(items)), nil })
	})
	r.scalar("array_sample", arraySample)
	r.typed("array_sort", "'',@1,$1,0,0", arraySort) // Function.Under puts a collation into the empty text
	r.typed("array_sort_order", "'',@1,$1,$2,-1", arraySort)
	r.typed("array_sort_order_nulls_first", "'',@1,$1,$2,$3", arraySort)
}

// rearranged returns an array with the items that arrange makes of those of a stored one. Each item has the elements under one
// subscript of the first dimension.
func (e *Env) rearranged(v types.Value, arrange func([][]types.Value) ([][]types.Value, error)) (array types.Array, err error) {
	if err := e.meter.Charge(valueOverhead * len(v.Bytes)); err != nil {
		return array, err
	}
	if array, err = types.DecodeArray(v.Bytes); err != nil {
		return array, err
	}
	var items [][]types.Value
	if len(array.Elems) > 0 {
		items = slices.Collect(slices.Chunk(array.Elems, len(array.Elems)/int(array.Dims[0].Len)))
	}
	if items, err = arrange(items); err != nil || len(items) == 0 {
		return types.Array{}, err
	}
	array.Dims[0].Len, array.Elems = int32(len(items)), slices.Concat(items...)
	return array, nil
}

// rearrange is rearranged in storage form.
func (e *Env) rearrange(v types.Value, arrange func([][]types.Value) ([][]types.Value, error)) (types.Value, error) {
	array, err := e.rearranged(v, arrange)
	if err != nil {
		return types.Value{}, err
	}
	return e.array(&array)
}

// sample returns n of some items in random order (Fisher and Yates).
func (e *Env) sample(items [][]types.Value, n int) [][]types.Value {
	for i := range n {
		j := i + int(e.randomUpTo(uint64(len(items)-1-i)))
		items[i], items[j] = items[j], items[i]
	}
	return items[:n]
}

func arraySample(e *Env, a []types.Value) (types.Value, error) {
	array, err := e.rearranged(a[0], func(items [][]types.Value) ([][]types.Value, error) {
		if n := a[1].Int64(); n >= 0 && n <= int64(len(items)) {
			return e.sample(items, int(n)), nil
		}
		return nil, pgerr.New(pgerr.InvalidParameterValue, "sample size must be between 0 and %d", len(items))
	})
	if err != nil {
		return types.Value{}, err
	} else if array.Dims != nil {
		array.Dims[0].Lower = 1
	}
	return e.array(&array)
}

// arraySort takes an order, the type of the array, the array, whether it is to descend, and whether NULLs come first. For -1 that
// follows from the direction.
func arraySort(e *Env, a []types.Value) (_ types.Value, err error) {
	var order types.Order
	if len(a[0].Bytes) > 0 {
		if order, err = e.order(a[0].Bytes); err != nil {
			return types.Value{}, err
		}
	}
	elem, sign, nulls := types.ElemOf(types.OID(a[1].Int64())), 1, 1
	if a[3].Bool() {
		sign = -1
	}
	if a[4].Int64() > 0 || a[4].Int64() < 0 && sign < 0 {
		nulls = -1
	}
	compare := func(x, y types.Value) int { // NULL is the greatest
		if x.IsNull() || y.IsNull() {
			return int(types.BoolValue(x.IsNull()).Int64() - types.BoolValue(y.IsNull()).Int64())
		}
		return order.Compare(elem, x, y)
	}
	return e.rearrange(a[2], func(items [][]types.Value) ([][]types.Value, error) {
		if len(items) > 1 && (types.Unordered(elem) || elem == types.XidOID || elem == types.CidOID) {
			code := pgerr.UndefinedFunction
			if len(items[0]) == 1 {
				code = pgerr.FeatureNotSupported
			}
			return nil, pgerr.New(code, "could not identify a comparison function for type %s", e.typeName(elem, -1))
		}
		if err := e.meter.Charge(valueOverhead * len(a[2].Bytes) * bits.Len(uint(len(items)))); err != nil {
			return nil, err
		}
		slices.SortStableFunc(items, func(x, y []types.Value) int {
			if len(x) == 1 && (x[0].IsNull() || y[0].IsNull()) {
				return nulls * compare(x[0], y[0])
			}
			return sign * slices.CompareFunc(x, y, compare)
		})
		return items, nil
	})
}
