package optimize

import (
	"cmp"
	"slices"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/plan/optimize/distribution"
	"polyreme/pgsql/plan/tree"
	"polyreme/pgsql/types"
)

// Shares of rows where nothing is known, as in PostgreSQL's selfuncs.h.
const (
	equalShare      = 0.005
	rangeShare      = 0.005
	inequalityShare = 1.0 / 3
	matchShare      = 0.1
	otherShare      = 0.5
)

// column is one of a table.
type column struct {
	table uint32
	num   int16
}

func (c column) in(f *distribution.Facts) *distribution.Column {
	if t := f.Tables[c.table]; t != nil && t.Columns[c.num] != nil && t.Columns[c.num].Distinct+t.Columns[c.num].Nulls > 0 {
		return t.Columns[c.num]
	}
	return nil
}

// columnOf follows a column through sub-queries. It is zero where it comes from no table.
func columnOf(v *tree.Var) column {
	if v == nil {
		return column{}
	}
	return column{v.Entry.Columns[v.Col].Relation, v.Entry.Columns[v.Col].Num}
}

// varOf returns the column that x is, or nil; of a sub-query that SQLite merges, its own.
func varOf(x tree.Expr) *tree.Var {
	v, _ := tree.WithoutRelabel(x).(*tree.Var)
	if v != nil && v.Entry.Merged() && v.Entry.Query.Output(v.Col) != nil {
		return varOf(v.Entry.Query.Output(v.Col).X)
	}
	return v
}

// restriction compares a column with values that are the same for all rows: it is one of some, or between two.
type restriction struct {
	column
	among     []tree.Expr
	low, high bound
}

type bound struct {
	value tree.Expr // nil for none
	after bool      // the cut is after the value: > and <=
}

// restrictionOf returns no column where x is none.
func restrictionOf(x tree.Expr) (*tree.Var, restriction) {
	if o, ok := x.(*tree.ArrayOp); ok && o.Array == nil && !o.All && o.Op.Name == "=" && !tree.HasVars(o.List) {
		return varOf(o.Left), restriction{column: columnOf(varOf(o.Left)), among: o.List}
	}
	o, ok := x.(*tree.Op)
	if !ok || tree.Mirrored[o.Op.Name] == "" {
		return nil, restriction{}
	}
	v, op, value := varOf(o.Args[0]), o.Op.Name, o.Args[1]
	if v == nil {
		v, op, value = varOf(value), tree.Mirrored[op], o.Args[0]
	}
	r := restriction{column: columnOf(v)}
	switch {
	case tree.ContainsVar(value):
		return nil, r
	case op == "=":
		r.among = []tree.Expr{value}
	case op[0] == '>':
		r.low = bound{value, op == ">"}
	default:
		r.high = bound{value, op == "<="}
	}
	return v, r
}

// pair makes one range of two halves.
func (r *restriction) pair(other restriction) bool {
	if r.among != nil || other.among != nil || r.low.value != nil && other.low.value != nil || r.high.value != nil && other.high.value != nil {
		return false
	}
	r.low, r.high = cmp.Or(r.low, other.low), cmp.Or(r.high, other.high)
	return true
}

func (r *restriction) constant() bool {
	return !slices.ContainsFunc(append([]tree.Expr{r.low.value, r.high.value}, r.among...), func(x tree.Expr) bool {
		_, is := x.(*tree.Const)
		return x != nil && !is
	})
}

// share is that of the rows which meet it; known is false for a guess.
func (r *restriction) share(f *distribution.Facts) (share float64, known bool) {
	c := r.in(f)
	if r.among != nil {
		return r.shareAmong(c, f)
	}
	if c != nil {
		low, lowKnown := r.low.cut(c, f, 0)
		if high, highKnown := r.high.cut(c, f, 1-c.Nulls); lowKnown && highKnown {
			return min(max(high-low, 0), 1), true
		}
	}
	if r.low.value != nil && r.high.value != nil {
		return rangeShare, false
	}
	return inequalityShare, false
}

func (r *restriction) shareAmong(c *distribution.Column, f *distribution.Facts) (share float64, known bool) {
	if c == nil {
		return min(equalShare*float64(len(r.among)), 1), false
	}
	if len(r.among) > conditionsMax {
		return min(float64(len(r.among))/max(c.Distinct, 1), 1), false
	}
	known = true
	for _, x := range r.among {
		if v := valueAs(c.Type, x, f); v.IsNull() {
			share, known = share+1/max(c.Distinct, 1), false
		} else {
			share += c.Equal(v)
		}
	}
	return min(share, 1), known
}

// cut is the share of rows before a bound.
func (b bound) cut(c *distribution.Column, f *distribution.Facts, without float64) (share float64, known bool) {
	if b.value == nil {
		return without, true
	}
	v := valueAs(c.Type, b.value, f)
	if v.IsNull() {
		return 0, false
	}
	if b.after {
		share = c.Equal(v)
	}
	return share + c.Below(v), true
}

// valueAs computes x as a value of a type, where that is cheap. Otherwise, or where it fails, it is NULL.
func valueAs(oid types.OID, x tree.Expr, f *distribution.Facts) (v types.Value) {
	switch x := x.(type) {
	case *tree.Const:
		v = x.Val
	case *tree.Param:
		if x.Num <= len(f.Params) {
			v = f.Params[x.Num-1]
		}
	case *tree.Cast:
		v = valueAs(x.OID, x.X, f)
	case *tree.Op:
		v = compute(builtin.FunctionByOID(x.Op.Func), x.Args, f)
	case *tree.Call:
		v = compute(x.Fn, x.Args, f)
	}
	if v.IsNull() || len(v.Bytes) > distribution.ValueBytesMax {
		return types.Value{}
	}
	if x.Type() == oid || types.SameStorage(x.Type(), oid) {
		return v
	}
	if v, err := types.Cast(x.Type(), oid, -1, v, true, f.Env); err == nil {
		return v
	}
	return types.Value{}
}

// compute does arithmetic with times and numbers.
func compute(fn *builtin.Function, args []tree.Expr, f *distribution.Facts) types.Value {
	if fn == nil || fn.Volatility == 'v' {
		return types.Value{}
	}
	t := types.ByOID(fn.Result)
	if t == nil || t.Category != 'D' && t.Category != 'T' && !slices.Contains(arithmetic, fn.Source) {
		return types.Value{}
	}
	values := make([]types.Value, len(args))
	for i, x := range args {
		values[i] = valueAs(x.Type(), x, f)
	}
	return fn.Try(f.Env, values)
}

var arithmetic = []string{"numeric_add", "numeric_sub", "numeric_mul", "int4pl", "int4mi", "int4mul", "int8pl", "int8mi", "int84pl", "int84mi"}
