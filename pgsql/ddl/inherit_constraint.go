package ddl

import (
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/level"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgwire/pgerr"
)

// copyConstraint gives a table a constraint of its parent.
func (d *Planner) copyConstraint(r, parent *catalog.Relation, k *catalog.Constraint) *catalog.Constraint {
	own := *k
	own.Columns, own.SetColumns, own.Heritage = r.Renumber(parent, k.Columns), r.Renumber(parent, k.SetColumns), inherited
	if k.Kind != catalog.Check {
		own.Parent = k.OID
	}
	return d.Edit.NewConstraint(r, &own)
}

// declareCheck adds a check to a table. It returns the inherited one where that is the same.
func (d *Planner) declareCheck(r *catalog.Relation, k *catalog.Constraint) *catalog.Constraint {
	own := r.Constraint(k.Name)
	if own == nil {
		return d.Edit.NewConstraint(r, k)
	}
	if own.NotLocal && own.NotEnforced && !k.NotEnforced { // a child may enforce what its parent does not
		own.NotEnforced, own.Validated = false, k.Validated
	}
	if own.NotLocal && k.NotEnforced && !own.NotEnforced {
		d.failf(-1, pgerr.InvalidObjectDefinition, "constraint \"%s\" conflicts with NOT ENFORCED constraint on relation \"%s\"", k.Name, r.Name)
	}
	d.mergeCheck(r, own, k, own.NotLocal && (r.Bound == nil || d.names.Catalog.RelationByOID(r.OID) == nil))
	own.NotLocal = r.Bound != nil
	return own
}

// mergeCheck refuses two checks of one name that cannot be one.
func (d *Planner) mergeCheck(r *catalog.Relation, own, k *catalog.Constraint, may bool) {
	if !may || !d.sameExpr(r, own.Expr, k.Expr) {
		d.failf(-1, pgerr.DuplicateObject, "constraint \"%s\" for relation \"%s\" already exists", k.Name, r.Name)
	}
	d.checkMergeable(own, k, "relation \""+r.Name+"\"")
	d.noticeMerged(k)
}

func (d *Planner) noticeMerged(k *catalog.Constraint) {
	d.names.Notice(pgerr.SuccessfulCompletion, "merging constraint \"%s\" with inherited definition", k.Name)
}

func (d *Planner) checkMergeable(own, k *catalog.Constraint, on string) {
	var is string
	switch {
	case own.NoInherit:
		is = "non-inherited"
	case k.NoInherit:
		is = "inherited"
	case own.NotEnforced && !k.NotEnforced:
		is = "NOT ENFORCED"
	case k.Validated && !own.Validated:
		is = "NOT VALID"
	default:
		return
	}
	d.failf(-1, pgerr.InvalidObjectDefinition, "constraint \"%s\" conflicts with %s constraint on %s", k.Name, is, on)
}

// passConstraint passes a new constraint of a table on to its descendants, or with only refuses what must be.
func (d *Planner) passConstraint(r *catalog.Relation, k *catalog.Constraint, only bool) {
	switch {
	case k.Kind == catalog.Check:
		d.passCheck(r, k, only)
	case k.Kind == catalog.ForeignKey:
		d.passForeignKey(r, k, only)
	case k.OwnsIndex():
		for i := 0; r.DeclaredKind(k) == catalog.PrimaryKey && i < len(k.Columns); i++ {
			name := r.ColumnByNum(k.Columns[i]).Name
			d.checkChildrenForKey(r, name, only)
			d.repeatForChildren(r, &ast.AlterTableCmd{Kind: ast.ATSetNotNull, Name: name}, only)
		}
		d.passIndex(r, r.IndexByOID(k.Index), only)
	}
}

