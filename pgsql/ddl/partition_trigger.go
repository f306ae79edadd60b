package ddl

import (
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgwire/pgerr"
)

func hasRowTransitions(t *catalog.Trigger) bool {
	return t.Type.Has(catalog.ForEachRow) && t.OldTable+t.NewTable != ""
}

// checkTransitions refuses a child with transition tables for rows: those are of the table that a
// statement names.
func (d *Planner) checkTransitions(r *catalog.Relation, as, where string) {
	if at := slices.IndexFunc(r.Triggers, hasRowTransitions); at >= 0 {
		d.fail(-1, pgerr.New(pgerr.FeatureNotSupported, "trigger \"%s\" prevents table \"%s\" from becoming %s", r.Triggers[at].Name, r.Name, as).
			WithDetail("ROW triggers with transition tables are not supported %s.", where))
	}
}

// passTrigger gives the partitions of a table its new trigger.
func (d *Planner) passTrigger(r *catalog.Relation, t *catalog.Trigger, replace bool) {
	switch {
	case !hasRowTransitions(t):
	case r.Key != nil:
		d.fail(-1, pgerr.New(pgerr.FeatureNotSupported, "\"%s\" is a partitioned table", r.Name).
			WithDetail("ROW triggers with transition tables are not supported on partitioned tables."))
	case r.Bound != nil:
		d.failf(-1, pgerr.FeatureNotSupported, "ROW triggers with transition tables are not supported on partitions")
	case r.Parents != nil:
		d.failf(-1, pgerr.FeatureNotSupported, "ROW triggers with transition tables are not supported on inheritance children")
	}
	for _, partition := range d.partitions(r) {
		if was := partition.Trigger(t.Name); was != nil && was.Parent == t.OID {
			d.Edit.DropTrigger(partition, was)
		}
		d.takeTrigger(partition, r, t, replace)
	}
}

// takeTrigger gives a partition one of its table, if that is for rows.
func (d *Planner) takeTrigger(r, parent *catalog.Relation, t *catalog.Trigger, replace bool) {
	if !t.Type.Has(catalog.ForEachRow) {
		return
	}
	if was := r.Trigger(t.Name); was != nil && replace {
		d.Edit.DropTrigger(r, was)
	} else if was != nil {
		d.failf(-1, pgerr.DuplicateObject, "trigger \"%s\" for relation \"%s\" already exists", t.Name, r.Name)
	}
	own := *t
	own.OID, own.Parent, own.Columns = d.Edit.NewOID(), t.OID, r.Renumber(parent, t.Columns)
	if t.Constraint != 0 {
		own.Constraint = d.copyConstraint(r, parent, parent.ConstraintByOID(t.Constraint)).OID
	}
	r.Triggers, r.HasTriggers = append(r.Triggers, &own), true
	r.SortTriggers()
	d.passTrigger(r, &own, replace)
}
