package catalog

import (
	"cmp"
	"strings"

	"polyreme/pgsql/types"
)

// The types of a schema share their names with the arrays over them. An array is called as its element with an
// underscore in front, or with more where that is taken, and it makes way for a type that wants its name.

// nameMax is the length of the longest name in bytes.
const nameMax = 63

// nameHolder is what has the name of a type: a relation or a declared type, or else the array over it.
type nameHolder struct {
	relation uint32
	declared types.OID
	array    bool
}

// holderOf finds what has a name among the types of a schema now.
func (e *Edit) holderOf(schema uint32, name string) (h nameHolder, taken bool) {
	for _, r := range e.relations { // in any order: one has it
		if r != nil && r.RowType != 0 && r.Schema == schema && (r.Name == name || r.arrayName() == name) {
			return nameHolder{relation: r.OID, array: r.Name != name}, true
		}
	}
	for _, t := range e.types { // in any order: one has it
		if t != nil && t.Schema == schema && (t.Name == name || t.ArrayName == name) {
			return nameHolder{declared: t.OID, array: t.Name != name}, true
		}
	}
	t := e.base.Type(schema, name)
	if t == nil {
		return h, false
	}
	if types.IsDeclared(t.OID) && e.base.Composite(t.OID) == nil {
		h = nameHolder{declared: cmp.Or(t.Elem, t.OID), array: t.Elem != 0}
		_, changed := e.types[h.declared]
		return h, !changed
	}
	h.relation = t.Relation
	if row := e.base.TypeByOID(t.Elem); h.relation == 0 && row != nil && row.Relation != 0 {
		h = nameHolder{relation: row.Relation, array: !e.base.relations.get(row.Relation).System}
	}
	_, changed := e.relations[h.relation]
	return h, !changed
}

// TypeNameTaken tells whether the schema has a user-defined type of that name.
func (e *Edit) TypeNameTaken(schema uint32, name string) bool {
	_, taken := e.holderOf(schema, name)
	return taken
}

// FreeTypeName tells whether a new type can have a name. An array that has it gets another.
func (e *Edit) FreeTypeName(schema uint32, name string) bool {
	switch h, taken := e.holderOf(schema, name); {
	case !taken:
	case !h.array:
		return false
	case h.relation != 0:
		e.Relation(h.relation).setArrayName(e.ArrayName(schema, name))
	default:
		e.Type(h.declared).ArrayName = e.ArrayName(schema, name)
	}
	return true
}

// ArrayName chooses a name for the array over a type, as makeArrayTypeName does.
func (e *Edit) ArrayName(schema uint32, element string) string {
	name := element
	for range nameMax { // after so many the name has only underscores
		name = strings.ToValidUTF8(("_" + name)[:min(len(name)+1, nameMax)], "")
		if name != element && !e.TypeNameTaken(schema, name) {
			break
		}
	}
	return name
}

// MoveRelation gives a relation of the base another schema or name, which must be free, and the array over its rows a name that fits.
func (e *Edit) MoveRelation(oid uint32, schema *Schema, name string) {
	r := e.Relation(oid)
	array := r.arrayName()
	if e.base.relations.get(oid).arrayName() != name { // else the array has just made way
		array = e.ArrayName(schema.OID, name)
	}
	if r.Schema, r.SchemaName, r.Name = schema.OID, schema.Name, name; r.RowType != 0 {
		r.setArrayName(array)
	}
}

func (r *Relation) arrayName() string { return cmp.Or(r.ArrayName, "_"+r.Name) }

func (r *Relation) setArrayName(name string) {
	if r.ArrayName = name; name == "_"+r.Name {
		r.ArrayName = ""
	}
}

// takesName tells whether a row gives a type the name that another one has had before the Edit.
func (e *Edit) takesName(r *row) bool {
	if r.table != pgType {
		return false
	}
	t := e.base.Type(oidOf(r.values[2]), stringOf(r.values[1]))
	return t != nil && uint32(t.OID) != oidOf(r.values[0])
}

// readArrayNames reads the names of the arrays over the rows of the relations that have changed.
func (l *loader) readArrayNames() error {
	return l.changed("c.oid, a.typname", "pg_class AS c ON c.oid = relation CROSS JOIN pg_type AS t ON t.oid = c.reltype"+
		" CROSS JOIN pg_type AS a ON a.oid = t.typarray", func(v []types.Value) error {
		if r := l.relations[oidOf(v[0])]; r != nil {
			r.setArrayName(stringOf(v[1]))
		}
		return nil
	})
}
