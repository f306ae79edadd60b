package types

import (
	"cmp"
	"encoding/binary"
	"math"

	"polyreme/pgwire/pgerr"
)

func init() {
	implement(RecordOID, behaviour{
		input: refuseInput(RecordOID), output: recordOut, send: recordSend, collation: RecordCollation, compare: CompareRecords,
	})
}

// A row value says by itself what its fields are, so that it may go wherever a value
// goes: through sub-queries, aggregates, arrays and JSON functions. Its storage form
// is a TEXT that only RecordCollation compares.
//
//	each field:
//	  uvarint  length of the description, then the description:
//	    uvarint  type
//	    varint   typmod
//	    the name
//	  1 byte   kind of the value: 0 NULL, 1 integer, 2 float, 3 text, 4 blob
//	  integer  8 bytes, float 8 bytes (IEEE 754), both big-endian;
//	  text and blob: uvarint length, then the bytes

// RecordField describes a field of a row.
type RecordField struct {
	Name   string
	Type   OID
	Typmod int32
	// Domain is that of an attribute of a composite type, or 0. A value does not have it.
	Domain OID
}

// AppendRecordField appends the description of a field, as AppendRecord wants it.
func AppendRecordField(dst []byte, f RecordField) []byte {
	dst = binary.AppendUvarint(dst, uint64(f.Type))
	dst = binary.AppendVarint(dst, int64(f.Typmod))
	return append(dst, f.Name...)
}

// AppendRecord appends a field with its value to a row.
func AppendRecord(dst, description []byte, v Value) []byte {
	dst = binary.AppendUvarint(dst, uint64(len(description)))
	return AppendTagged(append(dst, description...), v)
}

// AppendTagged appends a value with its kind before it.
func AppendTagged(dst []byte, v Value) []byte {
	dst = append(dst, byte(v.Kind))
	switch v.Kind {
	case Int:
		return binary.BigEndian.AppendUint64(dst, uint64(v.Int64()))
	case Float:
		return binary.BigEndian.AppendUint64(dst, math.Float64bits(v.Float64()))
	case Text, Blob:
		return append(binary.AppendUvarint(dst, uint64(len(v.Bytes))), v.Bytes...)
	}
	return dst
}

// CutTagged reads what AppendTagged has written; the value aliases b. ok is false
// where b does not begin with one.
func CutTagged(b []byte) (v Value, rest []byte, ok bool) {
	if len(b) == 0 {
		return Value{}, nil, false
	}
	kind, b := Kind(b[0]), b[1:]
	switch kind {
	case Null:
		return Value{}, b, true
	case Int, Float:
		if len(b) < 8 {
			return Value{}, nil, false
		}
		bits := binary.BigEndian.Uint64(b)
		if kind == Float {
			return FloatValue(math.Float64frombits(bits)), b[8:], true
		}
		return IntValue(int64(bits)), b[8:], true
	case Text, Blob:
		bytes, rest, ok := cutBytes(b)
		return Value{Kind: kind, Bytes: bytes}, rest, ok
	}
	return Value{}, nil, false
}

// cutBytes reads a length and as many bytes.
func cutBytes(b []byte) (bytes, rest []byte, ok bool) {
	size, n := binary.Uvarint(b)
	if n <= 0 || size > uint64(len(b)-n) {
		return nil, nil, false
	}
	return b[n : n+int(size)], b[n+int(size):], true
}

// RecordReader walks the fields of a row:
//
//	for r := ReadRecord(v.Bytes); r.Next(); { use(r.Value) }
//
// Names and values alias the row.
type RecordReader struct {
	Type   OID
	Typmod int32
	Name   []byte
	Value  Value
	rest   []byte
	err    error
}

// ReadRecord starts to read a row.
func ReadRecord(row []byte) RecordReader { return RecordReader{rest: row} }

// Err returns an error (XX001) where the row was damaged.
func (r *RecordReader) Err() error { return r.err }

func (r *RecordReader) fail() bool {
	r.rest, r.err = nil, pgerr.New(pgerr.DataCorrupted, "row value is damaged")
	return false
}

