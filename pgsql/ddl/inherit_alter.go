package ddl

import (
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/level"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgwire/pgerr"
)

// alterFamily applies an action of ALTER TABLE to a table and, unless that is named with ONLY, to its
// descendants as far as it concerns them.
func (d *Planner) alterFamily(r *catalog.Relation, c *ast.AlterTableCmd, only bool) {
	if d.alterNotNull(r, c, only) {
		return
	}
	switch c.Kind {
	case ast.ATAddInherit:
		d.inherit(r, c.Rel)
	case ast.ATDropInherit:
		d.disinherit(r, c.Rel)
	case ast.ATAttachPartition:
		d.attachPartition(r, c)
	case ast.ATDetachPartition:
		d.detachPartition(r, c)
	case ast.ATDetachFinalize:
		d.finalizeDetach(r, c)
	case ast.ATAddColumn, ast.ATAddConstraint:
		d.addToFamily(r, c, only)
	case ast.ATDropColumn:
		if column := r.Column(c.Name); column != nil && column.Inherited > 0 {
			d.failf(-1, pgerr.InvalidTableDefinition, "cannot drop inherited column \"%s\"", c.Name)
		}
		d.dropFamilyColumn(r, c, only)
	case ast.ATDropConstraint:
		if k := r.Constraint(c.Name); k != nil && k.Inherited > 0 {
			d.failf(-1, pgerr.InvalidTableDefinition, "cannot drop inherited constraint \"%s\" of relation \"%s\"", c.Name, r.Name)
		}
		d.dropFamilyConstraint(r, c, only)
	case ast.ATValidateConstraint, ast.ATAlterConstraint:
		if c.Constraint != nil && r.Constraint(c.Constraint.Name) != nil && r.Constraint(c.Constraint.Name).Parent != 0 {
			d.fail(-1, pgerr.New(pgerr.ObjectNotInPrerequisiteState, "cannot alter constraint \"%s\" on relation \"%s\"", c.Constraint.Name, r.Name).
				WithHint("You may alter the constraint it derives from, instead."))
		}
		d.alterFamilyConstraint(r, *c, only)
	case ast.ATAddIdentity, ast.ATSetIdentity, ast.ATDropIdentity:
		d.alterIdentity(r, c, only)
	case ast.ATSetStatistics, ast.ATSetStorage, ast.ATSetExpression:
		d.alter(r.OID).command(c)
		d.repeatForChildren(r, c, only)
	case ast.ATColumnDefault, ast.ATSetNotNull, ast.ATDropNotNull, ast.ATDropExpression, ast.ATAlterColumnType:
		if c.Kind == ast.ATDropExpression && only && d.Edit.Children(r.OID) != nil {
			d.failf(-1, pgerr.FeatureNotSupported, "ALTER TABLE / DROP EXPRESSION must be applied to child tables too")
		}
		d.checkNotInherited(r, c)
		d.alter(r.OID).command(c)
		d.repeatForChildren(r, c, only)
	default:
		d.alter(r.OID).command(c)
	}
}

// addToFamily is ADD COLUMN and ADD CONSTRAINT.
func (d *Planner) addToFamily(r *catalog.Relation, c *ast.AlterTableCmd, only bool) {
	if c.Column != nil && r.Bound != nil {
		d.failf(-1, pgerr.WrongObjectType, "cannot add column to a partition")
	} else if c.Constraint != nil && c.Constraint.IndexName != "" && r.Key != nil {
		d.failf(-1, pgerr.FeatureNotSupported, "ALTER TABLE / ADD CONSTRAINT USING INDEX is not supported on partitioned tables")
	}
	columns, constraints := len(r.Columns), len(r.Constraints)
	d.alter(r.OID).command(c)
	for _, column := range r.Columns[columns:] {
		d.passColumn(r, column, only)
	}
	for _, k := range r.Constraints[constraints:] {
		d.passConstraint(r, k, only)
	}
}

