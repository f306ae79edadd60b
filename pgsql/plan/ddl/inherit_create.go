package ddl

import (
	"cmp"
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgwire/pgerr"
)

// beginChild gives a new table the parents of its statement, and their columns.
func (p *Planner) beginChild(r *catalog.Relation, s *ast.CreateStmt) {
	if s.PartitionOf != nil {
		parent := p.familyTable(s.PartitionOf, "")
		if parent.Key == nil {
			p.failf(-1, pgerr.InvalidObjectDefinition, "\"%s\" is not partitioned", parent.Name)
		}
		p.checkPartitionPersistence(r, parent, "create")
		p.placePartition(r, parent, s.Bound)
	}
	if s.PartitionBy != nil && s.Inherits != nil {
		p.failf(-1, pgerr.InvalidObjectDefinition, "cannot create partitioned table as inheritance child")
	}
	for _, rv := range s.Inherits {
		parent := p.familyTable(rv, "")
		if parent.Key != nil {
			p.failf(-1, pgerr.WrongObjectType, "cannot inherit from partitioned table \"%s\"", parent.Name)
		} else if parent.Bound != nil {
			p.failf(-1, pgerr.WrongObjectType, "cannot inherit from partition \"%s\"", parent.Name)
		}
		p.linkChild(r, parent)
	}
	for _, oid := range r.Parents {
		for _, c := range p.Edit.Peek(oid).LiveColumns() {
			p.takeColumn(r, c)
		}
	}
}

// takeColumn gives a new table a column of one of its parents.
func (p *Planner) takeColumn(r *catalog.Relation, c *catalog.Column) {
	own := r.Column(c.Name)
	if own == nil {
		p.copyColumn(r, c)
		return
	}
	p.names.Notice(pgerr.SuccessfulCompletion, "merging multiple inherited definitions of column \"%s\"", c.Name)
	if p.checkAlike("inherited column", own, c); own.Generated != c.Generated {
		p.failf(-1, pgerr.DatatypeMismatch, "inherited column \"%s\" has a generation conflict", c.Name)
	}
	own.NotNull = own.NotNull || c.NotNull
	p.Edit.SetDefault(own, cmp.Or(own.Default, c.Default))
	own.Inherited++
}

func (p *Planner) copyColumn(r *catalog.Relation, c *catalog.Column) *catalog.Column {
	own := p.Edit.NewColumn(r, c.Name, c.Type, c.Typmod)
	own.Domain, own.NotNull, own.Generated, own.Collation, own.Heritage = c.Domain, c.NotNull, c.Generated, c.Collation, inherited
	p.Edit.SetDefault(own, c.Default)
	return own
}

func (p *Planner) checkAlike(what string, first, second *catalog.Column) {
	if !sameType(first, second) {
		p.fail(-1, pgerr.New(pgerr.DatatypeMismatch, "%s \"%s\" has a type conflict", what, first.Name).
			WithDetail("%s versus %s", p.names.FullTypeText(first.Type, first.Typmod), p.names.FullTypeText(second.Type, second.Typmod)))
	}
	if first.Collation != second.Collation {
		p.fail(-1, pgerr.New(pgerr.CollationMismatch, "%s \"%s\" has a collation conflict", what, first.Name).
			WithDetail("\"%s\" versus \"%s\"", catalog.CollationName(first.Collation), catalog.CollationName(second.Collation)))
	}
}

// declareColumn returns the last column of a new table, which its statement declares; or in its place the
// inherited one of that name.
func (p *Planner) declareColumn(r *catalog.Relation) *catalog.Column {
	c := r.Columns[len(r.Columns)-1]
	first := r.Column(c.Name)
	if first == c {
		return c
	}
	if !first.NotLocal {
		p.failf(-1, pgerr.DuplicateColumn, "column \"%s\" specified more than once", c.Name)
	}
	if declared := slices.DeleteFunc(r.LiveColumns(), func(c *catalog.Column) bool { return c.NotLocal }); len(declared) == int(first.Num) {
		p.names.Notice(pgerr.SuccessfulCompletion, "merging column \"%s\" with inherited definition", c.Name)
	} else {
		p.names.Notice(pgerr.SuccessfulCompletion, "moving and merging column \"%s\" with inherited definition", c.Name)
		p.names.Detail("User-specified column moved to the position of the inherited column.")
	}
	p.checkAlike("column", first, c)
	r.Columns, first.NotLocal, first.NotNull = r.Columns[:len(r.Columns)-1], false, first.NotNull || c.NotNull
	return first
}

