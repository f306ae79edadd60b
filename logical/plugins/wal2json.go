package plugins

import (
	"bytes"
	"encoding/hex"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"polyreme/logical/changes"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// wal2json writes JSON: in its format 1 an object for each transaction, and in format 2 one for each record.
// https://github.com/eulerto/wal2json
type wal2json struct {
	host Host
	path []string
	wal2jsonOptions
	writers versions[*columnWriter]
	out     []byte // of format 1: the transaction so far
	changes int    // in it
	value   []byte
}

type wal2jsonOptions struct {
	version int

	transactions, xids, timestamps, lsns, origins               bool
	schemas, types, typmods, typeOIDs, positions, notNull, keys bool
	numbersAsStrings, pretty, chunks                            bool

	actions                     []string
	added, filtered             [][2]string // schemas and tables; * is any
	addedPrefixes, ofNoPrefixes []string
	filteredOrigins             []uint32
}

// transactionBytesMax bounds the object of a transaction in format 1, as the size of a value does in PostgreSQL.
const transactionBytesMax = 256 << 20

var actionNames = map[changes.Kind]string{changes.Insert: "insert", changes.Update: "update", changes.Delete: "delete", changes.Truncate: "truncate"}

func newWal2json(host Host, options []Option) (Plugin, error) {
	p := &wal2json{host: host, path: host.SearchPath(), writers: versions[*columnWriter]{}}
	p.wal2jsonOptions = wal2jsonOptions{version: 1, transactions: true, schemas: true, types: true, typmods: true, added: [][2]string{{"*", "*"}}}
	p.actions = []string{"insert", "update", "delete", "truncate"}
	for _, o := range options {
		if err := p.take(o); err != nil {
			return nil, err
		}
	}
	return p, nil
}

func (w *wal2jsonOptions) take(o Option) (err error) {
	flags := map[string]*bool{
		"include-transaction": &w.transactions, "include-xids": &w.xids, "include-timestamp": &w.timestamps, "include-lsn": &w.lsns,
		"include-schemas": &w.schemas, "include-types": &w.types, "include-typmod": &w.typmods, "include-type-oids": &w.typeOIDs,
		"include-column-positions": &w.positions, "include-not-null": &w.notNull, "include-pk": &w.keys,
		"numeric-data-types-as-string": &w.numbersAsStrings, "pretty-print": &w.pretty, "write-in-chunks": &w.chunks, "include-origin": &w.origins,
	}
	if flag := flags[o.Name]; flag != nil {
		*flag, err = o.Boolean()
		return err
	}
	switch o.Name {
	case "format-version":
		if w.version, err = strconv.Atoi(o.Value); err != nil || w.version < 1 || w.version > 2 {
			return pgerr.New(pgerr.FeatureNotSupported, "client sent format_version=%s but we only support format 2 or lower", o.Value)
		}
	case "actions":
		if w.actions = splitEscaped(o.Value, ',', true); slices.ContainsFunc(w.actions, func(name string) bool {
			return !slices.Contains([]string{"insert", "update", "delete", "truncate"}, name)
		}) {
			return o.malformed()
		}
	case "add-tables":
		w.added, err = tablesOf(o)
	case "filter-tables":
		w.filtered, err = tablesOf(o)
	case "add-msg-prefixes":
		w.addedPrefixes = splitEscaped(o.Value, ',', true)
	case "filter-msg-prefixes":
		w.ofNoPrefixes = splitEscaped(o.Value, ',', true)
	case "filter-origins":
		for _, item := range splitEscaped(o.Value, ',', true) {
			id, err := strconv.ParseUint(item, 10, 32)
			if err != nil {
				return o.malformed()
			}
			w.filteredOrigins = append(w.filteredOrigins, uint32(id))
		}
	case "include-default", "include-domain-data-type":
		if wanted, err := o.Boolean(); wanted || err != nil {
			return pgerr.Unsupported("option \"%s\" of wal2json is not supported", o.Name).WithHint("Leave it out.")
		}
	default:
		return o.unknown()
	}
	return err
}

// splitEscaped splits a list in which a backslash quotes the next character. With last the backslashes go.
func splitEscaped(list string, separator byte, last bool) (items []string) {
	var item []byte
	for i := 0; i < len(list); i++ {
		switch c := list[i]; {
		case c == '\\' && i+1 < len(list):
			if i++; !last {
				item = append(item, c)
			}
			item = append(item, list[i])
		case c == separator:
			items, item = append(items, string(item)), nil
		case c != ' ':
			item = append(item, c)
		}
	}
	if item != nil {
		items = append(items, string(item))
	}
	return items
}

func tablesOf(o Option) (tables [][2]string, err error) {
	for _, item := range splitEscaped(o.Value, ',', false) {
		name := splitEscaped(item, '.', true)
		if len(name) != 2 {
			return nil, pgerr.New(pgerr.InvalidName, "could not parse value \"%s\" for parameter \"%s\"", o.Value, o.Name)
		}
		tables = append(tables, [2]string(name))
	}
	return tables, nil
}

// wants tells whether the consumer is sent a kind of changes of a table.
func (w *wal2jsonOptions) wants(kind changes.Kind, r *changes.Relation) bool {
	names := func(name [2]string) bool {
		return (name[0] == "*" || name[0] == r.Schema) && (name[1] == "*" || name[1] == r.Name)
	}
	identified := kind == changes.Insert || kind == changes.Truncate || slices.ContainsFunc(r.Columns, func(c changes.Column) bool { return c.Key })
	return identified && slices.Contains(w.actions, actionNames[kind]) && slices.ContainsFunc(w.added, names) && !slices.ContainsFunc(w.filtered, names)
}

func (p *wal2json) Binary() bool { return false }

func (p *wal2json) Decode(r *changes.Record, emit Emit) error {
	if id := r.Transaction.Origin.ID; id != 0 && slices.Contains(p.filteredOrigins, id) {
		return nil
	}
	switch {
	case r.Relation != nil && !p.wants(r.Kind, r.Relation):
	case r.Kind == changes.Message && (slices.Contains(p.ofNoPrefixes, r.Prefix) || p.addedPrefixes != nil && !slices.Contains(p.addedPrefixes, r.Prefix)):
	case p.version == 2:
		p.decodeRecord(r, emit)
	default:
		return p.decodeTransaction(r, emit)
	}
	return nil
}

// object writes the members of a JSON object, on lines of their own if it has an indent.
type object struct {
	b       []byte
	indent  int // 0 for none
	members int
}

func (p *wal2json) object(b []byte, depth int) *object {
	if !p.pretty || p.version == 2 {
		depth = 0
	}
	return &object{b: append(b, '{'), indent: depth}
}

// name begins a member.
func (o *object) name(name string) *object {
	if o.members++; o.members > 1 {
		o.b = append(o.b, ',')
	}
	o.line(o.indent)
	if o.b = append(appendJSONString(o.b, name), ':'); o.indent > 0 {
		o.b = append(o.b, ' ')
	}
	return o
}

func (o *object) line(indent int) {
	if o.indent > 0 {
		o.b = append(append(o.b, '\n'), strings.Repeat("\t", indent)...)
	}
}

func (o *object) text(name, value string) { o.b = appendJSONString(o.name(name).b, value) }

func (o *object) literal(name, value string) { o.b = append(o.name(name).b, value...) }

// list writes an array with an element for each of some columns.
func (o *object) list(name string, columns []int, element func(b []byte, column int) []byte) {
	o.b = append(o.name(name).b, '[')
	for n, column := range columns {
		if n > 0 {
			o.b = append(o.b, ", "[:min(o.indent, 1)+1]...)
		}
		o.b = element(o.b, column)
	}
	o.b = append(o.b, ']')
}

func (o *object) end() []byte {
	o.line(o.indent - 1)
	return append(o.b, '}')
}

func appendJSONString(b []byte, s string) []byte {
	b = append(b, '"')
	for i := range len(s) {
		if at := strings.IndexByte("\"\\\b\f\n\r\t", s[i]); at >= 0 {
			b = append(b, '\\', `"\bfnrt`[at])
		} else if s[i] < ' ' {
			b = fmt.Appendf(b, `\u%04x`, s[i])
		} else {
			b = append(b, s[i])
		}
	}
	return append(b, '"')
}

// sentIn returns a test for the columns of which a record has new values.
func sentIn(r *changes.Record) func(*changes.Column) bool {
	return func(c *changes.Column) bool {
		return r.Unchanged == nil || !r.LeavesOut(slices.IndexFunc(r.Relation.Columns, func(other changes.Column) bool { return other.Num == c.Num }))
	}
}

// columnsOf returns the numbers of the columns of a table that are wanted.
func columnsOf(r *changes.Relation, wanted func(*changes.Column) bool) (columns []int) {
	for i := range r.Columns {
		if wanted(&r.Columns[i]) {
			columns = append(columns, i)
		}
	}
	return columns
}

func isKey(c *changes.Column) bool     { return c.Key }
func isPrimary(c *changes.Column) bool { return c.Primary }

// identity returns the row in which the key of an UPDATE or DELETE is.
func identity(r *changes.Record) []types.Value {
	if r.Old != nil {
		return r.Old
	}
	return r.New
}

func (p *wal2json) typeName(c *changes.Column) string {
	switch full := qualified(p.path, c, c.FullTypeName); {
	case p.typmods && strings.HasPrefix(full, `"`) && strings.Count(full, `"`) == 2 && strings.HasSuffix(full, `"`):
		return strings.Trim(full, `"`)
	case p.typmods || c.Declared != c.Type || p.version == 2:
		return full
	}
	return c.BaseName
}

// appendValue appends a column of a row as JSON.
func (p *wal2json) appendValue(b []byte, table *changes.Relation, row []types.Value, column int) []byte {
	oid := table.Columns[column].Declared
	switch {
	case row[column].IsNull():
		return append(b, "null"...)
	case oid == types.BoolOID:
		return strconv.AppendBool(b, row[column].Bool())
	case oid == types.ByteaOID:
		return append(hex.AppendEncode(append(b, '"'), row[column].Bytes), '"')
	}
	w := p.writers.of(table, func() *columnWriter { return newColumnWriter(p.host, table, types.TextEncoder) })
	switch p.value = w.append(p.value[:0], row, column); {
	case !isNumber(oid) || p.numbersAsStrings:
		return appendJSONString(b, string(p.value))
	case bytes.ContainsAny(p.value, "NI"): // NaN, Infinity
		return append(b, "null"...)
	}
	return append(b, p.value...)
}

// names writes those of a table.
func (p *wal2json) names(o *object, r *changes.Relation) {
	if p.schemas {
		o.text("schema", r.Schema)
	}
	o.text("table", r.Name)
}

// message writes the members of one.
func (o *object) message(r *changes.Record) {
	o.literal("transactional", strconv.FormatBool(r.Transactional))
	o.text("prefix", r.Prefix)
	o.text("content", string(r.Content))
}
