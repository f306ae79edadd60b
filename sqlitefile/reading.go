package sqlitefile

import (
	"bytes"
	"encoding/hex"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"polyreme/pgsql/types"
)

// reading is a way to take SQLite's values for those of one of PostgreSQL's types.
type reading struct {
	typ  string
	note string
	// appendText appends the text of a value that is not NULL, if it fits.
	appendText func(b []byte, v types.Value) (_ []byte, fits bool)
}

var (
	asBigint    = &reading{"bigint", "", appendBigint}
	asDouble    = &reading{"double precision", "", appendDouble}
	asNumeric   = &reading{"numeric", "", appendNumeric}
	asText      = &reading{"text", "", appendText}
	asBytea     = &reading{"bytea", "", appendBytea}
	asBoolean   = &reading{"boolean", "", appendBoolean}
	asUUID      = &reading{"uuid", "", appendUUID}
	asJSON      = &reading{"jsonb", "", appendJSON}
	asDate      = &reading{"date", "", appendDate}
	asTime      = &reading{"time", "", appendTime}
	asTimestamp = &reading{"timestamp", "", appendLocalMoment}

	// asMoments are the ways in which programs write a point in time. The ranges of their numbers tell them apart.
	asMoments = []*reading{
		{"timestamptz", "", appendMoment},
		{"timestamptz", "numbers are Julian days", appendJulian},
		{"timestamptz", "numbers are seconds since 1970", appendEpoch(1e6)},
		{"timestamptz", "numbers are milliseconds since 1970", appendEpoch(1e3)},
		{"timestamptz", "numbers are microseconds since 1970", appendEpoch(1)},
	}

	// byValues are for a column whose values fit none of the readings that it declares. All values fit the last.
	byValues = []*reading{asBigint, asDouble, asNumeric, asText, asBytea}
)

// declarations has the readings for a declared type that contains one of some words, in the order of preference. The
// first row that fits counts. SQLite finds the affinity of a column in the same way (https://sqlite.org/datatype3.html).
var declarations = []struct {
	words    []string
	readings []*reading
}{
	{[]string{"bool"}, []*reading{asBoolean}},
	{[]string{"timestamptz", "with time zone"}, asMoments},
	{[]string{"timestamp", "datetime"}, append([]*reading{asTimestamp}, asMoments...)},
	{[]string{"date"}, append([]*reading{asDate, asTimestamp}, asMoments...)},
	{[]string{"time"}, []*reading{asTime}},
	{[]string{"json"}, []*reading{asJSON}},
	{[]string{"uuid", "guid"}, []*reading{asUUID}},
	{[]string{"int"}, []*reading{asBigint}},
	{[]string{"char", "clob", "text"}, []*reading{asText}},
	{[]string{"blob", "bytea", "binary"}, []*reading{asBytea}},
	{[]string{"real", "floa", "doub"}, []*reading{asDouble}},
	{[]string{"num", "dec", "money"}, []*reading{asNumeric}},
}

// declaredReadings returns none for a type that says nothing.
func declaredReadings(declared string) []*reading {
	for _, d := range declarations {
		if slices.ContainsFunc(d.words, func(word string) bool { return strings.Contains(fold(declared), word) }) && fold(declared) != "enum" {
			return d.readings
		}
	}
	return nil
}

func isNumber(v types.Value) bool { return v.Kind == types.Int || v.Kind == types.Float }

// appendNumber appends the shortest text that means the same number.
func appendNumber(b []byte, v types.Value) []byte {
	if v.Kind == types.Int {
		return strconv.AppendInt(b, v.Int64(), 10)
	}
	if size := math.Abs(v.Float64()); size >= 1e-5 && size < 1e15 {
		return strconv.AppendFloat(b, v.Float64(), 'f', -1, 64)
	}
	return strconv.AppendFloat(b, v.Float64(), 'g', -1, 64)
}

// appendRaw appends the bytes of a text or a blob, or the text of a number.
func appendRaw(b []byte, v types.Value) []byte {
	if isNumber(v) {
		return appendNumber(b, v)
	}
	return append(b, v.Bytes...)
}

func appendBigint(b []byte, v types.Value) ([]byte, bool) {
	if v.Kind != types.Int {
		return b, false
	}
	return appendNumber(b, v), true
}

func appendDouble(b []byte, v types.Value) ([]byte, bool) {
	const exactMax = 1 << 53
	if v.Kind == types.Int && (v.Int64() > exactMax || v.Int64() < -exactMax) {
		return b, false
	}
	return appendNumeric(b, v)
}

func appendNumeric(b []byte, v types.Value) ([]byte, bool) {
	if !isNumber(v) {
		return b, false
	}
	return appendNumber(b, v), true
}

func appendText(b []byte, v types.Value) ([]byte, bool) {
	return appendRaw(b, v), utf8.Valid(v.Bytes) && bytes.IndexByte(v.Bytes, 0) < 0
}

