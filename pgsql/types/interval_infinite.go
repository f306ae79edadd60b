package types

import (
	"bytes"
	"cmp"
	"math"
)

// The infinite intervals of PostgreSQL 17 and later. They have the numbers that PostgreSQL gives them, so that they are ordered, hashed and
// sent as there. Their storage forms are the words, because an older release may have stored a finite interval with these numbers.
var (
	intervalInfinity      = Interval{math.MaxInt32, math.MaxInt32, math.MaxInt64, true}
	intervalMinusInfinity = Interval{math.MinInt32, math.MinInt32, math.MinInt64, true}
)

// InfiniteInterval returns infinity for a positive sign, and -infinity for a negative one.
func InfiniteInterval(sign int) Interval {
	if sign > 0 {
		return intervalInfinity
	}
	return intervalMinusInfinity
}

// LooksInfinite tells whether a finite interval has the numbers of an infinite one.
func (i Interval) LooksInfinite() bool {
	finite := !i.Infinite
	i.Infinite = true
	return finite && (i == intervalInfinity || i == intervalMinusInfinity)
}

// Sign returns -1, 0 or 1.
func (i Interval) Sign() int { return i.Compare(Interval{}) }

// infiniteWord is the text of an infinite interval in every style, and its storage form.
func (i Interval) infiniteWord() string {
	if i.Months < 0 {
		return "-infinity"
	}
	return "infinity"
}

// parseInfiniteInterval reads one, and tells whether the text is one.
func parseInfiniteInterval(text []byte) (Interval, bool) {
	text, sign := bytes.TrimSpace(text), 1
	if len(text) > 0 && (text[0] == '-' || text[0] == '+') {
		if text[0] == '-' {
			sign = -1
		}
		text = bytes.TrimSpace(text[1:])
	}
	return InfiniteInterval(sign), bytes.EqualFold(text, []byte("infinity"))
}

// addInfinite is Add where either is infinite.
func (i Interval) addInfinite(j Interval) (Interval, error) {
	switch {
	case !j.Infinite:
		return i, nil
	case i.Infinite && i != j:
		return Interval{}, intervalOutOfRange()
	}
	return j, nil
}

// MulInfinite is Mul where the interval or the factor is infinite.
func (i Interval) MulInfinite(factor float64) (Interval, error) {
	if math.IsNaN(factor) || factor == 0 || i.Sign() == 0 {
		return Interval{}, intervalOutOfRange()
	}
	return InfiniteInterval(i.Sign() * cmp.Compare(factor, 0)), nil
}

// InfiniteSpan returns a - b for two timestamps. It reports false where both are finite.
func InfiniteSpan(a, b int64) (_ Interval, infinite bool, err error) {
	if infinite = isInfiniteTimestamp(a) || isInfiniteTimestamp(b); infinite && a == b {
		err = intervalOutOfRange()
	}
	return InfiniteInterval(cmp.Compare(a, b)), infinite, err
}

// addInfiniteInterval returns ts + i for an infinite i.
func addInfiniteInterval(ts int64, i Interval) (int64, error) {
	sum := int64(TimestampInfinity)
	if i.Sign() < 0 {
		sum = TimestampMinusInfinity
	}
	if isInfiniteTimestamp(ts) && ts != sum {
		return 0, timestampError()
	}
	return sum, nil
}

// extractInfiniteInterval is extractInfinite for an interval, whose hours and days only grow, too.
func extractInfiniteInterval(field extractField, i Interval) (n Numeric, null, ok bool) {
	if _, ok := extractInterval(field, Interval{}); !ok {
		return n, false, false
	} else if field == extractField(unitHour) || field == extractField(unitDay) {
		field = fieldEpoch
	}
	return extractInfinite(field, i.Sign() > 0)
}
