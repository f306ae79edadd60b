package catalog

import (
	"cmp"
	"errors"
	"maps"
	"slices"
	"strings"

	"polyreme/pgsql/level"
)

// An Edit on a newer catalog
//
// Others change the schema while a transaction with DDL is open. That transaction goes on with their catalog, and has its own edits laid
// over it. Locks keep two edits from contradicting each other (rewrites.go), but both may still change one object, as two
// CREATE INDEX do. So each object is merged. What the locks promise is checked once more, since a fault can take them.

// ErrConflict tells that an Edit contradicts what others have committed since it was made.
var ErrConflict = errors.New("catalog: two changes of the schema contradict each other")

// Rebase returns an open Edit that does to a newer catalog what this one has done to its base. Operations must have been called.
// The texts of views keep the names of schemas that they had, which the caller has to mend.
func (e *Edit) Rebase(newer *Catalog) (*Edit, error) {
	lost := func(r Rewrite) bool {
		return r.Needed && !newer.exists(r.Class, r.OID) && e.base.Replicated().exists(r.Class, r.OID)
	}
	unaware := func(oid uint32) bool { return e.reshapesUnseen(newer, oid) }
	if newer.Level != e.base.Level || slices.ContainsFunc(e.rewrites, lost) || slices.ContainsFunc(sortedKeys(e.relations), unaware) {
		return nil, ErrConflict
	}
	n, m := newer.Edit(), new(merger)
	n.Take(new(OIDs))
	n.restarts, n.onlyUsed, n.keepsGrants = e.restarts, maps.Clone(e.onlyUsed), true

	n.schemas = mergeObjects(m, e.schemas, e.base.Replicated().SchemaByOID, newer.SchemaByOID, mergeSchema)
	n.relations = mergeObjects(m, e.relations, e.base.Replicated().RelationByOID, newer.RelationByOID, mergeRelation)
	n.types = mergeObjects(m, e.types, e.base.types.get, newer.types.get, mergeType)
	n.functions = mergeObjects(m, e.functions, e.base.Function, newer.Function, mergeByRows(newer, (*rowWriter).function))
	n.extensions = mergeObjects(m, e.extensions, e.base.ExtensionByOID, newer.ExtensionByOID, mergeByRows(newer, (*rowWriter).extension))
	n.entities = mergeObjects(m, e.entities, e.base.Entity, newer.Entity, mergeByRows(newer, (*rowWriter).entity))
	n.mergeComments(m, e)
	if n.mergeAuthority(m, e); m.conflict {
		return nil, ErrConflict
	}
	n.nameSchemas()
	return n, nil
}

// reshapesUnseen tells whether one side has given a relation another name or other columns, while the other side has built on the old ones.
func (e *Edit) reshapesUnseen(newer *Catalog, oid uint32) bool {
	old := e.base.Replicated()
	was, theirs := old.RelationByOID(oid), newer.RelationByOID(oid)
	if was == nil || was == theirs {
		return false
	}
	reshaped := func(r *Relation) bool {
		return r == nil || r.Name != was.Name || r.Schema != was.Schema ||
			!slices.EqualFunc(r.Columns, was.Columns, func(a, b *Column) bool { return a.Name == b.Name && a.Type == b.Type && a.Collation == b.Collation })
	}
	known, mine := old.builtOn(was), e.relations[oid]
	builds := func(c *Catalog, r *Relation) bool {
		return reshaped(r) || slices.ContainsFunc(c.builtOn(r), func(part uint32) bool { return !slices.Contains(known, part) })
	}
	// ALTER INDEX builds nothing, and does not lock its table.
	return reshaped(theirs) && builds(e.Catalog().Replicated(), mine) || reshaped(mine) && builds(newer, theirs)
}

// builtOn returns the OIDs of what uses the columns of a relation.
func (c *Catalog) builtOn(r *Relation) []uint32 {
	oids := slices.Concat(c.viewsOver.get(r.OID), c.referencing.get(r.OID), c.children.get(r.OID))
	for _, i := range r.Indexes {
		oids = append(oids, i.OID)
	}
	for _, k := range r.Constraints {
		oids = append(oids, k.OID)
	}
	return oids
}

