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
	return all
}

// OfExtension tells whether an extension brings the type, or the one that it is an array over.
func OfExtension(oid OID) bool { return IsDeclared(oid) && extensionTypes[oid] != nil }
