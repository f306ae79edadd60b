package catalog

import (
	"cmp"
	"maps"
	"reflect"
	"slices"
	"sync/atomic"

	"polyreme/pgsql/types"
)

// Local relations
//
// A temporary relation is local unless it is tied to a replicated one (needs.go): only its session knows it, and the log has nothing of it.
// The session sees the replicated catalog with these relations laid over it (With). docs/decisions/0138.

// Local is the set of a session's local relations. It is immutable, but only that session may use it. nil is the empty one.
type Local struct {
	schema    *Schema
	relations map[uint32]*Relation // without indexes
	comments  map[uint32][]comment // on these and their parts
	grants    map[uint32][]grant
	needs     []Need
	followed  *Catalog
	last      *Catalog // that With has made of it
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

// Relation returns one that is no index, or nil.
func (l *Local) Relation(oid uint32) *Relation {
	if l == nil {
		return nil
	}
	return l.relations[oid]
}

// Relations returns those that are no indexes, in the order of their OIDs.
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
		added := changes{relations: l.relations, comments: l.comments, grants: l.grants, authority: base.authority}
		if base.schemas[l.schema.OID] == nil {
			added.schemas = map[uint32]*Schema{l.schema.OID: l.schema}
		}
		l.last = base.with(&added, base.Version, base.NextOID)
		l.last.withAuthority(&added)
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
		gone := changes{relations: emptied(l.relations), comments: emptied(l.comments), grants: emptied(l.grants), authority: next.authority}
		if e.base.HasLocalSchema() {
			gone.schemas = map[uint32]*Schema{l.schema.OID: nil}
		}
		next.replicated, next.local = next.with(&gone, next.Version, next.NextOID), l
		next.replicated.withAuthority(&gone)
	}
	if schema != nil && (e.schemas[schema.OID] != nil || slices.ContainsFunc(e.Changed(), next.IsTemporary)) {
		return NeedsSchema, next
	}
	return InLog, next
}

// emptied returns the changes that take away all that a map has.
func emptied[V any](m map[uint32]V) map[uint32]V {
	gone := make(map[uint32]V, len(m))
	for oid := range m { // in any order: it makes a map
		gone[oid] = *new(V)
	}
	return gone
}

// home returns the relation that an object is, or is a part of; else 0.
func (c *Catalog) home(oid uint32) uint32 {
	if r := cmp.Or(c.relations.get(oid), c.Composite(types.OID(oid))); r != nil && r.Index != nil {
		return r.Index.Table
	} else if r != nil {
		return r.OID
	}
	return c.constraintHome.get(oid)
}

// isLocal tells whether a relation is local, or is made by the Edit.
func (e *Edit) isLocal(oid uint32) bool {
	was := e.base.relations.get(oid)
	return was.IsLocal() || was == nil && e.relations[oid] != nil
}

// staysLocal tells whether the Edit changes nothing but relations that are local before and after it, with their comments and privileges.
func (e *Edit) staysLocal(schema *Schema) bool {
	others := len(e.types) + len(e.functions) + len(e.extensions) + len(e.entities) + len(e.schemas)
	if e.base.schemas[schema.OID] == nil {
		others-- // It makes the schema.
	}
	if len(e.relations)+len(e.comments)+len(e.grants) == 0 || others > 0 || e.shared != nil || !reflect.DeepEqual(e.Defaults, e.base.Defaults) {
		return false
	}
	next := e.Catalog()
	needs := needList{cat: next, isLocal: e.isLocal}
	for oid, r := range e.relations { // in any order: one is enough
		switch {
		case r == nil && e.base.relations.get(oid) == nil, e.onlyUsed[oid]:
		case !e.isLocal(oid), r != nil && r.Schema != schema.OID && !e.isLocal(r.On()):
			return false
		case r != nil:
			needs.relation(r)
		}
	}
	return !needs.tied && !slices.ContainsFunc(slices.Concat(sortedKeys(e.comments), sortedKeys(e.grants)), func(oid uint32) bool {
		return !e.isLocal(cmp.Or(e.base.home(oid), next.home(oid)))
	})
}

// touchesLocal tells whether the Edit changes a local relation or the local schema, or gives a column the row type of such a relation.
func (e *Edit) touchesLocal() bool {
	l := e.base.local
	if l == nil {
		return false
	}
	oids := slices.Concat(e.Changed(), sortedKeys(e.comments), sortedKeys(e.grants))
	for _, r := range e.relations { // in any order: one is enough
		for i := 0; r != nil && i < len(r.Columns); i++ {
			oids = append(oids, uint32(r.Columns[i].Type))
		}
	}
	return slices.ContainsFunc(oids, func(oid uint32) bool { return oid == l.schema.OID || l.relations[e.base.home(oid)] != nil })
}

