package catalog

import (
	"maps"
	"slices"
	"strings"
	"sync/atomic"

	"polyreme/pgsql/types"
)

// Local relations
//
// A temporary table or sequence that needs no object of the database is local: only its session knows it, and the log has nothing of it.
// The session sees the replicated catalog with these relations laid over it (With). All other temporary objects are replicated, so that
// other sessions meet their dependencies. docs/decisions/0138.

// Local is the set of a session's local relations. It is immutable, but only that session may use it. nil is the empty one.
type Local struct {
	schema    *Schema
	relations map[uint32]*Relation // without indexes
	last      *Catalog             // that With has made of it
}

// localVersions is added to the versions of local relations. No two definitions have the same, also after a rollback.
const localVersions = 1 << 62

var lastLocalVersion atomic.Uint64

// IsLocalVersion tells whether a version is that of a local relation, of its row type, or of a schema that only its session knows.
func IsLocalVersion(version uint64) bool { return version >= localVersions }

// IsLocal tells whether the relation, which may be nil, is a local one.
func (r *Relation) IsLocal() bool { return r != nil && IsLocalVersion(r.Version) }

// HasRelations tells whether there are any. The schema stays when the last one is dropped.
func (l *Local) HasRelations() bool { return l != nil && len(l.relations) > 0 }

// Relation returns a table or a sequence, or nil.
func (l *Local) Relation(oid uint32) *Relation {
	if l == nil {
		return nil
	}
	return l.relations[oid]
}

// Relations returns the tables and sequences in the order of their OIDs.
func (l *Local) Relations() []*Relation {
	if l == nil {
		return nil
	}
	return sortedValues(l.relations)
}

// Schema returns the session's schema of temporary relations.
func (l *Local) Schema() *Schema { return l.schema }

// Local returns the local relations that the catalog has.
func (c *Catalog) Local() *Local { return c.local }

// Replicated returns the catalog without them. It may be nil.
func (c *Catalog) Replicated() *Catalog {
	if c != nil && c.replicated != nil {
		return c.replicated
	}
	return c
}

// With returns the catalog with some local relations in the place of its own. The version stays the same.
func (c *Catalog) With(l *Local) *Catalog {
	switch base := c.Replicated(); {
	case c.local == l:
		return c
	case l == nil:
		return base
	case l.last == nil || l.last.replicated != base:
		added := changes{relations: l.relations}
		if base.schemas[l.schema.OID] == nil {
			added.schemas = map[uint32]*Schema{l.schema.OID: l.schema}
		}
		l.last = base.with(&added, base.Version, base.NextOID)
		l.last.replicated, l.last.local = base, l
	}
	return l.last
}

// HasLocalSchema tells whether the session's schema of temporary relations is not in the replicated catalog.
func (c *Catalog) HasLocalSchema() bool {
	return c.local != nil && c.replicated.schemas[c.local.schema.OID] == nil
}

// Placement says where a change of the schema is kept, and what has to be replicated before it.
type Placement uint8

// The placements.
const (
	InLog       Placement = iota
	InSession             // it changes local relations only, and these stay local
	NeedsSchema           // it is in the log, and makes or changes temporary objects
	NeedsLocal            // it ties a local relation to the replicated catalog, so its plan cannot run as it is
)

// Place ends the Edit for the session whose schema of temporary relations has a name. It returns the catalog that the session has
// afterwards. namesLocal tells that the statement may make something depend on a local relation without changing that.
func (e *Edit) Place(own string, namesLocal bool) (Placement, *Catalog) {
	next := e.Catalog()
	schema := next.Schema(own)
	switch {
	case schema == nil && e.base.local == nil:
		return InLog, next
	case schema != nil && e.staysLocal(schema):
		return InSession, e.base.With(e.nextLocal(schema))
	case namesLocal || e.touchesLocal():
		return NeedsLocal, next
	}
	if l := e.base.local; l != nil {
		gone := changes{relations: make(map[uint32]*Relation, len(l.relations))}
		for oid := range l.relations { // in any order: it makes a map
			gone.relations[oid] = nil
		}
		if e.base.HasLocalSchema() {
			gone.schemas = map[uint32]*Schema{l.schema.OID: nil}
		}
		next.replicated, next.local = next.with(&gone, next.Version, next.NextOID), l
	}
	if schema != nil && (e.schemas[schema.OID] != nil || slices.ContainsFunc(e.Changed(), next.IsTemporary)) {
		return NeedsSchema, next
	}
	return InLog, next
}

// staysLocal tells whether the Edit changes nothing but relations that are local before and after it.
func (e *Edit) staysLocal(schema *Schema) bool {
	others := len(e.types) + len(e.functions) + len(e.extensions) + len(e.entities) + len(e.comments) + len(e.grants) + len(e.schemas)
	if e.base.schemas[schema.OID] == nil {
		others-- // It makes the schema.
	}
	if len(e.relations) == 0 || others > 0 || e.shared != nil || e.authorityVersion != 0 {
		return false
	}
	isLocal := func(oid uint32) bool {
		was := e.base.relations.get(oid)
		return was.IsLocal() || was == nil && e.relations[oid] != nil
	}
	for oid, r := range e.relations { // in any order: one is enough
		if r == nil && e.base.relations.get(oid) == nil {
			continue
		} else if !isLocal(oid) || r != nil && (r.Schema != schema.OID || !r.standsAlone(isLocal)) {
			return false
		}
	}
	return true
}

