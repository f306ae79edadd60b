package builtin

import (
	"math"

	"polyreme/pgsql/types"
	"polyreme/pgsql/types/elementary"
)

// The error function and the gamma function are computed with twice the precision, as exp and log are (doubledouble.go).

var (
	doubleOne        = double{1, 0}
	doubleInvSqrtPi  = double{0.5641895835477563, 7.66772980658294e-18}
	doubleHalfLog2Pi = double{0.9189385332046728, -3.8782941580672414e-17}
)

// specialWork is what a call of one of them is charged.
const specialWork = 10_000

func registerSpecialFunctions(r *registry) {
	for key, f := range map[string]func(float64) (float64, error){ // in any order: each has its own key
		"derf":    func(x float64) (float64, error) { erf, _ := errorFunctions(x); return erf, nil },
		"derfc":   func(x float64) (float64, error) { _, erfc := errorFunctions(x); return erfc, nil },
		"dgamma":  gamma,
		"dlgamma": logGamma,
	} {
		r.scalar(key, func(e *Env, a []types.Value) (types.Value, error) {
			if err := e.meter.Charge(specialWork); err != nil {
				return types.Value{}, err
			}
			return float1(f)(e, a)
		})
	}
}

// over returns x / y.
func (x double) over(y double) double {
	q := x.high / y.high
	rest := x.add(y.mul(double{q, 0}).neg())
	return sumOf(q, rest.high/y.high)
}

// log returns the natural logarithm of x > 0.
func (x double) log() double { return logOf(x.high).add(double{x.low / x.high, 0}) }

// errorFunctions returns erf(x) and erfc(x): by a series near 0 and by a continued fraction beyond it (Abramowitz and Stegun 7.1.6, 7.1.14).
func errorFunctions(x float64) (erf, erfc float64) {
	const seriesEnd, vanishes, seriesTerms, fractionTerms = 4, 28, 100, 60
	size := math.Abs(x)
	switch {
	case math.IsNaN(x):
		return x, x
	case size > vanishes:
		return math.Copysign(1, x), 1 - math.Copysign(1, x)
	}
	square := productOf(size, size)
	m, k := square.neg().expm1Parts()
	bell := doubleOne.add(m).mul(doubleInvSqrtPi) // times 2^k
	var near double                               // erf(size)
	if size < seriesEnd {
		term := double{size, 0}
		sum := term
		for n := 1; n <= seriesTerms; n++ {
			term = term.mul(square).scale(2).divide(float64(2*n + 1))
			sum = sum.add(term)
		}
		near = bell.mul(sum).scale(math.Ldexp(2, k))
		erfc = doubleOne.add(near.neg()).float()
	} else {
		fraction := double{size, 0}
		for n := fractionTerms; n > 0; n-- {
			fraction = double{size, 0}.add(double{float64(n) / 2, 0}.over(fraction))
		}
		erfc = math.Ldexp(bell.over(fraction).float(), k)
		near = sumOf(1, -erfc)
	}
	if x < 0 {
		erfc = doubleOne.add(near).float()
	}
	return math.Copysign(near.float(), x), erfc
}

// gammaLowest is the lowest argument for logGammaParts. Below it the gamma function is too small for a float.
const gammaLowest = -200

// logGammaParts returns log |Γ(x)| and the sign of Γ(x) for a finite x above gammaLowest that is no pole. The recurrence
// Γ(x+1) = xΓ(x) leads to an argument for which Stirling's series is exact enough.
func logGammaParts(x float64) (log double, sign float64) {
	const stirlingFrom = 40
	z, product, exponent := double{x, 0}, doubleOne, 0
	for ; z.high < stirlingFrom; z = z.add(doubleOne) {
		_, e := math.Frexp(z.high)
		product, exponent = product.mul(double{math.Ldexp(z.high, -e), math.Ldexp(z.low, -e)}), exponent+e
	}
	if sign = 1; product.high < 0 {
		sign, product = -1, product.neg()
	}
	log = z.add(double{-0.5, 0}).mul(z.log()).add(z.neg()).add(doubleHalfLog2Pi)
	power := doubleOne.over(z)
	step := power.mul(power)
	for _, c := range [...][2]float64{{1, 12}, {-1, 360}, {1, 1260}, {-1, 1680}, {1, 1188}, {-691, 360360}, {1, 156}, {-3617, 122400}} {
		log, power = log.add(power.mul(double{c[0], 0}).divide(c[1])), power.mul(step)
	}
	return log.add(product.log().add(doubleLn2.mul(double{float64(exponent), 0})).neg()), sign
}

func isGammaPole(x float64) bool { return x <= 0 && x == math.Floor(x) }

func gamma(x float64) (float64, error) {
	const highest = 172
	switch {
	case math.IsNaN(x) || math.IsInf(x, 1):
		return x, nil
	case isGammaPole(x) || x > highest:
		return 0, floatOverflow()
	case x < gammaLowest:
		return 0, floatUnderflow()
	}
	log, sign := logGammaParts(x)
	switch y := expOf(log); {
	case math.IsInf(y, 0):
		return 0, floatOverflow()
	case y == 0:
		return 0, floatUnderflow()
	default:
		return math.Copysign(y, sign), nil
	}
}

func logGamma(x float64) (float64, error) {
	switch {
	case math.IsNaN(x) || math.IsInf(x, 0):
		return math.Abs(x), nil
	case isGammaPole(x):
		return 0, floatOverflow()
	case x == 1 || x == 2:
		return 0, nil
	case x < gammaLowest: // Γ(x)Γ(1-x) = π / sin πx
		reflected, _ := logGammaParts(1 - x)
		return logOf(math.Pi / math.Abs(elementary.Sin(math.Pi*(x-math.Round(x))))).add(reflected.neg()).float(), nil
	}
	log, _ := logGammaParts(x)
	if y := log.float(); !math.IsInf(y, 0) && !math.IsNaN(y) {
		return y, nil
	}
	return 0, floatOverflow()
}
