package catalog

import (
	"slices"
	"strings"

	"polyreme/pgsql/types"
)

// What a change of the schema relies on
//
// Changes of different parts of the schema may be in the making at the same time. Each
// relies on the versions of what it has used: the relations that it changes, and the
// schemas that it puts some into. A relation that others come to refer to, by a foreign
// key, a view or a default, is changed as well: so whoever is about to drop it, because
// nothing depended on it, learns that something does.

// touchUsed marks the relations as changed that changed ones come to refer to.
func (e *Edit) touchUsed() {
	for _, oid := range sortedKeys(e.relations) {
		r := e.relations[oid]
		if r == nil {
			continue
		}
		before := e.base.relations.get(oid).uses(e.base)
		for _, used := range r.uses(e.base) {
			if old := e.base.relations.get(used); old == nil || old.System || slices.Contains(before, used) {
				continue
			}
			if _, changed := e.relations[used]; !changed {
				e.onlyUsed[used] = true
			}
			e.Relation(used)
		}
	}
}

// uses are the relations that r refers to.
func (r *Relation) uses(in *Catalog) []uint32 {
	if r == nil {
		return nil
	}
	var used []uint32
	for _, k := range r.Constraints {
		if k.RefRelation != 0 {
			used = append(used, k.RefRelation)
		}
	}
	for _, c := range r.Columns {
		used = append(used, UsedRelations(c.Default)...)
		used = in.appendComposites(used, c.Type)
	}
	if of := in.Composite(types.OID(r.OfType)); of != nil {
		used = append(used, of.OID)
	}
	if r.View != nil {
		for _, d := range r.View.Depends {
			used = append(used, d.Relation)
		}
		used = append(used, in.CompositesOf(r.View)...)
	}
	if r.Sequence != nil && r.Sequence.OwnedBy != 0 {
		used = append(used, r.Sequence.OwnedBy)
	}
	return used
}

// CompositesOf returns the relations whose row types a view names, or finds in the columns that it reads.
func (c *Catalog) CompositesOf(v *View) (list []uint32) {
	for _, oid := range UsedTypes(v.SQL) {
		list = c.appendComposites(list, oid)
	}
	for _, d := range v.Depends {
		if r := c.RelationByOID(d.Relation); r != nil && r.ColumnByNum(d.Column) != nil {
			list = c.appendComposites(list, r.ColumnByNum(d.Column).Type)
		}
	}
	return list
}

// appendComposites appends the relations whose rows are within the values of a type, at any depth.
func (c *Catalog) appendComposites(list []uint32, of types.OID) []uint32 {
	first := len(list)
	add := func(of types.OID) {
		if r := c.Composite(of); r != nil && !r.System && !slices.Contains(list[first:], r.OID) {
			list = append(list, r.OID)
		}
	}
	add(of)
	for i := first; i < len(list); i++ {
		for _, attribute := range c.RelationByOID(list[i]).LiveColumns() {
			add(attribute.Type)
		}
	}
	return list
}

// Changed returns the relations, schemas, types and functions that are changed, made or dropped, in order.
func (e *Edit) Changed() []uint32 {
	changed := e.objects()
	if e.shared != nil {
		changed = append(changed, SharedRelation)
	}
	if e.authorityVersion != 0 {
		changed = append(changed, AuthorityRelation)
	}
	slices.Sort(changed)
	return changed
}

// ReliesOn calls yield with the relations, schemas, types and functions that have to be at the version
// that the Edit saw when it takes effect; 0 is the whole schema.
func (e *Edit) ReliesOn(yield func(oid uint32, version uint64)) {
	if e.shared != nil {
		yield(SharedRelation, e.base.sharedVersion)
	}
	yield(AuthorityRelation, e.base.authorityVersion)                                                                  // owners and default privileges
	if s := e.shared; s != nil && (len(s.Roles) < len(e.base.Roles) || len(s.Tablespaces) < len(e.base.Tablespaces)) { // they have nothing
		yield(0, e.base.Version)
	}
	if len(e.extensions)+len(e.entities) > 0 { // what uses one, or has the name of a member, may be in the making
		yield(0, e.base.Version)
		return
	}
	for _, oid := range sortedKeys(e.schemas) {
		if e.base.schemas[oid] != nil { // what is in it, and its name in all texts
			yield(0, e.base.Version)
			return
		}
	}
	for _, oid := range sortedKeys(e.types) {
		old, t := e.base.types.get(oid), e.types[oid]
		switch {
		case t == nil, old != nil && (t.Kind == 'd' || t.Enum != nil && old.Enum != nil && len(t.Enum.Values) < len(old.Enum.Values)): // a table that uses it may be in the making
			yield(0, e.base.Version)
			return
		case old != nil:
			yield(uint32(oid), old.Version)
		}
		if s := e.base.schemas[t.Schema]; s != nil && (old == nil || old.Schema != t.Schema) {
			yield(s.OID, s.Version)
		}
	}
	for _, oid := range sortedKeys(e.functions) {
		if old := e.base.Function(oid); old != nil && strings.HasPrefix(old.Schema, TemporaryAlias) { // one session has it
			yield(oid, old.Version)
			continue
		} else if old != nil { // what calls it may be in the making
			yield(0, e.base.Version)
			return
		}
		if s := e.base.schemas[e.functions[oid].SchemaOID]; s != nil {
			yield(s.OID, s.Version)
		}
	}
	for _, oid := range sortedKeys(e.relations) {
		old, r := e.base.relations.get(oid), e.relations[oid]
		if old != nil {
			yield(oid, old.Version)
		}
		if r != nil && (old == nil || old.Schema != r.Schema) {
			if s := e.base.schemas[r.Schema]; s != nil {
				yield(s.OID, s.Version)
			}
		}
	}
}
