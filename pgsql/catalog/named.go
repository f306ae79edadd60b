package catalog

import (
	"slices"

	"polyreme/pgsql/builtin/textsearch"
	"polyreme/pgsql/level"
)

// Most entities are found by a name under the search path. Every database is born with some collations and conversions, and
// with some objects of text search.

// Named returns the object with an OID, also one of the system's; or nil.
func (c *Catalog) Named(class, oid uint32) *Entity {
	o := c.Entity(oid)
	if oid < FirstUserOID {
		o = c.systemNamed().byOID[oid]
	} else if f := textsearch.FilterOf(oid); f != nil && oid == f.Dictionary {
		o = c.filterEntry(f)
	}
	if o == nil || o.Class != class {
		return nil
	}
	return o
}

// NamedIn returns the object of a name in a schema, or nil.
func (c *Catalog) NamedIn(class, schema uint32, name string) *Entity {
	if schema == PgCatalogOID {
		if o := c.systemNamed().later[objectName{class, name}]; o != nil && c.Level.Has(level.Collations) {
			return o
		}
		return c.systemNamed().byName[objectName{class, name}]
	}
	for _, f := range textsearch.Filters() {
		if o := c.filterEntry(f); o != nil && o.Class == class && o.Schema == schema && o.Name == name {
			return o
		}
	}
	return c.Rival(&Entity{Class: class, Schema: schema, Name: name})
}

// ResolveNamed returns the object that a name, with or without a schema, means under a search path; or nil.
func (c *Catalog) ResolveNamed(class uint32, path, name []string) *Entity {
	last := name[len(name)-1]
	if o := c.Rival(&Entity{Class: class, Name: last}); o != nil { // its kind is in no schema
		return o
	}
	return c.resolve(path, name, func(schema uint32) *Entity { return c.NamedIn(class, schema, last) })
}

// resolve returns the first object that is found in the schema of a name, or else in those of a search path.
func (c *Catalog) resolve(path, name []string, in func(schema uint32) *Entity) *Entity {
	if len(name) > 1 {
		if s := c.SchemaNamed(path, name[len(name)-2]); s != nil {
			return in(s.OID)
		}
		return nil
	}
	if !slices.Contains(path, "pg_catalog") {
		path = append([]string{"pg_catalog"}, path...)
	}
	for _, schema := range path {
		if s := c.Schema(schema); s != nil && schema != OwnTemporary(path) {
			if o := in(s.OID); o != nil {
				return o
			}
		}
	}
	return nil
}

// NameOf is the name of an object as a search path requires it.
func (c *Catalog) NameOf(o *Entity, path []string) string {
	if found := c.ResolveNamed(o.Class, path, []string{o.Name}); found != nil && found.OID == o.OID {
		return QuoteIdent(o.Name)
	}
	return QualifiedName(c.schemas[o.Schema].Name, o.Name)
}