// columnOption returns the column of a new partition that its statement says more of.
func (p *Planner) columnOption(r *catalog.Relation, def *ast.ColumnDef) *catalog.Column {
	c := r.Column(def.Name)
	switch {
	case c == nil:
		p.failf(-1, pgerr.UndefinedColumn, "column \"%s\" does not exist", def.Name)
	case declares(def, ast.ConstraintIdentity):
		p.failf(-1, pgerr.FeatureNotSupported, "identity columns are not supported on partitions")
	case declares(def, ast.ConstraintGenerated):
		p.failf(-1, pgerr.FeatureNotSupported, "generated columns are not supported on partitions")
	}
	return c
}

func declares(def *ast.ColumnDef, kind ast.ConstraintKind) bool {
	return def != nil && slices.ContainsFunc(def.Constraints, func(k *ast.Constraint) bool { return k.Kind == kind })
}

// completeChild gives a new table that has its columns its partition key, and the rest of what it inherits.
func (p *Planner) completeChild(r *catalog.Relation, s *ast.CreateStmt) {
	if s.PartitionBy != nil {
		r.Key = p.partitionKey(r, s.PartitionBy)
	}
	if r.Parents == nil {
		return
	}
	declared := map[string]*ast.ColumnDef{}
	for _, def := range s.Columns {
		if declared[def.Name] != nil {
			p.failf(-1, pgerr.DuplicateColumn, "column \"%s\" specified more than once", def.Name)
		}
		declared[def.Name] = def
	}
	for _, oid := range r.Parents {
		parent := p.Edit.Peek(oid)
		for _, c := range parent.LiveColumns() {
			p.checkInheritedDefault(r, c, declared[c.Name])
		}
		for _, k := range inheritedChecks(parent) {
			p.takeCheck(r, parent, k)
		}
		if r.Bound != nil {
			p.furnishPartition(r, parent)
		}
	}
}

// childCreated looks at the constraints and indexes of a new table.
func (p *Planner) childCreated(r *catalog.Relation) {
	for _, k := range r.Constraints {
		p.passConstraint(r, k, false)
	}
	for _, i := range r.Indexes {
		p.passIndex(r, i, false)
	}
}

// checkInheritedDefault refuses a column whose value comes from two places. def is nil where it is only inherited.
func (p *Planner) checkInheritedDefault(r *catalog.Relation, from *catalog.Column, def *ast.ColumnDef) {
	differs := from.Default != "" && slices.ContainsFunc(r.Parents, func(oid uint32) bool {
		other := p.Edit.Peek(oid).Column(from.Name)
		return other != nil && other.Default != "" && other.Default != from.Default
	})
	switch {
	case from.Generated == 0 && differs && !declares(def, ast.ConstraintDefault):
		p.fail(-1, pgerr.New(pgerr.InvalidColumnDefinition, "column \"%s\" inherits conflicting default values", from.Name).
			WithHint("To resolve the conflict, specify a default explicitly."))
	case from.Generated == 0:
	case declares(def, ast.ConstraintGenerated):
		p.fail(-1, pgerr.New(pgerr.InvalidColumnDefinition, "child column \"%s\" specifies generation expression", from.Name).
			WithHint("Omit the generation expression in the definition of the child table column to inherit the generation expression from the parent table."))
	case declares(def, ast.ConstraintDefault):
		p.failf(-1, pgerr.InvalidColumnDefinition, "column \"%s\" inherits from generated column but specifies default", from.Name)
	case declares(def, ast.ConstraintIdentity):
		p.failf(-1, pgerr.InvalidColumnDefinition, "column \"%s\" inherits from generated column but specifies identity", from.Name)
	case differs:
		p.failf(-1, pgerr.InvalidColumnDefinition, "column \"%s\" inherits conflicting generation expressions", from.Name)
	}
}

// takeCheck gives a new table a check of one of its parents.
func (p *Planner) takeCheck(r, parent *catalog.Relation, k *catalog.Constraint) {
	switch own := r.Constraint(k.Name); {
	case own == nil:
		p.copyConstraint(r, parent, k).Validated = true
	case own.Expr != k.Expr:
		p.failf(-1, pgerr.DuplicateObject, "check constraint name \"%s\" appears multiple times but with different expressions", k.Name)
	default:
		if own.Inherited++; own.Inherited == 1 { // by LIKE
			p.noticeMerged(k)
		}
	}
}
