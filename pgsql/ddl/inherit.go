package ddl

import (
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/level"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
	"polyreme/pgwire/pgerr"
)

// This file keeps tables in step that inherit from each other, or are partitions of one.
//
//  1. A child has the columns of its parents, by name, with their types, and their checks.
//  2. A partition has no other columns, and its table's indexes, foreign keys and row triggers too.
//  3. No two partitions of a table are for the same key.
//  4. A parent counts as changed when it gets or loses a child: plans have its descendants.
//
// https://www.postgresql.org/docs/15/ddl-inherit.html
// https://www.postgresql.org/docs/15/ddl-partitioning.html

// alterRows does something to the rows of a table, unless that is in the making.
func (d *Planner) alterRows(r *catalog.Relation, do func(*alteration)) {
	if d.names.Catalog.RelationByOID(r.OID) != nil {
		do(d.alter(r.OID))
	}
}

// children returns those of a table, for change.
func (d *Planner) children(r *catalog.Relation) []*catalog.Relation {
	children := d.Edit.Children(r.OID)
	for i, child := range children {
		d.names.Common.Check()
		d.CheckChangeable(child)
		children[i] = d.Edit.Relation(child.OID)
	}
	return children
}

// partitions are the children of a partitioned table, and none of another.
func (d *Planner) partitions(r *catalog.Relation) []*catalog.Relation {
	if r.Key == nil {
		return nil
	}
	return d.children(r)
}

// familyTable looks one up, for change.
func (d *Planner) familyTable(rv *ast.RangeVar, action string) *catalog.Relation {
	r := d.names.NamedRelation(rv)
	switch {
	case r.Kind == catalog.KindTable:
	case action == "":
		d.failf(-1, pgerr.WrongObjectType, "inherited relation \"%s\" is not a table or foreign table", r.Name)
	default:
		d.failf(-1, pgerr.WrongObjectType, "ALTER action %s cannot be performed on relation \"%s\"", action, r.Name)
	}
	d.CheckChangeable(r)
	return d.Edit.Relation(r.OID)
}

// linkChild makes a table the child of another.
func (d *Planner) linkChild(child, parent *catalog.Relation) {
	if slices.Contains(child.Parents, parent.OID) {
		d.failf(-1, pgerr.DuplicateTable, "relation \"%s\" would be inherited from more than once", parent.Name)
	}
	if parent.IsTemporary() && !child.IsTemporary() {
		d.failf(-1, pgerr.WrongObjectType, "cannot inherit from temporary relation \"%s\"", parent.Name)
	}
	child.Parents, parent.HasSubclass = append(slices.Clip(child.Parents), parent.OID), true
}

// inherit is ALTER TABLE … INHERIT.
func (d *Planner) inherit(child *catalog.Relation, rv *ast.RangeVar) {
	d.checkUnpartitioned(child)
	parent := d.familyTable(rv, "INHERIT")
	if parent.Key != nil {
		d.failf(-1, pgerr.WrongObjectType, "cannot inherit from partitioned table \"%s\"", parent.Name)
	} else if parent.Bound != nil {
		d.failf(-1, pgerr.WrongObjectType, "cannot inherit from a partition")
	}
	d.checkCircle(child, parent)
	d.checkTransitions(child, "an inheritance child", "in inheritance hierarchies")
	d.linkChild(child, parent)
	d.matchParent(child, parent)
}

func (d *Planner) checkUnpartitioned(r *catalog.Relation) {
	if r.Bound != nil {
		d.failf(-1, pgerr.WrongObjectType, "cannot change inheritance of a partition")
	} else if r.Key != nil {
		d.failf(-1, pgerr.WrongObjectType, "cannot change inheritance of partitioned table")
	}
}

func (d *Planner) checkCircle(child, parent *catalog.Relation) {
	if slices.Contains(d.Edit.Family(child), parent) {
		d.fail(-1, pgerr.New(pgerr.DuplicateTable, "circular inheritance not allowed").
			WithDetail("\"%s\" is already a child of \"%s\".", parent.Name, child.Name))
	}
}

