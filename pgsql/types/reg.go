package types

import (
	"strconv"
	"strings"
	"unicode/utf8"

	"polyreme/pgwire/pgerr"
)

func init() {
	for _, oid := range []OID{
		RegclassOID, RegtypeOID, RegprocOID, RegprocedureOID, RegoperOID, RegoperatorOID, RegroleOID, RegnamespaceOID,
		RegcollationOID,
	} {
		implement(oid, behaviour{
			input:   withEnv(func(text []byte, env *Env) (Value, error) { return regIn(oid, text, env) }),
			receive: withoutMods(uint32Recv), send: int4Send, class: "INTEGER",
			output: func(dst []byte, v Value, env *Env) []byte { return regOut(dst, oid, v, env) },
		})
	}
}

// regIn reads an object identifier alias: a number, '-' for 0, or a name that
// Env.RegIn looks up in the catalog.
func regIn(oid OID, text []byte, env *Env) (Value, error) {
	if len(text) == 1 && text[0] == '-' && (oid != RegoperOID && oid != RegoperatorOID || !env.edges18()) {
		return IntValue(0), nil
	}
	name, err := ShortNames(text, orDefault(env).Meter)
	if err != nil {
		return Value{}, err
	}
	if n, err := strconv.ParseUint(name, 10, 32); err == nil {
		return IntValue(int64(n)), nil
	}
	if env == nil || env.RegIn == nil {
		return Value{}, pgerr.Unsupported("names of type %s are not supported here", FormatType(oid, -1))
	}
	n, err := env.RegIn(oid, name)
	if pgerr.Code(err) == pgerr.InvalidSchemaName && oid != RegtypeOID && oid != RegnamespaceOID && env.edges18() {
		if oid == RegclassOID || oid == RegcollationOID {
			name = strings.ReplaceAll(name, `"`, "")
		}
		return Value{}, UndefinedName(oid, name)
	} else if err != nil {
		return Value{}, err
	}
	return IntValue(n), nil
}

// ShortNames cuts the words of a long text to the 63 bytes that a name has at most: what
// follows looks at the text many times. m may be nil.
func ShortNames(text []byte, m *Meter) (string, error) {
	if len(text) <= 1000 {
		return string(text), nil
	}
	if m != nil {
		if err := m.Charge(len(text)); err != nil {
			return "", err
		}
	}
	var short []byte
	for i := 0; i < len(text); {
		end := i
		for end < len(text) && nameBytes[text[end]] {
			end++
		}
		if end == i { // what is between words
			short = append(short, text[i])
			i++
			continue
		}
		cut := min(end, i+63)
		for cut < end && !utf8.RuneStart(text[cut]) {
			cut--
		}
		short = append(short, text[i:cut]...)
		i = end
	}
	return string(short), nil
}

// nameBytes has the bytes that a name without quotes may consist of.
var nameBytes = func() (is [256]bool) {
	for c := range is {
		is[c] = c >= 0x80 || c == '_' || c == '$' || c >= '0' && c <= '9' || c|0x20 >= 'a' && c|0x20 <= 'z'
	}
	return is
}()

func regOut(dst []byte, oid OID, v Value, env *Env) []byte {
	if v.Int64() == 0 {
		if oid == RegoperOID || oid == RegoperatorOID {
			return append(dst, '0')
		}
		return append(dst, '-')
	}
	if env != nil && env.RegOut != nil {
		if name := env.RegOut(oid, v.Int64()); name != "" {
			return append(dst, name...)
		}
	}
	if oid == RegtypeOID {
		if t := ByOID(OID(v.Int64())); t != nil {
			return AppendFormatType(dst, t.OID, TypmodUnknown)
		}
	}
	return strconv.AppendInt(dst, v.Int64(), 10)
}

// UndefinedName is the error of a name that no object of the kind has: kind is
// regclass, regtype or another of the object identifier types.
func UndefinedName(kind OID, name string) error {
	switch kind {
	case RegclassOID:
		return pgerr.New(pgerr.UndefinedTable, "relation \"%s\" does not exist", name)
	case RegprocOID, RegprocedureOID:
		return pgerr.New(pgerr.UndefinedFunction, "function \"%s\" does not exist", name)
	case RegoperOID, RegoperatorOID:
		return pgerr.New(pgerr.UndefinedFunction, "operator does not exist: %s", name)
	case RegnamespaceOID:
		return pgerr.New(pgerr.InvalidSchemaName, "schema \"%s\" does not exist", meantName(name))
	case RegroleOID:
		return pgerr.New(pgerr.UndefinedObject, "role \"%s\" does not exist", meantName(name))
	case RegcollationOID:
		return pgerr.New(pgerr.UndefinedObject, "collation \"%s\" for encoding \"UTF8\" does not exist", name)
	}
	return pgerr.New(pgerr.UndefinedObject, "type \"%s\" does not exist", name)
}

// meantName is what an identifier stands for.
func meantName(written string) string {
	if len(written) > 1 && written[0] == '"' {
		return strings.ReplaceAll(written[1:len(written)-1], `""`, `"`)
	}
	return string(AppendLower(nil, []byte(written)))
}
