package builtin

import (
	"math"
	"strings"

	"polyreme/pgsql/types"
)

// moneyType is money as a number of cents.
var moneyType = intType{"money", math.MinInt64, math.MaxInt64}

// registerMoney implements the functions of money.
func registerMoney(r *registry) {
	times := func(x, y int64) (int64, error) { return moneyType.check(mulInt64(x, y)) }
	r.integer2("cash_pl", func(x, y int64) (int64, error) { return moneyType.check(addInt64(x, y)) })
	r.integer2("cash_mi", func(x, y int64) (int64, error) { return moneyType.check(subInt64(x, y)) })
	for _, t := range []string{"int2", "int4", "int8"} {
		r.integer2("cash_mul_"+t, times)
		r.integer2(t+"_mul_cash", times)
		r.scalar("cash_div_"+t, func(e *Env, a []types.Value) (types.Value, error) {
			x, y := a[0].Int64(), a[1].Int64()
			if y == 0 {
				return types.Value{}, divisionByZero()
			} else if x == math.MinInt64 && y == -1 && e.edges18() {
				return types.Value{}, moneyType.outOfRange()
			}
			return types.IntValue(x / y), nil
		})
	}
	for _, t := range []string{"flt4", "flt8"} {
		r.scalar("cash_mul_"+t, func(_ *Env, a []types.Value) (types.Value, error) {
			return roundedMoney(float64(a[0].Int64()) * a[1].Float8())
		})
		r.scalar(t+"_mul_cash", func(_ *Env, a []types.Value) (types.Value, error) {
			return roundedMoney(a[0].Float8() * float64(a[1].Int64()))
		})
		r.scalar("cash_div_"+t, func(_ *Env, a []types.Value) (types.Value, error) {
			if a[1].Float8() == 0 {
				return types.Value{}, divisionByZero()
			}
			return roundedMoney(float64(a[0].Int64()) / a[1].Float8())
		})
	}
	r.scalar("cash_div_cash", func(_ *Env, a []types.Value) (types.Value, error) {
		if a[1].Int64() == 0 {
			return types.Value{}, divisionByZero()
		}
		return types.FloatValue(float64(a[0].Int64()) / float64(a[1].Int64())), nil
	})
	r.scalar("int4_cash", castScalar(types.Int4OID, types.MoneyOID))
	r.scalar("int8_cash", castScalar(types.Int8OID, types.MoneyOID))
	r.scalar("numeric_cash", castScalar(types.NumericOID, types.MoneyOID))
	r.scalar("cash_numeric", castScalar(types.MoneyOID, types.NumericOID))
	r.scalar("cash_words", func(e *Env, a []types.Value) (types.Value, error) {
		return types.TextValue(moneyWords(a[0].Int64())), nil
	})
	r.aggregate("sum(money)", "$1", true, func() Aggregate { return &sumInt{of: moneyType} })
}

// roundedMoney is f in whole cents.
func roundedMoney(f float64) (types.Value, error) {
	f = math.RoundToEven(f)
	if !(f >= math.MinInt64 && f < -math.MinInt64) {
		return types.Value{}, moneyType.outOfRange()
	}
	return types.IntValue(int64(f)), nil
}

var (
	smallNumbers = strings.Fields(`zero one two three four five six seven eight nine ten eleven twelve thirteen fourteen fifteen
		sixteen seventeen eighteen nineteen`)
	tens   = strings.Fields("- - twenty thirty forty fifty sixty seventy eighty ninety")
	scales = strings.Fields("- thousand million billion trillion quadrillion")
)

// moneyWords is cash_words: "One hundred and five dollars and one cent".
func moneyWords(cents int64) string {
	var words []string
	n := uint64(cents)
	if cents < 0 {
		words, n = append(words, "minus"), -n
	}
	dollars := n / 100
	signs := len(words)
	for i, unit := len(scales)-1, uint64(1e15); i >= 0; i, unit = i-1, unit/1000 {
		switch group := dollars / unit % 1000; {
		case group > 0 && i > 0:
			words = append(words, numberWords(int(group)), scales[i])
		case group > 0:
			words = append(words, numberWords(int(group)))
		case i == 0 && len(words) > signs:
			words = append(words, "") // PostgreSQL leaves its blank
		}
	}
	if len(words) == signs {
		words = append(words, "zero")
	}
	plural := func(word string, n uint64) string {
		if n == 1 {
			return word
		}
		return word + "s"
	}
	words = append(words, plural("dollar", dollars), "and", numberWords(int(n%100)), plural("cent", n%100))
	text := strings.Join(words, " ")
	return strings.ToUpper(text[:1]) + text[1:]
}

// numberWords spells a number below 1000.
func numberWords(n int) string {
	var words []string
	if n >= 100 {
		words = append(words, smallNumbers[n/100], "hundred")
		if n%100 == 0 {
			return strings.Join(words, " ")
		}
		if n%100 < 20 {
			words = append(words, "and")
		}
		n %= 100
	}
	switch {
	case n < 20:
		words = append(words, smallNumbers[n])
	case n%10 == 0:
		words = append(words, tens[n/10])
	default:
		words = append(words, tens[n/10], smallNumbers[n%10])
	}
	return strings.Join(words, " ")
}
