package ddl

import (
	"cmp"
	"slices"
	"strconv"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/level"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgwire/pgerr"
)

const finalizeHint = "Use ALTER TABLE ... DETACH PARTITION ... FINALIZE to complete the pending detach operation."

// detachPartition is DETACH PARTITION. With CONCURRENTLY it is the first of two transactions, and the session
// runs FINALIZE as the second.
func (d *Planner) detachPartition(parent *catalog.Relation, c *ast.AlterTableCmd) {
	if d.checkPartitioned(parent); c.Concurrently && parent.Key.Default != 0 {
		d.failf(-1, pgerr.ObjectNotInPrerequisiteState, "cannot detach partitions concurrently when a default partition exists")
	}
	r := d.partitionOf(parent, c.Rel, "DETACH PARTITION")
	for _, other := range d.Edit.Children(parent.OID) {
		if other.Detaching && (c.Concurrently || other == r) {
			d.fail(-1, pgerr.New(pgerr.ObjectNotInPrerequisiteState, "partition \"%s\" already pending detach in partitioned table \"%s.%s\"",
				other.Name, parent.SchemaName, parent.Name).WithHint(finalizeHint))
		}
	}
	for _, ref := range d.names.Catalog.ReferringTo(parent) {
		if !ref.Constraint.NotEnforced {
			d.checkUnreferred(r, ref)
		}
	}
	if c.Concurrently {
		d.beginDetach(r)
	} else {
		d.releasePartition(r, parent)
	}
}

// finalizeDetach is DETACH PARTITION … FINALIZE.
func (d *Planner) finalizeDetach(parent *catalog.Relation, c *ast.AlterTableCmd) {
	d.checkPartitioned(parent)
	r := d.partitionOf(parent, c.Rel, "DETACH PARTITION ... FINALIZE")
	if !r.Detaching {
		d.fail(-1, pgerr.New(pgerr.ObjectNotInPrerequisiteState, "cannot complete detaching partition \"%s\"", r.Name).
			WithDetail("There's no pending concurrent detach."))
	}
	for _, ref := range d.names.Catalog.ReferringTo(parent) {
		d.names.Use(ref.Relation)
	}
	d.releasePartition(r, parent)
}

// partitionOf looks up a partition of a table, for change.
func (d *Planner) partitionOf(parent *catalog.Relation, name *ast.RangeVar, action string) *catalog.Relation {
	r := d.familyTable(name, action)
	if !slices.Contains(r.Parents, parent.OID) {
		d.failf(-1, pgerr.UndefinedTable, "relation \"%s\" is not a partition of relation \"%s\"", r.Name, parent.Name)
	}
	return r
}

// beginDetach hides a partition from the statements that name its table. It gets a check in the place of its
// bound, which its rows are known to meet.
func (d *Planner) beginDetach(r *catalog.Relation) {
	r.Detaching = true
	for _, table := range d.Edit.Family(r) { // their writes no longer look for rows that refer to theirs
		d.Edit.Relation(table.OID)
	}
	held := d.Edit.PartitionConstraint(r)
	if r.Bound.Modulus > 0 || slices.ContainsFunc(r.Constraints, func(k *catalog.Constraint) bool { return k.Expr == held }) {
		return
	}
	k := &catalog.Constraint{Kind: catalog.Check, Expr: held, Validated: true, Columns: usedColumns(r, d.analyzer.CatalogExpr(d.analyzer.RelationScope(r), held))}
	k.Name = d.checkName(r, k.Columns)
	d.Edit.NewConstraint(r, k)
	d.alter(r.OID).define()
	d.passCheck(r, k, false)
}

// releasePartition makes a partition a table of its own.
func (d *Planner) releasePartition(r, parent *catalog.Relation) {
	bound := r.Bound
	disown(r, parent)
	r.Bound, r.Detaching = nil, false
	d.unshareIdentities(r)
	for _, i := range r.Indexes {
		i.Parent = 0
	}
	for _, k := range r.Constraints {
		k.Parent, k.Heritage, k.NoInherit = 0, catalog.Heritage{}, k.NoInherit && k.Kind == catalog.Check
		d.Edit.Relation(k.RefRelation) // its plans have the actions
	}
	for _, t := range slices.Clone(r.Triggers) {
		if t.Parent != 0 {
			d.Edit.DropTrigger(r, t)
		}
	}
	d.vacateDefault(parent, bound)
	d.confinePartition(r.OID, "")
}

// checkUnreferred refuses to take a partition from its table while a foreign key refers to its rows.
func (d *Planner) checkUnreferred(r *catalog.Relation, ref catalog.ForeignKeyRef) {
	k, name := ref.Constraint, ForeignKeyName(d.names.Catalog, ref, r.OID)
	d.names.Use(ref.Relation)
	e := pgerr.New(pgerr.ForeignKeyViolation, "removing partition \"%s\" violates foreign key constraint \"%s\"", r.Name, name)
	declaring := ref.Relation
	for declared := k; declared.Parent != 0; {
		declaring, declared = d.names.Catalog.ConstraintByOID(declared.Parent)
	}
	e.Schema, e.Table, e.Constraint = declaring.SchemaName, declaring.Name, name
	says := "is still referenced from table \"" + declaring.Name + "\"."
	d.work.Keys = append(d.work.Keys, KeyCheck{Constraint: k.OID, Leaving: r.OID, Violation: e, Says: says})
}

// ForeignKeyName is what errors call a foreign key where it refers to the rows of one table. PostgreSQL has a
// constraint for each partition of a referenced table, and numbers their names: first those of the partitions that
// were there before the key, then those of the later ones.
func ForeignKeyName(cat *catalog.Catalog, ref catalog.ForeignKeyRef, table uint32) string {
	r, k := ref.Relation, ref.Constraint
	for k.Parent != 0 { // as it was declared
		r, k = cat.ConstraintByOID(k.Parent)
	}
	partitions := cat.Family(cat.RelationByOID(k.RefRelation))[1:]
	slices.SortStableFunc(partitions, func(a, b *catalog.Relation) int { return cmp.Compare(max(a.OID, k.OID), max(b.OID, k.OID)) })
	var columns []string
	for _, num := range k.Columns {
		columns = append(columns, r.ColumnByNum(num).Name)
	}
	name, left := k.Name, slices.IndexFunc(partitions, func(p *catalog.Relation) bool { return p.OID == table })
	for n := 0; left >= 0; n++ {
		if name = numberedKeyName(cat, r, k.Name, columns, n); !cat.ConstraintNameTaken(r.Schema, name) {
			left--
		}
	}
	return name
}

// numberedKeyName is choice number n, from 0, for the name of a constraint that a partition brings for a declared foreign key.
func numberedKeyName(cat *catalog.Catalog, r *catalog.Relation, declared string, columns []string, n int) string {
	switch {
	case cat.Level.Has(level.Inheritance):
		return catalog.DerivedName(declared, "", strconv.Itoa(n+1))
	case n == 0:
		return catalog.DerivedName(r.Name, keyNames(columns), "fkey")
	}
	return catalog.DerivedName(r.Name, keyNames(columns), "fkey"+strconv.Itoa(n))
}
