package ddl

import (
	"cmp"
	"slices"

	"polyreme/pgsql/analyze"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/level"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgwire/pgerr"
)

// This file has what statements say about NOT NULL as a constraint. The rest follows when the edit ends (catalog/not_null.go).
// At level 15 the name of such a constraint is not kept, as in PostgreSQL 15.
// https://www.postgresql.org/docs/18/ddl-constraints.html#DDL-CONSTRAINTS-NOT-NULL

// hasNotNullRows tells whether NOT NULL is a constraint. Else it refuses the forms of a definition that need one.
func (d *Planner) hasNotNullRows(def *ast.Constraint) bool {
	if def.NoInherit {
		d.names.NeedLevel(level.NotNullRows, def.Pos(), "NOT NULL with NO INHERIT is", "Use CHECK (column IS NOT NULL) NO INHERIT.")
	} else if def.NotValid {
		d.names.NeedLevel(level.NotNullRows, def.Pos(), "NOT NULL with NOT VALID is", "Use CHECK (column IS NOT NULL) NOT VALID.")
	}
	return d.names.Catalog.Level.Has(level.NotNullRows)
}

// notNullColumn returns the column of NOT NULL where that is written as a constraint of the table.
func (d *Planner) notNullColumn(r *catalog.Relation, def *ast.Constraint) *catalog.Column {
	c := r.Column(def.Columns[0])
	if c == nil && analyze.IsSystemColumn(def.Columns[0]) {
		d.failf(-1, pgerr.FeatureNotSupported, "cannot add not-null constraint on system column \"%s\"", def.Columns[0])
	} else if c == nil {
		d.failf(-1, pgerr.UndefinedColumn, "column \"%s\" of relation \"%s\" does not exist", def.Columns[0], r.Name)
	}
	return c
}

// declareNotNull is NOT NULL of a new column, written or implied. It returns the constraint, which is nil at level 15.
func (d *Planner) declareNotNull(r *catalog.Relation, c *catalog.Column, def *ast.Constraint) *catalog.Constraint {
	if c.NotNull = true; !d.hasNotNullRows(def) || r.Kind != catalog.KindTable || d.materialized != nil {
		return nil
	}
	k := r.NotNullOf(c)
	switch {
	case def.NoInherit && r.Key != nil:
		d.fail(-1, errNoInheritOnPartitioned())
	case def.NoInherit && d.inheritsNotNull(r, c):
		d.fail(-1, pgerr.New(pgerr.DatatypeMismatch, "cannot define not-null constraint with NO INHERIT on column \"%s\"", c.Name).
			WithDetail("The column has an inherited not-null constraint."))
	case k == nil:
		k = d.Edit.NewNotNull(r, c)
		k.NoInherit = def.NoInherit
	case k.NoInherit != def.NoInherit:
		d.failf(-1, pgerr.SyntaxError, "conflicting NO INHERIT declaration for not-null constraint on column \"%s\"", c.Name)
	case k.Name != "" && def.Name != "" && k.Name != def.Name:
		d.failf(-1, pgerr.SyntaxError, "conflicting not-null constraint names \"%s\" and \"%s\"", k.Name, def.Name)
	}
	if k.Name == "" {
		d.explicitName(r, def.Name)
		k.Name = def.Name
	}
	return k
}

// checkNoInherit refuses a column with NOT NULL NO INHERIT that has or implies another NOT NULL.
func (d *Planner) checkNoInherit(def *ast.ColumnDef) {
	noInherit := func(k *ast.Constraint) bool { return k.Kind == ast.ConstraintNotNull && k.NoInherit }
	inherits := func(k *ast.Constraint) bool {
		return k.Kind == ast.ConstraintNotNull && !k.NoInherit || k.Kind == ast.ConstraintPrimary || k.Kind == ast.ConstraintIdentity
	}
	serial := def.Type != nil && serialType(def.Type) != 0
	if d.has(level.NotNullRows) && slices.ContainsFunc(def.Constraints, noInherit) && (serial || slices.ContainsFunc(def.Constraints, inherits)) {
		d.failf(-1, pgerr.SyntaxError, "conflicting NO INHERIT declarations for not-null constraints on column \"%s\"", def.Name)
	}
}

func errNoInheritOnPartitioned() *pgerr.Error {
	return pgerr.New(pgerr.FeatureNotSupported, "not-null constraints on partitioned tables cannot be NO INHERIT")
}

