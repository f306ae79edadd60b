package catalog

import (
	"cmp"
	"reflect"
	"slices"
	"strings"

	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// Rewrite is the row of an object in a system catalog that an Edit changes or deletes. In PostgreSQL the
// transaction holds the lock of that row, so that a second one which grants on the object, or alters it, waits.
type Rewrite struct {
	Class, OID uint32
	Deletes    bool
	InPlace    bool // only relhasindex changes, for which PostgreSQL waits, but keeps no others waiting
	Needed     bool // the row stays as it is, but another object comes to depend on it, so nobody may drop it
}

const pgAuthMembersOID = 1261

// PgEnumOID is the class of a Rewrite of all labels of an enum. Its OID is that of the type.
const PgEnumOID uint32 = 3501

// objectClasses are the OIDs of the catalogs that have one row for each object on which there are privileges, or for default ones.
var objectClasses = map[*table]uint32{pgClass: PgClassOID, pgProc: PgProcOID, pgType: PgTypeOID, pgNamespace: PgNamespaceOID, pgDefaultACL: PgDefaultACLOID}

// appendNeeds appends the objects that a row refers to in the columns at some places, or with nil in all.
func (r *row) appendNeeds(needs []Need, places []int) []Need {
	role := func(oid uint32) { needs = append(needs, Need{Class: PgAuthIDOID, OID: oid}) }
	switch r.table {
	case pgDepend:
		return append(needs, Need{oidOf(r.value("refclassid")), oidOf(r.value("refobjid")), shortOf(r.value("refobjsubid"))})
	case pgDescription:
		return append(needs, Need{Class: oidOf(r.value("classoid")), OID: oidOf(r.value("objoid"))})
	}
	for i, column := range r.table.columns {
		switch v := r.values[i]; {
		case v.IsNull() || places != nil && !slices.Contains(places, i):
		case strings.HasSuffix(column, "owner"), column == "datdba", column == "defaclrole":
			role(oidOf(v))
		case column == "defaclnamespace":
			needs = append(needs, Need{Class: PgNamespaceOID, OID: oidOf(v)})
		case column == "polroles":
			for _, oid := range numbersOf(v) {
				role(uint32(oid))
			}
		case strings.HasSuffix(column, "acl"):
			for _, item := range types.ACLOf(v) {
				role(item.Grantee)
			}
		}
	}
	return needs
}

// noteNeeds takes down what a new or changed row refers to.
func (e *Edit) noteNeeds(r *row, places []int) {
	for _, n := range r.appendNeeds(nil, places) {
		e.need(n)
	}
}

func (e *Edit) need(n Need) {
	if (n.OID >= FirstUserOID || n.Class == PgNamespaceOID) && e.base.exists(n.Class, n.OID) {
		e.rewrites = append(e.rewrites, Rewrite{Class: n.Class, OID: n.OID, Needed: true})
	}
}

// noteUnlisted takes down the new needs of relations that pg_depend lacks, such as a type in a check.
func (e *Edit) noteUnlisted() {
	needsIn := func(c *Catalog, oid uint32) []Need {
		list := needList{cat: c, isLocal: func(uint32) bool { return true }}
		if r := c.RelationByOID(oid); r != nil {
			list.relation(r)
		}
		return list.sorted()
	}
	for _, oid := range sortedKeys(e.relations) {
		before := needsIn(e.base, oid)
		for _, n := range needsIn(e.Catalog(), oid) {
			if !slices.Contains(before, n) {
				e.need(n)
			}
		}
	}
}

func (c *Catalog) exists(class, oid uint32) bool {
	return c.Object(class, oid) != nil || c.Entity(oid) != nil || class == PgAuthIDOID && c.RoleByOID(oid) != nil
}

// Lost returns the error for a Needed object of an earlier catalog that is not in a later one, and else nil.
func (r Rewrite) Lost(earlier, later *Catalog) error {
	if !r.Needed || r.Class == PgClassOID || later.exists(r.Class, r.OID) {
		return nil
	} else if r.Class == PgAuthIDOID {
		return pgerr.New(pgerr.UndefinedObject, "role %d was concurrently dropped", r.OID)
	}
	word := "object"
	if o := earlier.Object(r.Class, r.OID); o != nil {
		word = o.Word
	}
	return pgerr.New(pgerr.UndefinedObject, "referenced %s was concurrently dropped", word)
}

// noteRewrite takes down a row of which the columns at some places change, or without any that it is deleted.
func (e *Edit) noteRewrite(r *row, changed []int) {
	if class := objectClasses[r.table]; class != 0 {
		inPlace := len(changed) == 1 && r.table.columns[changed[0]] == "relhasindex"
		e.rewrites = append(e.rewrites, Rewrite{Class: class, OID: oidOf(r.values[0]), Deletes: changed == nil, InPlace: inPlace})
	}
}

// Rewrites returns those of an Edit, sorted. Operations must have been called.
func (e *Edit) Rewrites() []Rewrite {
	all := slices.Clone(e.rewrites)
	for _, oid := range sortedKeys(e.grants) {
		for _, g := range slices.Concat(e.grants[oid], e.base.grants.get(oid)) {
			if e.base.Object(g.class, oid) != nil {
				all = append(all, Rewrite{Class: g.class, OID: oid})
			}
		}
	}
	for _, oid := range sortedKeys(e.entities) {
		if was := e.base.Entity(oid); was != nil {
			all = append(all, Rewrite{Class: was.Class, OID: oid, Deletes: e.entities[oid] == nil})
		}
	}
	for _, oid := range sortedKeys(e.extensions) {
		if e.base.extensions[oid] != nil {
			all = append(all, Rewrite{Class: PgExtensionOID, OID: oid, Deletes: e.extensions[oid] == nil})
		}
	}
	for _, oid := range sortedKeys(e.types) {
		if was, is := e.base.types.get(oid), e.types[oid]; was != nil && is != nil && was.Enum != is.Enum { // To rename a label is to delete one.
			all = append(all, Rewrite{Class: PgEnumOID, OID: uint32(oid), Deletes: len(is.Enum.Values) <= len(was.Enum.Values)})
		}
	}
	if e.shared != nil {
		stays := make(map[Member]bool, len(e.shared.Members))
		for _, m := range e.shared.Members {
			stays[m] = true
		}
		for _, m := range e.base.Members {
			if !stays[m] { // A grant has no OID, so all that one role has got share a lock.
				all = append(all, Rewrite{Class: pgAuthMembersOID, OID: m.Member})
			}
		}
		all = appendRewrites(all, PgAuthIDOID, e.base.Roles, e.shared.Roles, func(r Role) uint32 { return r.OID })
		all = appendRewrites(all, PgDatabaseOID, e.base.Databases, e.shared.Databases, func(d Database) uint32 { return d.OID })
		all = appendRewrites(all, PgTablespaceOID, e.base.Tablespaces, e.shared.Tablespaces, func(t Tablespace) uint32 { return t.OID })
	}
	slices.SortStableFunc(all, func(a, b Rewrite) int { return cmp.Or(cmp.Compare(a.Class, b.Class), cmp.Compare(a.OID, b.OID)) })
	return slices.Compact(all)
}

// appendRewrites compares two lists of shared objects.
func appendRewrites[T any](all []Rewrite, class uint32, before, after []T, oid func(T) uint32) []Rewrite {
	now := make(map[uint32]T, len(after))
	for _, is := range after {
		now[oid(is)] = is
	}
	for _, was := range before {
		if is, stays := now[oid(was)]; !stays || !reflect.DeepEqual(was, is) {
			all = append(all, Rewrite{Class: class, OID: oid(was), Deletes: !stays})
		}
	}
	return all
}

// HasRewrites tells whether a relation, which may be nil, is a system catalog whose rows DDL locks by their rowids.
func (r *Relation) HasRewrites() bool {
	return r != nil && r.RowID == "oid" && slices.Contains([]uint32{PgClassOID, PgProcOID, PgTypeOID, PgNamespaceOID, PgAuthIDOID, PgDatabaseOID}, r.OID)
}
