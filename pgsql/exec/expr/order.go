package expr

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"math"

	"github.com/zeebo/xxh3"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/types"
)

// Order says how values compare: numbers by their value, and texts and blobs by their bytes or by a collation. The zero
// value has no collation.
type Order struct {
	// Collation is the name by which an index has this order, "" for the order of the bytes.
	Collation string
	oid       types.OID // 0 where the type is not known
	texts     types.Order
	compare   func(a, b []byte) int // nil for the order of the bytes
}

// OrderOf returns the order of a type whose texts compare by some collations.
func OrderOf(oid types.OID, texts types.Order) Order {
	o := Order{Collation: texts.Collation(oid), oid: oid, texts: texts}
	switch {
	case texts.ByKeys(oid) || types.ByElements(oid):
		o.Collation = "by elements" // no index has that name
		o.compare = func(a, b []byte) int { return texts.Compare(oid, types.BlobValue(a), types.BlobValue(b)) }
	case types.HasSignedZeros(oid): // An index has their key forms, in the order of the bytes.
		o.compare = func(a, b []byte) int { return types.Compare(oid, types.BlobValue(a), types.BlobValue(b)) }
	case o.Collation != "":
		o.compare = builtin.CollationNamed(o.Collation)
	}
	return o
}

// OrderNamed returns the order of a collation as templates and indexes name it. oid is the type of the values, or 0.
func OrderNamed(collation string, oid types.OID) Order {
	if collation == "BINARY" {
		collation = ""
	}
	if o := OrderOf(oid, types.OrderNamed(collation)); o.Collation == collation {
		return o
	} else if collation == "" {
		return Order{}
	}
	return Order{Collation: collation, compare: builtin.CollationNamed(collation)}
}

// ForEquality returns the cheapest order under which the same values are equal.
func (o Order) ForEquality() Order {
	if o.texts.Collated() && o.texts.Deterministic() {
		return OrderOf(o.oid, types.Order{})
	}
	return o
}

// Blurs tells whether it may take values for equal that differ, such as 1.0 and 1.00, or 'a' and 'A'. Every order does that compares
// more than bytes for equality. So do those of floats, for -0, and of character, for its blanks.
func (o Order) Blurs() bool {
	switch o.oid {
	case types.Float4OID, types.Float8OID, types.BpcharOID:
		return true
	}
	return o.ForEquality().compare != nil || types.IsRow(o.oid)
}

// CompareBytes is the collation itself, or nil.
func (o *Order) CompareBytes() func(a, b []byte) int { return o.compare }

// Compare compares two values that are not NULL.
func (o *Order) Compare(a, b *types.Value) int {
	switch {
	case a.Kind == types.Int && b.Kind == types.Int:
		return cmp.Compare(a.Int64(), b.Int64())
	case a.Kind != b.Kind || a.Kind < types.Text:
		return types.CompareNative(*a, *b)
	case o.compare != nil:
		return o.compare(a.Bytes, b.Bytes)
	}
	return bytes.Compare(a.Bytes, b.Bytes)
}

// holds tells whether a comparison is true, which it is not with NULL.
func (o *Order) holds(a *types.Value, op Comparison, b *types.Value) bool {
	switch {
	case a.Kind == types.Int && b.Kind == types.Int:
		return op.Holds(cmp.Compare(a.Int64(), b.Int64()))
	case a.Kind == types.Null || b.Kind == types.Null:
		return false
	case op == Equal:
		return o.Same(a, b)
	}
	return op.Holds(o.Compare(a, b))
}

// Same tells whether two values are equal, or both NULL.
func (o *Order) Same(a, b *types.Value) bool {
	switch {
	case a.Kind == types.Int && b.Kind == types.Int:
		return a.Int64() == b.Int64()
	case a.Kind == types.Null || b.Kind == types.Null:
		return a.Kind == b.Kind
	case a.Kind == types.Text && b.Kind == types.Text && o.compare == nil:
		return string(a.Bytes) == string(b.Bytes)
	}
	return o.Compare(a, b) == 0
}

// Hashable tells whether Hash tells most values apart that are not equal.
func (o *Order) Hashable() bool {
	return o.compare == nil || o.oid != 0 && (!types.IsCaseless(o.oid) || o.texts.Deterministic())
}

// Hash adds a value to a hash. Values that are the Same give the same result. scratch is memory that Hash may keep using.
func (o *Order) Hash(hash uint64, v *types.Value, scratch *[]byte) uint64 {
	var own uint64
	switch {
	case v.Kind == types.Int:
		own = uint64(v.Int64())
	case v.Kind == types.Float && v.Float64() == math.Trunc(v.Float64()) && math.Abs(v.Float64()) < 1<<63:
		own = uint64(int64(v.Float64())) // as the integer that it equals
	case v.Kind == types.Float:
		own = math.Float64bits(v.Float64())
	case v.Kind == types.Null:
	case o.compare == nil:
		own = xxh3.Hash(v.Bytes)
	case o.Hashable():
		*scratch = types.AppendEqualKey((*scratch)[:0], o.oid, o.texts.Canonical(o.oid, *v))
		own = xxh3.Hash(*scratch)
	}
	const golden = 0x9e3779b97f4a7c15 // Knuth's multiplicative hashing
	hash = (hash + own + 1) * golden
	return hash ^ hash>>32
}

// SortKeys returns a function that gives keys for values, and the cheaper order in which these keys sort as the values do. The
// function is nil where the values themselves are as good.
func (o Order) SortKeys() (func(types.Value) types.Value, Order) {
	if !o.texts.Collated() || types.IsCaseless(o.oid) {
		return nil, o
	}
	return func(v types.Value) types.Value { return o.texts.Keys(o.oid, v) }, OrderOf(o.oid, types.Order{})
}

// OfIntegers tells whether all values are stored as integers.
func (o *Order) OfIntegers() bool { return o.oid != 0 && types.StrictDecl(o.oid) == "INTEGER" }

// Prefix returns a number for a value that is not NULL. Of two values the one with the lesser number is the lesser.
func (o *Order) Prefix(v *types.Value) uint64 {
	switch {
	case o.oid == types.Float4OID || o.oid == types.Float8OID:
		return types.FloatKey(v.Float8())
	case o.oid == 0:
		return 0
	case v.Kind == types.Int:
		return uint64(v.Int64()) ^ 1<<63
	case o.compare == nil:
		var head [8]byte
		copy(head[:], v.Bytes)
		return binary.BigEndian.Uint64(head[:])
	case o.oid == types.NumericOID:
		return types.FloatKey(types.NearestFloat(v.Bytes))
	}
	return 0
}

// OrderBy returns the order of a function that compares texts, or with nil that of their bytes. It knows nothing of their type.
func OrderBy(compare func(a, b []byte) int) Order { return Order{compare: compare} }
