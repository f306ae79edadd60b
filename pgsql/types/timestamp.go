package types

import (
	"time"

	"polyreme/pgwire/pgerr"
)

func init() {
	round := func(typmod int32, v Value) Value { return IntValue(roundTimestamp(v.Int64(), typmod)) }
	implement(TimestampOID, behaviour{
		input: timestampIn, receive: withMods(timestampRecv), output: timestampOut, send: int8Send, class: "INTEGER", hashed: hashedInt8,
		spelling: "timestamp", modifier: precisionModifier(" without time zone", round),
	})
	implement(TimestamptzOID, behaviour{
		input: timestamptzIn, receive: withMods(timestampRecv), output: timestamptzOut, send: int8Send, class: "INTEGER",
		spelling: "timestamp", modifier: precisionModifier(" with time zone", round),
	})
}

func timestampIn(typmod int32, text []byte, env *Env) (Value, error) {
	if c, rest, ok := isoTimestamp(text); ok {
		if _, _, ok = isoZone(rest); ok {
			if ts, ok := c.timestamp(); ok {
				return IntValue(roundTimestamp(ts, typmod)), nil
			}
		}
	}
	d, err := decodeDateTime(text, "timestamp", false, env)
	if err != nil {
		return Value{}, err
	}
	if d.isReserved {
		return IntValue(reservedTimestamp(d.reserved)), nil
	}
	ts, ok := d.c.timestamp()
	if !ok {
		return Value{}, timestampOutOfRange(text)
	}
	return IntValue(roundTimestamp(ts, typmod)), nil
}

func timestamptzIn(typmod int32, text []byte, env *Env) (Value, error) {
	if c, rest, ok := isoTimestamp(text); ok {
		if z, given, ok := isoZone(rest); ok {
			if !given {
				z = zoneSpec{loc: env.location()}
			}
			if ts, ok := c.timestamp(); ok {
				if ts = z.toUTC(ts); validTimestamp(ts) {
					return IntValue(roundTimestamp(ts, typmod)), nil
				}
			}
		}
	}
	d, err := decodeDateTime(text, "timestamp with time zone", false, env)
	if err != nil {
		return Value{}, err
	}
	if d.isReserved {
		return IntValue(reservedTimestamp(d.reserved)), nil
	}
	ts, ok := d.c.timestamp()
	if dayBefore := ts < timestampMin && ts >= timestampMin-usPerDay; ok || dayBefore && !env.oldInput() { // the zone may bring it into the range
		ts = d.zone.toUTC(ts)
		ok = validTimestamp(ts)
	}
	if !ok {
		return Value{}, timestampOutOfRange(text)
	}
	return IntValue(roundTimestamp(ts, typmod)), nil
}

func timestampOutOfRange(text []byte) error {
	return pgerr.New(pgerr.DatetimeFieldOverflow, "timestamp out of range: \"%s\"", text)
}

func reservedTimestamp(reserved int) int64 {
	switch reserved {
	case reservedLate:
		return TimestampInfinity
	case reservedEarly:
		return TimestampMinusInfinity
	}
	return -epochUnixSeconds * usPerSecond
}

// roundTimestamp is AdjustTimestampForTypmod: typmod is the number of digits
// of the seconds' fraction, -1 for all.
func roundTimestamp(ts int64, typmod int32) int64 {
	if typmod < 0 || typmod >= 6 || isInfiniteTimestamp(ts) {
		return ts
	}
	return roundMicros(ts, typmod)
}

func timestampRecv(typmod int32, data []byte) (Value, error) {
	v, err := int8Recv(-1, data, nil)
	if err != nil {
		return v, err
	}
	ts := v.Int64()
	if !isInfiniteTimestamp(ts) && !validTimestamp(ts) {
		return Value{}, outOfRangeDatetime("timestamp")
	}
	return IntValue(roundTimestamp(ts, typmod)), nil
}

func appendInfinity(dst []byte, ts int64) []byte {
	if ts > 0 {
		return append(dst, "infinity"...)
	}
	return append(dst, "-infinity"...)
}

func timestampOut(dst []byte, v Value, env *Env) []byte {
	ts := v.Int64()
	if isInfiniteTimestamp(ts) {
		return appendInfinity(dst, ts)
	}
	c := splitTimestamp(ts)
	return appendTimestamp(dst, &c, orDefault(env), false, 0, "")
}

func timestamptzOut(dst []byte, v Value, env *Env) []byte {
	ts := v.Int64()
	if isInfiniteTimestamp(ts) {
		return appendInfinity(dst, ts)
	}
	env = orDefault(env)
	loc := env.location()
	local, offset := zoneSpec{loc: loc}.toLocal(ts)
	abbrev := ""
	if env.DateOutput != DateISO {
		abbrev, _ = time.Unix(floorDiv64(ts, usPerSecond)+epochUnixSeconds, 0).In(loc).Zone()
	}
	c := splitTimestamp(local)
	return appendTimestamp(dst, &c, env, true, offset, abbrev)
}

// appendTimestamp is EncodeDateTime.
func appendTimestamp(dst []byte, c *civil, env *Env, zoned bool, offset int, abbrev string) []byte {
	if env.DateOutput == DatePostgres {
		dst = append(dst, weekdayNames[weekday(julianDay(c.year, c.month, c.day))][:3]...)
		dst = append(dst, ' ')
		if env.DateOrder == OrderDMY {
			dst = append(append2(dst, c.day), ' ')
			dst = append(dst, monthNames[c.month-1][:3]...)
		} else {
			dst = append(append(dst, monthNames[c.month-1][:3]...), ' ')
			dst = append2(dst, c.day)
		}
		dst = appendClock(append(dst, ' '), c)
		dst = appendZeroPadded(append(dst, ' '), displayYear(c.year), 4)
	} else {
		dst = append(appendDate(dst, c, env), ' ')
		dst = appendClock(dst, c)
	}
	if zoned {
		switch {
		case env.DateOutput == DateISO:
			dst = appendOffset(dst, offset)
		case abbrev != "":
			dst = append(append(dst, ' '), abbrev...)
		case env.DateOutput == DatePostgres:
			dst = appendOffset(append(dst, ' '), offset)
		default:
			dst = appendOffset(dst, offset)
		}
	}
	return appendBC(dst, c)
}
