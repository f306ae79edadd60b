package builtin

import (
	"hash/crc32"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"polyreme/pgsql/types"
)

// registerLater implements the functions that PostgreSQL 16 to 18 have added (Function.Later), and what SQL/JSON calls.
func registerLater(r *registry) {
	for _, register := range []func(*registry){
		registerUUIDVersions, registerRandom, registerArrayOrders, registerSpecialFunctions, registerInputTests, registerZonedArithmetic,
		registerLaterTexts, registerJSONConstructors, registerJSONQueries, registerJSONTable, registerLaterAdministration,
	} {
		register(r)
	}
	r.aggregate("any_value(anyelement)", "$1", true, func() Aggregate { return &anyValue{} })
	r.native("min($1)", "min(record)")
	r.native("max($1)", "max(record)")
}

// anyValue keeps the first value that is not NULL.
type anyValue struct{ value types.Value }

func (s *anyValue) Step(_ *Env, a []types.Value) error {
	if s.value.IsNull() {
		s.value = a[0].Clone()
	}
	return nil
}

func (s *anyValue) Result(*Env) (types.Value, error) { return s.value, nil }

func registerLaterTexts(r *registry) {
	for name, base := range map[string]int{"to_bin": 2, "to_oct": 8} { // in any order: each has its own keys
		r.scalar(name+"32", func(e *Env, a []types.Value) (types.Value, error) {
			return e.text(strconv.AppendUint(e.buffer(), uint64(uint32(a[0].Int64())), base)), nil
		})
		r.scalar(name+"64", func(e *Env, a []types.Value) (types.Value, error) {
			return e.text(strconv.AppendUint(e.buffer(), uint64(a[0].Int64()), base)), nil
		})
	}
	for key, polynomial := range map[string]uint32{"crc32_bytea": crc32.IEEE, "crc32c_bytea": crc32.Castagnoli} { // in any order: each has its own key
		r.scalar(key, func(_ *Env, a []types.Value) (types.Value, error) {
			return types.IntValue(int64(crc32.Checksum(a[0].Bytes, crc32.MakeTable(polynomial)))), nil
		})
	}
	r.scalar("bytea_reverse", func(e *Env, a []types.Value) (types.Value, error) {
		b := append(e.buffer(), a[0].Bytes...)
		slices.Reverse(b)
		return e.blob(b), nil
	})
	r.scalar("casefold", r.byKey["lower"].scalar) // as under the collations of libc; see Function.Under for those of ICU
	r.scalar("unicode_version", func(*Env, []types.Value) (types.Value, error) {
		return types.TextValue(strings.TrimSuffix(unicode.Version, ".0")), nil
	})
	r.scalar("unicode_assigned", func(e *Env, a []types.Value) (types.Value, error) {
		const work = 16 // of the search for a character
		if err := e.meter.Charge(work * len(a[0].Bytes)); err != nil {
			return types.Value{}, err
		}
		return types.BoolValue(!strings.ContainsFunc(string(a[0].Bytes), func(c rune) bool { return unicode.Is(unicode.Cn, c) })), nil
	})
	r.scalar("xmltext", func(e *Env, a []types.Value) (types.Value, error) {
		return inPieces(e, a[0].Bytes, firstPiece, func(dst, s []byte) []byte { return append(dst, xmlTextEscaper.Replace(string(s))...) })
	})
}

var xmlTextEscaper = strings.NewReplacer("&", "&amp;", "<", "&lt;", ">", "&gt;", `"`, "&quot;", "\r", "&#13;")

// registerZonedArithmetic implements date_add, date_subtract and generate_series in a zone, and AT LOCAL.
func registerZonedArithmetic(r *registry) {
	for key, negate := range map[string]bool{"timestamptz_pl_interval_at_zone": false, "timestamptz_mi_interval_at_zone": true} { // in any order: each has its own key
		r.scalar(key, func(_ *Env, a []types.Value) (types.Value, error) {
			span, err := signed(a[1], negate)
			if err != nil {
				return types.Value{}, err
			}
			return integer(types.TimestamptzAddIn(givenName(a[2]), a[0].Int64(), span))
		})
	}
	r.set("generate_series_timestamptz_at_zone", "$1,$2,$3,$4", []string{"value"}, func(e *Env, a []types.Value) (Rows, error) { return timeSeries(e, a, true) })
	r.scalar("timestamptz_at_local", castScalar(types.TimestamptzOID, types.TimestampOID))
	r.scalar("timestamp_at_local", castScalar(types.TimestampOID, types.TimestamptzOID))
	r.scalar("timetz_at_local", func(e *Env, a []types.Value) (types.Value, error) {
		offset := types.Interval{Micros: int64(e.zoneOffset(e.Types.TransactionTime)) * 1e6}
		t, err := types.TimetzAtOffset(offset, types.TimetzOf(a[0]))
		return t.Value(), err
	})
}

// zoneOffset returns how many seconds TimeZone is east of Greenwich at a timestamptz.
func (e *Env) zoneOffset(at int64) int {
	if e.Types.TimeZone == nil {
		return 0
	}
	_, offset := time.Unix(at/1e6+postgresEpoch, 0).In(e.Types.TimeZone).Zone()
	return offset
}
