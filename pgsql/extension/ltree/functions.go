package ltree

import (
	"slices"
	"strings"

	"polyreme/pgsql/builtin"

	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// ltreeWork is the work of comparing a byte of a path with a pattern.
const ltreeWork = 20

// register implements the extension ltree. Its type ltxtquery is not there.
func register(r builtin.Registry) {
	path := func(labels []string) types.Value { return types.TextValue(strings.Join(labels, ".")) }
	r.Scalar("nlevel(ltree)", func(_ *builtin.Env, a []types.Value) (types.Value, error) {
		return types.IntValue(int64(len(labelsOf(a[0])))), nil
	})
	r.Scalar("ltree2text(ltree)", func(_ *builtin.Env, a []types.Value) (types.Value, error) { return a[0], nil })
	r.Scalar("text2ltree(text)", func(e *builtin.Env, a []types.Value) (types.Value, error) {
		return types.ParseText(ltreeOID, -1, a[0].Bytes, &e.Types)
	})
	part := func(labels []string, start, end int64) (types.Value, error) {
		if start < 0 || end < 0 || start >= int64(len(labels)) || start > end {
			return types.Value{}, pgerr.New(pgerr.InvalidParameterValue, "invalid positions")
		}
		return path(labels[start:min(end, int64(len(labels)))]), nil
	}
	r.Scalar("subltree(ltree,int4,int4)", func(_ *builtin.Env, a []types.Value) (types.Value, error) {
		return part(labelsOf(a[0]), a[1].Int64(), a[2].Int64())
	})
	subpath := func(_ *builtin.Env, a []types.Value) (types.Value, error) {
		labels := labelsOf(a[0])
		start, n := a[1].Int64(), int64(len(labels))
		if start < 0 {
			start += n
		}
		if start < 0 {
			start = n - start // beyond the end
		}
		length := builtin.IntArg(a, 2, n)
		if length < 0 {
			return part(labels, start, n+length)
		}
		return part(labels, start, start+length)
	}
	r.Scalar("subpath(ltree,int4)", subpath)
	r.Scalar("subpath(ltree,int4,int4)", subpath)
	index := func(e *builtin.Env, a []types.Value) (types.Value, error) {
		labels, part, start := labelsOf(a[0]), labelsOf(a[1]), int(builtin.IntArg(a, 2, 0))
		if start < 0 {
			start = max(len(labels)+start, 0)
		}
		for i := start; i+len(part) <= len(labels) && len(part) > 0; i++ {
			if err := e.Meter().Charge(2 * len(a[1].Bytes)); err != nil {
				return types.Value{}, err
			}
			if slices.Equal(labels[i:i+len(part)], part) {
				return types.IntValue(int64(i)), nil
			}
		}
		return types.IntValue(-1), nil
	}
	r.Scalar("index(ltree,ltree)", index)
	r.Scalar("index(ltree,ltree,int4)", index)
	for _, key := range []string{"ltree_addltree(ltree,ltree)", "ltree_addtext(ltree,text)", "ltree_textadd(text,ltree)"} {
		r.Scalar(key, func(e *builtin.Env, a []types.Value) (types.Value, error) {
			for _, v := range a {
				if _, err := types.ParseText(ltreeOID, -1, v.Bytes, &e.Types); err != nil {
					return types.Value{}, err
				}
			}
			return path(append(labelsOf(a[0].Clone()), labelsOf(a[1])...)), nil
		})
	}
	for n := 2; n <= 8; n++ {
		r.Scalar("lca(ltree"+strings.Repeat(",ltree", n-1)+")", func(_ *builtin.Env, a []types.Value) (types.Value, error) { return commonPath(a), nil })
	}
	r.Scalar("lca(_ltree)", func(_ *builtin.Env, a []types.Value) (types.Value, error) {
		array, err := types.DecodeArray(a[0].Bytes)
		return commonPath(array.Elems), err
	})
	registerLtreeMatches(r)
}

// commonPath is the longest path that all paths are below.
func commonPath(paths []types.Value) types.Value {
	var common []string
	for i, v := range paths {
		labels := labelsOf(v)
		if len(labels) == 0 {
			return types.Value{}
		}
		labels = labels[:len(labels)-1]
		if i == 0 {
			common = labels
		}
		n := 0
		for n < min(len(common), len(labels)) && common[n] == labels[n] {
			n++
		}
		common = common[:n]
	}
	if len(paths) == 0 {
		return types.Value{}
	}
	return types.TextValue(strings.Join(common, "."))
}

// ltreeTest is an operator between two values that are not NULL.
type ltreeTest func(e *builtin.Env, a, b types.Value) (bool, error)

// registerLtreeMatches implements the operators between paths, and with patterns: each for one
// path, for some of an array, and the other way round.
func registerLtreeMatches(r builtin.Registry) {
	above := func(_ *builtin.Env, a, b types.Value) (bool, error) {
		x, y := string(a.Bytes), string(b.Bytes)
		return x == "" || x == y || strings.HasPrefix(y, x+"."), nil
	}
	below := func(e *builtin.Env, a, b types.Value) (bool, error) { return above(e, b, a) }
	like := func(e *builtin.Env, a, pattern types.Value) (bool, error) {
		q, err := parseLquery(string(pattern.Bytes))
		if err != nil {
			return false, err
		}
		return q.Matches(labelsOf(a), e.Meter())
	}
	test := func(f ltreeTest, x, y int) builtin.Scalar {
		return func(e *builtin.Env, a []types.Value) (types.Value, error) {
			if err := e.Meter().Charge(ltreeWork * (len(a[0].Bytes) + len(a[1].Bytes))); err != nil {
				return types.Value{}, err
			}
			ok, err := f(e, a[x], a[y])
			return types.BoolValue(ok), err
		}
	}
	// first returns the first element of an array that f holds for.
	first := func(e *builtin.Env, f ltreeTest, array, b types.Value) (types.Value, error) {
		for r := types.ReadArray(array.Bytes); r.Next(); {
			if r.Elem.IsNull() {
				return types.Value{}, pgerr.New(pgerr.NullValueNotAllowed, "array must not contain nulls")
			}
			if err := e.Meter().Charge(ltreeWork * len(b.Bytes)); err != nil { // b is read again for each
				return types.Value{}, err
			}
			if ok, err := f(e, r.Elem, b); ok || err != nil {
				return r.Elem, err
			}
		}
		return types.Value{}, nil
	}
	some := func(f ltreeTest) ltreeTest {
		return func(e *builtin.Env, a, b types.Value) (bool, error) {
			found, err := first(e, f, a, b)
			return !found.IsNull(), err
		}
	}
	likeSome := func(e *builtin.Env, a, patterns types.Value) (bool, error) {
		return some(func(e *builtin.Env, pattern, a types.Value) (bool, error) { return like(e, a, pattern) })(e, patterns, a)
	}
	for key, f := range map[string]builtin.Scalar{
		"ltree_isparent(ltree,ltree)": test(above, 0, 1), "ltree_risparent(ltree,ltree)": test(below, 0, 1),
		"_ltree_isparent(_ltree,ltree)": test(some(above), 0, 1), "_ltree_r_isparent(ltree,_ltree)": test(some(above), 1, 0),
		"_ltree_risparent(_ltree,ltree)": test(some(below), 0, 1), "_ltree_r_risparent(ltree,_ltree)": test(some(below), 1, 0),
		"ltq_regex(ltree,lquery)": test(like, 0, 1), "ltq_rregex(lquery,ltree)": test(like, 1, 0),
		"lt_q_regex(ltree,_lquery)": test(likeSome, 0, 1), "lt_q_rregex(_lquery,ltree)": test(likeSome, 1, 0),
		"_ltq_regex(_ltree,lquery)": test(some(like), 0, 1), "_ltq_rregex(lquery,_ltree)": test(some(like), 1, 0),
		"_lt_q_regex(_ltree,_lquery)": test(some(likeSome), 0, 1), "_lt_q_rregex(_lquery,_ltree)": test(some(likeSome), 1, 0),
	} {
		r.Scalar(key, f)
	}
	for key, f := range map[string]ltreeTest{
		"_ltree_extract_isparent(_ltree,ltree)": above, "_ltree_extract_risparent(_ltree,ltree)": below, "_ltq_extract_regex(_ltree,lquery)": like,
	} {
		r.Scalar(key, func(e *builtin.Env, a []types.Value) (types.Value, error) {
			if err := e.Meter().Charge(ltreeWork * (len(a[0].Bytes) + len(a[1].Bytes))); err != nil {
				return types.Value{}, err
			}
			return first(e, f, a[0], a[1])
		})
	}
}
