package typeconv

import (
	"bytes"
	"cmp"
	"regexp"
	"strings"
	"unicode"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/types"
)

// Context is where a coercion happens; it says which casts may be used.
type Context byte

// The contexts of a coercion.
const (
	Implicit   Context = 'i'
	Assignment Context = 'a'
	Explicit   Context = 'e'
)

// pathway is how one type becomes another.
type pathway uint8

// The ways.
const (
	PathNone    pathway = iota
	PathRelabel         // PostgreSQL has nothing to do
	pathFunc            // a cast function
	pathArray           // element by element
	pathIO              // through text
)

// FindPathway is PostgreSQL's find_coercion_pathway.
func FindPathway(target, source types.OID, ctx Context) pathway {
	switch {
	case source == target, types.IsComposite(source) && target == types.RecordOID:
		return PathRelabel
	case source == types.RecordOID && types.IsComposite(target):
		return pathFunc
	}
	if c := types.CastLookup(source, target); c != nil {
		if !castAllowed(c.Context, ctx) {
			return PathNone
		}
		switch c.Method {
		case 'f':
			return pathFunc
		case 'i':
			return pathIO
		}
		return PathRelabel
	}
	if te, se := Elem(target), ElemOf(source); te != 0 && se != 0 {
		if elem := FindPathway(te, se, ctx); elem != PathNone {
			if elem == pathIO {
				return pathIO
			}
			return pathArray
		}
		return PathNone
	}
	switch {
	case ctx != Implicit && Category(target) == 'S':
		return pathIO
	case ctx == Explicit && Category(source) == 'S':
		return pathIO
	}
	return PathNone
}

func castAllowed(cast byte, ctx Context) bool {
	switch ctx {
	case Explicit:
		return true
	case Assignment:
		return cast == 'i' || cast == 'a'
	}
	return cast == 'i'
}

// ElemOf returns the element type of an array or of a vector, which reads as
// an array; 0 for other types.
func ElemOf(oid types.OID) types.OID {
	if oid == types.Int2vectorOID || oid == types.OidvectorOID {
		return types.ElemOf(oid)
	}
	return Elem(oid)
}

// Elem returns the element type of a true array, or 0.
func Elem(oid types.OID) types.OID {
	if t := types.ByOID(oid); t != nil && t.IsArray() {
		return t.Elem
	}
	return 0
}

// Category is the category of a type, as typcategory has it.
func Category(oid types.OID) byte {
	if t := types.ByOID(oid); t != nil {
		return t.Category
	}
	return 'U'
}

// Preferred tells whether the type is a preferred one of the category.
func Preferred(cat byte, oid types.OID) bool {
	t := types.ByOID(oid)
	return t != nil && t.Category == cat && t.Preferred
}

// CanCoerce is PostgreSQL's can_coerce_type.
func CanCoerce(in, target []types.OID, ctx Context) bool {
	generics := false
	for i := range in {
		if !canCoerceOne(in[i], target[i], ctx, &generics) {
			return false
		}
	}
	return !generics || consistentGenerics(in, target)
}

func canCoerceOne(in, target types.OID, ctx Context, generics *bool) bool {
	switch {
	case in == target || target == types.AnyOID:
		return true
	case IsPolymorphic(target):
		*generics = true
		return true
	case in == types.UnknownOID || in == 0:
		return true
	case FindPathway(target, in, ctx) != PathNone:
		return true
	case in == types.RecordOID && target == types.RecordArrayOID:
		return false
	}
	return false
}

// ConversionTypmod is the typmod that the conversion itself needs: that of a number to
// bit(n) takes so many bits. To others the typmod is applied afterwards.
func ConversionTypmod(source, target types.OID, typmod int32) int32 {
	if c := types.CastLookup(source, target); c != nil && c.Args > 1 && source != target {
		return typmod
	}
	return -1
}

// HasLengthCoercion tells whether pg_cast has a cast of the type to itself.
func HasLengthCoercion(oid types.OID) bool {
	if e := Elem(oid); e != 0 {
		oid = e
	}
	c := types.CastLookup(oid, oid)
	return c != nil
}

// Foldable tells whether values of the type convert at plan time; the names of
// catalog objects need the session.
func Foldable(oid types.OID) bool {
	switch oid {
	case types.RegclassOID, types.RegtypeOID, types.RegprocOID, types.RegprocedureOID, types.RegoperOID,
		types.RegoperatorOID, types.RegroleOID, types.RegnamespaceOID, types.RegcollationOID:
		return false
	}
	t := types.ByOID(oid)
	return t != nil && t.Implemented && t.Kind != 'p'
}

// DependsOnSettings tells whether the conversion of a value may give another one later, or
// under other settings of the session, such as TimeZone and DateStyle.
func DependsOnSettings(source, target types.OID) bool {
	source, target = types.StoredAs(cmp.Or(ElemOf(source), source)), types.StoredAs(cmp.Or(ElemOf(target), target))
	enum := func(oid types.OID) bool { return types.IsDeclared(oid) && !types.OfExtension(oid) }
	if enum(source) || enum(target) {
		return true // its labels may change
	}
	zoned := func(oid types.OID) bool { return oid == types.TimestamptzOID || oid == types.TimetzOID }
	styled := func(oid types.OID) bool {
		switch oid {
		case types.DateOID, types.TimestampOID, types.IntervalOID, types.Float4OID, types.Float8OID, types.ByteaOID:
			return true
		}
		return false
	}
	text := func(oid types.OID) bool { return types.ByOID(oid).Category == 'S' }
	return zoned(source) || zoned(target) || styled(source) && text(target) || text(source) && styled(target)
}

// Immutable tells whether the conversion always gives the same, as the volatility of its
// functions has it.
func Immutable(source, target types.OID) bool {
	if types.IsComposite(source) && target == types.RecordOID {
		return true
	}
	if c := types.CastLookup(source, target); c != nil && c.Method == 'f' {
		f := builtin.FunctionByOID(c.Func)
		return f == nil || f.Volatility == 'i'
	}
	if e, to := ElemOf(source), Elem(target); e != 0 && to != 0 {
		return Immutable(e, to)
	}
	from, to := types.ByOID(source), types.ByOID(target)
	for _, name := range [...]string{from.Output, to.Input} {
		for _, f := range builtin.Functions(name) {
			if f.Volatility != 'i' {
				return false
			}
		}
	}
	return true
}

var timeWithOffset = regexp.MustCompile(`^[0-9]+:[0-9:. ]+[+-][0-9:]+$`)

// DependsOnTime tells whether the input text of a date or time means another
// value at another time: 'now', 'today' and their kin.
func DependsOnTime(oid types.OID, text []byte) bool {
	switch oid = types.StoredAs(oid); oid {
	case types.DateOID, types.TimeOID, types.TimetzOID, types.TimestampOID, types.TimestamptzOID:
	default:
		return false
	}
	if oid == types.TimetzOID && bytes.ContainsAny(text, "0123456789") && !timeWithOffset.Match(text) {
		return true // the offset of its zone is that of today
	}
	for word := range bytes.FieldsFuncSeq(text, func(r rune) bool { return !unicode.IsLetter(r) }) {
		for _, moving := range []string{"now", "today", "tomorrow", "yesterday"} {
			if strings.EqualFold(string(word), moving) {
				return true
			}
		}
	}
	return false
}
