package ddl

import (
	"cmp"
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/level"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgwire/pgerr"
)

// beginChild gives a new table the parents of its statement, and their columns.
func (d *Planner) beginChild(r *catalog.Relation, s *ast.CreateStmt) {
	if s.PartitionOf != nil {
		parent := d.familyTable(s.PartitionOf, "")
		if parent.Key == nil {
			d.failf(-1, pgerr.InvalidObjectDefinition, "\"%s\" is not partitioned", parent.Name)
		}
		if slices.ContainsFunc(s.Columns, func(def *ast.ColumnDef) bool { return declares(def, ast.ConstraintIdentity) }) {
			d.failf(-1, pgerr.FeatureNotSupported, "identity columns are not supported on partitions")
		}
		d.checkPartitionPersistence(r, parent, "create")
		d.placePartition(r, parent, s.Bound)
	}
	if s.PartitionBy != nil && s.Inherits != nil {
		d.failf(-1, pgerr.InvalidObjectDefinition, "cannot create partitioned table as inheritance child")
	}
	for _, rv := range s.Inherits {
		parent := d.familyTable(rv, "")
		if parent.Key != nil {
			d.failf(-1, pgerr.WrongObjectType, "cannot inherit from partitioned table \"%s\"", parent.Name)
		} else if parent.Bound != nil {
			d.failf(-1, pgerr.WrongObjectType, "cannot inherit from partition \"%s\"", parent.Name)
		}
		d.linkChild(r, parent)
	}
	for _, oid := range r.Parents {
		for _, c := range d.Edit.Peek(oid).LiveColumns() {
			d.takeColumn(r, asInherited(d.Edit.Peek(oid), c))
			own := r.Column(c.Name)
			d.takeStorage(r, own, d.Edit.Peek(oid).StorageOf(c), own.Inherited > 1, "inherited column")
		}
	}
}

// takeColumn gives a new table a column of one of its parents.
func (d *Planner) takeColumn(r *catalog.Relation, c *catalog.Column) {
	own := r.Column(c.Name)
	if own == nil {
		d.copyColumn(r, c)
		return
	}
	d.names.Notice(pgerr.SuccessfulCompletion, "merging multiple inherited definitions of column \"%s\"", c.Name)
	if d.checkAlike("inherited column", own, c); own.Generated != c.Generated {
		d.failf(-1, pgerr.DatatypeMismatch, "inherited column \"%s\" has a generation conflict", c.Name)
	}
	own.NotNull = own.NotNull || c.NotNull
	d.Edit.SetDefault(own, cmp.Or(own.Default, c.Default))
	own.Inherited++
}

func (d *Planner) copyColumn(r *catalog.Relation, c *catalog.Column) *catalog.Column {
	own := d.Edit.NewColumn(r, c.Name, c.Type, c.Typmod)
	own.Domain, own.NotNull, own.Generated, own.Collation, own.Heritage = c.Domain, c.NotNull, c.Generated, c.Collation, inherited
	d.Edit.SetDefault(own, c.Default)
	return own
}

func (d *Planner) checkAlike(what string, first, second *catalog.Column) {
	if !sameType(first, second) {
		d.fail(-1, pgerr.New(pgerr.DatatypeMismatch, "%s \"%s\" has a type conflict", what, first.Name).
			WithDetail("%s versus %s", d.names.FullTypeText(first.Type, first.Typmod), d.names.FullTypeText(second.Type, second.Typmod)))
	}
	if first.Collation != second.Collation {
		d.fail(-1, pgerr.New(pgerr.CollationMismatch, "%s \"%s\" has a collation conflict", what, first.Name).
			WithDetail("\"%s\" versus \"%s\"", d.names.Catalog.CollationName(first.Collation), d.names.Catalog.CollationName(second.Collation)))
	}
}

// declareColumn returns the last column of a new table, which its statement declares; or in its place the
// inherited one of that name.
func (d *Planner) declareColumn(r *catalog.Relation) *catalog.Column {
	c := r.Columns[len(r.Columns)-1]
	first := r.Column(c.Name)
	if first == c {
		return c
	}
	if !first.NotLocal {
		d.failf(-1, pgerr.DuplicateColumn, "column \"%s\" specified more than once", c.Name)
	}
	if declared := slices.DeleteFunc(r.LiveColumns(), func(c *catalog.Column) bool { return c.NotLocal }); len(declared) == int(first.Num) {
		d.names.Notice(pgerr.SuccessfulCompletion, "merging column \"%s\" with inherited definition", c.Name)
	} else {
		d.names.Notice(pgerr.SuccessfulCompletion, "moving and merging column \"%s\" with inherited definition", c.Name)
		d.names.Detail("User-specified column moved to the position of the inherited column.")
	}
	d.checkAlike("column", first, c)
	r.Columns, first.NotLocal, first.NotNull = r.Columns[:len(r.Columns)-1], false, first.NotNull || c.NotNull
	return first
}

