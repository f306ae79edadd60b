package ddl

import "polyreme/pgsql/catalog"

// This file is about indexes with catalog.Index.Exact: those over types whose equal values may have other bytes.
// An index gets that form when it is made, when one of its columns gets another type, and at REINDEX. Nothing else changes
// the meaning of an index that an earlier format has made. See docs/decisions/0097.

// newIndex adds an index to a table, in the form that its keys need.
func (d *Planner) newIndex(r *catalog.Relation, i *catalog.Index) *catalog.Index {
	d.Edit.NewIndex(r, i)
	i.Exact = d.names.Catalog.NeedsExact(i)
	return i
}

// retypeExact has the indexes over a column follow its new type or collation, which the definition of an exact one names.
func (t *alteration) retypeExact(c *catalog.Column) {
	for _, i := range t.r.Indexes {
		if exact := t.names.Catalog.NeedsExact(i); (exact || i.Exact) && t.indexUses(i, c.Num) {
			t.setExact(t.r, i, exact)
			t.again = true
		}
	}
}

// setExact gives an index of a table a form. The foreign keys that refer to it follow: SQLite is told only of those to a plain one.
func (d *Planner) setExact(r *catalog.Relation, i *catalog.Index, exact bool) {
	if i.Exact == exact {
		return
	}
	i.Exact = exact
	for _, ref := range d.names.Catalog.ReferencingForeignKeys(r.OID) {
		if ref.Constraint.Index == i.OID {
			d.alter(ref.Relation.OID).define()
		}
	}
}
