package types

import "polyreme/pgsql/syscat"

// Types of extensions. Their OIDs are in the files of pgsql/syscat.
const (
	CitextOID OID = DeclaredFrom + 8*64*2 + 6
	HstoreOID OID = DeclaredFrom + 8*64*4 + 6
	LtreeOID  OID = DeclaredFrom + 8*64*10 + 6
	LqueryOID OID = DeclaredFrom + 8*(64*10+1) + 6
	CubeOID   OID = DeclaredFrom + 8*64*13 + 6
	EarthOID  OID = DeclaredFrom + 8*64*14 + 2 // a domain over cube
	EAN13OID  OID = DeclaredFrom + 8*64*15 + 6 // the other types of isn follow it
)

// extensionTypes are the types of all extensions, and the arrays over them, by OID. Whether a
// database has one says its catalog.
var extensionTypes = readExtensionTypes()

func readExtensionTypes() map[OID]*Type {
	all := map[OID]*Type{}
	for _, x := range syscat.Extensions() {
		readTypesOf(x, all)
	}
	return all
}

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
	// Class is SQLite's storage class, TEXT if it is empty. Values are ordered as SQLite orders that class.
	Class string
	// Size is nil unless the type has a modifier.
	Size *Size
	// To and From are the casts of pg_cast that do not go through the text of a value.
	To, From map[OID]Conversion
}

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
func AddExtension(x *syscat.Extension, definitions map[OID]Definition) {
	readTypesOf(x, extensionTypes)
	for oid, d := range definitions { // in any order: each is of another type
		b := behaviour{input: d.Input, receive: d.Receive, output: d.Output, send: d.Send, class: d.Class, to: d.To, from: d.From}
		if d.Size != nil {
			b.modifier = d.Size.modifier()
		}
		implement(oid, b)
	}
}

func readTypesOf(x *syscat.Extension, all map[OID]*Type) {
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
		all[t.OID] = &t
	}
}

// CheckLength refuses a value in binary format that has not so many bytes.
func CheckLength(data []byte, want int) error { return checkLength(data, want) }

// OfExtension tells whether an extension brings the type, or the one that it is an array over.
func OfExtension(oid OID) bool { return IsDeclared(oid) && extensionTypes[oid] != nil }
