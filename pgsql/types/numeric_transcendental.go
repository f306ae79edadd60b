package types

import (
	"math"
	"math/big"
	"math/bits"
	"sync"

	"polyreme/pgsql/types/elementary"
	"polyreme/pgwire/pgerr"
)

// exp, ln, log and power choose the scale of their results as PostgreSQL does
// and compute in binary fixed point with enough guard bits that rounding to
// that scale is right but for values within 2^-60 of a half.

const (
	log10OfE  = 0.434294481903252
	ln10      = 2.302585092994046
	guardBits = 64
)

// fixed computes with numbers scaled by 2^bits.
type fixed struct {
	bits uint
	work *numericWork
}

// numericWork charges a meter for what a series costs. Once that has been refused all
// products and quotients are zero, which ends the series; the result is no result then.
type numericWork struct {
	meter *Meter
	err   error
}

// refused charges for a product of two numbers of f; the cost grows with the power 1.5
// of the digits, about as Karatsuba's method does.
func (f fixed) refused() bool {
	return f.charged(productWork(int(f.bits)))
}

// productWork is what a product of numbers with so many bits costs.
func productWork(size int) int {
	words := size/bits.UintSize + 1
	return 16 * words * int(math.Sqrt(float64(words)))
}

func (f fixed) charged(work int) (refused bool) {
	if f.work.err == nil {
		f.work.err = f.work.meter.Charge(work)
	}
	return f.work.err != nil
}

// result is the numeric with value v and a scale, unless the work was refused.
func (f fixed) result(v *big.Int, scale int) (Numeric, error) {
	if f.work.err != nil {
		return Numeric{}, f.work.err
	}
	return f.numeric(v, scale).check()
}

// bitsFor returns the binary digits that hold decimals digits after the point.
func bitsFor(decimals int) uint {
	return uint(float64(max(decimals, 0))*3.3219280948873626) + guardBits
}

func (f fixed) one() *big.Int { return new(big.Int).Lsh(big.NewInt(1), f.bits) }

func (f fixed) mul(a, b *big.Int) *big.Int {
	if f.refused() {
		return new(big.Int)
	}
	p := new(big.Int).Mul(a, b)
	return p.Rsh(p, f.bits)
}

func (f fixed) quo(a, b *big.Int) *big.Int {
	if f.refused() || b.Sign() == 0 {
		return new(big.Int)
	}
	q := new(big.Int).Lsh(a, f.bits)
	return q.Quo(q, b)
}

// from converts a finite numeric.
func (f fixed) from(n Numeric) *big.Int {
	c := new(big.Int).Lsh(n.coefficient(), f.bits)
	return c.Quo(c, pow10(int(n.scale)))
}

// numeric converts back, rounding to scale digits.
func (f fixed) numeric(v *big.Int, scale int) Numeric {
	c := new(big.Int).Mul(v, pow10(scale))
	return fromBig(bigDivRound(c, f.one(), false), int32(scale))
}

// atanhInverse returns atanh(1/d) for an integer d > 1.
func (f fixed) atanhInverse(d int64) *big.Int {
	square := big.NewInt(d * d)
	term := new(big.Int).Quo(f.one(), big.NewInt(d))
	sum := new(big.Int).Set(term)
	for k := int64(3); term.Sign() != 0 && !f.charged(int(f.bits/bits.UintSize)*2); k += 2 {
		term.Quo(term, square)
		sum.Add(sum, new(big.Int).Quo(term, big.NewInt(k)))
	}
	return sum
}

// commonLn2 is ln 2 with the digits that most calls need: it would be most of their work.
var commonLn2 = sync.OnceValue(func() *big.Int { return commonFixed.computeLn2() })

var commonFixed = fixed{bits: 1024, work: &numericWork{meter: new(Meter)}}

func (f fixed) ln2() *big.Int {
	if f.bits > commonFixed.bits {
		return f.computeLn2()
	}
	return new(big.Int).Rsh(commonLn2(), commonFixed.bits-f.bits)
}

