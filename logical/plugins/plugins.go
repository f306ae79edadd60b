// Package plugins has the output plugins of logical decoding, which turn the records of the change stream into what consumers read:
// pgoutput, test_decoding and wal2json. Each gives the bytes that PostgreSQL 15 gives with the plugin of that name.
package plugins

import (
	"slices"

	"polyreme/logical/changes"
	"polyreme/pgsql/parse/quote"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// Option is one that a consumer has given. One without a value has Bare set.
type Option struct {
	Name, Value string
	Bare        bool
}

// Host is the session for which a plugin runs.
type Host interface {
	// Env has the settings by which values are written.
	Env() *types.Env
	// SearchPath has the schemas whose types are named without them.
	SearchPath() []string
	// HasPublication tells whether there is one of that name now.
	HasPublication(name string) bool
	// Matches tells whether a row of a table passes the row filter of a publication.
	Matches(where string, table *changes.Relation, row []types.Value) (bool, error)
}

// Emit takes one message of a plugin, which is valid for the call.
type Emit func(lsn changes.LSN, message []byte)

// Plugin decodes the records of one consumer, in their order.
type Plugin interface {
	Decode(r *changes.Record, emit Emit) error
	// Binary tells whether its messages are no texts.
	Binary() bool
}

var all = map[string]func(Host, []Option) (Plugin, error){"pgoutput": newPgoutput, "test_decoding": newTestDecoding, "wal2json": newWal2json}

// Check refuses the name of a plugin that is not here.
func Check(name string) error {
	if all[name] == nil {
		return pgerr.New(pgerr.UndefinedFile, "could not access file \"%s\": No such file or directory", name).
			WithHint("The output plugins are pgoutput, test_decoding and wal2json.")
	}
	return nil
}

// New returns the plugin with a name.
func New(name string, host Host, options []Option) (Plugin, error) {
	if err := Check(name); err != nil {
		return nil, err
	}
	return all[name](host, options)
}

// Boolean reads the value of an option, which is true without one.
func (o Option) Boolean() (bool, error) {
	if o.Bare {
		return true, nil
	}
	v, err := types.ParseText(types.BoolOID, -1, []byte(o.Value), nil)
	if err != nil {
		return false, o.malformed()
	}
	return v.Bool(), nil
}

func (o Option) malformed() error {
	return pgerr.New(pgerr.InvalidParameterValue, "could not parse value \"%s\" for parameter \"%s\"", o.Value, o.Name)
}

func (o Option) unknown() error {
	if o.Bare {
		o.Value = "(null)"
	}
	return pgerr.New(pgerr.InvalidParameterValue, "option \"%s\" = \"%s\" is unknown", o.Name, o.Value)
}

// versions keeps something for the newest version of each table that a consumer has met.
type versions[T any] map[uint32]version[T]

type version[T any] struct {
	number int64
	kept   T
}

// of returns what is kept for a version, which make gives at first.
func (v versions[T]) of(r *changes.Relation, make func() T) T {
	last, known := v[r.OID]
	if !known || last.number != r.Number {
		last = version[T]{r.Number, make()}
		v[r.OID] = last
	}
	return last.kept
}

// columnWriter writes the values of a table's columns.
type columnWriter struct {
	env      *types.Env
	encoders []types.Encoder
}

func newColumnWriter(host Host, r *changes.Relation, encoder func(types.OID, int32) types.Encoder) *columnWriter {
	w := &columnWriter{env: r.Env(host.Env())}
	for _, c := range r.Columns {
		w.encoders = append(w.encoders, encoder(c.Type, c.Typmod))
	}
	return w
}

// append appends a column of a row, which is not NULL.
func (w *columnWriter) append(b []byte, row []types.Value, column int) []byte {
	return w.encoders[column](b, row[column], w.env)
}

// qualified puts the schema of a column's type before one of its names, unless the consumer searches that schema.
func qualified(path []string, c *changes.Column, name string) string {
	if c.TypeSchema == "pg_catalog" || slices.Contains(path, c.TypeSchema) {
		return name
	}
	return quote.Ident(c.TypeSchema) + "." + name
}

// isNumber tells whether the text plugins write the values of a type without quotes.
func isNumber(oid types.OID) bool {
	switch oid {
	case types.Int2OID, types.Int4OID, types.Int8OID, types.OidOID, types.Float4OID, types.Float8OID, types.NumericOID:
		return true
	}
	return false
}

// appendTime appends the time of a commit.
func appendTime(b []byte, host Host, t *changes.Transaction) []byte {
	return types.AppendText(b, types.TimestamptzOID, -1, types.IntValue(t.Time), host.Env())
}
