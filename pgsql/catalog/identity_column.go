package catalog

import "polyreme/pgsql/level"

// IdentitySequence returns the sequence from which an identity column of a table takes its values, or 0 for another column.
// From level 18 on, the column of a partition takes them from the sequence of its partitioned table.
func (c *Catalog) IdentitySequence(r *Relation, column *Column) uint32 {
	return c.identitySequence(r, column, c.RelationByOID)
}

// IdentitySequence is Catalog.IdentitySequence as the tables now are.
func (e *Edit) IdentitySequence(r *Relation, column *Column) uint32 {
	return e.base.identitySequence(r, column, e.Peek)
}

func (c *Catalog) identitySequence(r *Relation, column *Column, table func(uint32) *Relation) uint32 {
	switch {
	case column.Identity != 0 && column.OwnedSequence != 0:
		return column.OwnedSequence
	case r.Bound == nil || column.Dropped || !c.Level.Has(level.Inheritance):
		return 0
	}
	parent := table(r.Parents[0])
	return c.identitySequence(parent, parent.Column(column.Name), table)
}