// computeLn2 uses Machin's kind of formula: 18 atanh(1/26) - 2 atanh(1/4801) + 8 atanh(1/8749).
func (f fixed) computeLn2() *big.Int {
	sum := new(big.Int).Mul(f.atanhInverse(26), big.NewInt(18))
	sum.Sub(sum, new(big.Int).Mul(f.atanhInverse(4801), big.NewInt(2)))
	return sum.Add(sum, new(big.Int).Mul(f.atanhInverse(8749), big.NewInt(8)))
}

// ln returns the logarithm of n > 0.
func (f fixed) ln(n Numeric) *big.Int {
	// n = m * 2^k with m in [1, 2).
	ratio := pow10(int(n.scale))
	k := n.coefficient().BitLen() - ratio.BitLen()
	const guard = 64
	wide := fixed{f.bits + guard, f.work}
	num, den := n.coefficient(), ratio
	if k >= 0 {
		den = new(big.Int).Lsh(den, uint(k))
	} else {
		num = new(big.Int).Lsh(num, uint(-k))
	}
	m := wide.quo(num, den)
	var sum *big.Int
	if step := new(big.Int).Rsh(m, wide.bits-lnStepBits).Int64(); wide.bits <= commonFixed.bits && step >= lnStepMin {
		sum = wide.lnRatio(m, new(big.Int).Lsh(big.NewInt(step), wide.bits-lnStepBits))
		sum.Add(sum, new(big.Int).Rsh(commonLns()[step-lnStepMin], commonFixed.bits-wide.bits))
	} else {
		sum = wide.lnByRoots(m)
	}
	sum.Add(sum, new(big.Int).Mul(wide.ln2(), big.NewInt(int64(k))))
	return sum.Rsh(sum, guard)
}

// Steps of 2^-lnStepBits divide what is between 1/2 and 2.
const (
	lnStepBits = 7
	lnStepMin  = 1 << (lnStepBits - 1)
)

// commonLns are the logarithms of these steps, as commonLn2 is that of 2: from the nearest the series is short.
var commonLns = sync.OnceValue(func() (all []*big.Int) {
	f := fixed{commonFixed.bits + guardBits, &numericWork{meter: new(Meter)}}
	at := func(step int64) *big.Int { return new(big.Int).Lsh(big.NewInt(step), f.bits-lnStepBits) }
	sum := new(big.Int).Neg(f.computeLn2())
	for step := int64(lnStepMin); step <= 4*lnStepMin; step++ {
		if step == 2*lnStepMin { // that of 1 is exact
			sum.SetInt64(0)
		}
		all = append(all, new(big.Int).Rsh(sum, guardBits))
		sum.Add(sum, f.lnRatio(at(step+1), at(step)))
	}
	return all
})

// lnByRoots is the logarithm of m, which square roots bring near 1. Each costs a bit.
func (f fixed) lnByRoots(m *big.Int) *big.Int {
	const near, rootsMax = 10, 10
	one, roots := f.one(), uint(0)
	for ; roots < rootsMax && uint(new(big.Int).Sub(m, one).BitLen())+near > f.bits && !f.refused(); roots++ {
		m.Sqrt(m.Lsh(m, f.bits))
	}
	ln := f.lnRatio(m, one)
	return ln.Lsh(ln, roots)
}

// lnRatio is the logarithm of a/b, for two that are near each other: 2 atanh((a-b)/(a+b)).
func (f fixed) lnRatio(a, b *big.Int) *big.Int {
	term := f.quo(new(big.Int).Sub(a, b), new(big.Int).Add(a, b))
	square, sum := f.mul(term, term), new(big.Int).Set(term)
	var product, part, rest big.Int
	for i := int64(3); !f.refused() && term.Rsh(product.Mul(term, square), f.bits).BitLen() > 1; i += 2 {
		part.QuoRem(term, big.NewInt(i), &rest)
		sum.Add(sum, &part)
	}
	return sum.Lsh(sum, 1)
}