// standsAlone tells whether a relation is a plain table or a sequence that refers only to what is built in, and to local relations.
func (r *Relation) standsAlone(isLocal func(oid uint32) bool) bool {
	if r.Sequence != nil {
		return r.Sequence.OwnedBy == 0 || isLocal(r.Sequence.OwnedBy)
	}
	if r.Kind != KindTable || r.Foreign != nil || r.Key != nil || r.Parents != nil || r.HasSubclass || r.HasTriggers || r.HasRules ||
		r.RowSecurity != (RowSecurity{}) || r.OfType+r.Tablespace+r.Method != 0 {
		return false
	}
	var oids []uint32
	var texts []string
	for _, c := range r.LiveColumns() {
		oids, texts = append(oids, uint32(c.Type), uint32(c.Domain), c.Collation), append(texts, c.Default)
	}
	for k := range r.AllConstraints {
		if texts = append(texts, k.Expr); k.Kind == ForeignKey || k.Kind == Exclusion || k.Kind != PrimaryKey && k.Kind != Unique && !k.Validated {
			return false
		}
	}
	for _, i := range r.Indexes {
		if oids, texts = append(oids, i.Tablespace), append(texts, i.Where); i.Invalid || i.Excludes != nil {
			return false
		}
		for _, key := range i.Columns {
			oids, texts = append(oids, uint32(key.Type), key.OpClass, key.Collation), append(texts, key.Expr)
		}
	}
	return !slices.ContainsFunc(oids, func(oid uint32) bool { return oid >= FirstUserOID }) &&
		!slices.ContainsFunc(texts, func(text string) bool { return text != "" && namesObjects(text, isLocal) })
}

// namesObjects tells whether an expression may need an object of the database other than a local relation.
func namesObjects(text string, isLocal func(oid uint32) bool) bool {
	relations := UsedRelations(text)
	return UsedFunctions(text) != nil || UsedOperators(text) != nil || UsedTypes(text) != nil || UsedCollations(text) != nil ||
		strings.Count(text, "::reg") > len(relations) || slices.ContainsFunc(relations, func(oid uint32) bool { return !isLocal(oid) })
}

// touchesLocal tells whether the Edit changes a local relation or the local schema, or gives a column the row type of such a relation.
func (e *Edit) touchesLocal() bool {
	l := e.base.local
	if l == nil {
		return false
	}
	isLocal := func(oid uint32) bool {
		t := e.base.types.get(types.OID(oid))
		return e.base.relations.get(oid).IsLocal() || t != nil && IsLocalVersion(t.Version) || oid == l.schema.OID
	}
	oids := slices.Concat(e.Changed(), sortedKeys(e.comments), sortedKeys(e.grants))
	for _, r := range e.relations { // in any order: one is enough
		for i := 0; r != nil && i < len(r.Columns); i++ {
			oids = append(oids, uint32(r.Columns[i].Type))
		}
	}
	return slices.ContainsFunc(oids, isLocal)
}

// nextLocal returns the local relations after an Edit that staysLocal.
func (e *Edit) nextLocal(schema *Schema) *Local {
	next := &Local{schema: schema, relations: map[uint32]*Relation{}}
	if l := e.base.local; l != nil {
		maps.Copy(next.relations, l.relations)
	}
	if e.base.schemas[schema.OID] == nil {
		schema.Version = localVersions // The log may never reach the version that the Edit has given it.
	}
	for oid, r := range e.relations { // in any order: it makes a map
		if delete(next.relations, oid); r != nil {
			next.relations[oid], r.Version = r, localVersions+lastLocalVersion.Add(1)
		}
	}
	return next
}

// Restarts returns the states that the Edit gives sequences.
func (e *Edit) Restarts() []SequenceRestart { return e.restarts }

// Replicate adds local relations to a replicated catalog, and their schema unless that is there. It returns the copies that it has added.
func (e *Edit) Replicate(schema *Schema, relations []*Relation) (copies []*Relation) {
	if e.base.schemas[schema.OID] == nil {
		e.schemas[schema.OID] = new(*schema)
	}
	for _, r := range relations {
		e.relations[r.OID] = r.clone()
		copies = append(copies, e.relations[r.OID])
	}
	return copies
}

// LocalOperations returns the statements after which system catalogs that show the catalog's local relations show some others.
// The states of new sequences are left at their start.
func (c *Catalog) LocalOperations(to *Local) []Op {
	e, next := c.Edit(), c.With(to)
	for _, l := range [...]*Local{c.local, to} {
		if l == nil {
			continue
		}
		if oid := l.schema.OID; c.schemas[oid] != next.schemas[oid] {
			e.schemas[oid] = next.schemas[oid]
		}
		for _, r := range l.Relations() {
			if was, is := c.local.Relation(r.OID), to.Relation(r.OID); was != is {
				if e.relations[r.OID] = is; was == nil && is.Sequence != nil {
					e.RestartSequence(r.OID, is.Sequence.Start, false)
				}
			}
		}
	}
	e.done = next
	return e.rowOperations().ops
}
