package lookup

import "polyreme/pgsql/catalog"

// Names of DDL that has run
//
// A block's DDL is planned again when others change the schema before its COMMIT. The client has been told what that DDL did, so the names in
// its text go on meaning the same objects, whatever others have created or renamed since. Texts of the catalog have the current names.

// Ran is what a statement meant when it ran.
type Ran struct {
	Then    *catalog.Catalog // that it ran in
	Now     *catalog.Catalog // that it is planned for
	Targets []catalog.Named  // the objects that its DROP has named
}

// Naming returns the catalog that says what a name of the current text means.
func (l *Names) Naming() *catalog.Catalog {
	if ran := l.Options.Ran; ran != nil && ran.Now == l.Catalog && l.planning && l.Views == 0 {
		return ran.Then
	}
	return l.Catalog
}

// meant returns the current definition of the object that byName finds in the naming catalog. If that object has gone, it returns the one
// that has its name now: IF NOT EXISTS may have given way to an object of another transaction.
func meant[T any](l *Names, byName func(*catalog.Catalog) *T, current func(*T) *T) *T {
	cat := l.Naming()
	found := byName(cat)
	if found == nil || cat == l.Catalog {
		return found
	} else if now := current(found); now != nil {
		return now
	}
	return byName(l.Catalog)
}

// Schema returns the schema that a name means, or nil.
func (l *Names) Schema(name string) *catalog.Schema {
	return meant(l, func(cat *catalog.Catalog) *catalog.Schema { return cat.SchemaNamed(l.Options.SearchPath, name) },
		func(s *catalog.Schema) *catalog.Schema { return l.Catalog.SchemaByOID(s.OID) })
}

// DeclaredNamed returns the type that a schema declares under a name, which may be qualified, or nil.
func (l *Names) DeclaredNamed(names []string) *catalog.Type {
	names = l.namesInBody(catalog.PgTypeOID, names)
	return meant(l, func(cat *catalog.Catalog) *catalog.Type {
		if len(names) == 1 {
			return cat.ResolveType(l.Options.SearchPath, names[0])
		} else if schema := cat.SchemaNamed(l.Options.SearchPath, names[0]); schema != nil && len(names) == 2 {
			return cat.Type(schema.OID, names[1])
		}
		return nil
	}, func(t *catalog.Type) *catalog.Type { return l.Catalog.TypeByOID(t.OID) })
}

// FunctionsIn returns the functions that a name means in a schema.
func (l *Names) FunctionsIn(schema *catalog.Schema, name string) (found []*catalog.Function) {
	cat := l.Naming()
	if cat == l.Catalog || cat.SchemaByOID(schema.OID) == nil {
		return l.Catalog.FunctionsNamed(schema.OID, name)
	}
	for _, was := range cat.FunctionsNamed(schema.OID, name) {
		now := l.Catalog.Function(uint32(was.OID))
		if now == nil {
			now = l.Catalog.FunctionWith(schema.OID, name, was.ArgTypes)
		}
		if now != nil {
			found = append(found, now)
		}
	}
	return found
}