func appendBytea(b []byte, v types.Value) ([]byte, bool) {
	if isNumber(v) {
		v.Bytes = appendNumber(nil, v)
	}
	return hex.AppendEncode(append(b, `\x`...), v.Bytes), true
}

func appendBoolean(b []byte, v types.Value) ([]byte, bool) {
	text := appendRaw(b, v)
	switch string(text[len(b):]) {
	case "0", "1", "f", "t", "false", "true", "False", "True", "FALSE", "TRUE":
		return text, v.Kind != types.Blob
	}
	return b, false
}

func appendUUID(b []byte, v types.Value) ([]byte, bool) {
	const uuidBytes = 16
	if v.Kind == types.Blob && len(v.Bytes) == uuidBytes {
		return hex.AppendEncode(b, v.Bytes), true
	}
	return appendInput(b, v, types.UUIDOID)
}

func appendJSON(b []byte, v types.Value) ([]byte, bool) { return appendInput(b, v, types.JSONBOID) }

// appendInput takes the texts that the input function of a type takes.
func appendInput(b []byte, v types.Value, typ types.OID) ([]byte, bool) {
	text, fits := appendText(b, v)
	if fits {
		_, err := types.ParseText(typ, -1, text[len(b):], &types.Env{})
		fits = err == nil
	}
	return text, fits
}

// Dates and times are taken in the forms of ISO 8601 that SQLite knows, and as Go's time.Time prints itself.
// PostgreSQL's input would take more, and guess.
var (
	clockPattern  = regexp.MustCompile(`^([01]\d|2[0-3]):[0-5]\d(:[0-5]\d(\.\d{1,9})?)?$`)
	momentPattern = regexp.MustCompile(`^(\d{4}-\d\d-\d\d)(?:[ T]([\d:.]+) ?(?:(Z|UTC|[+-](?:0\d|1[0-5])(?::?[0-5]\d)?)(?: [A-Z\d+-]+)?(?: m=\S+)?)?)?$`)
)

// cutMoment returns the parts of a text. All but the date may be empty.
func cutMoment(v types.Value) (date, clock, zone []byte, fits bool) {
	if string(v.Bytes) == "infinity" || string(v.Bytes) == "-infinity" {
		return v.Bytes, nil, nil, true
	}
	parts := momentPattern.FindSubmatch(v.Bytes)
	if parts == nil {
		return nil, nil, nil, false
	}
	day, err := time.Parse(time.DateOnly, string(parts[1]))
	return parts[1], parts[2], parts[3], err == nil && day.Year() > 0 && (parts[2] == nil || clockPattern.Match(parts[2]))
}

func appendTime(b []byte, v types.Value) ([]byte, bool) {
	return append(b, v.Bytes...), clockPattern.Match(v.Bytes)
}

func appendDate(b []byte, v types.Value) ([]byte, bool) {
	date, clock, _, fits := cutMoment(v)
	return append(b, date...), fits && clock == nil
}

func appendLocalMoment(b []byte, v types.Value) ([]byte, bool) {
	date, clock, zone, fits := cutMoment(v)
	return appendParts(b, date, clock, nil), fits && zone == nil
}

// appendMoment leaves a text without a zone as it is. That is UTC to SQLite, and to the connection.
func appendMoment(b []byte, v types.Value) ([]byte, bool) {
	date, clock, zone, fits := cutMoment(v)
	return appendParts(b, date, clock, zone), fits
}

func appendParts(b, date, clock, zone []byte) []byte {
	return append(append(append(append(append(b, date...), ' '), clock...), ' '), zone...)
}

// floatOf is a number of either kind.
func floatOf(v types.Value) float64 {
	if v.Kind == types.Int {
		return float64(v.Int64())
	}
	return v.Float64()
}

// appendJulian rounds to milliseconds, as SQLite does: a float has little more.
func appendJulian(b []byte, v types.Value) ([]byte, bool) {
	const epochDay, millisecondsOfDay = 2440587.5, 86400e3
	if !isNumber(v) {
		return appendMoment(b, v)
	}
	return appendMicroseconds(b, math.Round((floatOf(v)-epochDay)*millisecondsOfDay)*1e3)
}

// appendEpoch takes numbers that count a unit of so many microseconds.
func appendEpoch(unit float64) func([]byte, types.Value) ([]byte, bool) {
	return func(b []byte, v types.Value) ([]byte, bool) {
		if !isNumber(v) {
			return appendMoment(b, v)
		}
		return appendMicroseconds(b, math.Round(floatOf(v)*unit))
	}
}

// appendMicroseconds takes the years from 1 to 2255, up to which a float counts microseconds exactly, and
// 9999-12-31 for "never".
func appendMicroseconds(b []byte, since1970 float64) ([]byte, bool) {
	const first, last, never, day = -62135596800e6, 1 << 53, 253402214400e6, 86400e6
	if since1970 < first || since1970 > last && (since1970 < never || since1970 >= never+day) {
		return b, false
	}
	return time.UnixMicro(int64(since1970)).UTC().AppendFormat(b, "2006-01-02 15:04:05.999999Z"), true
}
