package elementary

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"math"
	"math/rand/v2"
	"testing"
)

// arguments are the special numbers, and others of all sizes. None is subnormal: on amd64 package math has wrong logarithms of those.
func arguments() []float64 {
	xs := []float64{0, math.Inf(1), math.NaN(), math.MaxFloat64, 0x1p-1022, 0.5, 0.625, 0.66, 0.7, 1, 2, 3, math.Pi, math.Pi / 2, math.Sqrt2 / 2, tiny, huge, 1 << 29, 709.5}
	random := rand.NewPCG(1, 2)
	for _, exponents := range []int{2, 10, 60, 1000} {
		for range 20_000 {
			xs = append(xs, math.Ldexp(float64(random.Uint64()>>11|1<<52), int(random.Uint64()%uint64(2*exponents))-exponents-52))
		}
	}
	for _, x := range xs {
		xs = append(xs, -x)
	}
	return xs
}

// TestPinnedBits compares with digests of what package math of Go 1.26 gives on an amd64 with FMA.
// `make processors` runs it on the others.
func TestPinnedBits(t *testing.T) {
	xs := arguments()
	digest := func(f func(float64) float64) string {
		var bits []byte
		for _, x := range xs {
			y := f(x)
			if math.IsNaN(y) {
				y = math.NaN()
			}
			bits = binary.BigEndian.AppendUint64(bits, math.Float64bits(y))
		}
		return fmt.Sprintf("%.8x", sha256.Sum256(bits))
	}
	angle := func(atan2 func(y, x float64) float64) func(float64) float64 {
		next := 0
		return func(y float64) float64 {
			next = (next + 7919) % len(xs)
			return atan2(y, xs[next])
		}
	}
	for _, c := range []struct {
		name      string
		own, math func(float64) float64
		want      string
	}{
		{"Sin", Sin, math.Sin, "36a456846aafb2d8"},
		{"Cos", Cos, math.Cos, "0843adbaf7b0f910"},
		{"Tan", Tan, math.Tan, "0e028e17ae00a17d"},
		{"Asin", Asin, math.Asin, "be24221841909868"},
		{"Acos", Acos, math.Acos, "d4d2828ff93f5849"},
		{"Atan", Atan, math.Atan, "1c3c203c812ca24e"},
		{"Atan2", angle(Atan2), angle(math.Atan2), "e1250d91771f5fb2"},
		{"Exp", Exp, math.Exp, "7df78dc58d2a872f"},
		{"Log", Log, math.Log, "9862422d47f072fe"},
		{"Log10", Log10, math.Log10, "ca46ca3eafd0b5ed"},
		{"Cbrt", Cbrt, math.Cbrt, "0c5236cc9f2163e6"},
		{"Tanh", Tanh, math.Tanh, "0f92243d1b9297af"},
		{"Asinh", Asinh, math.Asinh, "aa7b159c6b7f9c95"},
		{"Acosh", Acosh, math.Acosh, "4d83cd6263ac9cdb"},
		{"Atanh", Atanh, math.Atanh, "2b6ce60b1e2bde27"},
	} {
		if got := digest(c.own); got != c.want {
			t.Errorf("%s gives %s, want %s; package math gives %s here", c.name, got, c.want, digest(c.math))
		}
	}
}
