package ddl

import (
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgwire/pgerr"
)

func (d *Planner) checkPartitionPersistence(r, parent *catalog.Relation, verb string) {
	if words := map[bool]string{true: "temporary", false: "permanent"}; r.IsTemporary() != parent.IsTemporary() {
		d.failf(-1, pgerr.WrongObjectType, "cannot %s a %s relation as partition of %s relation \"%s\"",
			verb, words[r.IsTemporary()], words[parent.IsTemporary()], parent.Name)
	}
}

// placePartition makes a table the partition of another for some keys, which the default partition loses.
func (d *Planner) placePartition(r, parent *catalog.Relation, bound *ast.PartitionBound) {
	r.Bound = d.partitionBound(r, parent, bound)
	d.linkChild(r, parent)
	if r.Bound.Default {
		setDefaultPartition(parent, r.OID)
	} else {
		d.confinePartition(parent.Key.Default, "updated partition constraint for default partition \"%s\" would be violated by some row")
	}
}

// vacateDefault gives the keys of a partition that has gone to the default one.
func (d *Planner) vacateDefault(parent *catalog.Relation, b *catalog.Bound) {
	if b.Default {
		setDefaultPartition(parent, 0)
	}
	d.confinePartition(parent.Key.Default, "")
}

func setDefaultPartition(r *catalog.Relation, partition uint32) {
	key := *r.Key
	key.Default, r.Key = partition, &key
}

// confinePartition is alteration.confine for a table, if it is there, and its descendants.
func (d *Planner) confinePartition(oid uint32, message string) {
	if r := d.Edit.Peek(oid); r != nil {
		for _, table := range d.Edit.Family(r) {
			d.alter(table.OID).confine(message)
		}
	}
}

// furnishPartition gives a new partition the indexes, foreign keys and row triggers of its table.
func (d *Planner) furnishPartition(r, parent *catalog.Relation) {
	r.HasTriggers = r.HasTriggers || len(d.names.Catalog.ReferringTo(parent)) > 0
	d.checkForeignPartition(r, parent)
	d.shareIdentities(r, parent)
	for _, i := range parent.Indexes {
		if r.Foreign == nil {
			d.takeIndex(r, parent, i)
		}
	}
	for _, t := range parent.Triggers {
		d.takeTrigger(r, parent, t, false)
	}
	for _, k := range parent.Constraints {
		if k.Kind == catalog.ForeignKey {
			d.takeForeignKey(r, parent, k)
		}
	}
}

func (d *Planner) checkPartitioned(r *catalog.Relation) {
	if r.Key == nil {
		d.failf(-1, pgerr.InvalidObjectDefinition, "table \"%s\" is not partitioned", r.Name)
	}
}

// attachPartition is ATTACH PARTITION.
func (d *Planner) attachPartition(parent *catalog.Relation, c *ast.AlterTableCmd) {
	d.checkPartitioned(parent)
	r := d.familyTable(c.Rel, "ATTACH PARTITION")
	switch {
	case r.Bound != nil:
		d.failf(-1, pgerr.WrongObjectType, "\"%s\" is already a partition", r.Name)
	case r.OfType != 0:
		d.failf(-1, pgerr.WrongObjectType, "cannot attach a typed table as partition")
	case r.Parents != nil:
		d.failf(-1, pgerr.WrongObjectType, "cannot attach inheritance child as partition")
	case r.Key == nil && d.Edit.Children(r.OID) != nil:
		d.failf(-1, pgerr.WrongObjectType, "cannot attach inheritance parent as partition")
	}
	d.checkCircle(r, parent)
	d.checkPartitionPersistence(r, parent, "attach")
	d.checkNoIdentity(r)
	for _, column := range r.LiveColumns() {
		if parent.Column(column.Name) == nil {
			d.fail(-1, pgerr.New(pgerr.DatatypeMismatch, "table \"%s\" contains column \"%s\" not found in parent \"%s\"", r.Name, column.Name, parent.Name).
				WithDetail("The new partition may contain only the columns present in parent."))
		}
	}
	for _, k := range parent.Constraints {
		if slices.Contains(d.Edit.Family(r), d.Edit.Peek(k.RefRelation)) {
			d.failf(-1, pgerr.FeatureNotSupported, "cannot attach table \"%s\" as a partition because it is referenced by foreign key \"%s\"", r.Name, k.Name)
		}
	}
	d.checkTransitions(r, "a partition", "on partitions")
	d.placePartition(r, parent, c.Bound)
	d.matchParent(r, parent)
	d.confinePartition(r.OID, "partition constraint of relation \"%s\" is violated by some row")
	d.furnishPartition(r, parent)
}