func (d *Planner) inheritsNotNull(r *catalog.Relation, c *catalog.Column) bool {
	return slices.ContainsFunc(r.Parents, func(oid uint32) bool {
		parent := d.Edit.Peek(oid)
		return parent.Column(c.Name) != nil && parent.PassesNotNull(parent.Column(c.Name))
	})
}

// keyNotNull is the NOT NULL that a primary key implies.
func (d *Planner) keyNotNull(r *catalog.Relation, c *catalog.Column) {
	if d.names.Catalog.RelationByOID(r.OID) == nil { // the table is new
		d.declareNotNull(r, c, &ast.Constraint{At: ast.NoPos})
	} else if k := r.NotNullOf(c); k != nil {
		d.checkFitForKey(r, c, k)
	}
	c.NotNull = true
}

// checkFitForKey refuses a primary key on a column whose NOT NULL does not hold for all rows, or not for the children.
func (d *Planner) checkFitForKey(r *catalog.Relation, c *catalog.Column, k *catalog.Constraint) {
	refuse := func(mark, remedy string) {
		d.fail(-1, pgerr.New(pgerr.ObjectNotInPrerequisiteState, "cannot create primary key on column \"%s\"", c.Name).
			WithDetail("The constraint \"%s\" on column \"%s\" of table \"%s\", marked %s, is incompatible with a primary key.", k.Name, c.Name, r.Name, mark).
			WithHint("You might need to %s.", remedy))
	}
	switch {
	case k.NoInherit:
		refuse("NO INHERIT", "make the existing constraint inheritable using ALTER TABLE ... ALTER CONSTRAINT ... INHERIT")
	case !k.Validated:
		refuse("NOT VALID", "validate it using ALTER TABLE ... VALIDATE CONSTRAINT")
	}
}

// checkChildrenForKey refuses a new primary key if a descendant of its table has a NOT NULL on the column that cannot stand for the table's.
func (d *Planner) checkChildrenForKey(r *catalog.Relation, column string, only bool) {
	for _, table := range d.Edit.Family(r)[1:] {
		c := table.Column(column)
		if k := table.NotNullOf(c); k != nil && only {
			d.checkFitForKey(table, c, k)
		} else if k != nil && k.NoInherit {
			d.mergeNotNull(table, k, &ast.Constraint{}, true)
		}
	}
}

// asInherited is a column of a table as a new child gets it. Such a child has no rows that a constraint could be NOT VALID for.
func asInherited(parent *catalog.Relation, c *catalog.Column) *catalog.Column {
	passed := *c
	passed.NotNull = parent.PassesNotNull(c)
	return &passed
}

// matchNotNull requires NOT NULL of a table that gets a parent with it.
func (d *Planner) matchNotNull(child, parent *catalog.Relation, c *catalog.Column) {
	own := child.Column(c.Name)
	switch k := child.NotNullOf(own); {
	case !parent.PassesNotNull(c):
	case k == nil && !own.NotNull && parent.NotNullOf(c) == nil:
		d.failf(-1, pgerr.DatatypeMismatch, "column \"%s\" in child table must be marked NOT NULL", c.Name)
	case k == nil && !own.NotNull:
		d.failf(-1, pgerr.DatatypeMismatch, "column \"%s\" in child table \"%s\" must be marked NOT NULL", c.Name, child.Name)
	case k != nil:
		d.checkMergeable(k, &catalog.Constraint{Name: k.Name, Validated: c.NotNull}, "child table \""+child.Name+"\"")
		k.NotLocal = k.NotLocal || child.Bound != nil
	}
}

// alterNotNull is alterFamily for the actions that are about such a constraint. It reports false for any other.
func (d *Planner) alterNotNull(r *catalog.Relation, cmd *ast.AlterTableCmd, only bool) bool {
	if def := cmd.Constraint; cmd.Kind == ast.ATAddConstraint && def.Kind == ast.ConstraintNotNull {
		if c := d.notNullColumn(r, def); d.hasNotNullRows(def) {
			d.addNotNull(r, c, def, only, false)
		} else {
			d.alterFamily(r, &ast.AlterTableCmd{Kind: ast.ATSetNotNull, Name: c.Name}, only)
		}
		return true
	}
	if !d.names.Catalog.Level.Has(level.NotNullRows) {
		return false
	}
	switch k := r.Constraint(cmd.Name); {
	case cmd.Kind == ast.ATSetNotNull:
		d.setFamilyNotNull(r, d.column(r, cmd.Name), only)
	case cmd.Kind == ast.ATDropNotNull:
		d.checkNotInherited(r, cmd)
		d.dropFamilyNotNull(r, d.column(r, cmd.Name), only)
	case cmd.Name == "" || k == nil || k.Kind != catalog.NotNull:
		return false
	case cmd.Kind == ast.ATDropConstraint:
		d.dropFamilyNotNull(r, r.ColumnByNum(k.Columns[0]), only)
	case cmd.Kind == ast.ATValidateConstraint:
		d.validateNotNull(r, r.ColumnByNum(k.Columns[0]), only)
	case cmd.Kind == ast.ATAlterConstraint && cmd.Constraint.AltersInherit:
		d.alterNotNullInherit(r, k, cmd.Constraint.NoInherit)
	default:
		return false
	}
	return true
}

