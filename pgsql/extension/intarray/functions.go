package intarray

import (
	"slices"
	"strings"

	"polyreme/pgsql/builtin"

	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// register implements the extension intarray: arrays of integers as lists and as sets. Its
// type query_int is not there.
func register(r builtin.Registry) {
	r.Scalar("intset(int4)", func(_ *builtin.Env, a []types.Value) (types.Value, error) {
		return integers([]int64{a[0].Int64()}), nil
	})
	r.Scalar("icount(_int4)", func(_ *builtin.Env, a []types.Value) (types.Value, error) {
		array, err := types.DecodeArray(a[0].Bytes)
		return types.IntValue(int64(len(array.Elems))), err
	})
	up := func(x []int64, _ []types.Value) []int64 { slices.Sort(x); return x }
	down := func(x []int64, _ []types.Value) []int64 { slices.Sort(x); slices.Reverse(x); return x }
	for name, f := range map[string]func(x []int64, a []types.Value) []int64{
		"sort(_int4)": up, "sort_asc(_int4)": up, "sort_desc(_int4)": down,
		"uniq(_int4)":                    func(x []int64, _ []types.Value) []int64 { return slices.Compact(x) },
		"intarray_push_elem(_int4,int4)": func(x []int64, a []types.Value) []int64 { return append(x, a[1].Int64()) },
		"intarray_del_elem(_int4,int4)": func(x []int64, a []types.Value) []int64 {
			return slices.DeleteFunc(x, func(n int64) bool { return n == a[1].Int64() })
		},
		"intset_union_elem(_int4,int4)": func(x []int64, a []types.Value) []int64 { return set(append(x, a[1].Int64())) },
		"subarray(_int4,int4)":          func(x []int64, a []types.Value) []int64 { return subarray(x, a[1].Int64(), 0) },
		"subarray(_int4,int4,int4)":     func(x []int64, a []types.Value) []int64 { return subarray(x, a[1].Int64(), a[2].Int64()) },
	} {
		r.Scalar(name, func(e *builtin.Env, a []types.Value) (types.Value, error) {
			x, err := integersOf(e, a[0])
			if err != nil {
				return types.Value{}, err
			}
			return integers(f(x, a)), nil
		})
	}
	r.Scalar("sort(_int4,text)", func(e *builtin.Env, a []types.Value) (types.Value, error) {
		x, err := integersOf(e, a[0])
		switch way := strings.ToLower(string(a[1].Bytes)); {
		case err != nil:
			return types.Value{}, err
		case len(x) < 2, way == "asc":
			return integers(up(x, nil)), nil
		case way == "desc":
			return integers(down(x, nil)), nil
		}
		return types.Value{}, pgerr.New(pgerr.InvalidParameterValue, "second parameter must be \"ASC\" or \"DESC\"")
	})
	r.Scalar("idx(_int4,int4)", func(e *builtin.Env, a []types.Value) (types.Value, error) {
		x, err := integersOf(e, a[0])
		return types.IntValue(int64(slices.Index(x, a[1].Int64()) + 1)), err
	})
	registerIntegerSets(r)
}

func registerIntegerSets(r builtin.Registry) {
	both := func(f func(x, y []int64) types.Value) builtin.Scalar {
		return func(e *builtin.Env, a []types.Value) (types.Value, error) {
			x, err := integersOf(e, a[0])
			if err != nil {
				return types.Value{}, err
			}
			y, err := integersOf(e, a[1])
			if err != nil {
				return types.Value{}, err
			}
			return f(x, y), nil
		}
	}
	without := func(x, y []int64, common bool) []int64 {
		x, y = set(x), set(y)
		return slices.DeleteFunc(x, func(n int64) bool { _, found := slices.BinarySearch(y, n); return found != common })
	}
	contains := func(x, y []int64) bool { return len(without(y, x, false)) == 0 }
	for name, f := range map[string]func(x, y []int64) types.Value{
		"intarray_push_array": func(x, y []int64) types.Value { return integers(append(x, y...)) },
		"intset_subtract":     func(x, y []int64) types.Value { return integers(without(x, y, false)) },
		"_int_union":          func(x, y []int64) types.Value { return integers(set(append(x, y...))) },
		"_int_inter":          func(x, y []int64) types.Value { return integers(without(x, y, true)) },
		"_int_contains":       func(x, y []int64) types.Value { return types.BoolValue(contains(x, y)) },
		"_int_contained":      func(x, y []int64) types.Value { return types.BoolValue(contains(y, x)) },
		"_int_overlap":        func(x, y []int64) types.Value { return types.BoolValue(len(without(x, y, true)) > 0) },
		"_int_same":           func(x, y []int64) types.Value { return types.BoolValue(slices.Equal(set(x), set(y))) },
		"_int_different":      func(x, y []int64) types.Value { return types.BoolValue(!slices.Equal(set(x), set(y))) },
	} {
		r.Scalar(name+"(_int4,_int4)", both(f))
	}
}

// integersOf returns the elements of an array, of which none may be NULL.
func integersOf(e *builtin.Env, v types.Value) ([]int64, error) {
	if err := e.Meter().Charge(10 * len(v.Bytes)); err != nil {
		return nil, err
	}
	var x []int64
	for r := types.ReadArray(v.Bytes); r.Next(); {
		if r.Elem.IsNull() {
			return nil, pgerr.New(pgerr.NullValueNotAllowed, "array must not contain nulls")
		}
		x = append(x, r.Elem.Int64())
	}
	return x, nil
}

func integers(x []int64) types.Value {
	elements := make([]types.Value, len(x))
	for i, n := range x {
		elements[i] = types.IntValue(n)
	}
	return types.ArrayValue(elements)
}

// set returns the numbers in order, each once.
func set(x []int64) []int64 {
	slices.Sort(x)
	return slices.Compact(x)
}

// subarray counts from 1, or from the end where start is negative. A length of 0 is all, and a
// negative one leaves so many out.
func subarray(x []int64, start, length int64) []int64 {
	n := int64(len(x))
	if start > 0 {
		start--
	} else if start < 0 {
		start += n
	}
	end := n
	if length < 0 {
		end = n + length
	} else if length > 0 {
		end = min(start+length, n)
	}
	if start = max(start, 0); start >= end {
		return nil
	}
	return x[start:end]
}
