package ddl

import (
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgwire/pgerr"
)

// alterFamily applies an action of ALTER TABLE to a table and, unless that is named with ONLY, to its
// descendants as far as it concerns them.
func (p *Planner) alterFamily(r *catalog.Relation, c *ast.AlterTableCmd, only bool) {
	switch c.Kind {
	case ast.ATAddInherit:
		p.inherit(r, c.Rel)
	case ast.ATDropInherit:
		p.disinherit(r, c.Rel)
	case ast.ATAttachPartition:
		p.attachPartition(r, c)
	case ast.ATDetachPartition:
		p.detachPartition(r, c)
	case ast.ATAddColumn, ast.ATAddConstraint:
		p.addToFamily(r, c, only)
	case ast.ATDropColumn:
		if column := r.Column(c.Name); column != nil && column.Inherited > 0 {
			p.failf(-1, pgerr.InvalidTableDefinition, "cannot drop inherited column \"%s\"", c.Name)
		}
		p.dropFamilyColumn(r, c, only)
	case ast.ATDropConstraint:
		if k := r.Constraint(c.Name); k != nil && k.Inherited > 0 {
			p.failf(-1, pgerr.InvalidTableDefinition, "cannot drop inherited constraint \"%s\" of relation \"%s\"", c.Name, r.Name)
		}
		p.dropFamilyConstraint(r, c, only)
	case ast.ATValidateConstraint, ast.ATAlterConstraint:
		if c.Constraint != nil && r.Constraint(c.Constraint.Name) != nil && r.Constraint(c.Constraint.Name).Parent != 0 {
			p.fail(-1, pgerr.New(pgerr.ObjectNotInPrerequisiteState, "cannot alter constraint \"%s\" on relation \"%s\"", c.Constraint.Name, r.Name).
				WithHint("You may alter the constraint it derives from, instead."))
		}
		p.alterFamilyConstraint(r, *c, only)
	case ast.ATColumnDefault, ast.ATSetNotNull, ast.ATDropNotNull, ast.ATDropExpression, ast.ATAlterColumnType:
		p.checkNotInherited(r, c)
		p.alter(r.OID).command(c)
		p.repeatForChildren(r, c, only)
	default:
		p.alter(r.OID).command(c)
	}
}

// addToFamily is ADD COLUMN and ADD CONSTRAINT.
func (p *Planner) addToFamily(r *catalog.Relation, c *ast.AlterTableCmd, only bool) {
	if c.Column != nil && r.Bound != nil {
		p.failf(-1, pgerr.WrongObjectType, "cannot add column to a partition")
	} else if c.Constraint != nil && c.Constraint.IndexName != "" && r.Key != nil {
		p.failf(-1, pgerr.FeatureNotSupported, "ALTER TABLE / ADD CONSTRAINT USING INDEX is not supported on partitioned tables")
	}
	columns, constraints := len(r.Columns), len(r.Constraints)
	p.alter(r.OID).command(c)
	for _, column := range r.Columns[columns:] {
		p.passColumn(r, column, only)
	}
	for _, k := range r.Constraints[constraints:] {
		p.passConstraint(r, k, only)
	}
}

func (p *Planner) passColumn(r *catalog.Relation, c *catalog.Column, only bool) {
	for _, child := range p.children(r) {
		switch own := child.Column(c.Name); {
		case only:
			p.failf(-1, pgerr.InvalidTableDefinition, "column must be added to child tables too")
		case c.Identity != 0:
			p.failf(-1, pgerr.InvalidTableDefinition, "cannot recursively add identity column to table that has child tables")
		case own != nil:
			p.checkSameType(child, own, c)
			p.names.Notice(pgerr.SuccessfulCompletion, "merging definition of column \"%s\" for child \"%s\"", c.Name, child.Name)
			own.Inherited++
		default:
			p.alter(child.OID).fillColumn(p.copyColumn(child, c))
			p.passColumn(child, c, false)
		}
	}
}

const notOnly = "Do not specify the ONLY keyword."

// goesWithParent tells whether a child loses what its parent drops. Else it has it from one parent less.
func goesWithParent(h *catalog.Heritage, only bool) bool {
	if *h == inherited && !only {
		return true
	}
	loseParent(h)
	h.NotLocal = h.NotLocal && !only
	return false
}

func (p *Planner) dropFamilyColumn(r *catalog.Relation, c *ast.AlterTableCmd, only bool) {
	column := r.Column(c.Name)
	if column == nil {
		p.alter(r.OID).command(c)
		return
	}
	for _, table := range p.Edit.Family(r) {
		p.checkNotInKey(table, table.Column(c.Name), "drop")
	}
	had, columns := inheritedChecks(r), r.LiveColumns()
	p.alter(r.OID).command(c)
	for _, child := range p.children(r) {
		if only && r.Key != nil {
			p.fail(-1, pgerr.New(pgerr.InvalidTableDefinition, "cannot drop column from only the partitioned table when partitions exist").WithHint(notOnly))
		}
		if goesWithParent(&child.Column(c.Name).Heritage, only) {
			p.dropFamilyColumn(child, c, false)
			continue
		}
		for _, k := range had { // what went with the column stays with it
			if r.Constraint(k.Name) == nil {
				loseParent(&child.Constraint(k.Name).Heritage)
			}
		}
		for _, generated := range columns {
			if generated != column && r.Column(generated.Name) == nil {
				loseParent(&child.Column(generated.Name).Heritage)
			}
		}
	}
}

