package kernel

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"fmt"
	"math"
	"math/rand/v2"
	"testing"
)

// drawn returns a vector whose elements have all their bits, and sizes from subnormal to large. It uses no arithmetic that
// a processor could fuse.
func drawn(random *rand.Rand, f Format, dims, spread int) (v []byte) {
	for range dims {
		x := float32(math.Ldexp(float64(random.Int32()-1<<30), -30-random.IntN(spread)+min(spread/2, 15)))
		v = f.Append(v, f.Round(x))
	}
	return v
}

// results has a line for each measure of some vectors, and for some selections.
func results() (all []byte) {
	random := rand.New(rand.NewPCG(1, 2))
	for _, dims := range []int{1, 15, 16, 17, 31, 32, 33, 100, 768, 1537, 16000} {
		for _, f := range []Format{Single, Half} {
			for _, spread := range []int{1, 8, 40, 160} {
				a, b := drawn(random, f, dims, spread), drawn(random, f, dims, spread)
				for m := range Angles + 1 {
					x, y, z := f.Sum(m, a, b)
					all = fmt.Appendf(all, "%d %d %d %d: %x %x %x\n", dims, f, spread, m, x, y, z)
				}
			}
		}
	}
	for chunks := 1; chunks < 64; chunks++ {
		bits, weights := make([]byte, chunks*Chunk/8), make([]int8, chunks*Chunk)
		for i := range weights {
			bits[i/8], weights[i] = byte(random.Uint32()), int8(random.Uint32())
			if chunks%8 == 7 { // the greatest sums
				bits[i/8], weights[i] = 0xff, math.MinInt8
			}
		}
		all = fmt.Appendf(all, "%d: %d\n", chunks, Select(bits, weights))
	}
	return all
}

// TestPinnedBits: the assembly of this processor gives the bits of the Go code, and these are the same on all processors.
// Stored columns and indexes hold them, so another digest needs a new format.
func TestPinnedBits(t *testing.T) {
	own := results()
	defer func(was bool) { accelerated = was }(accelerated)
	accelerated = false
	defined := results()
	got, want := bytes.Split(own, []byte("\n")), bytes.Split(defined, []byte("\n"))
	for i := range want {
		if !bytes.Equal(got[i], want[i]) {
			t.Errorf("the assembly gives %s, and Go %s", got[i], want[i])
		}
	}
	const pinned = "c678fc4f1ceb185f"
	if digest := fmt.Sprintf("%.8x", sha256.Sum256(defined)); digest != pinned {
		t.Errorf("the digest of the results is %s, want %s", digest, pinned)
	}
}

// TestHalves goes through all numbers of half precision, and the points between them.
func TestHalves(t *testing.T) {
	for bits := range uint16(halfInf) {
		x, next := FromHalf(bits), min(FromHalf(bits+1), 65536)
		middle := (x + next) / 2
		for _, c := range []struct {
			x    float32
			want uint16
		}{{x, bits}, {math.Nextafter32(middle, 0), bits}, {middle, bits + bits&1}, {math.Nextafter32(middle, next), bits + 1}} {
			if got := ToHalf(c.x); got != c.want || ToHalf(-c.x) != c.want|halfSign {
				t.Fatalf("ToHalf(%g) = %#x, want %#x", c.x, got, c.want)
			}
		}
	}
}

func TestBytesHaveTheOrderOfElements(t *testing.T) {
	numbers := []float32{-65504, -1.5, -1, -0x1p-24, float32(math.Copysign(0, -1)), 0, 0x1p-24, 1, 1.5, 65504}
	for _, f := range []Format{Single, Half} {
		for i, x := range numbers {
			if got := f.At(f.Append(nil, x), 0); math.Float32bits(got) != math.Float32bits(x) {
				t.Errorf("%g is read as %g from %d bytes", x, got, f)
			}
			for j, y := range numbers {
				if got := bytes.Compare(f.Append(nil, x), f.Append(nil, y)); got != cmp.Compare(i, j) {
					t.Errorf("%g and %g compare as %d in %d bytes", x, y, got, f)
				}
			}
		}
	}
}

func BenchmarkSum(b *testing.B) {
	random := rand.New(rand.NewPCG(1, 2))
	for _, f := range []Format{Single, Half} {
		x, y := drawn(random, f, 768, 4), drawn(random, f, 768, 4)
		for m := range Angles + 1 {
			b.Run(fmt.Sprintf("bytes=%d/measure=%d", f, m), func(b *testing.B) {
				for b.Loop() {
					f.Sum(m, x, y)
				}
			})
		}
	}
}
