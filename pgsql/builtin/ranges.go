package builtin

import (
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// registerRanges implements the functions and operators of ranges and multiranges. A range is
// taken for a multirange of one range or none.
func registerRanges(r *registry) {
	r.typed("range_constructor2", "$1,$2,@0", func(_ *Env, a []types.Value) (types.Value, error) {
		return newRange(a[2], a[0], a[1], "[)")
	})
	r.typed("range_constructor3", "$1,$2,@0,$3", func(_ *Env, a []types.Value) (types.Value, error) {
		if a[3].IsNull() {
			return types.Value{}, rangeError("range constructor flags argument must not be null")
		}
		return newRange(a[2], a[0], a[1], string(a[3].Bytes))
	})
	for _, of := range []string{"range", "multirange"} {
		r.typed(of+"_lower", "$1,@0", func(_ *Env, a []types.Value) (types.Value, error) {
			l := types.ParseRanges(a[0].Bytes)
			if len(l) == 0 || l[0].Lower.Value == nil {
				return types.Value{}, nil
			}
			return types.BoundValue(types.OID(a[1].Int64()), l[0].Lower.Value), nil
		})
		r.typed(of+"_upper", "$1,@0", func(_ *Env, a []types.Value) (types.Value, error) {
			l := types.ParseRanges(a[0].Bytes)
			if len(l) == 0 || l[len(l)-1].Upper.Value == nil {
				return types.Value{}, nil
			}
			return types.BoundValue(types.OID(a[1].Int64()), l[len(l)-1].Upper.Value), nil
		})
		for name, is := range map[string]func(lower, upper types.Bound) bool{
			"_lower_inc": func(b, _ types.Bound) bool { return b.Inclusive },
			"_upper_inc": func(_, b types.Bound) bool { return b.Inclusive },
			"_lower_inf": func(b, _ types.Bound) bool { return b.Value == nil },
			"_upper_inf": func(_, b types.Bound) bool { return b.Value == nil },
		} {
			r.scalar(of+name, func(_ *Env, a []types.Value) (types.Value, error) {
				l := types.ParseRanges(a[0].Bytes)
				return types.BoolValue(len(l) > 0 && is(l[0].Lower, l[len(l)-1].Upper)), nil
			})
		}
		r.scalar(of+"_empty", func(_ *Env, a []types.Value) (types.Value, error) {
			return types.BoolValue(len(types.ParseRanges(a[0].Bytes)) == 0), nil
		})
		for name, operator := range map[string]string{"eq": "=", "ne": "<>", "lt": "<", "le": "<=", "gt": ">", "ge": ">="} {
			r.native("($1 COLLATE "+types.RangeCollation+" "+operator+" $2)", of+"_"+name)
		}
		r.scalar(of+"_cmp", func(_ *Env, a []types.Value) (types.Value, error) {
			return types.IntValue(int64(sign(types.CompareRanges(a[0].Bytes, a[1].Bytes)))), nil
		})
	}
	registerRangeTests(r)
	registerRangeSets(r)
	registerMultiranges(r)
}

func sign(n int) int { return min(max(n, -1), 1) }

// rangeError is a data_exception.
func rangeError(format string, args ...any) *pgerr.Error { return pgerr.New("22000", format, args...) }

func newRange(oid, lower, upper types.Value, brackets string) (types.Value, error) {
	if len(brackets) != 2 || brackets[0] != '[' && brackets[0] != '(' || brackets[1] != ']' && brackets[1] != ')' {
		return types.Value{}, pgerr.New(pgerr.SyntaxError, "invalid range bound flags").
			WithHint("Valid values are \"[]\", \"[)\", \"(]\", and \"()\".")
	}
	elem := types.RangeElem(types.OID(oid.Int64()))
	return types.MakeRange(types.OID(oid.Int64()),
		types.Bound{Value: types.BoundText(elem, lower), Inclusive: brackets[0] == '['},
		types.Bound{Value: types.BoundText(elem, upper), Inclusive: brackets[1] == ']'})
}

// rangeTests are the tests of one with another. Their functions are called range_NAME,
// range_NAME_multirange, multirange_NAME_range and multirange_NAME_multirange.
var rangeTests = []struct {
	name  string
	holds func(l, m types.Ranges) bool
}{
	{name: "overlaps", holds: func(l, m types.Ranges) bool { return len(l.Intersect(m)) > 0 }},
	{name: "contains", holds: types.Ranges.Contains},
	{name: "contained_by", holds: func(l, m types.Ranges) bool { return m.Contains(l) }},
	{name: "adjacent", holds: types.Ranges.Adjacent},
	{name: "before", holds: types.Ranges.Before},
	{name: "after", holds: func(l, m types.Ranges) bool { return m.Before(l) }},
	{name: "overleft", holds: func(l, m types.Ranges) bool {
		return len(l) > 0 && len(m) > 0 && types.CompareUpper(l[len(l)-1].Upper, m[len(m)-1].Upper) <= 0
	}},
	{name: "overright", holds: func(l, m types.Ranges) bool {
		return len(l) > 0 && len(m) > 0 && types.CompareLower(l[0].Lower, m[0].Lower) >= 0
	}},
}

func registerRangeTests(r *registry) {
	for _, t := range rangeTests {
		for _, name := range []string{
			"range_" + t.name, "range_" + t.name + "_multirange", "multirange_" + t.name + "_range", "multirange_" + t.name + "_multirange",
		} {
			r.scalar(name, func(_ *Env, a []types.Value) (types.Value, error) {
				return types.BoolValue(t.holds(types.ParseRanges(a[0].Bytes), types.ParseRanges(a[1].Bytes))), nil
			})
		}
	}
	element := func(ranges, of int) Scalar {
		return func(_ *Env, a []types.Value) (types.Value, error) {
			return types.BoolValue(types.ParseRanges(a[ranges].Bytes).Has(a[of])), nil
		}
	}
	r.scalar("range_contains_elem", element(0, 1))
	r.scalar("multirange_contains_elem", element(0, 1))
	r.scalar("elem_contained_by_range", element(1, 0))
	r.scalar("elem_contained_by_multirange", element(1, 0))
}

// oneRange makes a range of a list of at most one.
func oneRange(l types.Ranges) types.Value {
	if len(l) == 0 {
		return types.EmptyRange()
	}
	return l[0].Value()
}

func registerRangeSets(r *registry) {
	set := func(name string, f func(l, m types.Ranges) types.Ranges, gap string) {
		r.scalar("range_"+name, func(_ *Env, a []types.Value) (types.Value, error) {
			out := f(types.ParseRanges(a[0].Bytes), types.ParseRanges(a[1].Bytes))
			if len(out) > 1 {
				return types.Value{}, rangeError("result of range %s would not be contiguous", gap)
			}
			return oneRange(out), nil
		})
		r.scalar("multirange_"+name, func(_ *Env, a []types.Value) (types.Value, error) {
			return f(types.ParseRanges(a[0].Bytes), types.ParseRanges(a[1].Bytes)).Value(), nil
		})
	}
	set("union", func(l, m types.Ranges) types.Ranges { return append(l, m...).Joined() }, "union")
	set("minus", types.Ranges.Minus, "difference")
	set("intersect", types.Ranges.Intersect, "intersection")
	r.scalar("range_merge", func(_ *Env, a []types.Value) (types.Value, error) {
		return oneRange(append(types.ParseRanges(a[0].Bytes), types.ParseRanges(a[1].Bytes)...).Hull()), nil
	})
	r.scalar("range_merge_from_multirange", func(_ *Env, a []types.Value) (types.Value, error) {
		return oneRange(types.ParseRanges(a[0].Bytes).Hull()), nil
	})
}

// rangeBounds returns an array of the finite bounds of a range or a multirange, which comes with its type.
func rangeBounds(_ *Env, a []types.Value) (types.Value, error) {
	var bounds []types.Value
	for _, r := range types.ParseRanges(a[0].Bytes) {
		for _, b := range [...]types.Bound{r.Lower, r.Upper} {
			if b.Value != nil {
				bounds = append(bounds, types.BoundValue(types.RangeElem(types.OID(a[1].Int64())), b.Value))
			}
		}
	}
	all := types.NewArray(bounds)
	return all.Value(), nil
}

func registerMultiranges(r *registry) {
	r.support("range_bounds", true, rangeBounds)
	r.scalar("multirange_constructor0", func(*Env, []types.Value) (types.Value, error) { return types.Ranges{}.Value(), nil })
	r.scalar("multirange_constructor1", func(_ *Env, a []types.Value) (types.Value, error) {
		return types.ParseRanges(a[0].Bytes).Value(), nil
	})
	r.scalar("multirange_constructor2", func(_ *Env, a []types.Value) (types.Value, error) {
		array, err := types.DecodeArray(a[0].Bytes)
		if err != nil {
			return types.Value{}, err
		}
		if len(array.Dims) > 1 {
			return types.Value{}, pgerr.New(pgerr.CardinalityViolation, "multiranges cannot be constructed from multidimensional arrays")
		}
		var list types.Ranges
		for _, v := range array.Elems {
			if v.IsNull() {
				return types.Value{}, pgerr.New(pgerr.NullValueNotAllowed, "multirange values cannot contain null members")
			}
			list = append(list, types.ParseRanges(v.Bytes)...)
		}
		return list.Joined().Value(), nil
	})
	r.set("multirange_unnest", "$1", []string{"value"}, func(_ *Env, a []types.Value) (Rows, error) {
		var rows valueRows
		for _, one := range types.ParseRanges(a[0].Bytes) {
			rows.values = append(rows.values, one.Value())
		}
		return &rows, nil
	})
	for _, of := range []string{"anyrange", "anymultirange"} {
		r.aggregate("range_agg("+of+")", "$1", true, func() Aggregate { return &rangeAgg{} })
		multi := of == "anymultirange"
		r.aggregate("range_intersect_agg("+of+")", "$1", true, func() Aggregate { return &rangeIntersectAgg{multi: multi} })
	}
}

// rangeAgg is range_agg.
type rangeAgg struct {
	list types.Ranges
	any  bool
	size int
}

func (s *rangeAgg) Step(e *Env, a []types.Value) error {
	s.any = true
	s.list = append(s.list, types.ParseRanges(a[0].Clone().Bytes)...)
	s.size += len(a[0].Bytes)
	return e.meter.Extend(s.size, len(a[0].Bytes))
}

func (s *rangeAgg) Result(*Env) (types.Value, error) {
	if !s.any {
		return types.Value{}, nil
	}
	return s.list.Joined().Value(), nil
}

// rangeIntersectAgg is range_intersect_agg.
type rangeIntersectAgg struct {
	list  types.Ranges
	any   bool
	multi bool
}

func (s *rangeIntersectAgg) Step(_ *Env, a []types.Value) error {
	l := types.ParseRanges(a[0].Clone().Bytes)
	if s.any {
		l = s.list.Intersect(l)
	}
	s.list, s.any = l, true
	return nil
}

func (s *rangeIntersectAgg) Result(*Env) (types.Value, error) {
	switch {
	case !s.any:
		return types.Value{}, nil
	case s.multi:
		return s.list.Value(), nil
	}
	return oneRange(s.list), nil
}
