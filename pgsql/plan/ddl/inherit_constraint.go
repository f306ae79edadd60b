package ddl

import (
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgwire/pgerr"
)

// copyConstraint gives a table a constraint of its parent.
func (p *Planner) copyConstraint(r, parent *catalog.Relation, k *catalog.Constraint) *catalog.Constraint {
	own := *k
	own.Columns, own.SetColumns, own.Heritage = r.Renumber(parent, k.Columns), r.Renumber(parent, k.SetColumns), inherited
	if k.Kind != catalog.Check {
		own.Parent = k.OID
	}
	return p.Edit.NewConstraint(r, &own)
}

// declareCheck adds a check to a table. It returns the inherited one where that is the same.
func (p *Planner) declareCheck(r *catalog.Relation, k *catalog.Constraint) *catalog.Constraint {
	own := r.Constraint(k.Name)
	if own == nil {
		return p.Edit.NewConstraint(r, k)
	}
	p.mergeCheck(r, own, k, own.NotLocal && (r.Bound == nil || p.names.Catalog.RelationByOID(r.OID) == nil))
	own.NotLocal = r.Bound != nil
	return own
}

// mergeCheck refuses two checks of one name that cannot be one.
func (p *Planner) mergeCheck(r *catalog.Relation, own, k *catalog.Constraint, may bool) {
	if !may || own.Expr != k.Expr {
		p.failf(-1, pgerr.DuplicateObject, "constraint \"%s\" for relation \"%s\" already exists", k.Name, r.Name)
	}
	p.checkMergeable(own, k, "relation \""+r.Name+"\"")
	p.noticeMerged(k)
}

func (p *Planner) noticeMerged(k *catalog.Constraint) {
	p.names.Notice(pgerr.SuccessfulCompletion, "merging constraint \"%s\" with inherited definition", k.Name)
}

func (p *Planner) checkMergeable(own, k *catalog.Constraint, on string) {
	var is string
	switch {
	case own.NoInherit:
		is = "non-inherited"
	case k.NoInherit:
		is = "inherited"
	case k.Validated && !own.Validated:
		is = "NOT VALID"
	default:
		return
	}
	p.failf(-1, pgerr.InvalidObjectDefinition, "constraint \"%s\" conflicts with %s constraint on %s", k.Name, is, on)
}

// passConstraint passes a new constraint of a table on to its descendants, or with only refuses what must be.
func (p *Planner) passConstraint(r *catalog.Relation, k *catalog.Constraint, only bool) {
	switch {
	case k.Kind == catalog.Check:
		p.passCheck(r, k, only)
	case k.Kind == catalog.ForeignKey:
		p.passForeignKey(r, k, only)
	case k.OwnsIndex():
		for i := 0; k.Kind == catalog.PrimaryKey && i < len(k.Columns); i++ {
			p.repeatForChildren(r, &ast.AlterTableCmd{Kind: ast.ATSetNotNull, Name: r.ColumnByNum(k.Columns[i]).Name}, only)
		}
		p.passIndex(r, r.IndexByOID(k.Index), only)
	}
}

func (p *Planner) passCheck(r *catalog.Relation, k *catalog.Constraint, only bool) {
	if k.NoInherit && r.Key != nil {
		p.failf(-1, pgerr.InvalidTableDefinition, "cannot add NO INHERIT constraint to partitioned table \"%s\"", r.Name)
	} else if k.NoInherit {
		return
	}
	for _, child := range p.children(r) {
		if only {
			p.failf(-1, pgerr.InvalidTableDefinition, "constraint must be added to child tables too")
		}
		if own := child.Constraint(k.Name); own != nil {
			p.mergeCheck(child, own, k, true)
			gainParent(&own.Heritage, child)
			continue
		}
		own := p.copyConstraint(child, r, k)
		p.alter(child.OID).enforce(own)
		p.passCheck(child, own, false)
	}
}

func (p *Planner) passForeignKey(r *catalog.Relation, k *catalog.Constraint, only bool) {
	to := p.Edit.Peek(k.RefRelation)
	switch {
	case r.Key != nil && only:
		p.failf(-1, pgerr.WrongObjectType, "cannot use ONLY for foreign key on partitioned table \"%s\" referencing relation \"%s\"", r.Name, to.Name)
	case r.Key != nil && !k.Validated:
		p.fail(-1, pgerr.New(pgerr.WrongObjectType, "cannot add NOT VALID foreign key on partitioned table \"%s\" referencing relation \"%s\"", r.Name, to.Name).
			WithDetail("This feature is not yet supported on partitioned tables."))
	case to.Key != nil:
		for _, partition := range p.Edit.Family(to) { // and so its writes are planned again
			p.Edit.Relation(partition.OID).HasTriggers = true
		}
	}
	for _, partition := range p.partitions(r) {
		p.takeForeignKey(partition, r, k)
	}
}

// takeForeignKey gives a partition one of its table, or attaches one that it has.
func (p *Planner) takeForeignKey(r, parent *catalog.Relation, k *catalog.Constraint) {
	columns, set := r.Renumber(parent, k.Columns), r.Renumber(parent, k.SetColumns)
	for _, own := range r.Constraints {
		if own.Parent == 0 && own.Validated && own.RefRelation == k.RefRelation && own.Match == k.Match &&
			slices.Equal(own.Columns, columns) && slices.Equal(own.SetColumns, set) && slices.Equal(own.RefColumns, k.RefColumns) &&
			own.OnDelete == k.OnDelete && own.OnUpdate == k.OnUpdate && own.Deferrable == k.Deferrable && own.Deferred == k.Deferred {
			own.Parent, own.Heritage = k.OID, inherited
			p.Edit.Relation(k.RefRelation) // its plans have the actions
			return
		}
	}
	own := p.copyConstraint(r, parent, k)
	if r.Constraint(k.Name) != own {
		var names []string
		for _, num := range columns {
			names = append(names, r.ColumnByNum(num).Name)
		}
		own.Name = p.constraintName(r, keyNames(names), "fkey")
	}
	p.alterRows(r, func(t *alteration) { t.enforce(own) })
	for _, partition := range p.partitions(r) {
		p.takeForeignKey(partition, r, own)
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