// exp returns e to the power x.
func (f fixed) exp(x *big.Int) *big.Int {
	// x = k ln 2 + r; e^r by Taylor's series of r/2^halvings, squared back.
	halvings := 8 + uint(math.Sqrt(float64(f.bits)))/3
	wide := fixed{f.bits + 2*halvings + 32, f.work}
	ln2 := wide.ln2()
	x = new(big.Int).Lsh(x, wide.bits-f.bits)
	k := new(big.Int).Div(x, ln2)
	r := new(big.Int).Sub(x, new(big.Int).Mul(k, ln2))
	r.Rsh(r, halvings)
	sum, term := wide.one(), wide.one()
	var product, rest big.Int
	for i := int64(1); term.Sign() != 0 && !wide.refused(); i++ {
		term.Rsh(product.Mul(term, r), wide.bits).QuoRem(term, big.NewInt(i), &rest)
		sum.Add(sum, term)
	}
	for i := uint(0); i < halvings && !wide.refused(); i++ {
		sum.Rsh(product.Mul(sum, sum), wide.bits)
	}
	shift := int(k.Int64()) - int(wide.bits-f.bits)
	if shift >= 0 {
		return sum.Lsh(sum, uint(shift))
	}
	return sum.Rsh(sum, uint(-shift))
}

// lnWeight is estimate_ln_dweight: the decimal weight of the first digit of
// ln(n), for n > 0.
func lnWeight(n Numeric) int {
	if n.Compare(NumericScaled(9, 1)) >= 0 && n.Compare(NumericScaled(11, 1)) <= 0 {
		x, _ := n.Sub(NumericInt(1))
		if x.Sign() == 0 {
			return 0
		}
		return x.decimalExponent()
	}
	weight, value := n.leadingGroups(2)
	estimate := elementary.Log(float64(value)) + float64(float64((weight-1)*numericBaseDigits)*ln10)
	return int(elementary.Log10(math.Abs(estimate)))
}

func (n Numeric) checkLogArgument() error {
	switch {
	case n.form == numericNaN || n.Sign() > 0:
		return nil
	case n.Sign() == 0:
		return pgerr.New(pgerr.InvalidArgumentForLogarithm, "cannot take logarithm of zero")
	}
	return pgerr.New(pgerr.InvalidArgumentForLogarithm, "cannot take logarithm of a negative number")
}

// Ln returns the natural logarithm.
func (n Numeric) Ln(meter *Meter) (Numeric, error) {
	if err := n.checkLogArgument(); err != nil {
		return Numeric{}, err
	}
	if n.form != numericFinite {
		return n, nil
	}
	scale := clampScale(numericMinSigDigits-lnWeight(n), n)
	f := fixed{bitsFor(scale), &numericWork{meter: meter}}
	return f.result(f.ln(n), scale)
}

// Log10 returns the logarithm to base 10.
func (n Numeric) Log10(meter *Meter) (Numeric, error) { return NumericInt(10).Log(n, meter) }

// Log returns the logarithm of m to base n.
func (n Numeric) Log(m Numeric, meter *Meter) (Numeric, error) {
	if n.form == numericNaN || m.form == numericNaN {
		return NumericNaN(), nil
	}
	first, second := n, m
	if (n.form != numericFinite || m.form != numericFinite) && m.Sign() < n.Sign() {
		first, second = m, n // next to an infinity, negative is reported before zero
	}
	if err := first.checkLogArgument(); err != nil {
		return Numeric{}, err
	}
	if err := second.checkLogArgument(); err != nil {
		return Numeric{}, err
	}
	switch {
	case n.form != numericFinite && m.form != numericFinite:
		return NumericNaN(), nil
	case n.form != numericFinite:
		return Numeric{}, nil
	case m.form != numericFinite:
		return m, nil
	}
	baseWeight := lnWeight(n)
	numberWeight := lnWeight(m)
	weight := numberWeight - baseWeight
	scale := clampScale(numericMinSigDigits-weight, n, m)
	// The quotient has weight digits before the point and scale after it: both
	// logarithms need as many significant ones.
	f := fixed{bitsFor(max(scale, scale+weight-min(baseWeight, numberWeight)) + 8), &numericWork{meter: meter}}
	base := f.ln(n)
	if base.Sign() == 0 && f.work.err == nil {
		return Numeric{}, divisionByZero()
	}
	return f.result(f.quo(f.ln(m), base), scale)
}

