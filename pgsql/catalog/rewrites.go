package catalog

import (
	"cmp"
	"reflect"
	"slices"
)

// Rewrite is the row of an object in a system catalog that an Edit changes or deletes. In PostgreSQL the
// transaction holds the lock of that row, so that a second one which grants on the object, or alters it, waits.
type Rewrite struct {
	Class, OID uint32
	Deletes    bool
	InPlace    bool // only relhasindex changes, for which PostgreSQL waits, but keeps no others waiting
}

// objectClasses are the OIDs of the catalogs that have one row for each object on which there are privileges.
var objectClasses = map[*table]uint32{pgClass: PgClassOID, pgProc: PgProcOID, pgType: PgTypeOID, pgNamespace: PgNamespaceOID}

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
	if e.shared != nil {
		all = appendRewrites(all, PgAuthIDOID, e.base.Roles, e.shared.Roles, func(r Role) uint32 { return r.OID })
		all = appendRewrites(all, PgDatabaseOID, e.base.Databases, e.shared.Databases, func(d Database) uint32 { return d.OID })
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
