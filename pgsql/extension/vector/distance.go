package vector

import (
	"encoding/binary"
	"math"
	"math/bits"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/extension/vector/kernel"
	"polyreme/pgsql/types"
	"polyreme/pgsql/types/elementary"
	"polyreme/pgwire/pgerr"
)

// summed adds up a measure over two stored values of a type, as kernel.Format.Sum does.
type summed func(m kernel.Measure, a, b []byte) (first, second, third float32, err error)

// registerDistances implements the distances of a type. As in pgvector, the sums have single precision.
func registerDistances(r builtin.Registry, of string, sum summed) {
	distance := func(name string, m kernel.Measure, finish func(first, second, third float64) float64) {
		r.Scalar(name+"("+of+","+of+")", func(_ *builtin.Env, a []types.Value) (types.Value, error) {
			first, second, third, err := sum(m, a[0].Bytes, a[1].Bytes)
			return types.Float8Value(finish(float64(first), float64(second), float64(third))), err
		})
	}
	plain := func(sum, _, _ float64) float64 { return sum }
	distance("inner_product", kernel.Products, plain)
	distance(of+"_negative_inner_product", kernel.Products, func(sum, _, _ float64) float64 { return -sum })
	distance(of+"_l2_squared_distance", kernel.Squares, plain)
	distance("l2_distance", kernel.Squares, func(sum, _, _ float64) float64 { return math.Sqrt(sum) })
	distance("l1_distance", kernel.Differences, plain)
	distance("cosine_distance", kernel.Angles, cosineDistance)
	if of != sparsevec.name {
		distance(of+"_spherical_distance", kernel.Products, func(sum, _, _ float64) float64 { return elementary.Acos(asCosine(sum)) / math.Pi })
	}
}

func cosineDistance(ab, aa, bb float64) float64 { return 1 - asCosine(ab/math.Sqrt(aa*bb)) }

// asCosine undoes the rounding that may take a cosine beyond -1 or 1. NaN stays.
func asCosine(x float64) float64 { return max(-1, min(x, 1)) }

// bitDistance is a distance of bit strings, from how many bits only one of them has and how many both have.
type bitDistance func(either, both int) float64

func hamming(either, _ int) float64 { return float64(either) }

func jaccard(either, both int) float64 {
	if both == 0 {
		return 1
	}
	return 1 - float64(both)/float64(either+both)
}

// scalar is the distance of two stored bit strings, which are texts of the digits 0 and 1.
func (distance bitDistance) scalar(_ *builtin.Env, a []types.Value) (types.Value, error) {
	x, y := a[0].Bytes, a[1].Bytes
	if len(x) != len(y) {
		return types.Value{}, pgerr.New(pgerr.DataException, "different bit lengths %d and %d", len(x), len(y))
	}
	either, both := countBits(x, y)
	return types.FloatValue(distance(either, both-len(x)*bits.OnesCount8('0'))), nil
}

// countBits compares two strings of bytes that have the same length.
func countBits(a, b []byte) (either, both int) {
	for ; len(a) >= 8; a, b = a[8:], b[8:] {
		x, y := binary.LittleEndian.Uint64(a), binary.LittleEndian.Uint64(b)
		either, both = either+bits.OnesCount64(x^y), both+bits.OnesCount64(x&y)
	}
	for i, x := range a {
		either, both = either+bits.OnesCount8(x^b[i]), both+bits.OnesCount8(x&b[i])
	}
	return either, both
}
