package catalog

import (
	"cmp"
	"slices"

	"polyreme/pgsql/types"
)

// ConfigTable is a table or a sequence of an extension whose contents pg_dump dumps.
type ConfigTable struct {
	Relation  uint32
	Condition string // is a WHERE clause, or empty
}

// Named is the relation as an extension has it. The type of a composite type stands for its relation.
func (r *Relation) Named() Named {
	if r.Kind == KindComposite {
		return Named{PgTypeOID, r.RowType}
	}
	return Named{PgClassOID, r.OID}
}

func byOID(a, b Named) int { return cmp.Compare(a.OID, b.OID) }

// ExtensionOf returns the extension that has an object among its Members, or nil.
func (c *Catalog) ExtensionOf(object Named) *Extension {
	for _, x := range c.extensions { // in any order: one has it
		if _, found := slices.BinarySearchFunc(x.Members, object, byOID); found {
			return x
		}
	}
	return nil
}

// Add makes an object a member.
func (x *Extension) Add(object Named) {
	at, _ := slices.BinarySearchFunc(x.Members, object, byOID)
	x.Members = slices.Insert(slices.Clone(x.Members), at, object)
}

// Remove ends the membership of some objects.
func (x *Extension) Remove(goes func(Named) bool) {
	x.Members = nilIfEmpty(slices.DeleteFunc(slices.Clone(x.Members), goes))
	x.Config = nilIfEmpty(slices.DeleteFunc(slices.Clone(x.Config), func(c ConfigTable) bool { return goes(Named{PgClassOID, c.Relation}) }))
}

// nilIfEmpty returns a list as it is after loading.
func nilIfEmpty[T any](list []T) []T {
	if len(list) == 0 {
		return nil
	}
	return list
}

// Configure has pg_dump dump the contents of a member.
func (x *Extension) Configure(table ConfigTable) {
	x.Config = slices.Clone(x.Config)
	if old := first(x.Config, func(c *ConfigTable) bool { return c.Relation == table.Relation }); old != nil {
		*old = table
	} else {
		x.Config = append(x.Config, table)
	}
}

// neverMembers are the classes of the entities that belong to another object, or that PostgreSQL gives to no extension.
var neverMembers = []uint32{
	PgAmopOID, PgAmprocOID, PgPublicationOID, PgPublicationNamespaceOID, PgPublicationRelOID, PgStatisticExtOID, PgUserMappingOID,
}

// MayBeMember tells whether an extension can own the entity.
func (x *Entity) MayBeMember() bool { return !slices.Contains(neverMembers, x.Class) }

// AdoptNew gives an extension the objects that the Edit has made, apart from temporary ones and the parts of others.
func (e *Edit) AdoptNew(extension uint32) {
	adopt := func(object Named, schema uint32) {
		if _, temporary := TemporaryNumber(cmp.Or(e.schemas[schema], e.base.schemas[schema], &Schema{}).Name); !temporary {
			e.Extension(extension).Add(object)
		}
	}
	for _, oid := range sortedKeys(e.schemas) {
		if e.schemas[oid] != nil && e.base.schemas[oid] == nil {
			adopt(Named{PgNamespaceOID, oid}, oid)
		}
	}
	for _, oid := range sortedKeys(e.relations) {
		if r := e.relations[oid]; r != nil && r.On() == 0 && e.base.relations.get(oid) == nil {
			adopt(r.Named(), r.Schema)
		}
	}
	for _, oid := range sortedKeys(e.types) {
		if t := e.types[oid]; t != nil && t.Kind != 'm' && e.base.types.get(oid) == nil {
			adopt(Named{PgTypeOID, uint32(oid)}, t.Schema)
		}
	}
	for _, oid := range sortedKeys(e.functions) {
		if f := e.functions[oid]; f != nil && !f.Constructs() && e.base.Function(oid) == nil {
			adopt(Named{PgProcOID, oid}, f.SchemaOID)
		}
	}
	for _, oid := range sortedKeys(e.entities) {
		if x := e.entities[oid]; x != nil && x.MayBeMember() && e.base.Entity(oid) == nil {
			adopt(Named{x.Class, oid}, x.Schema)
		}
	}
}

// forgetDroppedMembers takes what the Edit drops out of the extensions that stay.
func (e *Edit) forgetDroppedMembers() {
	for _, x := range e.base.Extensions() {
		if !isDropped(e.extensions, x.OID) && slices.ContainsFunc(x.Members, e.drops) {
			e.Extension(x.OID).Remove(e.drops)
		}
	}
}

func (e *Edit) drops(object Named) bool {
	if object.Class != PgTypeOID {
		return isDropped(e.relations, object.OID) || isDropped(e.functions, object.OID) || isDropped(e.schemas, object.OID) || isDropped(e.entities, object.OID)
	}
	t := e.base.TypeByOID(types.OID(object.OID))
	return t != nil && (isDropped(e.types, t.OID) || isDropped(e.relations, t.Relation))
}

func isDropped[K comparable, V any](changed map[K]*V, key K) bool {
	now, ok := changed[key]
	return ok && now == nil
}

// readMembers completes the extensions that have changed. What an extension has in the program has the OIDs of declared types.
func (l *loader) readMembers() error {
	if len(l.extensions) == 0 {
		return nil
	}
	return l.changed("refobjid, classid, objid", "pg_depend ON refclassid = 3079 AND refobjid = relation AND deptype = 'e'", func(v []types.Value) error {
		x, member := l.extensions[oidOf(v[0])], Named{oidOf(v[1]), oidOf(v[2])}
		if oid := types.OID(member.OID); !types.IsDeclared(oid) || member.Class == PgTypeOID && l.brought[oid] == nil {
			x.Add(member)
		}
		return nil
	})
}
