package elementary

import "math"

// Exp returns e^x. Its error is below two units in the last place.
func Exp(x float64) float64 {
	switch {
	case math.IsNaN(x):
		return x
	case x > 709.782712893384:
		return math.Inf(1)
	case x < -746:
		return 0
	}
	// e^x is 2^n·(e^r)^16 for a small r.
	n := math.RoundToEven(x * math.Log2E)
	if n > 1023 {
		return math.Inf(1)
	}
	r := math.FMA(-n, 0.69314718055966295651160180568695068359375, x)
	r = math.FMA(-n, 0.28235290563031577122588448175013436025525412068e-12, r) / 16
	series := 1.0 / 40320
	for _, c := range [...]float64{1.0 / 5040, 1.0 / 720, 1.0 / 120, 1.0 / 24, 1.0 / 6, 1.0 / 2, 1} {
		series = math.FMA(series, r, c)
	}
	m := float64(r * series) // e^r - 1
	for range 3 {
		m = float64(m * (m + 2))
	}
	return math.Ldexp(math.FMA(m, m+2, 1), int(n))
}

// The logarithm of two in two parts. Multiples of the first are exact.
const ln2High, ln2Low = 6.93147180369123816490e-01, 1.90821492927058770002e-10

// With s = f/(2+f), log(1+f) is 2s + s·(lg1·s² + lg2·s⁴ + …).
const (
	lg1, lg2, lg3, lg4 = 6.666666666666735130e-01, 3.999999999940941908e-01, 2.857142874366239149e-01, 2.222219843214978396e-01
	lg5, lg6, lg7      = 1.818357216161805012e-01, 1.531383769920937332e-01, 1.479819860511658591e-01
)

// Log returns the natural logarithm of x.
func Log(x float64) float64 {
	if !(x > 0) || math.IsInf(x, 1) {
		return math.Log(x) // exact: these are infinite or NaN
	}
	m, exponent := math.Frexp(x)
	if m <= math.Sqrt2/2 {
		m, exponent = m+m, exponent-1
	}
	f, k := m-1, float64(exponent)
	s := f / (2 + f)
	s2 := s * s
	s4 := s2 * s2
	series := float64(s2*horner(s4, lg7, lg5, lg3, lg1)) + float64(s4*horner(s4, lg6, lg4, lg2))
	half := float64(0.5 * f * f)
	return float64(k*ln2High) - (half - (float64(s*(half+series)) + float64(k*ln2Low)) - f)
}

// Log10 returns the decimal logarithm of x.
func Log10(x float64) float64 { return float64(Log(x) * (1 / math.Ln10)) }

// log1p returns the logarithm of 1 + x, for x ≥ 2^-29.
func log1p(x float64) float64 {
	if math.IsInf(x, 1) {
		return x
	}
	// 1 + x is 2^k·(1 + f), and lost is what its rounding takes from the logarithm.
	f, k, lost := x, 0.0, 0.0
	if x >= math.Sqrt2-1 {
		sum := 1 + x
		if sum < 2 {
			lost = (x - (sum - 1)) / sum
		} else if x < 1<<53 {
			lost = (1 - (sum - x)) / sum
		}
		m, exponent := math.Frexp(sum)
		if m < math.Sqrt2/2 {
			m, exponent = m+m, exponent-1
		}
		f, k = m-1, float64(exponent)
	}
	s := f / (2 + f)
	s2 := s * s
	series := float64(s2 * horner(s2, lg7, lg6, lg5, lg4, lg3, lg2, lg1))
	half := float64(0.5 * f * f)
	return float64(k*ln2High) - (half - (float64(s*(half+series)) + (float64(k*ln2Low) + lost)) - f)
}

// Cbrt returns the cube root of x.
func Cbrt(x float64) float64 {
	if math.IsInf(x, 0) {
		return x
	}
	return odd(func(x float64) float64 {
		// A third of the exponent gives 5 bits, a rational function 23, and a step of Newton's method all.
		t := math.Float64frombits(math.Float64bits(x)/3 + 715094163<<32)
		if x < 0x1p-1022 {
			t = math.Float64frombits(math.Float64bits(x*0x1p54)/3 + 696219795<<32)
		}
		s := 19.0/35 + float64(t*t/x*t)
		t *= 5.0/14 + 45.0/28/(s+99.0/70-864.0/1225/s)
		t = math.Float64frombits(math.Float64bits(t)&^(1<<30-1) + 1<<30) // so short that its square is exact
		r := x / (t * t)
		return t + float64(t*((r-t)/(t+t+r)))
	}, x)
}

// Tanh returns the hyperbolic tangent of x.
func Tanh(x float64) float64 {
	return odd(func(x float64) float64 {
		if x >= 0.625 {
			return 1 - 2/(Exp(x+x)+1)
		}
		square := x * x
		p := horner(square, -9.64399179425052238628e-1, -9.92877231001918586564e1, -1.61468768441708447952e3)
		q := horner(square, 1, 1.12811678491632931402e2, 2.23548839060100448583e3, 4.84406305325125486048e3)
		return x + x*square*p/q
	}, x)
}

// Beyond these, x² is nothing beside 1, or 1 nothing beside x².
const tiny, huge = 0x1p-28, 0x1p28

// Asinh returns the inverse hyperbolic sine of x.
func Asinh(x float64) float64 {
	return odd(func(x float64) float64 {
		square := float64(x * x)
		switch {
		case x < tiny:
			return x
		case x <= 2:
			return log1p(x + square/(1+math.Sqrt(1+square)))
		case x <= huge:
			return Log(x + x + 1/(math.Sqrt(square+1)+x))
		}
		return Log(x) + math.Ln2
	}, x)
}

// Acosh returns the inverse hyperbolic cosine of x.
func Acosh(x float64) float64 {
	switch t := x - 1; {
	case !(x >= 1):
		return math.NaN()
	case x == 1:
		return 0
	case x <= 2:
		return log1p(t + math.Sqrt(t+t+float64(t*t)))
	case x < huge:
		return Log(x + x - 1/(x+math.Sqrt(float64(x*x)-1)))
	}
	return Log(x) + math.Ln2
}

// Atanh returns the inverse hyperbolic tangent of x.
func Atanh(x float64) float64 {
	return odd(func(x float64) float64 {
		switch twice := x + x; {
		case x < tiny:
			return x
		case x < 0.5:
			return log1p(twice+twice*x/(1-x)) / 2
		case x <= 1:
			return log1p(twice/(1-x)) / 2
		}
		return math.NaN()
	}, x)
}
