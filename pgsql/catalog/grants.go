package catalog

import (
	"cmp"
	"slices"
	"strings"

	"polyreme/pgsql/auth/acl"
	"polyreme/pgsql/types"
)

// Privileges are kept beside the objects, as comments are, for those of the system and of extensions
// can be granted too: in polyreme_acl, of which relacl and its kin are copies.

// grant is the privileges on an object or a column, where they are not the default.
type grant struct {
	class uint32
	sub   int16
	list  acl.List
}

func (o *Object) has(g *grant) bool { return g.class == o.Class && g.sub == o.Sub }

func (g *grant) object(c *Catalog, oid uint32) *Object {
	o := c.Object(g.class, oid)
	if o == nil || g.sub == 0 {
		return o
	}
	if c.RelationByOID(oid).ColumnName(g.sub) == "" {
		return nil
	}
	return o.Column(g.sub)
}

// PgDefaultACLOID is the class of default privileges.
const PgDefaultACLOID uint32 = 826

// DefaultACL is a row of pg_default_acl. One for a schema adds to that for all.
type DefaultACL struct {
	OID, Role, Schema uint32
	Kind              acl.Kind
	List              acl.List
}

// authority is what a version of the schema says about who may do what, beside the objects.
type authority struct {
	Defaults                        []DefaultACL
	sharedVersion, authorityVersion uint64
}

var (
	ownACL       = newTable("polyreme_acl", `object* class* sub* acl`)
	pgDefaultACL = newTable("pg_default_acl", `oid* defaclrole defaclnamespace defaclobjtype defaclacl`)
	aclColumns   = map[uint32]struct{ table, column string }{
		PgClassOID: {"pg_class", "relacl"}, PgNamespaceOID: {"pg_namespace", "nspacl"}, PgProcOID: {"pg_proc", "proacl"},
		PgTypeOID: {"pg_type", "typacl"}, PgLanguageOID: {"pg_language", "lanacl"},
		PgForeignDataWrapperOID: {"pg_foreign_data_wrapper", "fdwacl"}, PgForeignServerOID: {"pg_foreign_server", "srvacl"},
	}
)

func (e *Edit) grantsOn(oid uint32) []grant {
	if grants, changed := e.grants[oid]; changed {
		return grants
	}
	return e.base.grants.get(oid)
}

// ACL returns the privileges on an object as they now are.
func (e *Edit) ACL(o *Object) acl.List {
	if g := first(e.grantsOn(o.OID), o.has); g != nil {
		return g.list
	}
	if own := cmp.Or(e.shared, e.base.Shared).ownACL(o); own != nil && *own != nil {
		return *own
	}
	if o.Kind == acl.Column {
		return nil
	}
	return e.base.ACL(o)
}

// SetACL replaces them.
func (e *Edit) SetACL(o *Object, list acl.List) {
	if e.base.ownACL(o) != nil {
		*e.Shared().ownACL(o) = list
		return
	}
	e.authorityVersion = e.Version()
	e.grants[o.OID] = slices.DeleteFunc(slices.Clone(e.grantsOn(o.OID)), func(g grant) bool { return o.has(&g) })
	if len(list) > 0 || o.Sub == 0 {
		e.grants[o.OID] = append(e.grants[o.OID], grant{o.Class, o.Sub, list})
	}
}

// SetDefaults replaces all default privileges.
func (e *Edit) SetDefaults(all []DefaultACL) { e.Defaults, e.authorityVersion = all, e.Version() }

// settleGrants has privileges follow the objects that are made, dropped and given away. next has these changes.
func (e *Edit) settleGrants(next *Catalog) {
	if e.shared != nil {
		if e.sharedVersion = e.Version(); e.shared.changesAuthority(e.base.Shared) {
			e.shared.authority, e.authorityVersion = e.shared.generation, e.Version()
		}
	}
	orphan := func(d DefaultACL) bool { return d.Schema != 0 && next.schemas[d.Schema] == nil }
	if slices.ContainsFunc(e.Defaults, orphan) {
		e.SetDefaults(slices.DeleteFunc(slices.Clone(e.Defaults), orphan))
	}
	for _, oid := range e.Changed() {
		was, is := e.base.Owned(oid), next.Owned(oid)
		switch r := cmp.Or(e.relations[oid], e.base.relations.get(oid)); {
		case r != nil && r.Policy != nil:
			e.authorityVersion = e.Version()
		case r != nil && r.Rule != nil, cmp.Or(e.base.Entity(oid), next.Entity(oid)) != nil && cmp.Or(was, is, &Object{}).Kind == 0: // nothing can be granted on them
		case was == nil && is != nil && !e.keepsGrants:
			e.grantDefaults(is)
		case was != nil:
			if e.follow(next, was); r != nil && r.RowType != 0 && e.base.Object(PgTypeOID, r.RowType) != nil { // an upgrade gives new ones
				e.follow(next, e.base.Object(PgTypeOID, r.RowType))
			}
			if is != nil && is.Owner != was.Owner {
				e.authorityVersion = e.Version()
			}
		}
	}
	if len(e.extensions) > 0 { // its members will have the same OIDs when it comes again
		for oid, grants := range e.base.grants.all() {
			if next.Object(grants[0].class, oid) == nil {
				e.grants[oid] = nil
			}
		}
	}
}

