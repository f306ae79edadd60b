package builtin

import (
	"hash"
	"io"

	"polyreme/pgsql/builtin/textsearch"
	"polyreme/pgsql/effect"
	"polyreme/pgsql/types"
)

// This file has all that the functions of extensions may use of this package, beyond the exported parts of Env.

// Registry takes the implementations of an extension's functions. A key is the name of a function with the types of its
// arguments, as in "l2_distance(vector,vector)". The comparisons of a type follow from its order, and need none.
type Registry struct{ r *registry }

// Scalar implements a function that gives one value.
func (r Registry) Scalar(key string, f Scalar) { r.r.scalar(key, f) }

// Typed is Scalar for a function that is called with a template of arguments, which may name types: "$1,@1".
func (r Registry) Typed(key, args string, f Scalar) { r.r.typed(key, args, f) }

// Native implements functions by a template over SQLite's expressions.
func (r Registry) Native(template string, keys ...string) { r.r.native(template, keys...) }

// Aggregate implements an aggregate that leaves out NULLs.
func (r Registry) Aggregate(key string, start func() Aggregate) { r.r.aggregate(key, "", true, start) }

// Set implements a function that gives rows. args is the template of its arguments.
func (r Registry) Set(key, args string, columns []string, start SetFunction) {
	r.r.set(key, args, columns, start)
}

// Does says what calls of implemented functions do besides computing a value.
func (r Registry) Does(effects effect.Set, keys ...string) { r.r.does(effects, keys...) }

// BySession has the Caller serve some functions.
func (r Registry) BySession(keys ...string) { registerCalled(r.r, 0, keys...) }

// Listed has the Lister serve a function, by its prosrc. missing gives the columns that its rows lack.
func (r Registry) Listed(key, args, source string, missing func(column string) types.Value) {
	columns := outColumns(source)
	r.r.set(key, args, columns, listing(source, columns, missing))
	r.r.listed = append(r.r.listed, source)
}

// Buffer returns empty memory for a result, which is valid until the next call of a function.
func (e *Env) Buffer() []byte { return e.buffer() }

// Text returns a text that was made in the Buffer.
func (e *Env) Text(b []byte) types.Value { return e.text(b) }

// Blob returns bytes that were made in the Buffer.
func (e *Env) Blob(b []byte) types.Value { return e.blob(b) }

// Random returns the random bytes of the transaction, which are the same on every node. Reading them never fails.
func (e *Env) Random() io.Reader { return e.randomSource() }

// Hash feeds data to a hash in pieces, so that it can be canceled.
func (e *Env) Hash(h hash.Hash, data []byte) error { return e.hash(h, data) }

// TextDictionary returns the dictionary that a value of regdictionary names.
func (e *Env) TextDictionary(v types.Value) (*textsearch.Dictionary, error) {
	return textDictionary(e, v)
}

// CaselessPiece splits a text at the matches of a regular expression that ignores case, and returns a piece by its number from 1, or NULL.
func (e *Env) CaselessPiece(text, pattern []byte, number int64) (types.Value, error) {
	re, err := e.regexp(pattern, regexpFlags{ignoreCase: true})
	if err != nil {
		return types.Value{}, err
	}
	split := pieces{search: e.search(re, text)}
	for n := int64(1); ; n++ {
		piece, ok, err := split.next()
		if !ok || err != nil || n > number {
			return types.Value{}, err
		}
		if n == number {
			return types.TextBytes(piece), nil
		}
	}
}

// RowsOf returns rows that have been computed already.
func RowsOf(rows [][]types.Value) Rows { return &tableRows{rows: rows} }

// PostgresEpoch is 2000-01-01 in seconds since 1970.
const PostgresEpoch = postgresEpoch

// These are the functions of the same names in small letters, which have their descriptions.
var (
	IntArg           = intArg
	NeedSession      = needSession
	RandomUUID       = randomUUID
	TimeUUID         = timeUUID
	NameUUID         = nameUUID
	RegexpMatch      = regexpMatch
	RegexpMatches    = regexpMatches
	RegexpReplace    = regexpReplace
	RegexpSplitArray = regexpSplitArray
	RegexpSplitTable = regexpSplitTable
)

// ErrNoSession is the error of a function that is called where it has no session.
func ErrNoSession(function string) error { return unsupportedFunction(function) }
