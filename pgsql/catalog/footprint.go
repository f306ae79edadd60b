package catalog

import (
	"cmp"
	"maps"
	"slices"

	"polyreme/pgsql/types"
)

// Footprint is all that the edits of a transaction have touched. Most DDL of others touches none of it. The catalog of the transaction
// can then take their objects as they are, which costs the same however many edits there were. The zero value is empty.
type Footprint struct {
	// changed has the objects that the edits have made, altered or dropped. used also has those that they rely on.
	changed, used map[uint32]bool
	names         map[UniqueName]bool
	// indexes and redefines are changes.indexesExpressions and changes.redefinesFunctions of any edit.
	indexes, redefines bool
}

// Add adds a statement that has read some relations. Its edit is nil, or one whose Operations has been called.
func (f *Footprint) Add(e *Edit, read []uint32) {
	if f.used == nil {
		f.changed, f.used, f.names = map[uint32]bool{}, map[uint32]bool{}, map[UniqueName]bool{}
	}
	for _, oid := range read {
		f.used[oid] = true
	}
	if e == nil {
		return
	}
	f.redefines = f.redefines || e.redefinesFunctions(e.base, f.changed)
	f.indexes = f.indexes || e.indexesExpressions()
	for _, oid := range e.objects() {
		f.changed[oid], f.used[oid] = true, true
	}
	for _, oid := range e.annotated() {
		f.used[oid] = true
	}
	for _, r := range e.Rewrites() {
		f.changed[r.OID], f.used[r.OID] = f.changed[r.OID] || r.Deletes, true
	}
	for _, name := range e.names {
		f.names[name] = true
	}
}

// Absorb returns the catalog own, which is base with the edits, with what others have changed from base to newer. It returns nil if
// their changes may bear on the edits, so that each of these needs Edit.Rebase.
func (f *Footprint) Absorb(own, base, newer *Catalog) *Catalog {
	by := newer.changesSince(base)
	if by == nil || f.meets(by, base, newer) {
		return nil
	}
	version := newer.Version + own.Version - base.Version
	by.Defaults = own.Defaults
	if newer.authorityVersion != base.authorityVersion {
		by.authorityVersion = version
	}
	next := own.with(by, version, max(own.NextOID, newer.NextOID))
	next.withAuthority(by)
	return next
}

// meets tells whether the changes that lead from one catalog to another may bear on the edits.
func (f *Footprint) meets(by *changes, base, newer *Catalog) bool {
	if slices.ContainsFunc(append(by.objects(), by.annotated()...), func(oid uint32) bool { return f.used[oid] }) {
		return true
	}
	if f.indexes && by.redefinesFunctions(base, nil) || f.redefines && by.indexesExpressions() { // A function may call any other.
		return true
	}
	others := newer.others(by.objects())
	for name := range others.named { // in any order: one is enough
		if f.names[name] {
			return true
		}
	}
	return others.suspects(nil, func(n Need) bool { return f.changed[n.OID] }) != nil
}

// changesSince returns what leads from an earlier catalog to this one, with copies of the objects. It returns nil if roles, default
// privileges, extensions or entities differ, which may bear on any object.
func (c *Catalog) changesSince(base *Catalog) *changes {
	if c.Level != base.Level || c.sharedVersion != base.sharedVersion || !deepEqual(c.Defaults, base.Defaults) ||
		!maps.Equal(c.extensions, base.extensions) || len(differences(base.entityByOID, c.entityByOID, identical)) > 0 {
		return nil
	}
	by := newChanges()
	by.comments, by.grants = differences(base.comments, c.comments, slices.Equal), differences(base.grants, c.grants, deepEqual)
	for _, s := range slices.Concat(base.Schemas(), c.Schemas()) {
		if base.schemas[s.OID] != c.schemas[s.OID] {
			by.schemas[s.OID] = c.schemas[s.OID]
		}
	}
	copies := &Edit{base: c, changes: by}
	for oid, r := range differences(base.relations, c.relations, identical) { // in any order: it makes a map
		if r = cmp.Or(r, base.relations.get(oid)); r.System {
			return nil
		} else if r.Index == nil {
			by.relations[oid] = copies.Relation(oid)
		}
	}
	for oid, t := range differences(base.types, c.types, identical) { // in any order: it makes a map
		if either := cmp.Or(t, base.types.get(oid)); either.Elem == 0 && either.Relation == 0 {
			by.types[oid] = t
		}
	}
	for oid, f := range differences(base.functions, c.functions, identical) { // in any order: it makes a map
		if f != nil && f.Extension != 0 {
			return nil
		}
		by.functions[oid] = copies.Function(oid)
	}
	return &by
}

func identical[T comparable](a, b T) bool { return a == b }

// annotated returns the objects whose comments or privileges change.
func (by *changes) annotated() []uint32 {
	return append(sortedKeys(by.comments), sortedKeys(by.grants)...)
}

// indexesExpressions tells whether a changed relation has an index whose keys may depend on functions or domains.
func (by *changes) indexesExpressions() bool {
	return slices.ContainsFunc(sortedValues(by.relations), (*Relation).IndexesExpressions)
}

// redefinesFunctions tells whether a function or a domain of a catalog changes, apart from some.
func (by *changes) redefinesFunctions(of *Catalog, except map[uint32]bool) bool {
	return slices.ContainsFunc(by.objects(), func(oid uint32) bool {
		return !except[oid] && (of.Function(oid) != nil || of.Domain(types.OID(oid)) != nil)
	})
}
