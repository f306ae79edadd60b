package catalog

import (
	"slices"

	"polyreme/pgsql/types"
)

// Composite returns the relation whose rows a type, or the array over it, is of; or nil.
func (c *Catalog) Composite(oid types.OID) *Relation {
	if t := c.Declared(oid); t != nil && t.Relation != 0 {
		return c.RelationByOID(t.Relation)
	}
	return nil
}

// Extends tells whether the rows of one composite type are values of another, too: its table inherits from that of the other, or is
// a table OF it.
func (c *Catalog) Extends(oid, other types.OID) bool {
	r := c.Composite(oid)
	if r == nil || !types.IsComposite(oid) || !types.IsComposite(other) {
		return false
	}
	return types.OID(r.OfType) == other || slices.ContainsFunc(r.Parents, func(parent uint32) bool {
		of := types.OID(c.RelationByOID(parent).RowType)
		return of == other || c.Extends(of, other)
	})
}

// Fields returns those of a composite type.
func (c *Catalog) Fields(oid types.OID) (fields []types.RecordField) {
	r := c.Composite(oid)
	if r == nil {
		return nil
	}
	for _, column := range r.Columns {
		if !column.Dropped {
			fields = append(fields, types.RecordField{Name: column.Name, Type: column.Type, Typmod: column.Typmod, Domain: column.Domain})
		}
	}
	return fields
}

// StoredEnv is the environment of the constants in the catalog's texts.
func (c *Catalog) StoredEnv() *types.Env {
	env := types.DefaultEnv()
	env.Fields = c.Fields
	return env
}

// Within tells whether values of a type have rows of a relation in them.
func (c *Catalog) Within(relation uint32, oid types.OID) bool {
	return slices.Contains(c.appendComposites(nil, oid), relation)
}

// Storing returns the tables with columns that have rows of a relation in them.
func (c *Catalog) Storing(relation uint32) (tables []*Relation) {
	for _, r := range c.relations.all() {
		if r.Stored() && slices.ContainsFunc(r.Columns, func(column *Column) bool { return types.IsDeclared(column.Type) && c.Within(relation, column.Type) }) {
			tables = append(tables, r)
		}
	}
	return tables
}

// TypesInUse returns the declared types that columns, views, constraints, indexes and domains use.
func (c *Catalog) TypesInUse() map[types.OID]bool {
	used := map[types.OID]bool{}
	note := func(oid types.OID, text string) {
		if types.IsDeclared(oid) {
			used[oid] = true
		}
		for _, named := range UsedTypes(text) {
			used[named] = true
		}
	}
	for _, r := range c.relations.all() {
		if r.System {
			continue
		}
		for _, column := range r.Columns {
			note(column.Type, column.Default)
		}
		for _, k := range r.Constraints {
			note(0, k.Expr)
		}
		for _, i := range r.Indexes {
			note(0, i.Where)
			for _, key := range i.Columns {
				note(0, key.Expr)
			}
		}
		if r.View != nil {
			note(0, r.View.SQL)
		}
	}
	for _, t := range c.Types() {
		note(t.Base, t.Default)
	}
	return used
}

// NewComposite creates a composite type without attributes in the schema.
func (e *Edit) NewComposite(schema *Schema, name string, owner uint32) *Relation {
	r := e.newRelation(schema, name, owner, KindComposite)
	e.newRowType(r)
	return r
}
