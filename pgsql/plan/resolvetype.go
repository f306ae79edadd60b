package plan

import (
	"polyreme/pgsql/analyze"
	"polyreme/pgsql/analyze/lookup"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// ResolveType returns the OID and typmod of a type as written, such as the
// parameter types of PREPARE. For a domain they are those of the type that it is over.
func ResolveType(cat *catalog.Catalog, path []string, name *ast.TypeName) (oid types.OID, typmod int32, domain types.OID, err error) {
	a := analyze.New("", lookup.Options{Catalog: cat, SearchPath: path}, analyze.CatalogText)
	defer func() {
		switch r := recover().(type) {
		case nil:
		case *pgerr.Error:
			err = r
		default:
			panic(r)
		}
	}()
	oid, typmod, domain = a.Names().ValueType(name)
	return oid, typmod, domain, nil
}
