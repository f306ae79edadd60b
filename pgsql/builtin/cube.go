package builtin

import (
	"math"
	"slices"

	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// registerCube implements the extension cube.
func registerCube(r *registry) {
	registerCubeConstructors(r)
	registerCubeParts(r)
	pair := func(name string, f func(a, b types.Cube) types.Value) {
		r.scalar(name+"(cube,cube)", func(_ *Env, a []types.Value) (types.Value, error) {
			return f(types.CubeOf(a[0]), types.CubeOf(a[1])), nil
		})
	}
	pair("cube_contains", func(a, b types.Cube) types.Value { return types.BoolValue(cubeContains(a, b)) })
	pair("cube_contained", func(a, b types.Cube) types.Value { return types.BoolValue(cubeContains(b, a)) })
	pair("cube_overlap", func(a, b types.Cube) types.Value { return types.BoolValue(foldGaps(a, b, math.Max) == 0) })
	pair("cube_union", func(a, b types.Cube) types.Value { return joinEdges(a, b, types.Edge.Low, types.Edge.High).Value() })
	pair("cube_inter", func(a, b types.Cube) types.Value { return joinEdges(a, b, types.Edge.High, types.Edge.Low).Value() })
	pair("cube_distance", func(a, b types.Cube) types.Value { return types.Float8Value(cubeDistance(a, b)) })
	pair("distance_chebyshev", func(a, b types.Cube) types.Value { return types.Float8Value(foldGaps(a, b, math.Max)) })
	pair("distance_taxicab", func(a, b types.Cube) types.Value {
		return types.Float8Value(foldGaps(a, b, func(sum, gap float64) float64 { return sum + gap }))
	})
}

// onCube is a function whose first argument is a cube.
func onCube(f func(c types.Cube, rest []types.Value) (types.Value, error)) Scalar {
	return func(_ *Env, a []types.Value) (types.Value, error) { return f(types.CubeOf(a[0]), a[1:]) }
}

// registerCubeConstructors implements what makes cubes. Where one corner is given, it is both.
func registerCubeConstructors(r *registry) {
	extend := func(c types.Cube, a []types.Value) (types.Value, error) {
		if len(c) == types.CubeDimensionsMax {
			return types.Value{}, types.ErrCubeDimensions(pgerr.ProgramLimitExceeded, "can't extend cube")
		}
		return append(c, types.Edge{a[0].Float8(), a[len(a)-1].Float8()}).Value(), nil
	}
	for _, corners := range []string{"float8", "float8,float8"} {
		r.scalar("cube("+corners+")", func(_ *Env, a []types.Value) (types.Value, error) { return extend(nil, a) })
		r.scalar("cube(cube,"+corners+")", onCube(extend))
	}
	r.scalar("cube(_float8)", cubeOfArrays("array is too long"))
	r.scalar("cube(_float8,_float8)", cubeOfArrays("can't extend cube"))
	r.scalar("cube_subset(cube,_int4)", onCube(func(c types.Cube, a []types.Value) (types.Value, error) {
		numbers, err := cubeElements(a[0], "array is too long")
		var subset types.Cube
		for _, n := range numbers {
			if n.Int64() < 1 || n.Int64() > int64(len(c)) {
				return types.Value{}, pgerr.New(pgerr.ArraySubscriptError, "Index out of bounds")
			}
			subset = append(subset, c[n.Int64()-1])
		}
		return subset.Value(), err
	}))
	r.scalar("cube_enlarge(cube,float8,int4)", onCube(func(c types.Cube, a []types.Value) (types.Value, error) {
		return enlarge(c, a[0].Float8(), int(a[1].Int64())).Value(), nil
	}))
}

func registerCubeParts(r *registry) {
	r.scalar("cube_dim(cube)", onCube(func(c types.Cube, _ []types.Value) (types.Value, error) { return types.IntValue(int64(len(c))), nil }))
	r.scalar("cube_is_point(cube)", onCube(func(c types.Cube, _ []types.Value) (types.Value, error) { return types.BoolValue(c.IsPoint()), nil }))
	r.scalar("cube_size(cube)", onCube(func(c types.Cube, _ []types.Value) (types.Value, error) {
		if c.IsPoint() {
			return types.FloatValue(0), nil
		}
		size := 1.0
		for _, e := range c {
			size = float64(size * math.Abs(e[1]-e[0]))
		}
		return types.Float8Value(size), nil
	}))
	side := func(of func(types.Edge) float64) Scalar {
		return onCube(func(c types.Cube, a []types.Value) (types.Value, error) {
			return types.Float8Value(of(c.At(int(a[0].Int64()) - 1))), nil
		})
	}
	r.scalar("cube_ll_coord(cube,int4)", side(types.Edge.Low))
	r.scalar("cube_ur_coord(cube,int4)", side(types.Edge.High))
	r.scalar("cube_coord(cube,int4)", onCube(func(c types.Cube, a []types.Value) (types.Value, error) {
		i := int(a[0].Int64()) - 1
		if i < 0 || i >= 2*len(c) {
			return types.Value{}, pgerr.New(pgerr.ArraySubscriptError, "cube index %d is out of bounds", i+1)
		}
		return types.Float8Value(c[i%len(c)][i/len(c)]), nil
	}))
	r.scalar("cube_coord_llur(cube,int4)", onCube(func(c types.Cube, a []types.Value) (types.Value, error) {
		n := int(a[0].Int64())
		if n == 0 {
			return types.Value{}, pgerr.New(pgerr.ArraySubscriptError, "zero cube index is not defined")
		}
		i := max(n, -n) - 1
		x := types.Edge{c.At(i / 2).Low(), c.At(i / 2).High()}[i%2]
		if n < 0 {
			x = -x
		}
		return types.Float8Value(x), nil
	}))
}

func cubeOfArrays(tooLong string) Scalar {
	return func(_ *Env, a []types.Value) (types.Value, error) {
		first, err := cubeElements(a[0], tooLong)
		if err != nil {
			return types.Value{}, err
		}
		second, err := cubeElements(a[len(a)-1], tooLong)
		if err != nil {
			return types.Value{}, err
		} else if len(first) != len(second) {
			return types.Value{}, pgerr.New(pgerr.ArraySubscriptError, "UR and LL arrays must be of same length")
		}
		c := make(types.Cube, len(first))
		for i := range c {
			c[i] = types.Edge{first[i].Float8(), second[i].Float8()}
		}
		return c.Value(), nil
	}
}

// cubeElements reads an array that has an element for each dimension.
func cubeElements(v types.Value, tooLong string) ([]types.Value, error) {
	array, err := types.DecodeArray(v.Bytes)
	switch {
	case anyNull(array.Elems):
		return nil, pgerr.New(pgerr.ArraySubscriptError, "cannot work with arrays containing NULLs")
	case len(array.Elems) > types.CubeDimensionsMax:
		return nil, types.ErrCubeDimensions(pgerr.ProgramLimitExceeded, tooLong)
	}
	return array.Elems, err
}

// cubeContains does not look at the dimensions that only the outer cube has, as in PostgreSQL.
func cubeContains(outer, inner types.Cube) bool {
	for i, e := range inner {
		if outer.At(i).Low() > e.Low() || outer.At(i).High() < e.High() {
			return false
		}
	}
	return true
}

// joinEdges makes a cube by choosing, in each dimension, one of the two lower and one of the two upper coordinates.
func joinEdges(a, b types.Cube, lower, upper func(types.Edge) float64) types.Cube {
	c := make(types.Cube, max(len(a), len(b)))
	for i := range c {
		x, y := a.At(i), b.At(i)
		c[i] = types.Edge{lower(types.Edge{x.Low(), y.Low()}), upper(types.Edge{x.High(), y.High()})}
	}
	return c
}

// foldGaps adds up how far two cubes are apart in each dimension.
func foldGaps(a, b types.Cube, add func(sum, gap float64) float64) (sum float64) {
	for i := range max(len(a), len(b)) {
		if x, y := a.At(i), b.At(i); x.High() < y.Low() {
			sum = add(sum, y.Low()-x.High())
		} else if y.High() < x.Low() {
			sum = add(sum, x.Low()-y.High())
		}
	}
	return sum
}

func cubeDistance(a, b types.Cube) float64 {
	return math.Sqrt(foldGaps(a, b, func(sum, gap float64) float64 { return sum + float64(gap*gap) }))
}

// enlarge moves all sides outwards. A cube that grows gets at least so many dimensions; one that shrinks stops at its middle.
func enlarge(c types.Cube, by float64, dimensions int) types.Cube {
	c = slices.Clone(c)
	for by > 0 && len(c) < min(dimensions, types.CubeDimensionsMax) {
		c = append(c, types.Edge{})
	}
	for i, e := range c {
		if c[i] = (types.Edge{e.Low() - by, e.High() + by}); c[i][0] > c[i][1] {
			middle := float64((c[i][0] + c[i][1]) / 2)
			c[i] = types.Edge{middle, middle}
		}
	}
	return c
}
