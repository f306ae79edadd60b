package inverted

import (
	"encoding/binary"
	"slices"
	"strconv"

	"polyreme/pgsql/types"
)

// Class is how the values of a type are indexed.
type Class struct {
	// Operators are those that it serves, with the indexed value on their left.
	Operators []string
	// Keys returns those of a value, perhaps some of them twice.
	Keys func(v types.Value, meter *types.Meter) ([]string, error)
	// Query returns what an operator asks for, whose right operand is a value of a type.
	Query func(op string, oid types.OID, v types.Value, meter *types.Meter) (Query, error)
	// Distances are the operators by which it can order rows.
	Distances []string
	// Rings returns ever wider surroundings of the right operand of such an operator.
	Rings func(oid types.OID, v types.Value) ([]Ring, error)
}

// Ring is a query that finds all rows whose distance from a value is less than a radius, and perhaps others.
type Ring struct {
	Query  func() Query
	Radius float64
}

// ClassOf returns the class of a built-in type, nil where it has none.
func ClassOf(oid types.OID) *Class {
	switch t := types.ByOID(oid); {
	case oid == types.JSONBOID:
		return withPaths(Documents(jsonKeys))
	case oid == types.TsvectorOID:
		return &Class{Operators: []string{"@@"}, Keys: lexemes, Query: textQuery}
	case IsShape(oid):
		return shapes(oid)
	case types.RangeElem(oid) != 0:
		return ranges(types.RangeElem(oid))
	case t != nil && t.IsArray():
		return arrays(t.Elem)
	}
	return nil
}

// What keys begin with.
const (
	emptyKey = "0" // of an empty array or range
	nameKey  = "n" // what the operator ? finds
	valueKey = "v"
)

// KeyWork is what a key costs, in about nanoseconds.
const KeyWork = 200

func arrays(elem types.OID) *Class {
	keys := func(v types.Value, meter *types.Meter) ([]string, error) {
		found, err := elements(valueKey, elem, v, meter)
		if len(found) == 0 {
			found = []string{emptyKey}
		}
		return found, err
	}
	return &Class{Operators: []string{"@>", "<@", "&&", "="}, Keys: keys, Query: func(op string, _ types.OID, v types.Value, meter *types.Meter) (Query, error) {
		found, err := elements(valueKey, elem, v, meter)
		switch op {
		case "<@":
			return AtLeast(1, append(found, emptyKey)...), err
		case "&&":
			return AtLeast(1, found...), err
		}
		return All(found...), err
	}}
}

// elements are keys that equal elements of an array share.
func elements(prefix string, elem types.OID, array types.Value, meter *types.Meter) (keys []string, err error) {
	collation := types.Collation(elem)
	for r := types.ReadArray(array.Bytes); err == nil && r.Next(); err = meter.Charge(KeyWork) {
		key := []byte(prefix)
		switch v := r.Elem; {
		case v.IsNull():
			continue
		case v.Kind == types.Int:
			key = binary.AppendVarint(key, v.Int64())
		case v.Kind == types.Float:
			key = binary.BigEndian.AppendUint64(key, types.FloatKey(v.Float64()))
		case collation == types.NumericCollation:
			key = binary.BigEndian.AppendUint64(key, decimal(v.Bytes))
		case collation == types.CaselessCollation:
			key = types.AppendLower(key, v.Bytes)
		case collation == "": // with others, values may be equal that look different
			key = append(key, types.UnsignZeros(elem, v).Bytes...)
		}
		keys = append(keys, string(key))
	}
	return keys, err
}

// decimal is types.FloatKey for the text of a number.
func decimal(text []byte) uint64 {
	f, _ := strconv.ParseFloat(string(text), 64) // beyond its range an infinity
	return types.FloatKey(f)
}

// Documents returns the class of values that have names at their top, and values at the ends of paths.
func Documents(keys func(types.Value, *types.Meter) ([]string, error)) *Class {
	return &Class{Operators: []string{"@>", "?", "?|", "?&"}, Keys: keys, Query: func(op string, _ types.OID, v types.Value, meter *types.Meter) (Query, error) {
		switch op {
		case "?":
			return All(nameKey + string(v.Bytes)), nil
		case "@>":
			all, err := keys(v, meter)
			return All(slices.DeleteFunc(all, func(key string) bool { return key[:1] == nameKey })...), err
		}
		names, err := elements(nameKey, types.TextOID, v, meter)
		if op == "?|" {
			return AtLeast(1, names...), err
		}
		return All(names...), err
	}}
}

// path is the hash (FNV-1a) of the names that lead to a value.
type path uint64

const top path = 14695981039346656037

func (p path) to(name []byte) path {
	for _, c := range name {
		p = (p ^ path(c)) * 1099511628211
	}
	return p
}

func (p path) key() string { return string(binary.BigEndian.AppendUint64([]byte(valueKey), uint64(p))) }

// NameKey is the key of a name at the top of a document.
func NameKey(name string) string { return nameKey + name }

// ValueKey is the key of a text that says where a document has which value.
func ValueKey(text string) string { return top.to([]byte(text)).key() }

// jsonKeys leaves arrays out of paths, as jsonb_path_ops does: an array contains its element.
func jsonKeys(v types.Value, meter *types.Meter) (keys []string, err error) {
	var walk func(p path, text []byte)
	walk = func(p path, text []byte) {
		err = meter.Charge(KeyWork + len(text))
		switch c := text[0]; {
		case c == '{' || c == '[':
			for it := types.IterJSON(text); err == nil && it.Next(); {
				if c == '{' && p == top {
					keys = append(keys, nameKey+string(types.JSONUnquote(nil, it.Key)))
				}
				walk(p.to(it.Key), it.Value)
			}
			return
		case c == '"' && p == top:
			keys = append(keys, nameKey+string(types.JSONUnquote(nil, text)))
		case c == '-' || '0' <= c && c <= '9':
			text = binary.BigEndian.AppendUint64(nil, decimal(text))
		}
		keys = append(keys, p.to(text).key())
	}
	walk(top, v.Bytes)
	return keys, err
}

func lexemes(v types.Value, meter *types.Meter) (keys []string, err error) {
	for it := types.IterTSVector(v.Bytes); it.Next(); {
		keys = append(keys, valueKey+string(it.Text))
	}
	return keys, meter.Charge(KeyWork * len(keys))
}

func textQuery(_ string, _ types.OID, v types.Value, _ *types.Meter) (Query, error) {
	q, err := types.ReadTSQuery(v.Bytes)
	if q == nil || err != nil {
		return AtLeast(1), err
	}
	return required(q.Required()), nil
}

// required translates a query without negations.
func required(q *types.TSQuery) Query {
	switch {
	case q == nil:
		return Query{}
	case q.Op == types.TSOr:
		return Query{Need: 1, Of: []Query{required(q.Left), required(q.Right)}}
	case q.Op != types.TSWord:
		return Query{Need: 2, Of: []Query{required(q.Left), required(q.Right)}}
	case q.Prefix:
		return prefixed(valueKey + string(q.Word))
	}
	return All(valueKey + string(q.Word))
}