// mergeObjects returns the changes of one kind of object for a newer catalog. merge has to return a copy.
func mergeObjects[K cmp.Ordered, T any](m *merger, changed map[K]*T, old, newer func(K) *T, merge func(m *merger, was, mine, theirs *T) *T) map[K]*T {
	merged := make(map[K]*T, len(changed))
	for _, oid := range sortedKeys(changed) {
		switch was, mine, theirs := old(oid), changed[oid], newer(oid); {
		case (was == nil) != (theirs == nil):
			m.conflict = true
		case mine == nil:
			merged[oid] = nil
		case was == theirs:
			merged[oid] = merge(m, mine, mine, mine)
		default:
			merged[oid] = merge(m, was, mine, theirs)
		}
	}
	return merged
}

// mergeByRows merges objects that only one transaction at a time may alter. Another may have renamed their schema.
func mergeByRows[T any](c *Catalog, write func(*rowWriter, *T)) func(m *merger, was, mine, theirs *T) *T {
	return func(m *merger, was, mine, theirs *T) *T {
		return new(*mergeBy(m, was, mine, theirs, sameRows(c, write)))
	}
}

func mergeSchema(m *merger, was, mine, theirs *Schema) *Schema {
	rest := *mine
	rest.Version = was.Version
	return mergeFields(m, was, &rest, theirs)
}

func constraintOID(k *Constraint) uint32 { return k.OID }

func mergeType(m *merger, was, mine, theirs *Type) *Type {
	rest := *mine
	rest.Version, rest.Checks = was.Version, was.Checks
	t := mergeFields(m, was, &rest, theirs)
	t.Checks = mergeList(m, was.Checks, mine.Checks, theirs.Checks, constraintOID, mergeFields)
	return t
}

func mergeRelation(m *merger, was, mine, theirs *Relation) *Relation {
	rest := *mine
	rest.Version, rest.SchemaName, rest.Indexes, rest.Constraints, rest.View = was.Version, was.SchemaName, was.Indexes, was.Constraints, was.View
	r := mergeFields(m, was, &rest, theirs)
	r.Indexes = mergeList(m, was.Indexes, mine.Indexes, theirs.Indexes, func(i *Index) uint32 { return i.OID }, mergeFields)
	r.Constraints = mergeList(m, was.Constraints, mine.Constraints, theirs.Constraints, constraintOID, mergeFields)
	r.View = lastWins(m, was.View, mine.View, theirs.View) // Others can only have given its text the new name of a schema.
	return r.clone()
}

// nameSchemas gives relations and functions the names that their schemas have after both sides.
func (e *Edit) nameSchemas() {
	for _, s := range sortedValues(e.schemas) {
		if s != nil && e.base.schemas[s.OID] != nil && e.base.schemas[s.OID].Name != s.Name {
			e.RenameSchema(s.OID, s.Name)
		}
	}
	name := func(oid uint32, was string) string {
		return cmp.Or(e.schemas[oid], e.base.schemas[oid], &Schema{Name: was}).Name
	}
	for _, r := range e.relations { // in any order: each for itself
		if r != nil {
			r.SchemaName = name(r.Schema, r.SchemaName)
		}
	}
	for _, f := range e.functions { // in any order: each for itself
		if f != nil {
			f.Function = new(*f.Function)
			f.Schema = name(f.SchemaOID, f.Schema)
		}
	}
}

func (e *Edit) mergeComments(m *merger, old *Edit) {
	place := func(c comment) comment { return comment{class: c.class, sub: c.sub} }
	for _, oid := range sortedKeys(old.comments) {
		e.comments[oid] = nil
		for _, c := range mergeList(m, old.base.comments.get(oid), old.comments[oid], e.base.comments.get(oid), place, lastWins) {
			e.comments[oid] = setComment(e.comments[oid], c)
		}
	}
}

