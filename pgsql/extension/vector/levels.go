package vector

import (
	"math"
	"slices"

	"polyreme/pgsql/builtin/nearest"
)

// levels makes the codes for the L1 distance, which no rotation keeps. Each element is rounded to one of 256 levels. By the
// triangle inequality, the bound always holds.
//
//	4 bytes   the lowest level, a float in little-endian order
//	4 bytes   the step from one level to the next, likewise
//	4 bytes   the L1 distance between the vector and its rounded form, likewise
//	          a byte for the level of each element
type levels struct{ space }

const levelsHeader = 12

func (l levels) bytes(dims int) int { return levelsHeader + l.foldedDims(dims) }

// finite is fold with the greatest float in the place of a sum that is beyond it.
func (l levels) finite(v []byte) []float32 {
	elements := l.fold(v)
	for i, x := range elements {
		elements[i] = max(-math.MaxFloat32, min(x, math.MaxFloat32))
	}
	return elements
}

func (l levels) code(dst, v []byte) []byte {
	elements := l.finite(v)
	lowest := float64(slices.Min(elements))
	step := float64(float32((float64(slices.Max(elements)) - lowest) / math.MaxUint8))
	rounded, apart := make([]byte, len(elements)), 0.0
	for i, x := range elements {
		if step > 0 {
			rounded[i] = byte(min(math.Round((float64(x)-lowest)/step), math.MaxUint8))
		}
		apart += math.Abs(lowest + float64(step*float64(rounded[i])) - float64(x))
	}
	return append(appendFloats(dst, lowest, step, apart), rounded...)
}

func (l levels) bound(v []byte, _ float64) nearest.Bound {
	const slack = 1e-3 // for the rounding of the true distance, which is summed in single precision
	query := l.finite(v)
	return ofLength(levelsHeader+len(query), func(code []byte) float64 {
		lowest, step, sum := floatAt(code, 0), floatAt(code, 1), 0.0
		for i, level := range code[levelsHeader:] {
			sum += math.Abs(lowest + float64(step*float64(level)) - float64(query[i]))
		}
		return float64(sum*(1-slack)) - floatAt(code, 2)
	})
}