// Exp returns e to the power n.
func (n Numeric) Exp(meter *Meter) (Numeric, error) {
	switch n.form {
	case numericNaN, numericPlusInf:
		return n, nil
	case numericMinusInf:
		return Numeric{}, nil
	}
	x := n.approximate()
	weight := min(max(float64(x*log10OfE), -numericResultScaleMax), numericResultScaleMax)
	scale := clampScale(numericMinSigDigits-int(weight), n)
	return expScaled(n, x, scale, meter)
}

// approximate returns n as a float, an infinity where it does not fit one.
func (n Numeric) approximate() float64 {
	if n.big != nil && n.decimalExponent() > 308 {
		return math.Inf(n.Sign())
	}
	return n.Float64()
}

// expScaled is exp_var: e to the power n, of which x is an approximation.
func expScaled(n Numeric, x float64, scale int, meter *Meter) (Numeric, error) {
	if math.Abs(x) >= 3*numericResultScaleMax {
		if x > 0 {
			return Numeric{}, numericOverflow()
		}
		return Numeric{scale: int32(scale)}, nil
	}
	f := fixed{bitsFor(scale + int(math.Abs(x*log10OfE))), &numericWork{meter: meter}}
	return f.result(f.exp(f.from(n)), scale)
}

// isInteger tells whether n has no fraction.
func (n Numeric) isInteger() bool { return n.form == numericFinite && n.TrimScale().scale == 0 }

// Power returns n to the power m.
func (n Numeric) Power(m Numeric, meter *Meter) (Numeric, error) {
	if n.form != numericFinite || m.form != numericFinite {
		return powerSpecial(n, m)
	}
	if n.Sign() == 0 && m.Sign() < 0 {
		return Numeric{}, zeroToNegative()
	}
	if n.Sign() < 0 && !m.isInteger() {
		return Numeric{}, complexPower()
	}
	if m.isInteger() {
		if e, ok := m.Int64(); ok && e >= math.MinInt32 && e <= math.MaxInt32 {
			return n.powerInt(e, meter)
		}
	}
	if n.Sign() == 0 {
		return Numeric{scale: numericMinSigDigits}, nil
	}
	negative := n.Sign() < 0 && m.rescale(0, true).coefficient().Bit(0) == 1
	r, err := n.Abs().powerReal(m, meter)
	if negative {
		r = r.Neg()
	}
	return r, err
}

func complexPower() error {
	return pgerr.New(pgerr.InvalidArgumentForPowerFunction,
		"a negative number raised to a non-integer power yields a complex result")
}

func zeroToNegative() error {
	return pgerr.New(pgerr.InvalidArgumentForPowerFunction, "zero raised to a negative power is undefined")
}

func (n Numeric) powerReal(m Numeric, meter *Meter) (Numeric, error) {
	weight := lnWeight(n)
	f := fixed{bitsFor(max(8-weight, 0)), &numericWork{meter: meter}}
	ln, err := f.result(f.ln(n), max(8-weight, 0))
	if err != nil {
		return Numeric{}, err
	}
	estimate, err := ln.Mul(m)
	if err != nil {
		return Numeric{}, err
	}
	x := estimate.approximate()
	if math.Abs(x) > 3.01*numericResultScaleMax {
		if x > 0 {
			return Numeric{}, numericOverflow()
		}
		return Numeric{scale: numericScaleMax}, nil
	}
	x *= log10OfE
	scale := clampScale(numericMinSigDigits-int(x), n, m)
	whole := max(m.decimalExponent(), 0) + 1
	f.bits = bitsFor(scale + int(math.Abs(x)) + whole + max(-weight, 0))
	product := f.ln(n)
	product.Mul(product, m.coefficient())
	product.Quo(product, pow10(int(m.scale)))
	return f.result(f.exp(product), scale)
}

