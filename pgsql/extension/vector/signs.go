package vector

import (
	"encoding/binary"
	"math"

	"polyreme/pgsql/builtin/nearest"
	"polyreme/pgsql/extension/vector/kernel"
)

// signs makes the codes for the distances that follow from the lengths of two vectors and the angle between them.
//
// The direction of a vector is rotated in a fixed way that looks random, and only the sign of each coordinate is kept (Gao and
// Long, RaBitQ, SIGMOD 2024). Let s be the unit vector of these signs, o the rotated direction, and q that of a query. Then
// s·q / s·o estimates the cosine of the angle θ between o and q. Its error is normal, with a standard deviation of
// sin θ · √((π/2 - 1) / coordinates). That holds for any data, so nothing has to be trained.
//
//	4 bytes   the length of the vector, a float in little-endian order
//	4 bytes   1 / s·o, likewise
//	          a bit for each coordinate that is positive, at its kernel.Place
type signs struct {
	space
	// distance returns that of two vectors with some lengths, whose angle has a cosine.
	distance func(a, b, cosine float64) float64
}

const signsHeader = 8

func euclidean(a, b, cosine float64) float64 {
	return math.Sqrt(max(0, float64(a*a)+float64(b*b)-float64(2*a*b*cosine)))
}

func negativeProduct(a, b, cosine float64) float64 { return -a * b * cosine }

func cosine(a, b, cosine float64) float64 {
	if a == 0 || b == 0 {
		return math.NaN()
	}
	return 1 - cosine
}

func (s signs) bytes(dims int) int { return signsHeader + s.coordinates(dims)/8 }

func (s signs) code(dst, v []byte) []byte {
	o, length := s.direction(v)
	rotate(o)
	bits, sum := make([]byte, len(o)/8), 0.0
	for i, x := range o {
		if sum += math.Abs(float64(x)); x > 0 {
			at, bit := kernel.Place(i)
			bits[at] |= bit
		}
	}
	factor := 0.0
	if sum > 0 {
		factor = math.Sqrt(float64(len(o))) / sum
	}
	return append(appendFloats(dst, min(length, math.MaxFloat32), factor), bits...)
}

func appendFloats(dst []byte, numbers ...float64) []byte {
	for _, x := range numbers {
		dst = binary.LittleEndian.AppendUint32(dst, math.Float32bits(float32(x)))
	}
	return dst
}

func floatAt(code []byte, n int) float64 {
	return float64(math.Float32frombits(binary.LittleEndian.Uint32(code[4*n:])))
}

func (s signs) bound(v []byte, margin float64) nearest.Bound {
	q, length := s.direction(v)
	rotate(q)
	weights, step, total := quantize(q)
	scale := step / math.Sqrt(float64(len(q)))
	// A rounded weight errs by step/√12. That goes into the estimate as it is, divided by s·o, which is near √(2/π).
	rounding := float64(margin * step * math.Sqrt(math.Pi/2/12))
	spread := float64(margin * math.Sqrt(s.variance()/float64(len(q))))
	radius := 1 + float64(spread*spread)
	return ofLength(signsHeader+len(q)/8, func(code []byte) float64 {
		product := float64(2*kernel.Select(code[signsHeader:], weights)-total) * scale
		estimate := float64(product*floatAt(code, 1)) + rounding
		greatest := 1 + 1e-6 // allows for the rounding of the lengths
		if estimate < 1 {    // solve cos θ - spread · sin θ = estimate
			greatest = (estimate + float64(spread*math.Sqrt(max(0, radius-float64(estimate*estimate))))) / radius
		}
		return s.distance(floatAt(code, 0), length, greatest)
	})
}

// quantize rounds the coordinates of a query to multiples of a step. total is the sum of the weights.
func quantize(q []float32) (weights []int8, step float64, total int32) {
	for _, x := range q {
		step = max(step, math.Abs(float64(x))/math.MaxInt8)
	}
	weights = make([]int8, len(q))
	for i := 0; i < len(q) && step > 0; i++ {
		weights[i] = int8(math.Round(float64(q[i]) / step))
		total += int32(weights[i])
	}
	return weights, step, total
}

// rotations is how many rounds rotate takes. After three, also a vector with one element looks random.
const rotations = 3

// rotate turns a vector of whole chunks in place. Each round flips some signs, deals the coordinates out to the chunks, and
// applies the Walsh-Hadamard transform to each chunk. The result is part of the format.
func rotate(x []float32) {
	const scale = 1.0 / 16 // 1/√kernel.Chunk
	chunks, dealt := len(x)/kernel.Chunk, make([]float32, len(x))
	for round := range uint64(rotations) {
		var flips uint64
		for i, chunk, place := 0, 0, 0; i < len(x); i++ {
			if i%64 == 0 {
				flips = scramble(round<<32 | uint64(i))
			}
			dealt[chunk*kernel.Chunk+place] = math.Float32frombits(math.Float32bits(x[i]*scale) ^ uint32(flips>>(i%64))<<31)
			if chunk++; chunk == chunks {
				chunk, place = 0, place+1
			}
		}
		for chunk := range chunks {
			hadamard((*[kernel.Chunk]float32)(dealt[chunk*kernel.Chunk:]))
		}
		copy(x, dealt)
	}
}

// hadamard transforms a chunk, two levels at a time. Its indices are bytes, which spares the checks of their bounds.
func hadamard(x *[kernel.Chunk]float32) {
	for gap := 1; gap < kernel.Chunk; gap *= 4 {
		for start := 0; start < kernel.Chunk; start += 4 * gap {
			for i := start; i < start+gap; i++ {
				a, b, c, d := &x[uint8(i)], &x[uint8(i+gap)], &x[uint8(i+2*gap)], &x[uint8(i+3*gap)]
				p, q, r, s := *a+*b, *a-*b, *c+*d, *c-*d
				*a, *b, *c, *d = p+r, q+s, p-r, q-s
			}
		}
	}
}

// scramble returns bits that look random (the output function of SplitMix64).
func scramble(n uint64) uint64 {
	n = (n + 1) * 0x9e3779b97f4a7c15
	n = (n ^ n>>30) * 0xbf58476d1ce4e5b9
	n = (n ^ n>>27) * 0x94d049bb133111eb
	return n ^ n>>31
}