func (d *Planner) passCheck(r *catalog.Relation, k *catalog.Constraint, only bool) {
	if k.NoInherit && r.Key != nil {
		d.failf(-1, pgerr.InvalidTableDefinition, "cannot add NO INHERIT constraint to partitioned table \"%s\"", r.Name)
	} else if k.NoInherit {
		return
	}
	for _, child := range d.children(r) {
		if only {
			d.failf(-1, pgerr.InvalidTableDefinition, "constraint must be added to child tables too")
		}
		if own := child.Constraint(k.Name); own != nil {
			d.mergeCheck(child, own, k, true)
			gainParent(&own.Heritage, child)
			continue
		}
		own := d.copyConstraint(child, r, k)
		d.alter(child.OID).enforce(own)
		d.passCheck(child, own, false)
	}
}

func (d *Planner) passForeignKey(r *catalog.Relation, k *catalog.Constraint, only bool) {
	to := d.Edit.Peek(k.RefRelation)
	switch {
	case r.Key != nil && only:
		d.failf(-1, pgerr.WrongObjectType, "cannot use ONLY for foreign key on partitioned table \"%s\" referencing relation \"%s\"", r.Name, to.Name)
	case r.Key != nil && !k.Validated && !d.names.Catalog.Level.Has(level.Definitions):
		d.fail(-1, pgerr.New(pgerr.WrongObjectType, "cannot add NOT VALID foreign key on partitioned table \"%s\" referencing relation \"%s\"", r.Name, to.Name).
			WithDetail("This feature is not yet supported on partitioned tables."))
	case to.Key != nil:
		for _, partition := range d.Edit.Family(to) { // and so its writes are planned again
			d.Edit.Relation(partition.OID).HasTriggers = true
		}
	}
	for _, partition := range d.partitions(r) {
		d.takeForeignKey(partition, r, k)
	}
}

// takeForeignKey gives a partition one of its table, or attaches one that it has.
func (d *Planner) takeForeignKey(r, parent *catalog.Relation, k *catalog.Constraint) {
	if r.Foreign != nil {
		d.failf(-1, pgerr.WrongObjectType, "foreign key constraints are not supported on foreign tables")
	}
	columns, set := r.Renumber(parent, k.Columns), r.Renumber(parent, k.SetColumns)
	for _, own := range r.Constraints {
		if own.Parent == 0 && (own.Validated || d.has(level.Inheritance)) &&
			own.RefRelation == k.RefRelation && own.Match == k.Match &&
			slices.Equal(own.Columns, columns) && slices.Equal(own.SetColumns, set) && slices.Equal(own.RefColumns, k.RefColumns) &&
			own.OnDelete == k.OnDelete && own.OnUpdate == k.OnUpdate && own.Deferrable == k.Deferrable && own.Deferred == k.Deferred {
			if own.NotEnforced != k.NotEnforced {
				d.failf(-1, pgerr.InvalidObjectDefinition, "constraint \"%s\" enforceability conflicts with constraint \"%s\" on relation \"%s\"", k.Name, own.Name, r.Name)
			}
			own.Parent, own.Heritage = k.OID, inherited
			d.Edit.Relation(k.RefRelation) // its plans have the actions
			if k.Validated && !own.Validated {
				d.alterFamilyConstraint(r, ast.AlterTableCmd{Kind: ast.ATValidateConstraint, Name: own.Name}, false)
			}
			return
		}
	}
	own := d.copyConstraint(r, parent, k)
	if r.Constraint(k.Name) != own {
		var names []string
		for _, num := range columns {
			names = append(names, r.ColumnByNum(num).Name)
		}
		name := k.Name
		for n := 0; d.constraintNameTaken(r, name); n++ {
			name = numberedKeyName(d.names.Catalog, r, k.Name, names, n)
		}
		own.Name = name
	}
	d.alterRows(r, func(t *alteration) { t.enforce(own) })
	for _, partition := range d.partitions(r) {
		d.takeForeignKey(partition, r, own)
	}
}

// counterpart returns the constraint that a child has by one of its parent, or nil.
func counterpart(child *catalog.Relation, k *catalog.Constraint) *catalog.Constraint {
	if k.Kind == catalog.Check && !k.NoInherit {
		return child.Constraint(k.Name)
	}
	for _, own := range child.Constraints {
		if own.Parent == k.OID {
			return own
		}
	}
	return nil
}
