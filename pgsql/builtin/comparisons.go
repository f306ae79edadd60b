package builtin

import (
	"cmp"
	"strings"
	"time"

	"polyreme/pgsql/types"
)

// registerComparisons implements the comparisons between types, and those that need the
// type of their elements. Those within a type are registerOrders'.
func registerComparisons(r *registry) {
	for _, op := range comparisonOperators {
		for _, k := range []string{"int24?", "int42?", "int28?", "int82?", "int48?", "int84?", "float48?", "float84?", "name?text", "text?name", "enum_?"} {
			r.native("($1 "+op.sql+" $2)", strings.Replace(k, "?", op.name, 1))
		}
		r.native("($1 "+op.sql+" $2)~~(array_cmp($1,$2,@1) "+op.sql+" 0)", "array_"+op.name)
		holds := comparisonHolds(op.name)
		r.scalar("record_"+op.name, func(_ *Env, a []types.Value) (types.Value, error) {
			return types.BoolValue(holds(types.CompareRecords(a[0].Bytes, a[1].Bytes))), types.ComparableRecords(a[0].Bytes, a[1].Bytes)
		})
	}
	for _, key := range []string{
		"btint24cmp", "btint42cmp", "btint28cmp", "btint82cmp", "btint48cmp", "btint84cmp", "btfloat48cmp", "btfloat84cmp",
		"btnametextcmp", "bttextnamecmp",
	} {
		r.scalar(key, func(_ *Env, a []types.Value) (types.Value, error) {
			return types.IntValue(int64(types.CompareNative(a[0], a[1]))), nil
		})
	}
	for _, k := range []string{"text_pattern_", "bpchar_pattern_"} {
		r.native("($1 < $2)", k+"lt")
		r.native("($1 <= $2)", k+"le")
		r.native("($1 > $2)", k+"gt")
		r.native("($1 >= $2)", k+"ge")
	}
	r.typed("btarraycmp", "$1,$2,@1", arrayCmp)
	r.support("array_cmp", true, arrayCmp)
	registerMixedDates(r)
	r.support("pg_time_bound", true, timeBound)
	r.support(PrefixBound, true, prefixBound)
}

var comparisonOperators = [...]struct{ name, sql string }{
	{"eq", "="}, {"ne", "<>"}, {"lt", "<"}, {"le", "<="}, {"gt", ">"}, {"ge", ">="},
}

// arrayCmp compares two arrays; the third argument is the type of the array.
func arrayCmp(_ *Env, a []types.Value) (types.Value, error) {
	elem := types.ElemOf(types.OID(a[2].Int64()))
	return types.IntValue(int64(types.CompareArrays(elem, a[0].Bytes, a[1].Bytes))), nil
}

// Units of the storage forms of dates and times.
const (
	microsecondsPerDay = 86400 * 1000000
	dateInfinity       = 1<<31 - 1
	dateMinusInfinity  = -1 << 31
	timeInfinity       = 1<<63 - 1
	timeMinusInfinity  = -1 << 63
)

// registerMixedDates implements the comparisons between date, timestamp and
// timestamptz: the narrower side is converted, saturating.
func registerMixedDates(r *registry) {
	convert := map[string]func(*Env, int64) int64{
		"date/timestamp":        func(_ *Env, date int64) int64 { return dateMicroseconds(date) },
		"date/timestamptz":      func(e *Env, date int64) int64 { return localToUTC(e, dateMicroseconds(date)) },
		"timestamp/timestamptz": localToUTC,
	}
	for pair, widen := range convert { // in any order: the table is sorted
		from, to, _ := strings.Cut(pair, "/")
		register := func(key string, f func(e *Env, x, y int64) int64) {
			if to == "timestamp" { // no time zone is involved
				r.integer2(key, func(x, y int64) (int64, error) { return f(nil, x, y), nil })
				return
			}
			r.scalar(key, func(e *Env, a []types.Value) (types.Value, error) {
				return types.IntValue(f(e, a[0].Int64(), a[1].Int64())), nil
			})
		}
		both := func(name string, result func(order int) int64) {
			register(from+"_"+name+"_"+to, func(e *Env, x, y int64) int64 { return result(cmp.Compare(widen(e, x), y)) })
			register(to+"_"+name+"_"+from, func(e *Env, x, y int64) int64 { return result(cmp.Compare(x, widen(e, y))) })
		}
		for _, op := range comparisonOperators {
			holds := comparisonHolds(op.name)
			both(op.name, func(order int) int64 { return types.BoolValue(holds(order)).Int64() })
		}
		both("cmp", func(order int) int64 { return int64(order) })
	}
}

// timeBound is pg_time_bound(value, its type, another type, side), among date, timestamp and timestamptz. With side -1 no value
// of the other type that is at least the given one is below the result; with 1 none that is at most so is above.
func timeBound(e *Env, a []types.Value) (types.Value, error) {
	t, from, to, side := a[0].Int64(), types.OID(a[1].Int64()), types.OID(a[2].Int64()), a[3].Int64()
	if from == types.DateOID {
		t = dateMicroseconds(t)
	}
	const far = 6000 * 365 * microsecondsPerDay
	switch {
	case t < -far || t > far:
		return types.IntValue(max(side, 0)*timeInfinity + max(-side, 0)*timeMinusInfinity), nil
	case to == types.TimestamptzOID:
		t = localToUTC(e, t)
	case from == types.TimestamptzOID: // clocks may be set around then
		offset := func(at int64) int64 { return side * (at - localToUTC(e, at)) }
		near := t + side*offset(t)
		t += side * max(offset(near-2*microsecondsPerDay), offset(near+2*microsecondsPerDay))
	}
	if to == types.DateOID {
		t = (t+2*far)/microsecondsPerDay - 2*far/microsecondsPerDay
	}
	return types.IntValue(t), nil
}

// dateMicroseconds is midnight of a date as a timestamp; dates beyond the range
// of timestamps become infinite, which keeps their order.
func dateMicroseconds(day int64) int64 {
	switch {
	case day == dateInfinity || day > timeInfinity/microsecondsPerDay:
		return timeInfinity
	case day == dateMinusInfinity || day < timeMinusInfinity/microsecondsPerDay:
		return timeMinusInfinity
	}
	return day * microsecondsPerDay
}

func comparisonHolds(name string) func(int) bool {
	switch name {
	case "eq":
		return func(c int) bool { return c == 0 }
	case "ne":
		return func(c int) bool { return c != 0 }
	case "lt":
		return func(c int) bool { return c < 0 }
	case "le":
		return func(c int) bool { return c <= 0 }
	case "gt":
		return func(c int) bool { return c > 0 }
	}
	return func(c int) bool { return c >= 0 }
}

// localTime is a result of localToUTC. The zero localTime is a right one, since a nil zone is UTC.
type localTime struct {
	zone       *time.Location
	local, utc int64
}

// localToUTC reads a timestamp as local time in the session's time zone.
// Infinities, and what is out of range, stay infinite.
func localToUTC(e *Env, t int64) int64 {
	if t == timeInfinity || t == timeMinusInfinity {
		return t
	} else if last := e.lastLocal; last.local == t && last.zone == e.Types.TimeZone {
		return last.utc
	}
	v, err := types.Cast(types.TimestampOID, types.TimestamptzOID, -1, types.IntValue(t), true, &e.Types)
	switch {
	case err == nil:
		e.lastLocal = localTime{e.Types.TimeZone, t, v.Int64()}
		return v.Int64()
	case t > 0:
		return timeInfinity
	}
	return timeMinusInfinity
}