// nextLocal returns the local relations after an Edit that staysLocal.
func (e *Edit) nextLocal(schema *Schema) *Local {
	was := cmp.Or(e.base.local, &Local{})
	next := &Local{schema: schema, comments: updated(was.comments, e.comments), grants: updated(was.grants, e.grants), followed: e.base.Replicated()}
	next.relations = map[uint32]*Relation{}
	maps.Copy(next.relations, was.relations)
	if e.base.schemas[schema.OID] == nil {
		schema.Version = localVersions // The log may never reach the version that the Edit has given it.
	}
	maps.DeleteFunc(e.relations, func(oid uint32, _ *Relation) bool { return !e.isLocal(oid) })
	if e.authorityVersion != 0 { // Plans learn of other privileges and policies from the versions of their relations.
		for oid := range was.relations { // in any order: each for itself
			e.Relation(oid)
		}
	}
	for oid, r := range e.relations { // in any order: it makes a map
		if delete(next.relations, oid); r != nil {
			next.relations[oid], r.Version = r, localVersions+lastLocalVersion.Add(1)
		}
	}
	needs := needList{cat: e.Catalog(), isLocal: e.isLocal}
	for _, r := range next.relations { // in any order: the list is sorted
		needs.relation(r)
	}
	next.needs = needs.sorted()
	return next
}

// Rebased returns the relations of onto, with the changes that l has made to those of from. It returns nil if both have changed one relation.
func (l *Local) Rebased(from, onto *Local) *Local {
	needs, disjoint := needList{needs: slices.Concat(l.needs, onto.needs)}, true
	next := &Local{
		schema: l.schema, followed: l.followed, needs: needs.sorted(),
		relations: bothChanges(from.relations, l.relations, onto.relations, &disjoint),
		comments:  bothChanges(from.comments, l.comments, onto.comments, &disjoint),
		grants:    bothChanges(from.grants, l.grants, onto.grants, &disjoint),
	}
	if !disjoint {
		return nil
	}
	return next
}

// bothChanges returns a map with the changes that two others have made to a base. It clears disjoint if both have changed one element.
func bothChanges[V any](base, a, b map[uint32]V, disjoint *bool) map[uint32]V {
	merged := maps.Clone(b)
	for _, side := range [...]map[uint32]V{base, a} {
		for oid := range side { // in any order: each for itself
			value, stays := a[oid]
			if reflect.DeepEqual(value, base[oid]) {
				continue
			}
			*disjoint = *disjoint && reflect.DeepEqual(b[oid], base[oid])
			if delete(merged, oid); stays {
				merged[oid] = value
			}
		}
	}
	return merged
}

// updated returns a map of lists with some of them replaced. It has no empty one.
func updated[V any](lists, by map[uint32][]V) map[uint32][]V {
	next := map[uint32][]V{}
	maps.Copy(next, lists)
	maps.Copy(next, by)
	maps.DeleteFunc(next, func(_ uint32, list []V) bool { return len(list) == 0 })
	return next
}

// KeepLocal takes back all that the Edit has done to the replicated catalog.
func (e *Edit) KeepLocal() {
	replicated := func(oid uint32) bool { return !e.isLocal(e.base.home(oid)) }
	maps.DeleteFunc(e.relations, func(oid uint32, _ *Relation) bool { return replicated(oid) })
	maps.DeleteFunc(e.comments, func(oid uint32, _ []comment) bool { return replicated(oid) })
	clear(e.types)
	clear(e.functions)
	clear(e.extensions)
	clear(e.entities)
}

// Restarts returns the states that the Edit gives sequences.
func (e *Edit) Restarts() []SequenceRestart { return e.restarts }

// Replicate adds the schema of some local relations to a replicated catalog, unless it is there. With all it adds the relations too, and
// returns their copies.
func (e *Edit) Replicate(l *Local, all bool) (copies []*Relation) {
	if e.base.schemas[l.schema.OID] == nil {
		e.schemas[l.schema.OID] = new(*l.schema)
	}
	if !all {
		return nil
	}
	for _, r := range l.Relations() {
		e.relations[r.OID] = r.clone()
		copies = append(copies, e.relations[r.OID])
	}
	maps.Copy(e.comments, l.comments)
	maps.Copy(e.grants, l.grants)
	if e.keepsGrants = true; len(l.grants) > 0 {
		e.authorityVersion = e.Version()
	}
	return copies
}

// LocalOperations returns the statements after which system catalogs that show the catalog's local relations show some others.
func (c *Catalog) LocalOperations(to *Local) []Op {
	e, next := c.Edit(), c.With(to)
	for _, l := range [...]*Local{c.local, to} {
		if l == nil {
			continue
		}
		if oid := l.schema.OID; c.schemas[oid] != next.schemas[oid] {
			e.schemas[oid] = next.schemas[oid]
		}
		for oid := range l.comments { // in any order: it makes a map
			e.comments[oid] = next.comments.get(oid)
		}
		for oid := range l.grants { // in any order: it makes a map
			e.grants[oid] = next.grants.get(oid)
		}
		for _, r := range l.Relations() {
			if was, is := c.local.Relation(r.OID), to.Relation(r.OID); was != is {
				e.relations[r.OID] = is
			}
		}
	}
	e.done = next
	w := e.rowOperations()
	e.addGrants(w)
	return w.ops
}
