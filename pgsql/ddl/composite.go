package ddl

import (
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// CreateComposite plans CREATE TYPE … AS (…): a relation without rows.
func (d *Planner) CreateComposite(s *ast.CompositeTypeStmt) *Change {
	schema, name := d.newTypeName([]string{s.Name.Schema, s.Name.Name})
	if d.Edit.NameTaken(schema.OID, name) {
		d.failf(-1, pgerr.DuplicateTable, "relation \"%s\" already exists", name)
	}
	r := d.Edit.NewComposite(schema, name, d.names.Role().OID)
	for _, def := range s.Columns {
		if r.Column(def.Name) != nil {
			d.failf(-1, pgerr.DuplicateColumn, "column \"%s\" specified more than once", def.Name)
		}
		d.compositeAttribute(r, d.Edit.NewColumn(r, def.Name, 0, -1), def.Type, def.Collation)
	}
	return d.Finish()
}

// compositeAttribute gives an attribute its type.
func (d *Planner) compositeAttribute(r *catalog.Relation, c *catalog.Column, t *ast.TypeName, collation []string) {
	if len(r.Columns) > columnsMax {
		d.failf(-1, pgerr.TooManyColumns, "tables can have at most %d columns", columnsMax)
	}
	c.Type, c.Typmod, c.Domain = d.names.ValueType(t)
	d.setCollation(c, c.Domain, collation)
	d.checkStorable(c.Name, c.Type)
}

// alterComposite is ADD, DROP and ALTER ATTRIBUTE.
func (d *Planner) alterComposite(r *catalog.Relation, c *ast.AlterTableCmd) {
	switch {
	case c.Kind == ast.ATAlterColumnType:
		d.compositeAttribute(r, d.column(r, c.Name), c.Type, c.Collation)
	case c.Kind == ast.ATDropColumn && c.MissingOk && r.Column(c.Name) == nil:
		d.names.Notice(pgerr.SuccessfulCompletion, "column \"%s\" of relation \"%s\" does not exist, skipping", c.Name, r.Name)
	case c.Kind == ast.ATDropColumn:
		drop, name := newDropper(d, c.Behavior), "column "+catalog.QuoteIdent(c.Name)+" of composite "+d.describe(r)
		drop.roots = []root{{name: name}}
		drop.viewsOfColumn(r, d.column(r, c.Name), name)
		drop.report()
		drop.dropRelations()
		d.Edit.DropColumn(r, d.column(r, c.Name).Num)
	case r.Column(c.Column.Name) != nil:
		d.failf(-1, pgerr.DuplicateColumn, "column \"%s\" of relation \"%s\" already exists", c.Column.Name, r.Name)
	default:
		d.compositeAttribute(r, d.Edit.NewColumn(r, c.Column.Name, 0, -1), c.Column.Type, c.Column.Collation)
	}
}

// composite returns the name of a composite type's relation, nil for other types.
func (d *Planner) composite(names []string) *ast.RangeVar {
	if oid := d.findType(names); types.IsComposite(oid) && d.names.Catalog.Composite(oid).Kind == catalog.KindComposite {
		return RangeVarOf(names)
	}
	return nil
}