func (p *Planner) checkNotInKey(r *catalog.Relation, c *catalog.Column, verb string) {
	if p.inPartitionKey(r, c) {
		p.failf(-1, pgerr.InvalidTableDefinition, "cannot %s column \"%s\" because it is part of the partition key of relation \"%s\"", verb, c.Name, r.Name)
	}
}

func errOnlyRemoves() *pgerr.Error {
	return pgerr.New(pgerr.InvalidTableDefinition, "cannot remove constraint from only the partitioned table when partitions exist").WithHint(notOnly)
}

func (p *Planner) dropFamilyConstraint(r *catalog.Relation, c *ast.AlterTableCmd, only bool) {
	k := r.Constraint(c.Name)
	if p.alter(r.OID).command(c); k == nil {
		return
	}
	only = only && k.Kind == catalog.Check
	for _, child := range p.children(r) {
		if only && r.Key != nil {
			p.fail(-1, errOnlyRemoves())
		}
		if own := counterpart(child, k); own != nil && goesWithParent(&own.Heritage, only) {
			p.dropFamilyConstraint(child, &ast.AlterTableCmd{Kind: c.Kind, Name: own.Name, Behavior: c.Behavior}, false)
		}
	}
}

// alterFamilyConstraint is VALIDATE and ALTER CONSTRAINT.
func (p *Planner) alterFamilyConstraint(r *catalog.Relation, c ast.AlterTableCmd, only bool) {
	p.alter(r.OID).command(&c)
	name := &c.Name
	if c.Constraint != nil {
		c.Constraint = new(*c.Constraint)
		name = &c.Constraint.Name
	}
	k := r.Constraint(*name)
	for _, child := range p.children(r) {
		if own := counterpart(child, k); own != nil && only && !own.Validated {
			p.failf(-1, pgerr.InvalidTableDefinition, "constraint must be validated on child tables too")
		} else if own != nil {
			*name = own.Name
			p.alterFamilyConstraint(child, c, only)
		}
	}
}

// checkNotInherited refuses a change of a column that the table's parents decide about.
func (p *Planner) checkNotInherited(r *catalog.Relation, c *ast.AlterTableCmd) {
	switch column := r.Column(c.Name); {
	case column == nil:
	case c.Kind == ast.ATAlterColumnType && column.Inherited > 0:
		p.failf(-1, pgerr.InvalidTableDefinition, "cannot alter inherited column \"%s\"", c.Name)
	case c.Kind == ast.ATAlterColumnType:
		family := p.Edit.Family(r)
		for _, table := range family {
			if own := table.Column(c.Name); fromOutside(table, own.Heritage, family) {
				p.failf(-1, pgerr.InvalidTableDefinition, "cannot alter inherited column \"%s\" of relation \"%s\"", c.Name, table.Name)
			}
			p.checkNotInKey(table, table.Column(c.Name), "alter")
		}
	case c.Kind == ast.ATDropExpression && column.Inherited > 0:
		p.failf(-1, pgerr.InvalidTableDefinition, "cannot drop generation expression from inherited column")
	case c.Kind == ast.ATDropNotNull && r.Bound != nil && p.Edit.Peek(r.Parents[0]).Column(c.Name).NotNull:
		p.failf(-1, pgerr.InvalidTableDefinition, "column \"%s\" is marked NOT NULL in parent table", c.Name)
	}
}

// fromOutside tells whether a table has something from a parent that is not of a family.
func fromOutside(r *catalog.Relation, h catalog.Heritage, family []*catalog.Relation) bool {
	for _, table := range family {
		if slices.Contains(r.Parents, table.OID) {
			h.Inherited--
		}
	}
	return h.Inherited > 0
}

// repeatForChildren applies the change of a column to the descendants of its table.
func (p *Planner) repeatForChildren(r *catalog.Relation, c *ast.AlterTableCmd, only bool) {
	for _, table := range p.Edit.Family(r)[1:] {
		switch {
		case !only:
			p.CheckChangeable(table)
			p.alter(table.OID).command(c)
		case c.Kind == ast.ATAlterColumnType:
			p.failf(-1, pgerr.InvalidTableDefinition, "type of inherited column \"%s\" must be changed in child tables too", c.Name)
		case c.Kind == ast.ATDropExpression:
			p.failf(-1, pgerr.FeatureNotSupported, "ALTER TABLE / DROP EXPRESSION must be applied to child tables too")
		case c.Kind == ast.ATDropNotNull && r.Key != nil:
			p.fail(-1, errOnlyRemoves())
		case c.Kind == ast.ATSetNotNull && r.Key != nil && !table.Column(c.Name).NotNull:
			p.fail(-1, pgerr.New(pgerr.InvalidTableDefinition, "constraint must be added to child tables too").
				WithDetail("Column \"%s\" of relation \"%s\" is not already NOT NULL.", c.Name, table.Name).WithHint(notOnly))
		}
	}
}

// renameInFamily returns the tables, for change, in which a column or a check of one gets another name.
func (p *Planner) renameInFamily(r *catalog.Relation, what string, s *ast.RenameStmt, of func(*catalog.Relation) catalog.Heritage) []*catalog.Relation {
	family := p.Edit.Family(r)
	if s.Rel.Only && len(family) > 1 {
		p.failf(-1, pgerr.InvalidTableDefinition, "inherited %s \"%s\" must be renamed in child tables too", what, s.Sub)
	}
	for i, table := range family {
		if fromOutside(table, of(table), family) {
			p.failf(-1, pgerr.InvalidTableDefinition, "cannot rename inherited %s \"%s\"", what, s.Sub)
		}
		family[i] = p.Edit.Relation(table.OID)
	}
	return family
}