func (d *Planner) passColumn(r *catalog.Relation, c *catalog.Column, only bool) {
	for _, child := range d.children(r) {
		switch own := child.Column(c.Name); {
		case only:
			d.failf(-1, pgerr.InvalidTableDefinition, "column must be added to child tables too")
		case c.Identity != 0 && (r.Key == nil || !d.has(level.Inheritance)):
			d.failf(-1, pgerr.InvalidTableDefinition, "cannot recursively add identity column to table that has child tables")
		case own != nil:
			d.checkSameType(child, own, c)
			d.names.Notice(pgerr.SuccessfulCompletion, "merging definition of column \"%s\" for child \"%s\"", c.Name, child.Name)
			if own.Inherited++; r.NotNullOf(c) != nil && r.PassesNotNull(c) {
				d.addNotNull(child, own, &ast.Constraint{}, false, true)
			}
		default:
			own = d.copyColumn(child, asInherited(r, c))
			own.Identity = c.Identity
			d.alter(child.OID).fillColumn(own)
			d.passColumn(child, own, false)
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

func (d *Planner) dropFamilyColumn(r *catalog.Relation, c *ast.AlterTableCmd, only bool) {
	column := r.Column(c.Name)
	if column == nil {
		d.alter(r.OID).command(c)
		return
	}
	for _, table := range d.Edit.Family(r) {
		if only && r.Key != nil && table != r {
			d.fail(-1, pgerr.New(pgerr.InvalidTableDefinition, "cannot drop column from only the partitioned table when partitions exist").WithHint(notOnly))
		}
		d.checkNotInKey(table, table.Column(c.Name), "drop")
	}
	had, columns := inheritedChecks(r), r.LiveColumns()
	d.alter(r.OID).command(c)
	for _, child := range d.children(r) {
		if goesWithParent(&child.Column(c.Name).Heritage, only) {
			d.dropFamilyColumn(child, c, false)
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

func (d *Planner) checkNotInKey(r *catalog.Relation, c *catalog.Column, verb string) {
	if d.inPartitionKey(r, c) {
		d.failf(-1, pgerr.InvalidTableDefinition, "cannot %s column \"%s\" because it is part of the partition key of relation \"%s\"", verb, c.Name, r.Name)
	}
}

func errOnlyRemoves() *pgerr.Error {
	return pgerr.New(pgerr.InvalidTableDefinition, "cannot remove constraint from only the partitioned table when partitions exist").WithHint(notOnly)
}

func (d *Planner) dropFamilyConstraint(r *catalog.Relation, c *ast.AlterTableCmd, only bool) {
	k := r.Constraint(c.Name)
	if d.alter(r.OID).command(c); k == nil {
		return
	}
	only = only && k.Kind == catalog.Check
	for _, child := range d.children(r) {
		if only && r.Key != nil && !d.has(level.Inheritance) {
			d.fail(-1, errOnlyRemoves())
		}
		if own := counterpart(child, k); own != nil && goesWithParent(&own.Heritage, only) {
			d.dropFamilyConstraint(child, &ast.AlterTableCmd{Kind: c.Kind, Name: own.Name, Behavior: c.Behavior}, false)
		}
	}
}

// alterFamilyConstraint is VALIDATE and ALTER CONSTRAINT.
func (d *Planner) alterFamilyConstraint(r *catalog.Relation, c ast.AlterTableCmd, only bool) {
	d.alter(r.OID).command(&c)
	name := &c.Name
	if c.Constraint != nil {
		c.Constraint = new(*c.Constraint)
		name = &c.Constraint.Name
	}
	k := r.Constraint(*name)
	for _, child := range d.children(r) {
		if own := counterpart(child, k); own != nil && only && !own.Validated {
			d.failf(-1, pgerr.InvalidTableDefinition, "constraint must be validated on child tables too")
		} else if own != nil {
			*name = own.Name
			d.alterFamilyConstraint(child, c, only)
		}
	}
}

// checkNotInherited refuses a change of a column that the table's parents decide about.
func (d *Planner) checkNotInherited(r *catalog.Relation, c *ast.AlterTableCmd) {
	switch column := r.Column(c.Name); {
	case column == nil:
	case c.Kind == ast.ATAlterColumnType && column.Inherited > 0:
		d.failf(-1, pgerr.InvalidTableDefinition, "cannot alter inherited column \"%s\"", c.Name)
	case c.Kind == ast.ATAlterColumnType:
		family := d.Edit.Family(r)
		for _, table := range family {
			if own := table.Column(c.Name); fromOutside(table, own.Heritage, family) {
				d.failf(-1, pgerr.InvalidTableDefinition, "cannot alter inherited column \"%s\" of relation \"%s\"", c.Name, table.Name)
			}
			d.checkNotInKey(table, table.Column(c.Name), "alter")
		}
	case c.Kind == ast.ATDropExpression && column.Inherited > 0:
		d.failf(-1, pgerr.InvalidTableDefinition, "cannot drop generation expression from inherited column")
	case c.Kind == ast.ATDropNotNull && r.Bound != nil && column.Identity == 0 && d.Edit.Peek(r.Parents[0]).Column(c.Name).NotNull:
		d.failf(-1, pgerr.InvalidTableDefinition, "column \"%s\" is marked NOT NULL in parent table", c.Name)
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
func (d *Planner) repeatForChildren(r *catalog.Relation, c *ast.AlterTableCmd, only bool) {
	for _, table := range d.Edit.Family(r)[1:] {
		switch {
		case !only:
			d.CheckChangeable(table)
			d.alter(table.OID).command(c)
		case c.Kind == ast.ATAlterColumnType:
			d.failf(-1, pgerr.InvalidTableDefinition, "type of inherited column \"%s\" must be changed in child tables too", c.Name)
		case c.Kind == ast.ATDropNotNull && r.Key != nil:
			d.fail(-1, errOnlyRemoves())
		case c.Kind == ast.ATSetNotNull && r.Key != nil && !table.Column(c.Name).NotNull:
			d.fail(-1, pgerr.New(pgerr.InvalidTableDefinition, "constraint must be added to child tables too").
				WithDetail("Column \"%s\" of relation \"%s\" is not already NOT NULL.", c.Name, table.Name).WithHint(notOnly))
		}
	}
}

// renameInFamily returns the tables, for change, in which a column or a check of one gets another name.
func (d *Planner) renameInFamily(r *catalog.Relation, what string, s *ast.RenameStmt, of func(*catalog.Relation) catalog.Heritage) []*catalog.Relation {
	family := d.Edit.Family(r)
	if s.Rel.Only && len(family) > 1 {
		d.failf(-1, pgerr.InvalidTableDefinition, "inherited %s \"%s\" must be renamed in child tables too", what, s.Sub)
	}
	for i, table := range family {
		if fromOutside(table, of(table), family) {
			d.failf(-1, pgerr.InvalidTableDefinition, "cannot rename inherited %s \"%s\"", what, s.Sub)
		}
		family[i] = d.Edit.Relation(table.OID)
	}
	return family
}
