package elementary

import (
	"math"
	"math/big"
)

// Sin returns the sine of x.
func Sin(x float64) float64 {
	return odd(func(x float64) float64 { return sineIn(reduce(x)) }, x)
}

// Cos returns the cosine of x.
func Cos(x float64) float64 {
	quadrant, rest := reduce(math.Abs(x))
	return sineIn(quadrant+1, rest)
}

// Tan returns the tangent of x.
func Tan(x float64) float64 {
	return odd(func(x float64) float64 {
		quadrant, y := reduce(x)
		if square := y * y; square > 1e-14 {
			p := horner(square, -1.30936939181383777646e4, 1.15351664838587416140e6, -1.79565251976484877988e7)
			q := horner(square, 1, 1.36812963470692954678e4, -1.32089234440210967447e6, 2.50083801823357915839e7, -5.38695755929454629881e7)
			y += float64(y * (square * p / q))
		}
		if quadrant%2 == 1 {
			return -1 / y
		}
		return y
	}, x)
}

// sineIn returns the sine of quadrant·π/2 + x, for x between -π/4 and π/4.
func sineIn(quadrant uint64, x float64) (y float64) {
	square := x * x
	if quadrant%2 == 0 {
		y = x + float64(x*square*horner(square, 1.58962301576546568060e-10, -2.50507477628578072866e-8, 2.75573136213857245213e-6,
			-1.98412698295895385996e-4, 8.33333333332211858878e-3, -1.66666666666666307295e-1))
	} else {
		y = 1 - float64(0.5*square) + float64(square*square*horner(square, -1.13585365213876817300e-11, 2.08757008419747316778e-9,
			-2.75573141792967388112e-7, 2.48015872888517045348e-5, -1.38888888888730564116e-3, 4.16666666666665929218e-2))
	}
	if quadrant%4 >= 2 {
		return -y
	}
	return y
}

// reduce splits x ≥ 0 into quadrant·π/2 + rest, with rest between -π/4 and π/4. Of quadrant only
// the last two bits count.
func reduce(x float64) (quadrant uint64, rest float64) {
	if math.IsNaN(x) || math.IsInf(x, 0) {
		return 0, math.NaN()
	}
	if x >= 1<<29 {
		return reduceLarge(x)
	}
	quadrant = (uint64(x*(4/math.Pi)) + 1) / 2
	// π/4 is subtracted in three parts, whose multiples are exact (Cody and Waite).
	for _, part := range [...]float64{7.85398125648498535156e-1, 3.77489470793079817668e-8, 2.69515142907905952645e-15} {
		x -= float64(float64(2*quadrant) * part)
	}
	return quadrant, x
}

// fourOverPi is 4/π·2^fourOverPiBits.
var fourOverPi, _ = new(big.Int).SetString("1"+
	"45f306dc9c882a53f84eafa3ea69bb81b6c52b3278872083fca2c757bd778ac36e48dc74849ba5c00c925dd413a32439"+
	"fc3bd63962534e7dd1046bea5d768909d338e04d68befc827323ac7306a673e93908bf177bf250763ff12fffbc0b301f"+
	"de5e2316b414da3eda6cfd9e4f96136e9e8c7ecd3cbfd45aea4f758fd7cbe2f67a0e73ef14a525d4d7f6bf623f1aba10ac06608df8f6d757", 16)

const fourOverPiBits = 19 * 64

// reduceLarge is reduce in whole numbers, for an x whose multiples of π/4 are not exact (Payne and Hanek).
func reduceLarge(x float64) (quadrant uint64, rest float64) {
	const point = 189 // binary places of the product
	fraction, exponent := math.Frexp(x)
	octants := new(big.Int).Rsh(fourOverPi, uint(fourOverPiBits-point-(exponent-53)))
	octants.Mul(octants, big.NewInt(int64(fraction*(1<<53))))
	whole := new(big.Int).Rsh(octants, point)
	octant := uint64(whole.Bit(2)<<2 | whole.Bit(1)<<1 | whole.Bit(0))
	octants.Sub(octants, whole.Lsh(whole, point))
	rest, _ = new(big.Float).SetPrec(53).SetMode(big.ToZero).SetInt(octants).Float64()
	rest = math.Ldexp(rest, -point) - float64(octant%2)
	return (octant + 1) / 2, float64(rest * (math.Pi / 4))
}

// Atan returns the arc tangent of x.
func Atan(x float64) float64 {
	const halfPiRest = 6.123233995736765886130e-17 // what float64 lacks of π/2
	return odd(func(x float64) float64 {
		switch {
		case x <= 0.66:
			return atanSmall(x)
		case x > 1+math.Sqrt2:
			return math.Pi/2 - atanSmall(1/x) + halfPiRest
		}
		return math.Pi/4 + atanSmall((x-1)/(x+1)) + halfPiRest/2
	}, x)
}

// atanSmall returns the arc tangent of an x between -0.66 and 0.66.
func atanSmall(x float64) float64 {
	square := x * x
	p := horner(square, -8.750608600031904122785e-01, -1.615753718733365076637e+01, -7.500855792314704667340e+01,
		-1.228866684490136173410e+02, -6.485021904942025371773e+01)
	q := horner(square, 1, 2.485846490142306297962e+01, 1.650270098316988542046e+02, 4.328810604912902668951e+02,
		4.853903996359136964868e+02, 1.945506571482613964425e+02)
	return x + float64(x*(square*p/q))
}

// Atan2 returns the angle of the point (x, y).
func Atan2(y, x float64) float64 {
	if x == 0 || y == 0 || math.IsInf(x, 0) || math.IsInf(y, 0) {
		return math.Atan2(y, x) // exact: these are constants
	}
	angle := Atan(y / x)
	switch {
	case x > 0:
		return angle
	case angle <= 0:
		return angle + math.Pi
	}
	return angle - math.Pi
}

// Asin returns the arc sine of x.
func Asin(x float64) float64 {
	return odd(func(x float64) float64 {
		cosine := math.Sqrt(1 - float64(x*x))
		if x > 0.7 {
			return math.Pi/2 - Atan(cosine/x)
		}
		return Atan(x / cosine)
	}, x)
}

// Acos returns the arc cosine of x.
func Acos(x float64) float64 { return math.Pi/2 - Asin(x) }
