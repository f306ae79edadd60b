package cube

import (
	"math"
	"slices"

	"polyreme/pgsql/builtin"

	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// register implements the extension cube.
func register(r builtin.Registry) {
	registerCubeConstructors(r)
	registerCubeParts(r)
	pair := func(name string, f func(a, b Cube) types.Value) {
		r.Scalar(name+"(cube,cube)", func(_ *builtin.Env, a []types.Value) (types.Value, error) {
			return f(Of(a[0]), Of(a[1])), nil
		})
	}
	pair("cube_contains", func(a, b Cube) types.Value { return types.BoolValue(cubeContains(a, b)) })
	pair("cube_contained", func(a, b Cube) types.Value { return types.BoolValue(cubeContains(b, a)) })
	pair("cube_overlap", func(a, b Cube) types.Value { return types.BoolValue(foldGaps(a, b, math.Max) == 0) })
	pair("cube_union", func(a, b Cube) types.Value { return joinEdges(a, b, Edge.Low, Edge.High).Value() })
	pair("cube_inter", func(a, b Cube) types.Value { return joinEdges(a, b, Edge.High, Edge.Low).Value() })
	pair("cube_distance", func(a, b Cube) types.Value { return types.Float8Value(Distance(a, b)) })
	pair("distance_chebyshev", func(a, b Cube) types.Value { return types.Float8Value(foldGaps(a, b, math.Max)) })
	pair("distance_taxicab", func(a, b Cube) types.Value {
		return types.Float8Value(foldGaps(a, b, func(sum, gap float64) float64 { return sum + gap }))
	})
}

// onCube is a function whose first argument is a cube.
func onCube(f func(c Cube, rest []types.Value) (types.Value, error)) builtin.Scalar {
	return func(_ *builtin.Env, a []types.Value) (types.Value, error) { return f(Of(a[0]), a[1:]) }
}

// registerCubeConstructors implements what makes cubes. Where one corner is given, it is both.
func registerCubeConstructors(r builtin.Registry) {
	extend := func(c Cube, a []types.Value) (types.Value, error) {
		if len(c) == dimensionsMax {
			return types.Value{}, errDimensions(pgerr.ProgramLimitExceeded, "can't extend cube")
		}
		return append(c, Edge{a[0].Float8(), a[len(a)-1].Float8()}).Value(), nil
	}
	for _, corners := range []string{"float8", "float8,float8"} {
		r.Scalar("cube("+corners+")", func(_ *builtin.Env, a []types.Value) (types.Value, error) { return extend(nil, a) })
		r.Scalar("cube(cube,"+corners+")", onCube(extend))
	}
	r.Scalar("cube(_float8)", cubeOfArrays("array is too long"))
	r.Scalar("cube(_float8,_float8)", cubeOfArrays("can't extend cube"))
	r.Scalar("cube_subset(cube,_int4)", onCube(func(c Cube, a []types.Value) (types.Value, error) {
		numbers, err := cubeElements(a[0], "array is too long")
		var subset Cube
		for _, n := range numbers {
			if n.Int64() < 1 || n.Int64() > int64(len(c)) {
				return types.Value{}, pgerr.New(pgerr.ArraySubscriptError, "Index out of bounds")
			}
			subset = append(subset, c[n.Int64()-1])
		}
		return subset.Value(), err
	}))
	r.Scalar("cube_enlarge(cube,float8,int4)", onCube(func(c Cube, a []types.Value) (types.Value, error) {
		return Enlarge(c, a[0].Float8(), int(a[1].Int64())).Value(), nil
	}))
}

func registerCubeParts(r builtin.Registry) {
	r.Scalar("cube_dim(cube)", onCube(func(c Cube, _ []types.Value) (types.Value, error) { return types.IntValue(int64(len(c))), nil }))
	r.Scalar("cube_is_point(cube)", onCube(func(c Cube, _ []types.Value) (types.Value, error) { return types.BoolValue(c.IsPoint()), nil }))
	r.Scalar("cube_size(cube)", onCube(func(c Cube, _ []types.Value) (types.Value, error) {
		if c.IsPoint() {
			return types.FloatValue(0), nil
		}
		size := 1.0
		for _, e := range c {
			size = float64(size * math.Abs(e[1]-e[0]))
		}
		return types.Float8Value(size), nil
	}))
	side := func(of func(Edge) float64) builtin.Scalar {
		return onCube(func(c Cube, a []types.Value) (types.Value, error) {
			return types.Float8Value(of(c.At(int(a[0].Int64()) - 1))), nil
		})
	}
	r.Scalar("cube_ll_coord(cube,int4)", side(Edge.Low))
	r.Scalar("cube_ur_coord(cube,int4)", side(Edge.High))
	r.Scalar("cube_coord(cube,int4)", onCube(func(c Cube, a []types.Value) (types.Value, error) {
		i := int(a[0].Int64()) - 1
		if i < 0 || i >= 2*len(c) {
			return types.Value{}, pgerr.New(pgerr.ArraySubscriptError, "cube index %d is out of bounds", i+1)
		}
		return types.Float8Value(c[i%len(c)][i/len(c)]), nil
	}))
	r.Scalar("cube_coord_llur(cube,int4)", onCube(func(c Cube, a []types.Value) (types.Value, error) {
		n := int(a[0].Int64())
		if n == 0 {
			return types.Value{}, pgerr.New(pgerr.ArraySubscriptError, "zero cube index is not defined")
		}
		i := max(n, -n) - 1
		x := Edge{c.At(i / 2).Low(), c.At(i / 2).High()}[i%2]
		if n < 0 {
			x = -x
		}
		return types.Float8Value(x), nil
	}))
}

func cubeOfArrays(tooLong string) builtin.Scalar {
	return func(_ *builtin.Env, a []types.Value) (types.Value, error) {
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
		c := make(Cube, len(first))
		for i := range c {
			c[i] = Edge{first[i].Float8(), second[i].Float8()}
		}
		return c.Value(), nil
	}
}

// cubeElements reads an array that has an element for each dimension.
func cubeElements(v types.Value, tooLong string) ([]types.Value, error) {
	array, err := types.DecodeArray(v.Bytes)
	switch {
	case slices.ContainsFunc(array.Elems, types.Value.IsNull):
		return nil, pgerr.New(pgerr.ArraySubscriptError, "cannot work with arrays containing NULLs")
	case len(array.Elems) > dimensionsMax:
		return nil, errDimensions(pgerr.ProgramLimitExceeded, tooLong)
	}
	return array.Elems, err
}

// cubeContains does not look at the dimensions that only the outer cube has, as in PostgreSQL.
func cubeContains(outer, inner Cube) bool {
	for i, e := range inner {
		if outer.At(i).Low() > e.Low() || outer.At(i).High() < e.High() {
			return false
		}
	}
	return true
}

// joinEdges makes a cube by choosing, in each dimension, one of the two lower and one of the two upper coordinates.
func joinEdges(a, b Cube, lower, upper func(Edge) float64) Cube {
	c := make(Cube, max(len(a), len(b)))
	for i := range c {
		x, y := a.At(i), b.At(i)
		c[i] = Edge{lower(Edge{x.Low(), y.Low()}), upper(Edge{x.High(), y.High()})}
	}
	return c
}

// foldGaps adds up how far two cubes are apart in each dimension.
func foldGaps(a, b Cube, add func(sum, gap float64) float64) (sum float64) {
	for i := range max(len(a), len(b)) {
		if x, y := a.At(i), b.At(i); x.High() < y.Low() {
			sum = add(sum, y.Low()-x.High())
		} else if y.High() < x.Low() {
			sum = add(sum, x.Low()-y.High())
		}
	}
	return sum
}

// Distance is that between the nearest points of two cubes.
func Distance(a, b Cube) float64 {
	return math.Sqrt(foldGaps(a, b, func(sum, gap float64) float64 { return sum + float64(gap*gap) }))
}

// Enlarge moves all sides outwards. A cube that grows gets at least so many dimensions; one that shrinks stops at its middle.
func Enlarge(c Cube, by float64, dimensions int) Cube {
	c = slices.Clone(c)
	for by > 0 && len(c) < min(dimensions, dimensionsMax) {
		c = append(c, Edge{})
	}
	for i, e := range c {
		if c[i] = (Edge{e.Low() - by, e.High() + by}); c[i][0] > c[i][1] {
			middle := float64((c[i][0] + c[i][1]) / 2)
			c[i] = Edge{middle, middle}
		}
	}
	return c
}
