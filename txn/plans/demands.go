package plans

import (
	"slices"

	"polyreme/pgsql/catalog"
)

// Only the writer of a row tests it. So a row must not be committed under a constraint that its plan has not known.

// DemandsMore tells whether a later catalog asks more of the rows of a table: by its constraints, its domains, the partitions beside it, or the foreign keys
// that refer to it. The table may be nil, and otherwise has the same columns in both catalogs.
func DemandsMore(was *catalog.Relation, before, after *catalog.Catalog) bool {
	if was == nil || was.Version == after.VersionOf(was.OID) {
		return false
	}
	is := after.RelationByOID(was.OID)
	isNew := func(k *catalog.Constraint) bool { return !enforces(before, k) && !repeatsBounds(after, is, k) }
	isStricter := func(c *catalog.Column) bool {
		if c.Domain == 0 || c.Dropped {
			return false
		}
		old, now := before.Domain(c.Domain), after.Domain(c.Domain)
		return now.NotNull() && !old.NotNull() || slices.ContainsFunc(now.Checks(), func(k *catalog.Constraint) bool {
			return !slices.ContainsFunc(old.Checks(), func(known *catalog.Constraint) bool { return known.OID == k.OID })
		})
	}
	return slices.ContainsFunc(is.Enforced(), isNew) || slices.ContainsFunc(is.Columns, isStricter) || gainsReferrer(is.OID, before, after) ||
		is.Bound != nil && before.Edit().PartitionConstraint(was) != after.Edit().PartitionConstraint(is)
}

// enforces tells whether a catalog has a constraint of another catalog, and enforces it wherever that one does.
func enforces(cat *catalog.Catalog, k *catalog.Constraint) bool {
	_, own := cat.ConstraintByOID(k.OID)
	return own != nil && (!own.NotEnforced || k.NotEnforced)
}

// gainsReferrer tells whether one catalog lacks a foreign key to a table that the next one has.
func gainsReferrer(table uint32, one, next *catalog.Catalog) bool {
	return slices.ContainsFunc(next.ReferencingForeignKeys(table), func(k catalog.ForeignKeyRef) bool { return !enforces(one, k.Constraint) })
}

// repeatsBounds tells whether a check is the one that DETACH CONCURRENTLY gives a partition and its descendants, beside their writers.
func repeatsBounds(cat *catalog.Catalog, r *catalog.Relation, k *catalog.Constraint) bool {
	for ; r.Bound != nil; r = cat.RelationByOID(r.Parents[0]) {
		if r.Detaching && k.Kind == catalog.Check && k.Expr == cat.Edit().PartitionConstraint(r) {
			return true
		}
	}
	return false
}

// testsOtherwise tells whether a later catalog has altered one of the domains or functions of a snapshot. Any check may use these.
func (s Snapshot) testsOtherwise(later *catalog.Catalog) bool {
	return slices.ContainsFunc(later.Types(), func(t *catalog.Type) bool { return t.Version > s.Catalog.Version && s.Catalog.Domain(t.OID) != nil }) ||
		slices.ContainsFunc(later.Functions(), func(f *catalog.Function) bool {
			return f.Version > s.Catalog.Version && s.Catalog.Function(uint32(f.OID)) != nil
		})
}