// powerInt is power_var_int.
func (n Numeric) powerInt(e int64, meter *Meter) (Numeric, error) {
	logarithm := 0.0
	if n.Sign() != 0 {
		weight, value := n.leadingGroups(4)
		logarithm = float64(float64(e) * (elementary.Log10(float64(value)) + float64((weight-3)*numericBaseDigits)))
	}
	if logarithm > (math.MaxInt16+1)*numericBaseDigits {
		return Numeric{}, numericOverflow()
	}
	scale := clampScale(numericMinSigDigits, n)
	if logarithm+1 < -float64(scale) {
		return Numeric{scale: int32(scale)}, nil
	}
	switch {
	case e == 0:
		return NumericInt(1).rescale(scale, false), nil
	case n.Sign() == 0:
		return Numeric{scale: int32(scale)}, nil
	}
	// A mantissa cut to the digits that matter, and a decimal exponent.
	significant := 1 + scale + int(logarithm) + int(elementary.Log10(math.Abs(float64(e)))) + 30
	p := decimalFloat{n.coefficient(), -int(n.scale)}
	result := decimalFloat{big.NewInt(1), 0}
	for k := absSmall(e); ; {
		if err := meter.Charge(4 * productWork(p.mantissa.BitLen())); err != nil {
			return Numeric{}, err
		}
		if k&1 != 0 {
			result = result.mul(p, significant)
		}
		if k >>= 1; k == 0 {
			break
		}
		p = p.mul(p, significant)
	}
	if e > 0 {
		return result.numeric(scale).check()
	}
	inverse := Numeric{big: result.mantissa}
	if result.exponent < 0 {
		return divFinite(fromBig(pow10(-result.exponent), 0), inverse, scale, false).check()
	}
	inverse.big = new(big.Int).Mul(result.mantissa, pow10(result.exponent))
	return divFinite(NumericInt(1), inverse, scale, false).check()
}

// decimalFloat is mantissa * 10^exponent.
type decimalFloat struct {
	mantissa *big.Int
	exponent int
}

// mul multiplies and keeps at least digits significant digits.
func (a decimalFloat) mul(b decimalFloat, digits int) decimalFloat {
	m := new(big.Int).Mul(a.mantissa, b.mantissa)
	exponent := a.exponent + b.exponent
	if excess := int(float64(m.BitLen())*0.30103) - digits - 2; excess > 0 {
		m.Quo(m, pow10(excess))
		exponent += excess
	}
	return decimalFloat{m, exponent}
}

func (a decimalFloat) numeric(scale int) Numeric {
	if a.exponent >= 0 {
		return fromBig(new(big.Int).Mul(a.mantissa, pow10(a.exponent)), 0).rescale(scale, false)
	}
	if -a.exponent > math.MaxInt32/2 {
		return Numeric{scale: int32(scale)}
	}
	return fromBig(a.mantissa, int32(-a.exponent)).rescale(scale, false)
}

// powerSpecial follows the POSIX rules for NaN and infinities.
func powerSpecial(n, m Numeric) (Numeric, error) {
	one := NumericInt(1)
	switch {
	case n.form == numericNaN:
		if m.form == numericFinite && m.Sign() == 0 {
			return one, nil
		}
		return n, nil
	case m.form == numericNaN:
		if n.Compare(one) == 0 {
			return one, nil
		}
		return m, nil
	case n.Sign() == 0 && m.Sign() < 0:
		return Numeric{}, zeroToNegative()
	case n.form == numericFinite:
		return powerToInfinity(n, m), nil
	case n.form == numericMinusInf && m.form == numericFinite && !m.isInteger():
		return Numeric{}, complexPower()
	case m.Sign() == 0:
		return one, nil
	case m.Sign() < 0:
		return Numeric{}, nil
	case n.form == numericPlusInf || m.form == numericPlusInf:
		return NumericInf(1), nil
	case m.rescale(0, true).coefficient().Bit(0) == 1:
		return NumericInf(-1), nil
	}
	return NumericInf(1), nil
}

// powerToInfinity raises a finite number to an infinite power.
func powerToInfinity(n, m Numeric) Numeric {
	switch c := n.Abs().Compare(NumericInt(1)); {
	case c == 0:
		return NumericInt(1)
	case (c > 0) == (m.form == numericPlusInf):
		return NumericInf(1)
	}
	return Numeric{}
}
