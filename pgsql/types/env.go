package types

import (
	"strings"
	"time"

	"polyreme/pgsql/level"
	"polyreme/pgwire/pgerr"
)

// DateOrder says how an ambiguous date such as 1/2/2003 is read.
type DateOrder uint8

// The orders of DateStyle.
const (
	OrderMDY DateOrder = iota
	OrderDMY
	OrderYMD
)

// DateOutput is the format half of DateStyle.
type DateOutput uint8

// The formats of DateStyle.
const (
	DateISO DateOutput = iota
	DateSQL
	DatePostgres
	DateGerman
)

// IntervalStyle is the setting of that name.
type IntervalStyle uint8

// The values of IntervalStyle.
const (
	IntervalPostgres IntervalStyle = iota
	IntervalPostgresVerbose
	IntervalSQLStandard
	IntervalISO8601
)

// Env carries what input and output of values depend on besides the value: the
// settings of the session and the time of the transaction. Functions that take
// an *Env accept nil for DefaultEnv. An Env is not changed while it is in use;
// any number of goroutines may read it.
type Env struct {
	TimeZone         *time.Location // nil is UTC
	DateOutput       DateOutput
	DateOrder        DateOrder
	IntervalStyle    IntervalStyle
	ExtraFloatDigits int  // PostgreSQL's default is 1
	ByteaEscape      bool // bytea_output = escape
	XMLHex           bool // xmlbinary = hex
	XMLDocument      bool // xmloption = document

	// Switches are the names of the boolean settings of extensions that are on.
	Switches []string

	TextConfig    OID    // the configuration of text search; 0 is DefaultTextConfig
	OwnTextConfig string // in its place, the name of one that a schema declares

	// TransactionTime is now(), in microseconds since 2000-01-01 UTC. 'now',
	// 'today' and two-digit years of time zones depend on it.
	TransactionTime int64

	// Meter, if not nil, is charged by what takes long for long values.
	Meter *Meter

	// RegIn and RegOut translate names of catalog objects for regclass,
	// regtype and the like. Where they are nil, or RegOut returns "", the
	// number is used.
	RegIn  func(oid OID, name string) (int64, error)
	RegOut func(oid OID, object int64) string

	// Enum returns an enum, nil where there is none of that OID. Where it is nil, values are
	// read and written as their numbers: so the texts of the catalog keep them.
	Enum func(oid OID) *Enum

	// Fields returns those of a composite type.
	Fields func(oid OID) []RecordField

	// OldInput tells whether input has to refuse the forms that PostgreSQL 16 and later have added. Where it is nil, they are accepted.
	OldInput func() bool
	// UnsignedZeros is set in apply, which computes values only for the entries of earlier formats (Zeros).
	UnsignedZeros bool
	// Level returns that of the database. Where it is nil, the level is 15. It may have to read the catalog, so only odd values ask.
	Level func() level.Level
}

// DefaultEnv returns PostgreSQL's default settings: UTC, ISO, MDY.
func DefaultEnv() *Env { return &Env{ExtraFloatDigits: 1} }

// defaultEnv stands in for nil; it is never changed.
var defaultEnv = DefaultEnv()

func orDefault(env *Env) *Env {
	if env == nil {
		return defaultEnv
	}
	return env
}

func (env *Env) location() *time.Location {
	if env == nil || env.TimeZone == nil {
		return time.UTC
	}
	return env.TimeZone
}

func (env *Env) oldInput() bool { return env != nil && env.OldInput != nil && env.OldInput() }

// edges18 tells whether odd values are treated as in PostgreSQL 18.
func (env *Env) edges18() bool {
	return env != nil && env.Level != nil && env.Level().Has(level.EdgeCases)
}

// IsBadInput tells whether an error says that a text is no value of a type, and not that it could not be read.
func IsBadInput(err error) bool {
	code := pgerr.Code(err)
	return strings.HasPrefix(code, "22") || strings.HasPrefix(code, "23") || strings.HasPrefix(code, "42") || code == pgerr.InvalidSchemaName
}
