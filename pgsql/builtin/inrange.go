package builtin

import (
	"cmp"
	"math"

	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

func errFrameSize() error {
	return pgerr.New(pgerr.InvalidPrecedingOrFollowingSize, "invalid preceding or following size in window function")
}

// CompareShifted compares a key with base plus an offset, or minus it, as PostgreSQL's functions in_range do. upper tells
// that the result is the greatest key of the frame, not the least.
func CompareShifted(e *Env, oid types.OID, key, base, offset types.Value, minus, upper bool) (int, error) {
	var err error
	switch oid {
	case types.Int2OID, types.Int4OID, types.Int8OID:
		return compareShiftedInteger(key.Int64(), base.Int64(), offset.Int64(), minus)
	case types.TimeOID:
		return compareShiftedInteger(key.Int64(), base.Int64(), types.IntervalOf(offset).Micros, minus)
	case types.TimetzOID:
		k, b := types.TimetzOf(key), types.TimetzOf(base)
		utc := func(t types.Timetz) int64 { return t.Time - int64(t.Offset)*1_000_000 }
		order, err := compareShiftedInteger(utc(k), utc(b), types.IntervalOf(offset).Micros, minus)
		return cmp.Or(order, cmp.Compare(b.Offset, k.Offset)), err
	case types.Float4OID, types.Float8OID:
		size := offset.Float8()
		if !(size >= 0) {
			return 0, errFrameSize()
		} else if minus {
			size = -size
		}
		sum := base.Float8() + size
		if math.IsNaN(sum) && !math.IsNaN(base.Float8()) { // infinity minus itself
			sum = math.Inf(side(upper))
		}
		return types.Compare(types.Float8OID, key, types.Float8Value(sum)), nil
	case types.NumericOID:
		size, from := types.NumericOf(offset), types.NumericOf(base)
		if size.IsNaN() || size.Sign() < 0 {
			return 0, errFrameSize()
		} else if minus {
			size = size.Neg()
		}
		sum, err := from.Add(size)
		if sum.IsNaN() && !from.IsNaN() {
			sum = types.NumericInf(side(upper))
		}
		return types.NumericOf(key).Compare(sum), err
	}
	size := types.IntervalOf(offset)
	if size.Compare(types.Interval{}) < 0 {
		return 0, errFrameSize()
	} else if minus {
		if size, err = size.Neg(); err != nil {
			return 0, err
		}
	}
	order, err := compareShiftedTime(e, oid, key, base, size)
	if err != nil && size.Infinite { // infinity minus itself leaves the frame open at that end
		return -side(upper), nil
	}
	return order, err
}

func side(upper bool) int {
	if upper {
		return 1
	}
	return -1
}

func compareShiftedInteger(key, base, size int64, minus bool) (int, error) {
	switch {
	case size < 0:
		return 0, errFrameSize()
	case minus && base < math.MinInt64+size:
		return 1, nil
	case minus:
		return cmp.Compare(key, base-size), nil
	case base > math.MaxInt64-size:
		return -1, nil
	}
	return cmp.Compare(key, base+size), nil
}

func compareShiftedTime(e *Env, oid types.OID, key, base types.Value, size types.Interval) (int, error) {
	at, from := key.Int64(), base.Int64()
	switch oid {
	case types.IntervalOID:
		sum, err := types.IntervalOf(base).Add(size)
		return types.IntervalOf(key).Compare(sum), err
	case types.TimestamptzOID:
		sum, err := types.TimestamptzAdd(from, size, e.Types.TimeZone)
		return cmp.Compare(at, sum), err
	case types.DateOID:
		var atErr, fromErr error
		at, atErr = types.DateToTimestamp(at)
		from, fromErr = types.DateToTimestamp(from)
		if err := cmp.Or(atErr, fromErr); err != nil {
			return 0, err
		}
	}
	sum, err := types.TimestampAdd(from, size)
	return cmp.Compare(at, sum), err
}
