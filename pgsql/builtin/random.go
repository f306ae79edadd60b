package builtin

import (
	"cmp"
	"math"
	"math/big"
	"math/bits"
	"strconv"
	"strings"

	"polyreme/pgsql/types"
	"polyreme/pgsql/types/elementary"
	"polyreme/pgwire/pgerr"
)

// registerRandom implements random(min, max) and random_normal.
func registerRandom(r *registry) {
	for _, key := range []string{"int4random", "int8random"} {
		r.scalar(key, func(e *Env, a []types.Value) (types.Value, error) {
			low, high := a[0].Int64(), a[1].Int64()
			if low > high {
				return types.Value{}, errBounds()
			}
			return types.IntValue(low + int64(e.randomUpTo(uint64(high-low)))), nil
		})
	}
	r.scalar("numeric_random", randomNumeric)
	r.scalar("drandom_normal", func(e *Env, a []types.Value) (types.Value, error) { // by the transform of Box and Muller
		radius := math.Sqrt(-2 * preciseLog(1-e.randomFraction()))
		z := float64(radius * elementary.Sin(2*math.Pi*(1-e.randomFraction())))
		return types.Float8Value(float64(a[1].Float8()*z) + a[0].Float8()), nil
	})
}

func errBounds() error {
	return pgerr.New(pgerr.InvalidParameterValue, "lower bound must be less than or equal to upper bound")
}

// randomFraction returns a number from 0 up to 1.
func (e *Env) randomFraction() float64 {
	if e.Seeded.Begun() {
		return e.Seeded.next()
	}
	return float64(e.randomSource().Uint64()>>11) / (1 << 53)
}

// randomUpTo returns a number from 0 to most. After setseed() it is the one that PostgreSQL draws.
func (e *Env) randomUpTo(most uint64) uint64 {
	draw := e.randomSource().Uint64
	if e.Seeded.Begun() {
		draw = e.Seeded.Uint64
	}
	for most > 0 {
		if n := draw() >> bits.LeadingZeros64(most); n <= most {
			return n
		}
	}
	return 0
}

// randomNumeric draws from the numbers between two bounds that have the larger scale of the two.
func randomNumeric(e *Env, a []types.Value) (types.Value, error) {
	low, high := types.NumericOf(a[0]), types.NumericOf(a[1])
	if err := cmp.Or(checkBound("lower", low), checkBound("upper", high)); err != nil {
		return types.Value{}, err
	} else if low.Compare(high) > 0 {
		return types.Value{}, errBounds()
	}
	span, err := high.Sub(low)
	if err != nil {
		return types.Value{}, err
	}
	most, _ := new(big.Int).SetString(strings.Replace(span.String(), ".", "", 1), 10)
	steps := e.randomDigits(most, span.Scale())
	n, err := types.ParseNumeric([]byte(steps.String() + "e-" + strconv.Itoa(span.Scale())))
	if err == nil {
		n, err = low.Add(n)
	}
	if err != nil {
		return types.Value{}, err
	}
	return e.numeric(n), nil
}

// randomDigits returns a number from 0 to most, which are the digits of a numeric with a scale. PostgreSQL draws such a number in groups
// of four digits that are aligned at the decimal point, and so this does, too.
func (e *Env) randomDigits(most *big.Int, scale int) *big.Int {
	const group, chunk = 4, 16
	digits, padding := most.String(), (group-scale%group)%group
	head := min(len(digits), chunk-(group-(len(digits)+padding)%group)%group)
	first, _ := strconv.ParseUint(digits[:head], 10, 64)
	for n := new(big.Int); ; {
		n.SetUint64(e.randomUpTo(first))
		for left := len(digits) - head; left > 0; {
			width := min(left, group)
			if left >= chunk {
				width = chunk
			}
			drawn, unit := e.randomUpTo(powerOfTen(width)-1), powerOfTen(min(width, group))
			for left -= width; width > 0; width -= group { // the last group of a chunk comes first
				n.Add(n.Mul(n, new(big.Int).SetUint64(unit)), new(big.Int).SetUint64(drawn%unit))
				drawn /= unit
			}
		}
		if n.Cmp(most) <= 0 {
			return n
		}
	}
}

func powerOfTen(exponent int) uint64 {
	n := uint64(1)
	for range exponent {
		n *= 10
	}
	return n
}

func checkBound(which string, n types.Numeric) error {
	switch {
	case n.IsNaN():
		return pgerr.New(pgerr.InvalidParameterValue, "%s bound cannot be NaN", which)
	case n.IsInf():
		return pgerr.New(pgerr.InvalidParameterValue, "%s bound cannot be infinity", which)
	}
	return nil
}
