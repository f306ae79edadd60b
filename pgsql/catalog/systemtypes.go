package catalog

import (
	"sync"

	"polyreme/pgsql/syscat"
	"polyreme/pgsql/types"
)

// systemTypes are the types of the system whose names pgsql/types does not know: rows of the catalogs, information_schema's domains, their arrays.
type systemTypes struct {
	byOID  map[types.OID]*Type
	byName map[objectName]*Type
}

// loadSystemTypes reads the rows of syscat when such a type is first asked for.
var loadSystemTypes = sync.OnceValue(func() *systemTypes {
	s := &systemTypes{byOID: map[types.OID]*Type{}, byName: map[objectName]*Type{}}
	read := func(f []string) bool {
		t := &Type{
			OID: types.OID(fieldOID(f[0])), Name: f[1], Schema: fieldOID(f[2]), Owner: fieldOID(f[3]), Kind: fieldChar(f[4]),
			Relation: fieldOID(f[5]), Elem: types.OID(fieldOID(f[6])), Array: types.OID(fieldOID(f[7])),
		}
		if types.CatalogRow(t.OID) != 0 || types.ByOID(t.OID) == nil {
			s.byOID[t.OID] = t
			s.byName[objectName{t.Schema, t.Name}] = t
		}
		return true
	}
	const columns = "oid typname typnamespace typowner typtype typrelid typelem typarray"
	syscat.Select("pg_type", columns)(read)
	syscat.Select18("pg_type", columns)(read)
	return s
})

// asCatalogRow returns one of these if its values have the rows of a relation that the catalog has at its level. Otherwise it returns nil, also for nil.
func (c *Catalog) asCatalogRow(t *Type) *Type {
	if t == nil || types.CatalogRow(t.OID) == 0 || c.RelationByOID(loadSystemTypes().byOID[types.CatalogRow(t.OID)].Relation) == nil {
		return nil
	}
	return t
}

// anyType returns the type oid, a user's or one of systemTypes, or nil.
func (c *Catalog) anyType(oid types.OID) *Type {
	if t := c.TypeByOID(oid); t != nil || uint32(oid) >= FirstUserOID || types.ByOID(oid) != nil {
		return t
	}
	return loadSystemTypes().byOID[oid]
}

// systemType returns the type of systemTypes that the name means under the search
// path, which pg_catalog leads, or nil.
func (c *Catalog) systemType(path []string, name string) *Type {
	if t := loadSystemTypes().byName[objectName{PgCatalogOID, name}]; t != nil {
		return t
	}
	for _, schema := range path {
		if s := c.schemaNames[schema]; s != nil && s.System {
			if t := loadSystemTypes().byName[objectName{s.OID, name}]; t != nil {
				return t
			}
		}
	}
	return nil
}

// typeVisible tells whether the bare name of t means t under the search path.
func (c *Catalog) typeVisible(t *Type, path []string) bool {
	if found := c.systemType(path, t.Name); found != nil {
		return found == t
	}
	return types.ByName(t.Name) == nil && c.ResolveType(path, t.Name) == t
}
