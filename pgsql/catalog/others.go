package catalog

import (
	"slices"

	"polyreme/pgsql/types"
)

// Others are the objects that other transactions have made or changed. Each edit of a transaction is checked against them, so they are
// indexed by their names and their needs.
type Others struct {
	OIDs []uint32

	named   map[UniqueName]uint32
	needing map[Need][]uint32
}

// ChangedAfter returns the objects that were made or changed after a version.
func (c *Catalog) ChangedAfter(version uint64) Others { return c.others(c.changedAfter(version)) }

// others indexes some objects of the catalog.
func (c *Catalog) others(oids []uint32) Others {
	others := Others{oids, map[UniqueName]uint32{}, map[Need][]uint32{}}
	for _, oid := range others.OIDs {
		w := rowWriter{level: c.Level}
		w.object(c, oid)
		names, needs := c.namesAndNeeds(c, []uint32{oid}, w.rows)
		for _, name := range names {
			others.named[name] = oid
		}
		for _, n := range needs {
			others.needing[n] = append(others.needing[n], oid)
		}
	}
	return others
}

// namesAndNeeds returns the names that some objects have by their rows, and what they need of the catalog base.
func (c *Catalog) namesAndNeeds(base *Catalog, oids []uint32, rows []row) (names []UniqueName, _ []Need) {
	list := needList{cat: base, isLocal: func(uint32) bool { return false }}
	for _, oid := range oids {
		if r := c.RelationByOID(oid); r != nil {
			list.relation(r)
		}
	}
	for i := range rows {
		if name, named := c.uniqueName(&rows[i]); named {
			names = append(names, name)
		}
		list.needs = rows[i].appendNeeds(list.needs, nil)
	}
	return names, list.sorted()
}

// suspects returns those that have one of some names, or need something that is dropped. It returns nil for none.
func (o Others) suspects(names []UniqueName, dropped func(Need) bool) (oids []uint32) {
	for _, name := range names {
		if oid, taken := o.named[name]; taken {
			oids = append(oids, oid)
		}
	}
	for need, by := range o.needing { // in any order: the result is sorted
		if dropped(need) {
			oids = append(oids, by...)
		}
	}
	slices.Sort(oids)
	return slices.Compact(oids)
}

// changedAfter returns Others.OIDs. Indexes, row types and what extensions bring are parts of other objects.
func (c *Catalog) changedAfter(version uint64) (oids []uint32) {
	note := func(oid uint32, changed uint64, whole bool) {
		if whole && changed > version {
			oids = append(oids, oid)
		}
	}
	for _, s := range c.Schemas() {
		note(s.OID, s.Version, true)
	}
	for oid, r := range c.relations.all() {
		note(oid, r.Version, r.Index == nil && !r.System)
	}
	for _, t := range c.Types() {
		note(uint32(t.OID), t.Version, t.Extension == 0)
	}
	for oid, f := range c.functions.all() {
		note(oid, f.Version, f.Extension == 0)
	}
	for _, x := range c.Extensions() {
		note(x.OID, x.Version, true)
	}
	for oid, x := range c.entityByOID.all() {
		note(oid, x.Version, true)
	}
	return oids
}

// CheckBeside fails if the Edit gives a name that one of some other objects has, or drops something that these need. Operations must have been called.
func (e *Edit) CheckBeside(others Others) error {
	next, changed := e.Catalog(), e.Changed()
	dropped := func(n Need) bool { return !next.has(n) && e.base.has(n) }
	holds := func(r Rewrite) bool { return r.Class == PgAuthIDOID && r.Deletes && next.Holdings(r.OID) != nil }
	if slices.ContainsFunc(e.Rewrites(), holds) {
		return ErrConflict
	}
	suspects := others.suspects(e.names, dropped)
	if suspects == nil && e.shared == nil { // The rows of an edit of roles or databases have all of these.
		return nil
	}
	_, own := e.rows() // This edit or an earlier one may have changed the suspects too.
	w := rowWriter{level: next.Level, rows: own}
	for _, oid := range suspects {
		if _, isOwn := slices.BinarySearch(changed, oid); !isOwn {
			w.object(e.base, oid)
		}
	}
	names, needs := next.namesAndNeeds(e.base, suspects, w.rows)
	distinct := map[UniqueName]bool{}
	for _, name := range names {
		distinct[name] = true
	}
	if len(distinct) < len(names) || slices.ContainsFunc(needs, dropped) {
		return ErrConflict
	}
	return nil
}

// object writes the rows of the object with an OID.
func (w *rowWriter) object(c *Catalog, oid uint32) {
	w.schema(c.schemas[oid])
	w.relation(c.relations.get(oid))
	w.declared(c.types.get(types.OID(oid)), c.Domain(types.OID(oid)))
	w.function(c.Function(oid))
	w.extension(c.extensions[oid])
	w.entity(c.Entity(oid))
}

// has tells whether the catalog has an object, a constraint or a column.
func (c *Catalog) has(n Need) bool {
	if r := c.relations.get(n.OID); r != nil && n.Class == PgClassOID && n.Column > 0 {
		return r.ColumnByNum(n.Column) != nil && !r.ColumnByNum(n.Column).Dropped
	}
	return c.exists(n.Class, n.OID) || n.Class == PgConstraintOID && c.constraintHome.get(n.OID) != 0
}