// mergeAuthority merges privileges, and what databases share.
func (e *Edit) mergeAuthority(m *merger, old *Edit) {
	if old.authorityVersion != 0 {
		e.authorityVersion = e.Version()
	}
	for _, oid := range sortedKeys(old.grants) {
		e.grants[oid] = mergeList(m, old.base.grants.get(oid), old.grants[oid], e.base.grants.get(oid), func(g grant) Need { return Need{Class: g.class, Column: g.sub} }, mergeWhole)
	}
	target := func(d DefaultACL) [3]uint32 { return [3]uint32{d.Role, d.Schema, uint32(d.Kind)} }
	if e.Defaults = mergeList(m, old.base.Defaults, old.Defaults, e.base.Defaults, target, mergeWhole); old.shared != nil {
		e.Shared().merge(m, old.base.Shared, old.shared)
	}
}

// merge changes a copy of theirs.
func (s *Shared) merge(m *merger, was, mine *Shared) {
	s.Roles = mergeList(m, was.Roles, mine.Roles, s.Roles, func(r Role) uint32 { return r.OID }, mergeWhole)
	slices.SortFunc(s.Roles, func(a, b Role) int { return cmp.Compare(a.OID, b.OID) })
	s.Databases = mergeList(m, was.Databases, mine.Databases, s.Databases, func(d Database) uint32 { return d.OID }, mergeWhole)
	s.Tablespaces = mergeList(m, was.Tablespaces, mine.Tablespaces, s.Tablespaces, func(t Tablespace) uint32 { return t.OID }, mergeWhole)
	s.Files = mergeList(m, was.Files, mine.Files, s.Files, func(f File) uint32 { return f.Database }, mergeWhole)
	s.Comments = mergeList(m, was.Comments, mine.Comments, s.Comments, func(c SharedComment) uint32 { return c.OID }, lastWins)
	s.System = mergeConfig(m, was.System, mine.System, s.System)
	s.Settings = mergeList(m, was.Settings, mine.Settings, s.Settings, func(c Settings) [2]uint32 { return [2]uint32{c.Database, c.Role} },
		func(m *merger, was, mine, theirs Settings) Settings {
			mine.Config = mergeConfig(m, was.Config, mine.Config, theirs.Config)
			return mine
		})
	s.Settings = slices.DeleteFunc(s.Settings, func(c Settings) bool {
		return c.Role != 0 && s.RoleByOID(c.Role) == nil || c.Database != 0 && s.DatabaseByOID(c.Database) == nil
	})
	s.mergeMembers(m, was.Members, mine.Members)
	s.nextOID = max(s.nextOID, mine.nextOID)
}

func (s *Shared) mergeMembers(m *merger, was, mine []Member) {
	byGrantor := s.RoleLevel().Has(level.RoleRules)
	s.Members = mergeList(m, was, mine, s.Members, func(g Member) Member {
		if !byGrantor {
			g.Grantor = 0
		}
		return Member{Role: g.Role, Member: g.Member, Grantor: g.Grantor}
	}, lastWins)
	s.Members = slices.DeleteFunc(s.Members, func(g Member) bool { return s.RoleByOID(g.Role) == nil || s.RoleByOID(g.Member) == nil })
	closesCircle := func(g Member) bool {
		return !slices.Contains(was, g) && slices.Contains(s.Memberships(g.Role), g.Member)
	}
	m.conflict = m.conflict || slices.ContainsFunc(mine, closesCircle)
}

// mergeConfig merges lists of name=value.
func mergeConfig(m *merger, was, mine, theirs []string) []string {
	return mergeList(m, was, mine, theirs, func(set string) string { return strings.SplitN(set, "=", 2)[0] }, lastWins)
}

// OnlyUses tells whether a relation counts as changed only because others come to refer to it.
func (e *Edit) OnlyUses(relation uint32) bool { return e.onlyUsed[relation] }