func (e *Edit) follow(next *Catalog, was *Object) {
	grants := e.grantsOn(was.OID)
	if is := next.Object(was.Class, was.OID); len(grants) == 0 && was.OID == PublicOID && is != nil && is.Owner != was.Owner {
		grants = []grant{{class: was.Class, list: e.base.ACL(was)}}
	}
	var kept []grant
	changed := false
	for _, g := range grants {
		is := g.object(next, was.OID)
		if changed = changed || is == nil || is.Owner != was.Owner; is != nil {
			kept = append(kept, grant{g.class, g.sub, g.list.Handed(was.Owner, is.Owner)})
		}
	}
	if changed {
		e.grants[was.OID] = kept
	}
}

func (e *Edit) grantDefaults(o *Object) {
	if r := e.relations[o.OID]; r != nil && r.Kind == KindComposite {
		o = &Object{Class: PgTypeOID, OID: r.RowType, Kind: acl.Type, Owner: o.Owner, Schema: o.Schema}
	}
	list, more := o.Kind.Default(e.base.Level, o.Owner), acl.List{}
	for _, d := range e.base.Defaults {
		if own := d.Role == o.Owner && d.Kind == o.Kind; own && d.Schema == 0 {
			list = d.List
		} else if own && d.Schema == o.Schema {
			more = d.List
		}
	}
	if list = list.With(more...).Sorted(); !slices.Equal(list, o.Kind.Default(e.base.Level, o.Owner)) {
		e.grants[o.OID] = []grant{{class: o.Class, list: list}}
	}
}

// withAuthority is the part of with that is about privileges.
func (c *Catalog) withAuthority(by *changes) {
	c.Shared, c.Defaults = cmp.Or(by.shared, c.Shared), by.Defaults
	c.sharedVersion, c.authorityVersion = max(c.sharedVersion, by.sharedVersion), max(c.authorityVersion, by.authorityVersion)
	for oid, grants := range by.grants { // in any order: it makes a map
		if len(grants) == 0 {
			c.grants.drop(oid)
		} else {
			c.grants.set(oid, grants)
		}
	}
}

// authority writes the rows of what an Edit changes of that, as a catalog has them.
func (w *rowWriter) authority(e *Edit, c *Catalog) {
	if e.shared != nil {
		w.shared(c.Shared)
	}
	for _, d := range c.Defaults {
		w.add(pgDefaultACL, cells{
			"oid": number(d.OID), "defaclrole": number(d.Role), "defaclnamespace": number(d.Schema), "defaclobjtype": text(d.letter()),
			"defaclacl": types.ACLValue(d.List),
		})
	}
	for _, oid := range sortedKeys(e.grants) {
		for _, g := range c.grants.get(oid) {
			w.add(ownACL, cells{"object": number(oid), "class": number(g.class), "sub": number(g.sub), "acl": types.ACLValue(g.list)})
		}
	}
}

// addGrants shows the changed privileges in PostgreSQL's columns.
func (e *Edit) addGrants(w *opWriter) {
	for _, oid := range sortedKeys(e.grants) {
		w.change(UpdateRows("pg_attribute", []string{"attacl"}, []string{"attrelid"}, null, number(oid)))
		for _, g := range e.grants[oid] {
			if in, list := aclColumns[g.class], types.ACLValue(g.list); g.sub == 0 {
				w.change(setByOID(in.table, oid, in.column, list))
			} else {
				w.change(UpdateRows("pg_attribute", []string{"attacl"}, []string{"attrelid", "attnum"}, list, number(oid), number(g.sub)))
			}
		}
	}
}

func (l *loader) readGrants() (err error) {
	if l.Defaults, l.authorityVersion = l.base.Defaults, l.versions[AuthorityRelation]; l.authorityVersion != 0 {
		l.Defaults = nil
		err = l.all(pgDefaultACL, func(v []types.Value) {
			l.Defaults = append(l.Defaults, DefaultACL{oidOf(v[0]), oidOf(v[1]), oidOf(v[2]), acl.Kind(strings.Replace(stringOf(v[3]), "S", "s", 1)[0]), types.ACLOf(v[4])})
		})
	} else if l.base.authorityVersion == 0 { // an older release has made no table
		return nil
	}
	return cmp.Or(err, l.changed("object, class, sub, acl", "polyreme_acl ON object = -relation", func(v []types.Value) error {
		l.grants[oidOf(v[0])] = append(l.grants[oidOf(v[0])], grant{oidOf(v[1]), shortOf(v[2]), types.ACLOf(v[3])})
		return nil
	}))
}
