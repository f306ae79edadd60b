// Package elementary has the elementary functions of float64 with the same bits on every
// processor, so that replicas and the keys of their indexes cannot differ.
//
// Package math does not promise that. It has assembly for some processors, and on others the
// compiler fuses x*y+z into one instruction that rounds once instead of twice. Here every product
// that goes into a sum is rounded by a conversion, float64(x*y), which the language forbids to fuse,
// or is fused on purpose with math.FMA.
//
// The methods and coefficients are those of Moshier's Cephes (circular functions, Tanh), Sun's fdlibm
// (logarithms, Cbrt, inverse hyperbolic functions) and Shibata's SLEEF (Exp). Package math uses the same,
// and the order of operations is chosen so that the results are those that it gives on an amd64
// with FMA: databases of format 5 and before hold these.
package elementary

// horner evaluates a polynomial whose coefficients begin with that of the highest power.
func horner(x float64, coefficients ...float64) float64 {
	sum := coefficients[0]
	for _, c := range coefficients[1:] {
		sum = float64(sum*x) + c
	}
	return sum
}

// odd extends a function of numbers without a sign to all: f(-x) = -f(x). Zeros and NaN stay.
func odd(f func(float64) float64, x float64) float64 {
	switch {
	case x > 0:
		return f(x)
	case x < 0:
		return -f(-x)
	}
	return x
}
