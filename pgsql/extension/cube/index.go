package cube

import (
	"math"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/builtin/inverted"

	"polyreme/pgsql/types"
)

// axes are what the keys of a cube begin with. It has the key of a range for each of its first three dimensions.
var axes = [...]string{"x", "y", "z"}

// cubes serves operators that hold only for cubes which overlap in all dimensions that both have.
func cubes(*builtin.Env) *inverted.Class {
	keys := func(v types.Value, _ *types.Meter) (keys []string, _ error) {
		c := Of(v)
		for i, axis := range axes {
			from, to := extent(c, i)
			keys = append(keys, inverted.RangeKey(axis, from, to))
		}
		return keys, nil
	}
	return &inverted.Class{Operators: []string{"@>", "<@", "&&", "="}, Keys: keys, Query: func(_ string, _ types.OID, v types.Value, _ *types.Meter) (inverted.Query, error) {
		c := Of(v)
		q := inverted.Query{Need: min(len(c), len(axes))}
		for i, axis := range axes[:q.Need] {
			from, to := extent(c, i)
			q.Of = append(q.Of, inverted.Query{Need: 1, Of: inverted.Overlapping(axis, from, to)})
		}
		return q, nil
	}}
}

// extent returns the ends of a cube in a dimension as numbers in the same order. Where it has none, it is everywhere.
func extent(c Cube, i int) (from, to uint64) {
	if i >= len(c) || math.IsNaN(c[i][0]) || math.IsNaN(c[i][1]) {
		return 0, math.MaxUint64
	}
	return types.FloatKey(c[i].Low()), types.FloatKey(c[i].High())
}
