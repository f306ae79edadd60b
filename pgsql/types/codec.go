package types

import "polyreme/pgwire/pgerr"

// Encoder appends the representation of v to dst. It is never given a NULL.
type Encoder func(dst []byte, v Value, env *Env) []byte

// ParseText is PostgreSQL's input function of type oid applied to text. Typmod
// is -1 where there is none. The Value may alias text.
func ParseText(oid OID, typmod int32, text []byte, env *Env) (Value, error) {
	t := ByOID(oid)
	if t == nil || t.input == nil {
		return Value{}, unsupportedType(oid)
	}
	v, err := t.input(typmod, text, env)
	return env.Zeros(oid, v), err
}

func unsupportedType(oid OID) error {
	return pgerr.Unsupported("type %s is not supported", FormatType(oid, -1))
}

// ParseBinary is PostgreSQL's receive function of type oid applied to data. The
// Value may alias data.
func ParseBinary(oid OID, typmod int32, data []byte, env *Env) (Value, error) {
	t := ByOID(oid)
	switch {
	case t == nil || t.input == nil:
		return Value{}, unsupportedType(oid)
	case t.receive != nil:
		return t.receive(typmod, data, env)
	}
	if err := CheckUTF8(data); err != nil {
		return Value{}, err
	}
	return t.input(typmod, data, env)
}

// TextEncoder returns the output function of type oid, to be looked up once per
// column. A type that is not implemented yields its storage form.
func TextEncoder(oid OID, typmod int32) Encoder {
	t := ByOID(oid)
	switch {
	case t == nil:
	case t.outputFor != nil:
		return t.outputFor(typmod)
	case t.output != nil:
		return t.output
	}
	return storageOut
}

// storageOut prints what is stored: right for text, numeric, json and jsonb,
// whose storage form is their output, and a last resort for the rest.
func storageOut(dst []byte, v Value, env *Env) []byte {
	switch v.Kind {
	case Int:
		return intOut(dst, v, env)
	case Float:
		return float8Out(dst, v, env)
	}
	return append(dst, v.Bytes...)
}

// BinaryEncoder returns the send function of type oid, to be looked up once per
// column.
func BinaryEncoder(oid OID, typmod int32) Encoder {
	t := ByOID(oid)
	switch {
	case t == nil:
	case t.sendFor != nil:
		return t.sendFor(typmod)
	case t.send != nil:
		return t.send
	}
	return TextEncoder(oid, typmod)
}

// AppendText appends the text output of v to dst. Per-row code keeps the
// Encoder instead.
func AppendText(dst []byte, oid OID, typmod int32, v Value, env *Env) []byte {
	return TextEncoder(oid, typmod)(dst, v, env)
}

// AppendBinary appends the binary output of v to dst.
func AppendBinary(dst []byte, oid OID, typmod int32, v Value, env *Env) []byte {
	return BinaryEncoder(oid, typmod)(dst, v, env)
}
