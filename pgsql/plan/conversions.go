package plan

import (
	"polyreme/pgsql/analyze/typeconv"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
)

// PostgreSQL converts constants and parameters to the types of their columns before it calls any function. So a value that
// does not fit costs no number of a sequence. The executor goes from column to column, and so the session tries these first.

// conversion is a constant or a parameter, with the casts that make it a value of its column.
type conversion struct {
	param    int // from 1; 0 for a constant
	constant types.Value
	casts    []cast
}

type cast struct {
	from, to types.OID
	typmod   int32
	explicit bool
}

// conversionsOf returns those of numbers and strings in a row of VALUES.
func conversionsOf(row []tree.Expr) (all []conversion) {
	for _, x := range row {
		if c, ok := conversionOf(x); ok && c.casts != nil {
			all = append(all, c)
		}
	}
	return all
}

func conversionOf(x tree.Expr) (c conversion, ok bool) {
	if x == nil || !types.IsBuiltin(x.Type()) || typeconv.Category(x.Type()) != 'N' && typeconv.Category(x.Type()) != 'S' || !typeconv.Foldable(x.Type()) {
		return c, false
	}
	switch x := x.(type) {
	case *tree.Const:
		return conversion{constant: x.Val}, true
	case *tree.Param:
		return conversion{param: x.Num}, true
	case *tree.Cast:
		if c, ok = conversionOf(x.X); ok && x.Run {
			c.casts = append(c.casts, cast{x.X.Type(), x.OID, x.Typmod, x.Explicit})
		}
	}
	return c, ok
}

// TryConversions returns the error of the first constant or parameter that does not fit its column, where an INSERT of one
// row draws from a sequence.
func (w *Writing) TryConversions(params []types.Value, env *types.Env) (err error) {
	for _, c := range w.conversions {
		v := c.constant
		if c.param > 0 {
			v = params[c.param-1]
		}
		for i := 0; i < len(c.casts) && !v.IsNull(); i++ {
			k := c.casts[i]
			if v, err = types.Cast(k.from, k.to, k.typmod, v, k.explicit, env); err != nil {
				return err
			}
		}
	}
	return nil
}
