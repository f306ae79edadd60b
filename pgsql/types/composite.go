package types

import (
	"bytes"
	"encoding/binary"

	"polyreme/pgwire/pgerr"
)

// A value of a composite type is stored as any row is (record.go), and so says what its fields are.
// Only input has to look them up (Env.Fields).
// https://www.postgresql.org/docs/15/rowtypes.html

// CompositeOID is EnumOID for the rows of a relation.
func CompositeOID(n uint32) OID { return EnumOID(n) + 4 }

// IsComposite tells whether a type is that of the rows of a relation.
func IsComposite(oid OID) bool {
	return isNumbered(oid) && oid%declaredStep == 4 || oid != 0 && CatalogRow(oid) == oid
}

// IsRow tells whether a type is a composite one, or record.
func IsRow(oid OID) bool { return oid == RecordOID || IsComposite(oid) }

func compositeType(oid, array OID) *Type {
	t := &Type{
		OID: oid, Name: "record", Len: -1, Kind: 'c', Category: 'C', Delim: ',', Array: array,
		Input: "record_in", Output: "record_out", Send: "record_send", Align: 'd', Storage: 'x', Implemented: true,
	}
	t.behaviour = behaviour{
		input:   withEnv(func(text []byte, env *Env) (Value, error) { return recordIn(oid, text, env) }),
		receive: withEnv(func(data []byte, env *Env) (Value, error) { return recordRecv(oid, data, env) }),
		send:    func(dst []byte, v Value, env *Env) []byte { return compositeSend(dst, oid, v, env) },
		output:  recordOut, collation: RecordCollation, compare: CompareRecords,
	}
	return t
}

// MakeComposite makes a value of a composite type, of which field gives each field in turn.
func MakeComposite(oid OID, env *Env, field func(i int, f RecordField) (Value, error)) (Value, error) {
	if env == nil || env.Fields == nil {
		return Value{}, pgerr.Unsupported("input of composite types is not supported here")
	}
	row := []byte{}
	for i, f := range env.Fields(oid) {
		v, err := field(i, f)
		if err == nil && env.Meter != nil {
			err = env.Meter.Extend(len(row), len(f.Name)+len(v.Bytes)+fieldBytes)
		}
		if err != nil {
			return Value{}, err
		}
		row = AppendRecord(row, AppendRecordField(nil, f), v)
	}
	return Value{Kind: Text, Bytes: row}, nil
}

// fieldBytes is about what a field takes besides its name and its value.
const fieldBytes = 16

// recordIn is record_in.
func recordIn(oid OID, text []byte, env *Env) (Value, error) {
	malformed := func(detail string) (Value, error) {
		return Value{}, pgerr.New(pgerr.InvalidTextRepresentation, "malformed record literal: \"%s\"", text).WithDetail("%s", detail)
	}
	rest, ok := bytes.CutPrefix(bytes.TrimSpace(text), []byte("("))
	if !ok {
		return malformed("Missing left parenthesis.")
	}
	row, err := MakeComposite(oid, env, func(i int, f RecordField) (Value, error) {
		if i > 0 {
			if rest, ok = bytes.CutPrefix(rest, []byte(",")); !ok {
				return malformed("Too few columns.")
			}
		}
		var field []byte
		switch field, rest = cutField(rest); {
		case len(rest) == 0:
			return malformed("Unexpected end of input.")
		case field == nil:
			return Value{}, nil
		}
		return ParseText(f.Type, f.Typmod, field, env)
	})
	switch {
	case err != nil:
	case len(rest) == 0 || rest[0] != ')':
		return malformed("Too many columns.")
	case len(rest) > 1:
		return malformed("Junk after right parenthesis.")
	}
	return row, err
}

// cutField reads a field up to the comma or parenthesis behind it; nil is NULL.
func cutField(text []byte) (field, rest []byte) {
	quoted := false
	for i := 0; i < len(text); i++ {
		c, more := text[i], i+1 < len(text)
		if !quoted && (c == ',' || c == ')') {
			return field, text[i:]
		}
		if field == nil {
			field = []byte{}
		}
		switch {
		case more && (c == '\\' || c == '"' && quoted && text[i+1] == '"'):
			i++
			field = append(field, text[i])
		case c == '"':
			quoted = !quoted
		default:
			field = append(field, c)
		}
	}
	return field, nil
}

func compositeSend(dst []byte, oid OID, v Value, env *Env) []byte {
	if env == nil || env.Fields == nil {
		return recordSend(dst, v, env)
	}
	return sendFields(dst, v, env.Fields(oid), env)
}

// recordRecv is record_recv.
func recordRecv(oid OID, data []byte, env *Env) (Value, error) {
	bad := pgerr.New(pgerr.InvalidBinaryRepresentation, "incorrect binary data format of a composite value")
	if len(data) < 4 {
		return Value{}, bad
	}
	left, data := binary.BigEndian.Uint32(data), data[4:]
	row, err := MakeComposite(oid, env, func(i int, f RecordField) (Value, error) {
		if left--; len(data) < 8 {
			return Value{}, bad
		}
		given, size := OID(binary.BigEndian.Uint32(data)), int(int32(binary.BigEndian.Uint32(data[4:])))
		switch data = data[8:]; {
		case given != f.Type && IsBuiltin(given) && IsBuiltin(f.Type):
			return Value{}, pgerr.New(pgerr.DatatypeMismatch, "binary data has type %d (%s) instead of expected %d (%s) in record column %d",
				given, FormatType(given, -1), f.Type, FormatType(f.Type, -1), i+1)
		case size == -1:
			return Value{}, nil
		case size < 0 || size > len(data):
			return Value{}, bad
		}
		field := data[:size]
		data = data[size:]
		return ParseBinary(f.Type, f.Typmod, field, env)
	})
	if err == nil && (left != 0 || len(data) > 0) {
		return Value{}, bad
	}
	return row, err
}

// convertRow makes a value of a composite type of any row, field by field.
func convertRow(to OID, v Value, env *Env) (Value, error) {
	mismatch := func(how string) (Value, error) {
		return Value{}, pgerr.New(pgerr.CannotCoerce, "cannot cast type record to a composite type").WithDetail("Input has too %s columns.", how)
	}
	from := ReadRecord(v.Bytes)
	row, err := MakeComposite(to, env, func(_ int, f RecordField) (Value, error) {
		switch {
		case !from.Next():
			return mismatch("few")
		case from.Value.IsNull():
			return Value{}, nil
		}
		return Cast(from.Type, f.Type, f.Typmod, from.Value, false, env)
	})
	if err == nil && from.Next() {
		return mismatch("many")
	}
	return row, err
}
