// Package kernel has the stored form of a vector's elements, and the loops that compute distances over that form in place.
//
// The Go code of this file defines each result to the last bit. The assembly for AVX2 and for NEON takes the same steps in the
// same order, and fuses no product with a sum. So every node computes the same, whatever its processor.
package kernel

import "math"

// Measure is what a loop adds up over the pairs of elements of two vectors.
type Measure uint8

// The measures. The assembly has their numbers.
const (
	Products    Measure = iota // a·b
	Squares                    // (a-b)²
	Differences                // |a-b|
	Angles                     // a·b, a² and b², as three sums
)

// lanes is how many partial sums a loop keeps. Element i goes to the lane i mod lanes.
const lanes = 16

// partials has the lanes of each of the three sums.
type partials [3][lanes]float32

// Sum adds up a measure over two vectors of the same length. Only Angles has a second and a third sum.
func (f Format) Sum(m Measure, a, b []byte) (first, second, third float32) {
	var p partials
	b = b[:len(a)]
	whole := len(a) - len(a)%(lanes*int(f))
	if whole > 0 && accelerated {
		sumBlocks(m, f, &a[0], &b[0], whole, &p)
	} else {
		f.sumLanes(m, a[:whole], b, &p)
	}
	for lane := range lanes {
		first, second, third = first+p[0][lane], second+p[1][lane], third+p[2][lane]
	}
	for i := whole / int(f); i < len(a)/int(f); i++ {
		x, y, z := m.Terms(f.At(a, i), f.At(b, i))
		first, second, third = first+x, second+y, third+z
	}
	return first, second, third
}

// sumLanes is the definition of sumBlocks.
func (f Format) sumLanes(m Measure, a, b []byte, p *partials) {
	for i := range len(a) / int(f) {
		x, y, z := m.Terms(f.At(a, i), f.At(b, i))
		p[0][i%lanes] += x
		p[1][i%lanes] += y
		p[2][i%lanes] += z
	}
}

// Terms returns what a pair of elements adds to the sums.
func (m Measure) Terms(a, b float32) (first, second, third float32) {
	switch m {
	case Products:
		return float32(a * b), 0, 0
	case Squares:
		return float32((a - b) * (a - b)), 0, 0
	case Differences:
		return math.Float32frombits(math.Float32bits(a-b) &^ singleSign), 0, 0
	}
	return float32(a * b), float32(a * a), float32(b * b)
}

// Chunk is how many bits Select takes at a time.
const Chunk = 256

// Place returns the byte and the bit in it that select the weight number i.
func Place(i int) (at int, bit byte) {
	return i/Chunk*(Chunk/8) + i%(Chunk/8), 1 << (i % Chunk / (Chunk / 8))
}

// Select adds up the weights whose bits are set. The number of weights is a multiple of Chunk, and not 0.
func Select(bits []byte, weights []int8) int32 {
	if bits = bits[:len(weights)/8]; accelerated {
		return selectChunks(&bits[0], &weights[0], len(weights)/Chunk)
	}
	return selectEach(bits, weights)
}

// selectEach is the definition of selectChunks.
func selectEach(bits []byte, weights []int8) (sum int32) {
	for i, weight := range weights {
		if at, bit := Place(i); bits[at]&bit != 0 {
			sum += int32(weight)
		}
	}
	return sum
}