// columnOption returns the column of a new partition or typed table that its statement says more of.
func (d *Planner) columnOption(r *catalog.Relation, def *ast.ColumnDef) *catalog.Column {
	c, kind := r.Column(def.Name), "partitions"
	if r.OfType != 0 {
		kind = "typed tables"
	}
	switch {
	case c == nil:
		d.failf(-1, pgerr.UndefinedColumn, "column \"%s\" does not exist", def.Name)
	case declares(def, ast.ConstraintIdentity):
		d.failf(-1, pgerr.FeatureNotSupported, "identity columns are not supported on %s", kind)
	case declares(def, ast.ConstraintGenerated) && (r.OfType != 0 || !d.has(level.Inheritance)):
		d.failf(-1, pgerr.FeatureNotSupported, "generated columns are not supported on %s", kind)
	}
	return c
}

func declares(def *ast.ColumnDef, kind ast.ConstraintKind) bool {
	return def != nil && slices.ContainsFunc(def.Constraints, func(k *ast.Constraint) bool { return k.Kind == kind })
}

// completeChild gives a new table that has its columns its partition key, and the rest of what it inherits.
func (d *Planner) completeChild(r *catalog.Relation, s *ast.CreateStmt) {
	if s.PartitionBy != nil {
		r.Key = d.partitionKey(r, s.PartitionBy)
		if slices.ContainsFunc(r.NotNulls, func(k *catalog.Constraint) bool { return k.NoInherit }) {
			d.fail(-1, errNoInheritOnPartitioned())
		}
	}
	if r.Parents == nil && r.OfType == 0 {
		return
	}
	declared := map[string]*ast.ColumnDef{}
	for _, def := range s.Columns {
		if declared[def.Name] != nil {
			d.failf(-1, pgerr.DuplicateColumn, "column \"%s\" specified more than once", def.Name)
		}
		declared[def.Name] = def
	}
	for _, oid := range r.Parents {
		parent := d.Edit.Peek(oid)
		for _, c := range parent.LiveColumns() {
			d.checkInheritedDefault(r, c, declared[c.Name])
		}
		for _, k := range inheritedChecks(parent) {
			d.takeCheck(r, parent, k)
		}
		if r.Bound != nil {
			d.furnishPartition(r, parent)
		}
	}
}

// childCreated looks at the constraints and indexes of a new table.
func (d *Planner) childCreated(r *catalog.Relation) {
	for _, k := range r.Constraints {
		d.passConstraint(r, k, false)
	}
	for _, i := range r.Indexes {
		d.passIndex(r, i, false)
	}
}

// checkInheritedDefault refuses a column whose value comes from two places. def is nil where it is only inherited.
func (d *Planner) checkInheritedDefault(r *catalog.Relation, from *catalog.Column, def *ast.ColumnDef) {
	differs := from.Default != "" && slices.ContainsFunc(r.Parents, func(oid uint32) bool {
		other := d.Edit.Peek(oid).Column(from.Name)
		return other != nil && other.Default != "" && other.Default != from.Default
	})
	switch own := r.Column(from.Name); {
	case declares(def, ast.ConstraintGenerated) && d.has(level.Inheritance): // the child's expression goes first
		if from.Generated == 0 {
			d.fail(-1, pgerr.New(pgerr.InvalidColumnDefinition, "child column \"%s\" specifies generation expression", from.Name).
				WithHint("A child table column cannot be generated unless its parent column is."))
		} else if own.Generated != from.Generated {
			d.fail(-1, errGeneratedKind(pgerr.InvalidColumnDefinition, from, own))
		}
	case from.Generated == 0 && differs && !declares(def, ast.ConstraintDefault):
		d.fail(-1, pgerr.New(pgerr.InvalidColumnDefinition, "column \"%s\" inherits conflicting default values", from.Name).
			WithHint("To resolve the conflict, specify a default explicitly."))
	case from.Generated == 0:
	case declares(def, ast.ConstraintGenerated):
		d.fail(-1, pgerr.New(pgerr.InvalidColumnDefinition, "child column \"%s\" specifies generation expression", from.Name).
			WithHint("Omit the generation expression in the definition of the child table column to inherit the generation expression from the parent table."))
	case declares(def, ast.ConstraintDefault):
		d.failf(-1, pgerr.InvalidColumnDefinition, "column \"%s\" inherits from generated column but specifies default", from.Name)
	case declares(def, ast.ConstraintIdentity):
		d.failf(-1, pgerr.InvalidColumnDefinition, "column \"%s\" inherits from generated column but specifies identity", from.Name)
	case differs:
		d.failf(-1, pgerr.InvalidColumnDefinition, "column \"%s\" inherits conflicting generation expressions", from.Name)
	}
}

// takeCheck gives a new table a check of one of its parents.
func (d *Planner) takeCheck(r, parent *catalog.Relation, k *catalog.Constraint) {
	switch own := r.Constraint(k.Name); {
	case own == nil:
		d.copyConstraint(r, parent, k).Validated = !k.NotEnforced
	case !d.sameExpr(r, own.Expr, k.Expr):
		d.failf(-1, pgerr.DuplicateObject, "check constraint name \"%s\" appears multiple times but with different expressions", k.Name)
	default:
		if !k.NotEnforced {
			own.NotEnforced, own.Validated = false, true
		}
		if own.Inherited++; own.Inherited == 1 { // by LIKE
			d.noticeMerged(k)
		}
	}
}
