package lookup

import (
	"cmp"
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/types"
)

// TypeText is the name of a type in messages.
func (l *Names) TypeText(oid types.OID) string { return l.FullTypeText(oid, -1) }

// FullTypeText is TypeText with the typmod.
func (l *Names) FullTypeText(oid types.OID, typmod int32) string {
	if uint32(oid) < catalog.FirstUserOID && types.CatalogRow(oid) == 0 {
		return types.FormatType(oid, typmod)
	}
	p := catalog.Printer{Catalog: l.Catalog, Path: l.Options.SearchPath}
	return p.TypeName(oid, typmod)
}

// NameOfType writes a type as the grammar would give it.
func (l *Names) NameOfType(oid types.OID, typmod int32) *ast.TypeName {
	name := &ast.TypeName{At: ast.NoPos, Names: []string{"pg_catalog", types.ByOID(oid).Name}}
	if declared := l.Catalog.TypeByOID(oid); declared != nil {
		name.Names = []string{l.Catalog.SchemaByOID(declared.Schema).Name, declared.Name}
	}
	for _, m := range types.TypmodParts(oid, typmod) {
		name.Typmods = append(name.Typmods, &ast.Const{At: ast.NoPos, Kind: ast.ConstInt4, Int: m})
	}
	return name
}

// stored tells whether a text of the catalog is analyzed. It names declared types by their
// OIDs, and the values of enums by their numbers.
func (l *Names) stored() bool { return !l.Source && (l.Views > 0 || !l.planning) }

// UseType records that the statement depends on a type, if a user can change it.
func (l *Names) UseType(oid types.OID) {
	if t := l.Catalog.Declared(oid); t != nil && types.CatalogRow(oid) == 0 && !slices.Contains(l.Found.Types, t) {
		l.Found.Types = append(l.Found.Types, t)
		for _, f := range l.Catalog.Fields(t.OID) {
			l.UseType(f.Type)
		}
	}
}

// TestsInside tells whether values of a type, with which a domain may go, have elements or fields that a
// domain tests. The plan depends on these.
func (l *Names) TestsInside(oid, domain types.OID) (tests bool) {
	if types.IsComposite(cmp.Or(types.ElemOf(oid), oid)) {
		l.UseType(oid)
	}
	for _, t := range l.Catalog.InnerDomains(oid, domain) {
		l.UseType(t.OID)
		tests = tests || t.NotNull || len(t.Checks) > 0
	}
	return tests
}

// declaredType returns the OID of a type that was found in the catalog, or raises 0A000 where
// no value can have it.
func (l *Names) declaredType(t *ast.TypeName, found *catalog.Type) types.OID {
	if !types.IsDeclared(found.OID) {
		l.unsupportedType(t, found)
	}
	n := UsedName{path: l.Options.SearchPath, name: found.Name, isType: true, OID: uint32(found.OID)}
	if names := l.namesInBody(catalog.PgTypeOID, t.Names); len(names) > 1 {
		n.schema = names[0]
		l.enterSchema(n.schema, t.Pos())
	}
	schema, name := splitName(t.Names)
	l.bind(catalog.PgTypeOID, schema, name, t.Pos(), uint32(found.OID), found.Schema)
	l.Found.Used = append(l.Found.Used, n)
	l.UseType(found.OID)
	return found.OID
}

// DeclaredName returns the type that a name means, without array bounds, where a schema
// declares it, and 0 otherwise.
func (l *Names) DeclaredName(t *ast.TypeName) types.OID {
	if t.PctType || t.Names[0] == "pg_catalog" || t.Names[0] == "information_schema" {
		return 0
	}
	if oid := l.lookupType(t); types.IsDeclared(oid) {
		return oid
	}
	return 0
}

// enum is types.Env.Enum for the constants of the statement.
func (l *Names) enum(oid types.OID) *types.Enum {
	l.UseType(oid)
	return l.Catalog.Enum(oid)
}

// FieldsOf returns the fields of a composite type, which the statement depends on then.
func (l *Names) FieldsOf(oid types.OID) []types.RecordField {
	l.UseType(oid)
	return l.Catalog.Fields(oid)
}

// CastEnv is the environment in which a constant of one type is converted to another.
func (l *Names) CastEnv(from, to types.OID) *types.Env {
	if types.IsDeclared(from) || types.IsDeclared(to) {
		return l.catalogEnv()
	}
	return l.Env
}

// DeclaredNamed returns the type that a schema declares under a name, which may be qualified, or nil.
func (l *Names) DeclaredNamed(names []string) *catalog.Type {
	if names = l.namesInBody(catalog.PgTypeOID, names); len(names) == 1 {
		return l.Catalog.ResolveType(l.Options.SearchPath, names[0])
	} else if schema := l.Schema(names[0]); schema != nil && len(names) == 2 {
		return l.Catalog.Type(schema.OID, names[1])
	}
	return nil
}
