package catalog

import (
	"cmp"
	"slices"

	"polyreme/pgsql/types"
)

// Dropped is an object that an Edit drops.
type Dropped struct {
	Address
	Original bool // the statement names it
	Normal   bool // it goes by CASCADE, and is no mere part of another
}

// dependence is a row of pg_depend between two objects that are dropped.
type dependence struct {
	object, on Address
	kind       byte
}

// Dropped returns all that an Edit drops, in the order in which PostgreSQL tells event triggers: each object before
// those that depend on it. named are those that the statement names; without any, it drops parts of relations.
func (e *Edit) Dropped(named []Address) []Dropped {
	gone, depends := e.gone()
	var found []Dropped
	var visit func(a Address, normal bool)
	seen, isNormal := map[Address]bool{}, map[Address]bool{}
	visit = func(a Address, normal bool) { // findDependentObjects
		if isNormal[a] = isNormal[a] || normal; seen[a] {
			return
		}
		if part := first(depends[a], func(d *dependence) bool { return d.object == a && d.kind == 'i' && !seen[d.on] }); part != nil {
			visit(part.on, true)
			return
		}
		seen[a] = true
		for _, d := range depends[a] {
			if d.on == a {
				visit(d.object, d.kind == 'n')
			}
		}
		found = append(found, Dropped{Address: a, Original: slices.Contains(named, a)})
	}
	if named == nil {
		named = slices.DeleteFunc(slices.Clone(gone), func(a Address) bool {
			return a.Class == PgClassOID && a.Sub == 0 || first(depends[a], func(d *dependence) bool { return d.object == a }) != nil
		})
	}
	for _, a := range named {
		visit(a, false)
	}
	told := len(found)
	for _, a := range gone { // those whose dependence pg_depend does not have here
		if told > 0 && !seen[a] {
			visit(a, false)
		}
	}
	slices.Reverse(found[:told])
	for i := range found {
		found[i].Normal = isNormal[found[i].Address]
	}
	return found
}

// gone returns the objects that an Edit drops, and for each the dependences at whose either end it is, the newest
// dependent first.
func (e *Edit) gone() (gone []Address, depends map[Address][]dependence) {
	before, after := e.rows()
	stays, isGone := map[string]bool{}, map[Address]bool{}
	for i := range after {
		stays[after[i].identity()] = true
	}
	for _, r := range before {
		if r.table.columns[0] == "oid" && r.table != pgEnum && !slices.Contains(sharedTables, r.table) && !stays[r.identity()] {
			gone = append(gone, Address{e.base.Relation(PgCatalogOID, r.table.name).OID, oidOf(r.values[0]), 0})
		}
	}
	for _, oid := range sortedKeys(e.relations) {
		if was, is := e.base.RelationByOID(oid), e.relations[oid]; was != nil && is != nil {
			for _, c := range was.LiveColumns() {
				if now := is.ColumnByNum(c.Num); now == nil || now.Dropped {
					gone = append(gone, Address{PgClassOID, oid, int32(c.Num)})
				}
			}
		}
	}
	for _, a := range gone {
		isGone[a] = true
	}
	end := func(v []types.Value) Address { // a column stands for its table where that goes
		if whole := (Address{oidOf(v[0]), oidOf(v[1]), 0}); isGone[whole] {
			return whole
		}
		return Address{oidOf(v[0]), oidOf(v[1]), int32(v[2].Int64())}
	}
	var all []dependence
	for _, r := range before {
		if r.table == pgDepend {
			if d := (dependence{end(r.values), end(r.values[3:]), charOf(r.values[6])}); isGone[d.object] && isGone[d.on] {
				if _, k := e.base.ConstraintByOID(d.object.OID); k != nil && k.Kind == Check && k.Columns != nil { // its expression needs them
					d.kind = 'n'
				}
				all = append(all, d)
			}
		}
	}
	slices.SortStableFunc(all, func(a, b dependence) int { return cmp.Compare(b.object.made(), a.object.made()) })
	depends = map[Address][]dependence{}
	for _, d := range all {
		depends[d.object], depends[d.on] = append(depends[d.object], d), append(depends[d.on], d)
	}
	return gone, depends
}

// made is the place of an object in the order in which objects were made.
func (a Address) made() uint32 {
	if oid := types.OID(a.OID); a.Class == PgTypeOID && types.IsDeclared(oid) {
		return types.Made(oid)
	}
	return a.OID
}
