package types

import (
	"slices"
	"strings"

	"polyreme/pgsql/collate"
	"polyreme/pgwire/pgerr"
)

// Order says by which collations the texts in a value compare. With the zero value that is by their bytes.
type Order struct {
	Text   *collate.Collation // of a text or an array of such; of all texts in a row that has no Fields
	Fields []Order            // of a row, or an array of rows
}

// RowOrder is the Order of a row whose fields have some.
func RowOrder(fields []Order) Order {
	if slices.ContainsFunc(fields, Order.Collated) {
		return Order{Fields: fields}
	}
	return Order{}
}

// Collated tells whether it is another than the zero value.
func (o Order) Collated() bool { return o.Text != nil || o.Fields != nil }

// Deterministic tells whether the values that are equal are those that are so without it.
func (o Order) Deterministic() bool {
	return o.Text.Deterministic() && !slices.ContainsFunc(o.Fields, func(f Order) bool { return !f.Deterministic() })
}

// String is the name of the collation, or those of the fields in parentheses. SQLite's texts have it.
func (o Order) String() string {
	if o.Fields == nil {
		return o.Text.Name()
	}
	fields := make([]string, len(o.Fields))
	for i, f := range o.Fields {
		fields[i] = f.String()
	}
	return "(" + strings.Join(fields, ",") + ")"
}

// MarshalText implements encoding.TextMarshaler.
func (o Order) MarshalText() ([]byte, error) { return []byte(o.String()), nil }

// UnmarshalText implements encoding.TextUnmarshaler.
func (o *Order) UnmarshalText(text []byte) error {
	var rest string
	if *o, rest = cutOrder(string(text)); rest != "" || o.String() != string(text) {
		return pgerr.New(pgerr.InternalError, "unknown collation %q", text)
	}
	return nil
}

func cutOrder(text string) (o Order, rest string) {
	if !strings.HasPrefix(text, "(") {
		end := strings.IndexAny(text+")", ",)")
		return Order{Text: collate.Named(text[:end])}, text[end:]
	}
	for rest = text; rest != "" && rest[0] != ')'; {
		var field Order
		field, rest = cutOrder(rest[1:])
		o.Fields = append(o.Fields, field)
	}
	return o, strings.TrimPrefix(rest, ")")
}

// IsText tells whether the values of a type are texts that a collation orders as they are stored.
func IsText(oid OID) bool {
	return oid == TextOID || oid == VarcharOID || oid == BpcharOID || oid == NameOID || oid == UnknownOID
}

// caselessPrefix begins the name of the collation that orders caseless texts as another does their small letters.
const caselessPrefix = CaselessCollation + "_"

// Collation is the function of that name for values in this order. SQLite has no collations for arrays and rows
// of texts: they compare by their Keys.
func (o Order) Collation(oid OID) string {
	switch {
	case o.Text != nil && IsText(oid):
		return o.Text.Name()
	case o.Text != nil && IsCaseless(oid):
		return caselessPrefix + o.Text.Name()
	}
	return Collation(oid)
}

// ByKeys tells whether values of a type have to be made Keys for SQLite to order them.
func (o Order) ByKeys(oid OID) bool { return o.Collated() && !IsText(oid) && !IsCaseless(oid) }

// CollationNamed returns the comparison that Order.Collation or Order.ExactCollation has named, or nil.
func CollationNamed(name string) func(a, b []byte) int {
	if exact := exactCollationNamed(name); exact != nil {
		return exact
	}
	name, caseless := strings.CutPrefix(name, caselessPrefix)
	switch c := collate.Named(name); {
	case c == nil:
		return nil
	case caseless:
		return Order{Text: c}.compareCaseless
	default:
		return c.Compare
	}
}

// StrictDecl is the function of that name for a column in this order.
func (o Order) StrictDecl(oid OID) string {
	if c := o.Collation(oid); c != Collation(oid) {
		return "TEXT COLLATE " + c
	}
	return StrictDecl(oid)
}

// Compare is the function of that name for values in this order.
func (o Order) Compare(oid OID, a, b Value) int {
	switch {
	case o.Text != nil && IsText(oid):
		return o.Text.Compare(a.Bytes, b.Bytes)
	case o.Text != nil && IsCaseless(oid):
		return o.compareCaseless(a.Bytes, b.Bytes)
	}
	return Compare(oid, o.Keys(oid, a), o.Keys(oid, b))
}

func (o Order) compareCaseless(a, b []byte) int {
	var x, y [64]byte
	return o.Text.Compare(AppendLower(x[:0], a), AppendLower(y[:0], b))
}

// Keys returns a value that has the key of each text in its place. Such values compare by their bytes as the given
// ones do in this order.
func (o Order) Keys(oid OID, v Value) Value {
	switch elem := ElemOf(oid); {
	case v.IsNull() || !o.Collated():
	case IsText(oid):
		return TextBytes(o.Text.AppendKey(nil, v.Bytes))
	case elem != 0:
		if array, err := DecodeArray(v.Bytes); err == nil {
			for i, x := range array.Elems {
				array.Elems[i] = o.Keys(elem, x)
			}
			return array.Value()
		}
	case IsRow(oid):
		var keys []byte
		for r, i := ReadRecord(v.Bytes), 0; r.Next(); i++ {
			field := Order{Text: o.Text}
			if i < len(o.Fields) {
				field = o.Fields[i]
			}
			keys = AppendRecord(keys, AppendRecordField(nil, RecordField{Type: r.Type}), field.Keys(r.Type, r.Value))
		}
		return TextBytes(keys)
	}
	return v
}

// Canonical returns a value that has the same bytes as all that are equal to it only by a collation.
func (o Order) Canonical(oid OID, v Value) Value {
	if o.Deterministic() {
		return v
	}
	return o.Keys(oid, v)
}

// OrderNamed returns the order of texts that Order.Collation has named. That is the zero Order for the collation of a type.
func OrderNamed(name string) Order {
	if name == "" {
		return Order{}
	}
	return Order{Text: collate.Named(strings.TrimPrefix(name, caselessPrefix))}
}
