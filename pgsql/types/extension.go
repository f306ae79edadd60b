package types

import "polyreme/pgsql/syscat"

// extensionTypes are the types of all extensions, and the arrays over them, by OID. Whether a database has one says its catalog.
// Only the initialization of packages changes this map and that of the definitions.
var (
	extensionTypes = map[OID]*Type{}
	definitions    = map[OID]*Definition{}
)

// The types of the extension with the number n have the OIDs from FirstOfExtensions + n*ExtensionStep on, TypeStep apart.
const (
	FirstOfExtensions = DeclaredFrom + 6
	ExtensionStep     = 64 * TypeStep
	TypeStep          = declaredStep
)

// Definition is how an extension implements one of its types.
type Definition struct {
	// Input and Receive read the text and the binary format. Without Receive the binary format is the text.
	Input, Receive func(typmod int32, data []byte, env *Env) (Value, error)
	// Output and Send write these formats. Without Output the storage form is the text, and without Send the text is sent.
	Output, Send Encoder
	// Class is SQLite's storage class, TEXT if it is empty. Without a Collation, values are ordered as SQLite orders that class.
	Class string
	// Collation is the name by which SQLite's schema has the comparison Compare of stored texts.
	Collation string
	Compare   func(a, b []byte) int
	// UnsignZeros returns a copy of a stored value with 0 for each -0. A type that has it needs Compare, but no Collation.
	UnsignZeros func([]byte) []byte
	// EqualKey appends bytes that are the same for all values which that comparison takes for equal. It may be nil.
	EqualKey func(dst []byte, v Value) []byte
	// Hashed appends the bytes that PostgreSQL's hash function of the type reads. It is nil if there is none.
	Hashed Encoder
	// JSON writes a value for to_json. Without it a value becomes a string.
	JSON Encoder
	// StoredAlike are the types whose equal values are stored as those of this one, so that a foreign key may refer to them.
	StoredAlike []OID
	// SubscriptHint says what to use in the place of the subscripts that the type has in PostgreSQL.
	SubscriptHint string
	// Size is nil unless the type has a modifier.
	Size *Size
	// To and From are the casts of pg_cast that do not go through the text of a value.
	To, From map[OID]Conversion
}

// DefinitionOf returns that of a type. It is empty for one that no extension implements.
func DefinitionOf(oid OID) *Definition {
	if IsDeclared(oid) && definitions[oid] != nil {
		return definitions[oid]
	}
	return &noDefinition
}

var noDefinition Definition

// Conversion converts a value that is not NULL to a type with a typmod, which is -1 where there is none.
type Conversion = conversion

// Size is a type modifier of one number, which is the typmod itself.
type Size struct {
	// Check refuses a number that the type cannot have.
	Check func(n int64) error
	// Fits refuses a value of another size.
	Fits func(v Value, typmod int32) error
}

func (s *Size) modifier() *modifier {
	return &modifier{
		in: func(mods []int64) (int32, error) {
			if len(mods) != 1 {
				return 0, invalidModifier()
			}
			return int32(mods[0]), s.Check(mods[0])
		},
		parts: func(typmod int32) []int64 { return []int64{int64(typmod)} },
		out: func(dst []byte, typmod int32) []byte {
			if typmod < 0 {
				return dst
			}
			return appendLengthMod(dst, typmod)
		},
		apply: func(typmod int32, v Value, _ bool) (Value, error) { return v, s.Fits(v, typmod) },
	}
}

// AddExtension enters the types of an extension while the program is initialized. Those without a definition are not implemented.
func AddExtension(x *syscat.Extension, own map[OID]Definition) {
	readTypesOf(x)
	for oid, d := range own { // in any order: each is of another type
		b := behaviour{input: d.Input, receive: d.Receive, output: d.Output, send: d.Send, class: d.Class, to: d.To, from: d.From}
		b.collation, b.compare, b.hashed, definitions[oid] = d.Collation, d.Compare, d.Hashed, &d
		if d.Size != nil {
			b.modifier = d.Size.modifier()
		}
		implement(oid, b)
	}
}

func readTypesOf(x *syscat.Extension) {
	functions := map[string]string{}
	for f := range x.Select("pg_proc", "oid proname") {
		functions[f[0]] = f[1]
	}
	for f := range x.Select("pg_type", typeColumns) {
		t := typeOf(f)
		if t.Kind == 'd' || IsDomainArray(t.OID) { // no value has such a type
			continue
		}
		for _, name := range [...]*string{&t.Input, &t.Output, &t.Send, &t.ModOut} {
			if own := functions[*name]; own != "" {
				*name = own
			}
		}
		extensionTypes[t.OID] = &t
	}
}

// Plain makes an Input or a Receive of a function that needs neither the typmod nor the settings.
func Plain(read func([]byte) (Value, error)) func(int32, []byte, *Env) (Value, error) {
	return withoutMods(read)
}

// AppendStored is the Encoder that appends the bytes of a value as they are stored.
func AppendStored(dst []byte, v Value, env *Env) []byte { return bytesOut(dst, v, env) }

// IsSpace is C's isspace in the C locale.
func IsSpace(c byte) bool { return isSpace(c) }

// TrimSpace cuts such bytes off both ends of a text.
func TrimSpace(text []byte) []byte { return trimSpace(text) }

// CheckLength refuses a value in binary format that has not so many bytes.
func CheckLength(data []byte, want int) error { return checkLength(data, want) }

// OfExtension tells whether an extension brings the type, or the one that it is an array over.
func OfExtension(oid OID) bool { return IsDeclared(oid) && extensionTypes[oid] != nil }