// matchParent has a table that was there inherit columns and checks, which it must have already.
func (d *Planner) matchParent(child, parent *catalog.Relation) {
	for _, c := range parent.LiveColumns() {
		own := child.Column(c.Name)
		if own == nil {
			d.failf(-1, pgerr.DatatypeMismatch, "child table is missing column \"%s\"", c.Name)
		}
		d.checkSameType(child, own, c)
		switch d.matchNotNull(child, parent, c); {
		case c.Generated != 0 && own.Generated == 0:
			d.failf(-1, pgerr.DatatypeMismatch, "column \"%s\" in child table must be a generated column", c.Name)
		case c.Generated != 0 && own.Generated != c.Generated:
			d.fail(-1, errGeneratedKind(pgerr.DatatypeMismatch, c, own))
		case c.Generated == 0 && own.Generated != 0 && d.has(level.Inheritance):
			d.failf(-1, pgerr.DatatypeMismatch, "column \"%s\" in child table must not be a generated column", c.Name)
		case c.Generated != 0 && !d.has(level.Inheritance) && !d.sameExpr(child, own.Default, c.Default):
			d.failf(-1, pgerr.DatatypeMismatch, "column \"%s\" in child table has a conflicting generation expression", c.Name)
		}
		gainParent(&own.Heritage, child)
	}
	for _, k := range inheritedChecks(parent) {
		own := child.Constraint(k.Name)
		switch {
		case own == nil || own.Kind != catalog.Check:
			d.failf(-1, pgerr.DatatypeMismatch, "child table is missing constraint \"%s\"", k.Name)
		case !d.sameExpr(child, own.Expr, k.Expr):
			d.failf(-1, pgerr.DatatypeMismatch, "child table \"%s\" has different definition for check constraint \"%s\"", child.Name, k.Name)
		}
		d.checkMergeable(own, k, "child table \""+child.Name+"\"")
		gainParent(&own.Heritage, child)
	}
}

func sameType(a, b *catalog.Column) bool {
	return a.Type == b.Type && a.Typmod == b.Typmod && a.Domain == b.Domain
}

func (d *Planner) checkSameType(child *catalog.Relation, own, c *catalog.Column) {
	if !sameType(own, c) {
		d.failf(-1, pgerr.DatatypeMismatch, "child table \"%s\" has different type for column \"%s\"", child.Name, c.Name)
	} else if own.Collation != c.Collation {
		d.failf(-1, pgerr.CollationMismatch, "child table \"%s\" has different collation for column \"%s\"", child.Name, c.Name)
	}
}

// inheritedChecks are those that children of a table inherit.
func inheritedChecks(r *catalog.Relation) []*catalog.Constraint {
	return slices.DeleteFunc(slices.Clone(r.Constraints), func(k *catalog.Constraint) bool { return k.Kind != catalog.Check || k.NoInherit })
}

// inherited is the heritage of what a table has from one parent alone.
var inherited = catalog.Heritage{Inherited: 1, NotLocal: true}

// gainParent notes that one more parent has something. A partition has nothing of its own that its table has.
func gainParent(h *catalog.Heritage, of *catalog.Relation) {
	h.Inherited++
	h.NotLocal = h.NotLocal || of.Bound != nil
}

// loseParent is the inverse.
func loseParent(h *catalog.Heritage) {
	h.Inherited--
	h.NotLocal = h.NotLocal && h.Inherited > 0
}

// disinherit is ALTER TABLE … NO INHERIT.
func (d *Planner) disinherit(child *catalog.Relation, rv *ast.RangeVar) {
	d.checkUnpartitioned(child)
	parent := d.familyTable(rv, "NO INHERIT")
	if !slices.Contains(child.Parents, parent.OID) {
		d.failf(-1, pgerr.UndefinedTable, "relation \"%s\" is not a parent of relation \"%s\"", parent.Name, child.Name)
	}
	disown(child, parent)
}

// disown makes what a table has inherited from another its own.
func disown(child, parent *catalog.Relation) {
	if child.Parents = slices.DeleteFunc(slices.Clone(child.Parents), func(oid uint32) bool { return oid == parent.OID }); len(child.Parents) == 0 {
		child.Parents = nil
	}
	for _, c := range parent.LiveColumns() {
		loseParent(&child.Column(c.Name).Heritage)
	}
	for _, k := range inheritedChecks(parent) {
		loseParent(&child.Constraint(k.Name).Heritage)
	}
}

// childDropped tells the parents that stay of a table that has gone.
func (d *Planner) childDropped(r *catalog.Relation) {
	for _, oid := range r.Parents {
		if parent := d.Edit.Relation(oid); parent != nil && r.Bound != nil {
			d.vacateDefault(parent, r.Bound)
		}
	}
}

// sameExpr tells whether two expressions of the catalog over the columns of r are the same. Older releases have
// written some in other words.
func (d *Planner) sameExpr(r *catalog.Relation, a, b string) bool {
	if a == b || a == "" || b == "" {
		return a == b
	}
	defer d.names.Tentatively()()
	s := d.analyzer.RelationScope(r)
	return tree.Equal(d.analyzer.CatalogExpr(s, a), d.analyzer.CatalogExpr(s, b))
}