// setFamilyNotNull is SET NOT NULL. With ONLY the children of a table do not inherit the constraint.
func (d *Planner) setFamilyNotNull(r *catalog.Relation, c *catalog.Column, only bool) {
	switch k := r.NotNullOf(c); {
	case k == nil:
		d.addNotNull(r, c, &ast.Constraint{NoInherit: only && r.Key == nil && d.Edit.Children(r.OID) != nil}, only, false)
	case k.NoInherit && !only:
		d.fail(-1, errStaysNoInherit(r, k))
	default:
		k.NotLocal = k.NotLocal && !k.Validated
		d.validateNotNull(r, c, only)
	}
}

// addNotNull gives a column that is there a constraint, or merges a definition with the one that it has. fromParent tells that the
// statement names an ancestor of the table.
func (d *Planner) addNotNull(r *catalog.Relation, c *catalog.Column, def *ast.Constraint, only, fromParent bool) {
	t := d.alter(r.OID)
	if def.NoInherit && r.Key != nil {
		d.fail(-1, errNoInheritOnPartitioned())
	}
	if k := r.NotNullOf(c); k != nil {
		d.mergeNotNull(r, k, def, fromParent)
		return
	}
	if !fromParent {
		d.explicitName(r, def.Name)
	}
	k := d.Edit.NewNotNull(r, c)
	if k.NoInherit, k.NotLocal, k.Validated = def.NoInherit, fromParent, c.NotNull || !def.NotValid; !fromParent {
		k.Name = def.Name
	}
	if k.Validated {
		t.setNotNull(c)
	} else {
		t.define()
	}
	if k.NoInherit {
		return
	}
	for _, child := range d.children(r) {
		if only {
			d.fail(-1, pgerr.New(pgerr.InvalidTableDefinition, "constraint must be added to child tables too").WithHint(notOnly))
		}
		d.addNotNull(child, child.Column(c.Name), def, false, true)
	}
}

func (d *Planner) mergeNotNull(r *catalog.Relation, k *catalog.Constraint, def *ast.Constraint, fromParent bool) {
	refuse := func(format string, args ...any) *pgerr.Error {
		return pgerr.New(pgerr.ObjectNotInPrerequisiteState, format, args...)
	}
	switch {
	case k.NoInherit != def.NoInherit:
		d.fail(-1, refuse("cannot change NO INHERIT status of NOT NULL constraint \"%s\" on relation \"%s\"", k.Name, r.Name).
			WithHint("You might need to make the existing constraint inheritable using ALTER TABLE ... ALTER CONSTRAINT ... INHERIT."))
	case !k.Validated && !def.NotValid:
		d.fail(-1, errNotValid(r, k))
	case fromParent:
	case def.Name != "" && k.Name != "" && def.Name != k.Name:
		d.fail(-1, refuse("cannot create not-null constraint \"%s\" on column \"%s\" of table \"%s\"", def.Name, def.Columns[0], r.Name).
			WithDetail("A not-null constraint named \"%s\" already exists for this column.", k.Name))
	default:
		k.Name, k.NotLocal = cmp.Or(k.Name, def.Name), false
	}
}

func errStaysNoInherit(r *catalog.Relation, k *catalog.Constraint) *pgerr.Error {
	return pgerr.New(pgerr.FeatureNotSupported, "cannot change NO INHERIT status of NOT NULL constraint \"%s\" on relation \"%s\"", k.Name, r.Name)
}

func errNotValid(r *catalog.Relation, k *catalog.Constraint) *pgerr.Error {
	return pgerr.New(pgerr.ObjectNotInPrerequisiteState, "incompatible NOT VALID constraint \"%s\" on relation \"%s\"", k.Name, r.Name).
		WithHint("You might need to validate it using ALTER TABLE ... VALIDATE CONSTRAINT.")
}

