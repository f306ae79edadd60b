package builtin

import (
	"slices"
	"strings"

	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// ltreeWork is the work of comparing a byte of a path with a pattern.
const ltreeWork = 20

// registerLtree implements the extension ltree. Its type ltxtquery is not there.
func registerLtree(r *registry) {
	path := func(labels []string) types.Value { return types.TextValue(strings.Join(labels, ".")) }
	r.scalar("nlevel(ltree)", func(_ *Env, a []types.Value) (types.Value, error) {
		return types.IntValue(int64(len(types.Labels(a[0])))), nil
	})
	r.scalar("ltree2text(ltree)", func(_ *Env, a []types.Value) (types.Value, error) { return a[0], nil })
	r.scalar("text2ltree(text)", func(e *Env, a []types.Value) (types.Value, error) {
		return types.ParseText(types.LtreeOID, -1, a[0].Bytes, &e.Types)
	})
	part := func(labels []string, start, end int64) (types.Value, error) {
		if start < 0 || end < 0 || start >= int64(len(labels)) || start > end {
			return types.Value{}, pgerr.New(pgerr.InvalidParameterValue, "invalid positions")
		}
		return path(labels[start:min(end, int64(len(labels)))]), nil
	}
	r.scalar("subltree(ltree,int4,int4)", func(_ *Env, a []types.Value) (types.Value, error) {
		return part(types.Labels(a[0]), a[1].Int64(), a[2].Int64())
	})
	subpath := func(_ *Env, a []types.Value) (types.Value, error) {
		labels := types.Labels(a[0])
		start, n := a[1].Int64(), int64(len(labels))
		if start < 0 {
			start += n
		}
		if start < 0 {
			start = n - start // beyond the end
		}
		length := intArg(a, 2, n)
		if length < 0 {
			return part(labels, start, n+length)
		}
		return part(labels, start, start+length)
	}
	r.scalar("subpath(ltree,int4)", subpath)
	r.scalar("subpath(ltree,int4,int4)", subpath)
	index := func(e *Env, a []types.Value) (types.Value, error) {
		labels, part, start := types.Labels(a[0]), types.Labels(a[1]), int(intArg(a, 2, 0))
		if start < 0 {
			start = max(len(labels)+start, 0)
		}
		for i := start; i+len(part) <= len(labels) && len(part) > 0; i++ {
			if err := e.meter.Charge(2 * len(a[1].Bytes)); err != nil {
				return types.Value{}, err
			}
			if slices.Equal(labels[i:i+len(part)], part) {
				return types.IntValue(int64(i)), nil
			}
		}
		return types.IntValue(-1), nil
	}
	r.scalar("index(ltree,ltree)", index)
	r.scalar("index(ltree,ltree,int4)", index)
	for _, key := range []string{"ltree_addltree(ltree,ltree)", "ltree_addtext(ltree,text)", "ltree_textadd(text,ltree)"} {
		r.scalar(key, func(e *Env, a []types.Value) (types.Value, error) {
			for _, v := range a {
				if _, err := types.ParseText(types.LtreeOID, -1, v.Bytes, &e.Types); err != nil {
					return types.Value{}, err
				}
			}
			return path(append(types.Labels(a[0].Clone()), types.Labels(a[1])...)), nil
		})
	}
	for n := 2; n <= 8; n++ {
		r.scalar("lca(ltree"+strings.Repeat(",ltree", n-1)+")", func(_ *Env, a []types.Value) (types.Value, error) { return commonPath(a), nil })
	}
	r.scalar("lca(_ltree)", func(_ *Env, a []types.Value) (types.Value, error) {
		array, err := types.DecodeArray(a[0].Bytes)
		return commonPath(array.Elems), err
	})
	registerLtreeMatches(r)
}

// commonPath is the longest path that all paths are below.
func commonPath(paths []types.Value) types.Value {
	var common []string
	for i, v := range paths {
		labels := types.Labels(v)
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
type ltreeTest func(e *Env, a, b types.Value) (bool, error)

// registerLtreeMatches implements the operators between paths, and with patterns: each for one
// path, for some of an array, and the other way round.
func registerLtreeMatches(r *registry) {
	above := func(_ *Env, a, b types.Value) (bool, error) {
		x, y := string(a.Bytes), string(b.Bytes)
		return x == "" || x == y || strings.HasPrefix(y, x+"."), nil
	}
	below := func(e *Env, a, b types.Value) (bool, error) { return above(e, b, a) }
	like := func(e *Env, a, pattern types.Value) (bool, error) {
		q, err := types.ParseLquery(string(pattern.Bytes))
		if err != nil {
			return false, err
		}
		return q.Matches(types.Labels(a), e.meter)
	}
	test := func(f ltreeTest, x, y int) Scalar {
		return func(e *Env, a []types.Value) (types.Value, error) {
			if err := e.meter.Charge(ltreeWork * (len(a[0].Bytes) + len(a[1].Bytes))); err != nil {
				return types.Value{}, err
			}
			ok, err := f(e, a[x], a[y])
			return types.BoolValue(ok), err
		}
	}
	// first returns the first element of an array that f holds for.
	first := func(e *Env, f ltreeTest, array, b types.Value) (types.Value, error) {
		for r := types.ReadArray(array.Bytes); r.Next(); {
			if r.Elem.IsNull() {
				return types.Value{}, pgerr.New(pgerr.NullValueNotAllowed, "array must not contain nulls")
			}
			if err := e.meter.Charge(ltreeWork * len(b.Bytes)); err != nil { // b is read again for each
				return types.Value{}, err
			}
			if ok, err := f(e, r.Elem, b); ok || err != nil {
				return r.Elem, err
			}
		}
		return types.Value{}, nil
	}
	some := func(f ltreeTest) ltreeTest {
		return func(e *Env, a, b types.Value) (bool, error) {
			found, err := first(e, f, a, b)
			return !found.IsNull(), err
		}
	}
	likeSome := func(e *Env, a, patterns types.Value) (bool, error) {
		return some(func(e *Env, pattern, a types.Value) (bool, error) { return like(e, a, pattern) })(e, patterns, a)
	}
	for key, f := range map[string]Scalar{
		"ltree_isparent(ltree,ltree)": test(above, 0, 1), "ltree_risparent(ltree,ltree)": test(below, 0, 1),
		"_ltree_isparent(_ltree,ltree)": test(some(above), 0, 1), "_ltree_r_isparent(ltree,_ltree)": test(some(above), 1, 0),
		"_ltree_risparent(_ltree,ltree)": test(some(below), 0, 1), "_ltree_r_risparent(ltree,_ltree)": test(some(below), 1, 0),
		"ltq_regex(ltree,lquery)": test(like, 0, 1), "ltq_rregex(lquery,ltree)": test(like, 1, 0),
		"lt_q_regex(ltree,_lquery)": test(likeSome, 0, 1), "lt_q_rregex(_lquery,ltree)": test(likeSome, 1, 0),
		"_ltq_regex(_ltree,lquery)": test(some(like), 0, 1), "_ltq_rregex(lquery,_ltree)": test(some(like), 1, 0),
		"_lt_q_regex(_ltree,_lquery)": test(some(likeSome), 0, 1), "_lt_q_rregex(_lquery,_ltree)": test(some(likeSome), 1, 0),
	} {
		r.scalar(key, f)
	}
	for key, f := range map[string]ltreeTest{
		"_ltree_extract_isparent(_ltree,ltree)": above, "_ltree_extract_risparent(_ltree,ltree)": below, "_ltq_extract_regex(_ltree,lquery)": like,
	} {
		r.scalar(key, func(e *Env, a []types.Value) (types.Value, error) {
			if err := e.meter.Charge(ltreeWork * (len(a[0].Bytes) + len(a[1].Bytes))); err != nil {
				return types.Value{}, err
			}
			return first(e, f, a[0], a[1])
		})
	}
}
