package inverted

import (
	"math"

	"polyreme/pgsql/types"
)

// axes are what the keys of a cube begin with. It has the key of a range for each of its first three dimensions.
var axes = [...]string{"x", "y", "z"}

// cubes serves operators that hold only for cubes which overlap in all dimensions that both have.
func cubes() *Class {
	keys := func(v types.Value, _ *types.Meter) (keys []string, _ error) {
		c := types.CubeOf(v)
		for i, axis := range axes {
			from, to := extent(c, i)
			keys = append(keys, rangeKey(axis, from, to))
		}
		return keys, nil
	}
	return &Class{[]string{"@>", "<@", "&&", "="}, keys, func(_ string, _ types.OID, v types.Value, _ *types.Meter) (Query, error) {
		c := types.CubeOf(v)
		q := Query{Need: min(len(c), len(axes))}
		for i, axis := range axes[:q.Need] {
			from, to := extent(c, i)
			q.Of = append(q.Of, Query{Need: 1, Of: overlapping(axis, from, to)})
		}
		return q, nil
	}}
}

// extent returns the ends of a cube in a dimension as numbers in the same order. Where it has none, it is everywhere.
func extent(c types.Cube, i int) (from, to uint64) {
	if i >= len(c) || math.IsNaN(c[i][0]) || math.IsNaN(c[i][1]) {
		return 0, math.MaxUint64
	}
	return types.FloatKey(c[i].Low()), types.FloatKey(c[i].High())
}
