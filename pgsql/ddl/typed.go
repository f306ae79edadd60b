package ddl

import (
	"slices"

	"polyreme/pgsql/auth/acl"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/level"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgwire/pgerr"
)

// Typed tables have the columns of a composite type, and change with it.

// tableType returns the relation of the type after OF.
func (d *Planner) tableType(name *ast.TypeName) *catalog.Relation {
	oid := d.names.SignatureType(name)
	of := d.names.Catalog.Composite(oid)
	if of != nil && of.Kind != catalog.KindComposite && of.RowType == uint32(oid) && d.has(level.Refusals) {
		d.fail(-1, pgerr.New(pgerr.WrongObjectType, "type %s is the row type of another table", d.typeText(oid)).
			WithDetail("A typed table must use a stand-alone composite type created with CREATE TYPE."))
	} else if of == nil || of.Kind != catalog.KindComposite || of.RowType != uint32(oid) {
		d.failf(-1, pgerr.WrongObjectType, "type %s is not a composite type", d.typeText(oid))
	}
	d.names.Require(acl.Usage, catalog.PgTypeOID, of.RowType)
	return of
}

// beginTyped gives a new table the columns of its type.
func (d *Planner) beginTyped(r *catalog.Relation, name *ast.TypeName) {
	of := d.tableType(name)
	for _, c := range of.LiveColumns() {
		d.copyColumn(r, c).Heritage = catalog.Heritage{}
	}
	r.OfType = of.RowType
}

// makeTyped is ALTER TABLE … OF.
func (t *alteration) makeTyped(name *ast.TypeName) {
	of, own := t.tableType(name), t.r.LiveColumns()
	if t.r.Parents != nil {
		t.failf(-1, pgerr.WrongObjectType, "typed tables cannot inherit")
	}
	wanted := of.LiveColumns()
	for i, c := range wanted {
		switch {
		case i == len(own):
			t.failf(-1, pgerr.DatatypeMismatch, "table is missing column \"%s\"", c.Name)
		case own[i].Name != c.Name:
			t.failf(-1, pgerr.DatatypeMismatch, "table has column \"%s\" where type requires \"%s\"", own[i].Name, c.Name)
		case !sameType(own[i], c) || own[i].Collation != c.Collation:
			t.failf(-1, pgerr.DatatypeMismatch, "table \"%s\" has different type for column \"%s\"", t.r.Name, c.Name)
		}
	}
	if len(own) > len(wanted) {
		t.failf(-1, pgerr.DatatypeMismatch, "table has extra column \"%s\"", own[len(wanted)].Name)
	}
	t.r.OfType = of.RowType
}

// makeUntyped is NOT OF.
func (t *alteration) makeUntyped() {
	if t.r.OfType == 0 {
		t.failf(-1, pgerr.WrongObjectType, "\"%s\" is not a typed table", t.r.Name)
	}
	t.r.OfType = 0
}

// checkUntyped refuses the actions of ALTER TABLE that only the type of a typed table can have.
func (d *Planner) checkUntyped(r *catalog.Relation, c *ast.AlterTableCmd) {
	what := map[ast.AlterTableKind]string{
		ast.ATAddColumn: "add column to", ast.ATDropColumn: "drop column from", ast.ATAlterColumnType: "alter column type of", ast.ATAddInherit: "change inheritance of",
	}[c.Kind]
	if r.OfType != 0 && what != "" {
		d.failf(-1, pgerr.WrongObjectType, "cannot %s typed table", what)
	}
}

// typedTables returns those of a composite type.
func (d *Planner) typedTables(of *catalog.Relation) []*catalog.Relation {
	if of.Kind != catalog.KindComposite {
		return nil
	}
	return slices.DeleteFunc(d.names.Catalog.Relations(), func(r *catalog.Relation) bool { return r.OfType != of.RowType })
}

// cascadingTo is typedTables for a change of the type, which has to say CASCADE if there are any.
func (d *Planner) cascadingTo(of *catalog.Relation, behavior ast.DropBehavior) []*catalog.Relation {
	tables := d.typedTables(of)
	if len(tables) > 0 && behavior != ast.Cascade {
		d.fail(-1, pgerr.New(pgerr.DependentObjectsStillExist, "cannot alter type \"%s\" because it is the type of a typed table", of.Name).
			WithHint("Use ALTER ... CASCADE to alter the typed tables too."))
	}
	for _, r := range tables {
		if d.CheckChangeable(r); !d.names.Catalog.ActsAs(d.names.Role().OID, r.Owner) {
			d.failf(-1, pgerr.InsufficientPrivilege, "must be owner of table %s", r.Name)
		}
	}
	return tables
}