// validateNotNull is VALIDATE CONSTRAINT.
func (d *Planner) validateNotNull(r *catalog.Relation, c *catalog.Column, only bool) {
	k := r.NotNullOf(c)
	if k == nil || k.Validated {
		return
	}
	t := d.alter(r.OID)
	k.Validated, t.validates = true, true
	t.setNotNull(c)
	if t.validates = false; k.NoInherit {
		return
	}
	for _, child := range d.children(r) {
		if only && !child.Column(c.Name).NotNull {
			d.failf(-1, pgerr.InvalidTableDefinition, "constraint must be validated on child tables too")
		}
		d.validateNotNull(child, child.Column(c.Name), false)
	}
}

// dropFamilyNotNull is DROP NOT NULL, and DROP CONSTRAINT.
func (d *Planner) dropFamilyNotNull(r *catalog.Relation, c *catalog.Column, only bool) {
	k := r.NotNullOf(c)
	if k != nil && k.Inherited > 0 && c.Identity == 0 {
		d.failf(-1, pgerr.InvalidTableDefinition, "cannot drop inherited constraint \"%s\" of relation \"%s\"", k.Name, r.Name)
	}
	t := d.alter(r.OID)
	if t.dropNotNull(&ast.AlterTableCmd{Name: c.Name}); k == nil {
		return
	}
	d.Edit.DropNotNull(r, k)
	if t.define(); k.NoInherit {
		return
	}
	for _, child := range d.children(r) {
		if own := child.NotNullOf(child.Column(c.Name)); own != nil && goesWithParent(&own.Heritage, only) {
			own.Heritage = catalog.Heritage{}
			d.dropFamilyNotNull(child, child.Column(c.Name), false)
		}
	}
}

// alterNotNullInherit is ALTER CONSTRAINT with INHERIT or NO INHERIT. Children keep what they no longer inherit.
func (d *Planner) alterNotNullInherit(r *catalog.Relation, k *catalog.Constraint, noInherit bool) {
	switch {
	case noInherit && r.Key != nil:
		d.failf(-1, pgerr.FeatureNotSupported, "not-null constraint \"%s\" on partitioned table \"%s\" cannot be NO INHERIT", k.Name, r.Name)
	case noInherit && k.Inherited > 0:
		d.failf(-1, pgerr.ObjectNotInPrerequisiteState, "cannot alter inherited constraint \"%s\" on relation \"%s\"", k.Name, r.Name)
	case noInherit == k.NoInherit:
		return
	}
	k.NoInherit = noInherit
	for _, child := range d.children(r) {
		if c := child.Column(r.ColumnByNum(k.Columns[0]).Name); noInherit {
			child.NotNullOf(c).NotLocal = false
		} else if own := child.NotNullOf(c); own != nil && own.NoInherit {
			d.fail(-1, errStaysNoInherit(child, own))
		} else {
			d.addNotNull(child, c, &ast.Constraint{NotValid: !k.Validated}, false, true)
		}
	}
}

// declareDomainNotNull is NOT NULL of a domain.
func (d *Planner) declareDomainNotNull(t *catalog.Type, def *ast.Constraint) {
	if def.NoInherit {
		d.failf(def.Pos(), pgerr.InvalidObjectDefinition, "not-null constraints for domains cannot be marked NO INHERIT")
	}
	if t.NotNull = true; def.Name == "" || !d.hasNotNullRows(def) {
		return
	}
	if slices.ContainsFunc(t.Constraints(), func(k *catalog.Constraint) bool { return k.Name == def.Name }) {
		d.failf(-1, pgerr.DuplicateObject, "constraint \"%s\" for domain \"%s\" already exists", def.Name, t.Name)
	}
	t.NotNullBy = &catalog.Constraint{OID: d.Edit.NewOID(), Name: def.Name, Kind: catalog.NotNull, Validated: true}
}

// domainAction is the kind of an ALTER DOMAIN, with NOT NULL as a constraint taken for SET NOT NULL and DROP NOT NULL.
func domainAction(t *catalog.Type, s *ast.AlterDomainStmt) ast.AlterDomainKind {
	switch {
	case s.Kind == ast.DomainAddConstraint && s.Constraint.Kind == ast.ConstraintNotNull:
		return ast.DomainSetNotNull
	case s.Kind == ast.DomainDropConstraint && t.NotNullBy != nil && t.NotNullBy.Name == s.Name:
		return ast.DomainDropNotNull
	}
	return s.Kind
}
