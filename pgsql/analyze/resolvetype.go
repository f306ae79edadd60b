package analyze

import (
	"polyreme/pgsql/analyze/lookup"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/types"
)

// ResolveType returns the OID and typmod of a type as written, such as the
// parameter types of PREPARE. For a domain they are those of the type that it is over.
func ResolveType(cat *catalog.Catalog, path []string, name *ast.TypeName) (oid types.OID, typmod int32, domain types.OID, err error) {
	defer lookup.Recover(&err)
	oid, typmod, domain = New("", lookup.Options{Catalog: cat, SearchPath: path}, CatalogText).Names().ValueType(name)
	return oid, typmod, domain, nil
}