// Next reads the next field; it returns false after the last.
func (r *RecordReader) Next() bool {
	if len(r.rest) == 0 {
		return false
	}
	description, rest, ok := cutBytes(r.rest)
	if !ok {
		return r.fail()
	}
	oid, n := binary.Uvarint(description)
	if n <= 0 {
		return r.fail()
	}
	typmod, m := binary.Varint(description[n:])
	if m <= 0 {
		return r.fail()
	}
	r.Type, r.Typmod, r.Name = OID(oid), int32(typmod), description[n+m:]
	if r.Value, r.rest, ok = CutTagged(rest); !ok {
		return r.fail()
	}
	return true
}

// recordOut is record_out: (a,"b c",).
func recordOut(dst []byte, v Value, env *Env) []byte {
	dst = append(dst, '(')
	first := true
	for r := ReadRecord(v.Bytes); r.Next(); first = false {
		if !first {
			dst = append(dst, ',')
		}
		if r.Value.IsNull() {
			continue
		}
		from := len(dst)
		dst = TextEncoder(r.Type, r.Typmod)(dst, r.Value, env)
		dst = quoteRecordField(dst, from)
	}
	return append(dst, ')')
}

// quoteRecordField quotes dst[from:] in place where record_out would.
func quoteRecordField(dst []byte, from int) []byte {
	quote := len(dst) == from
	escapes := 0
	for _, c := range dst[from:] {
		switch {
		case c == '"' || c == '\\':
			escapes++
			quote = true
		case c == '(' || c == ')' || c == ',' || isSpace(c):
			quote = true
		}
	}
	if !quote {
		return dst
	}
	return quoteInPlace(dst, from, escapes, 0)
}

// recordSend is record_send.
func recordSend(dst []byte, v Value, env *Env) []byte { return sendFields(dst, v, nil, env) }

// sendFields is recordSend for a row of some attributes, which may be unknown. Drivers compare the type of each field with the declared one.
func sendFields(dst []byte, v Value, attributes []RecordField, env *Env) []byte {
	start, fields := len(dst), 0
	dst = append(dst, 0, 0, 0, 0)
	for r := ReadRecord(v.Bytes); r.Next(); fields++ {
		declared := r.Type
		if fields < len(attributes) {
			declared = cmp.Or(attributes[fields].Domain, declared)
		}
		dst = binary.BigEndian.AppendUint32(dst, uint32(declared))
		if r.Value.IsNull() {
			dst = binary.BigEndian.AppendUint32(dst, 1<<32-1)
			continue
		}
		from := len(dst)
		dst = append(dst, 0, 0, 0, 0)
		dst = BinaryEncoder(r.Type, r.Typmod)(dst, r.Value, env)
		binary.BigEndian.PutUint32(dst[from:], uint32(len(dst)-from-4))
	}
	binary.BigEndian.PutUint32(dst[start:], uint32(fields))
	return dst
}

// CompareRecords orders two rows as record_cmp does: field by field, NULL last and
// equal to NULL. Rows that PostgreSQL refuses to compare (ComparableRecords) have
// some order.
func CompareRecords(a, b []byte) int {
	ra, rb := ReadRecord(a), ReadRecord(b)
	for {
		more, other := ra.Next(), rb.Next()
		if !more || !other {
			return compareBool(more, other)
		}
		if c := compareNullsLast(ra.Type, ra.Value, rb.Value); c != 0 {
			return c
		}
	}
}

// ComparableRecords returns PostgreSQL's error where two rows have other types or
// numbers of fields.
func ComparableRecords(a, b []byte) error {
	ra, rb := ReadRecord(a), ReadRecord(b)
	for field := 1; ; field++ {
		more, other := ra.Next(), rb.Next()
		switch {
		case !more && !other:
			return nil
		case more != other:
			return pgerr.New(pgerr.DatatypeMismatch, "cannot compare record types with different numbers of columns")
		case ra.Type != rb.Type:
			return pgerr.New(pgerr.DatatypeMismatch, "cannot compare dissimilar column types %s and %s at record column %d",
				FormatType(ra.Type, -1), FormatType(rb.Type, -1), field)
		}
	}
}
