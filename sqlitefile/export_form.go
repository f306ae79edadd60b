package sqlitefile

import (
	"bytes"
	"encoding/hex"
	"math"
	"math/big"
	"strconv"

	"polyreme/pgsql/types"
)

// form is how the values of one of PostgreSQL's types are written into a file.
type form struct {
	typ   string // that the column declares. Import takes it for the same type, as far as SQLite tells types apart
	class class
	lossy bool // some values do not fit
	value func(text []byte) (v types.Value, fits bool)
}

// class is what SQLite can do with values and get PostgreSQL's result. Each includes those before it.
type class uint8

const (
	equated class = iota // = and <>
	ordered              // < and the like, and the functions of texts
	counted              // arithmetic
)

var (
	textForm  = &form{"TEXT", ordered, false, textValue}
	otherForm = &form{"TEXT", equated, false, textValue} // for all types that are not in forms
	realForm  = &form{"REAL", counted, true, realValue}
	jsonForm  = &form{"JSON TEXT", equated, false, textValue} // without TEXT, SQLite would make a number of 1.10

	forms = map[types.OID]*form{
		types.TextOID: textForm, types.VarcharOID: textForm, types.Float4OID: realForm, types.Float8OID: realForm,
		types.JSONOID: jsonForm, types.JSONBOID: jsonForm,

		types.Int2OID:        {"SMALLINT", counted, false, integerValue},
		types.Int4OID:        {"INT", counted, false, integerValue},
		types.Int8OID:        {"BIGINT", counted, false, integerValue},
		types.NumericOID:     {"NUMERIC", counted, true, numericValue},
		types.BoolOID:        {"BOOLEAN", ordered, false, booleanValue},
		types.ByteaOID:       {"BLOB", ordered, false, blobValue},
		types.UUIDOID:        {"UUID", ordered, false, textValue},
		types.DateOID:        {"DATE", ordered, false, textValue},
		types.TimeOID:        {"TIME", ordered, false, textValue},
		types.TimestampOID:   {"TIMESTAMP", ordered, false, textValue},
		types.TimestamptzOID: {"TIMESTAMPTZ", ordered, false, momentValue},
	}
)

func textValue(text []byte) (types.Value, bool)    { return types.TextBytes(text), true }
func booleanValue(text []byte) (types.Value, bool) { return types.BoolValue(string(text) == "t"), true }

func integerValue(text []byte) (types.Value, bool) {
	n, err := strconv.ParseInt(string(text), 10, 64)
	return types.IntValue(n), err == nil
}

// realValue refuses NaN, of which SQLite would make NULL.
func realValue(text []byte) (types.Value, bool) {
	f, err := strconv.ParseFloat(string(text), 64)
	return types.FloatValue(f), err == nil && !math.IsNaN(f)
}

// numericValue takes a number that is an integer, or the shortest text of a float.
func numericValue(text []byte) (types.Value, bool) {
	if v, fits := integerValue(text); fits {
		return v, true
	}
	v, fits := realValue(text)
	if !fits || math.IsInf(v.Float64(), 0) {
		return v, fits
	}
	exact, _ := new(big.Rat).SetString(string(text))
	kept, _ := new(big.Rat).SetString(string(appendNumber(nil, v)))
	return v, exact != nil && exact.Cmp(kept) == 0
}

func blobValue(text []byte) (types.Value, bool) {
	b, err := hex.AppendDecode([]byte{}, bytes.TrimPrefix(text, []byte(`\x`)))
	return types.BlobValue(b), err == nil
}

// momentValue gives the zone its minutes, which SQLite's functions need.
func momentValue(text []byte) (types.Value, bool) {
	return types.TextBytes(bytes.Replace(text, []byte("+00"), []byte("+00:00"), 1)), true
}
