package ddl

import (
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/define"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// CreateComposite plans CREATE TYPE … AS (…): a relation without rows.
func CreateComposite(d *Planner, s *ast.CompositeTypeStmt) *define.Change {
	schema, name := declaration{d}.newTypeName([]string{s.Name.Schema, s.Name.Name})
	if d.Edit.NameTaken(schema.OID, name) {
		d.Failf(-1, pgerr.DuplicateTable, "relation \"%s\" already exists", name)
	}
	r := d.Edit.NewComposite(schema, name, d.Role().OID)
	for _, def := range s.Columns {
		if r.Column(def.Name) != nil {
			d.Failf(-1, pgerr.DuplicateColumn, "column \"%s\" specified more than once", def.Name)
		}
		declaration{d}.attribute(r, d.Edit.NewColumn(r, def.Name, 0, -1), def.Type)
	}
	return d.Finish()
}

// attribute gives an attribute its type.
func (d declaration) attribute(r *catalog.Relation, c *catalog.Column, t *ast.TypeName) {
	if len(r.Columns) > columnsMax {
		d.Failf(-1, pgerr.TooManyColumns, "tables can have at most %d columns", columnsMax)
	}
	c.Type, c.Typmod = d.TypeName(t)
	c.Collation = catalog.TypeCollation(c.Type)
	d.checkStorable(c.Name, c.Type)
}

// alterComposite is ADD, DROP and ALTER ATTRIBUTE.
func (d declaration) alterComposite(r *catalog.Relation, c *ast.AlterTableCmd) {
	switch {
	case c.Kind == ast.ATAlterColumnType:
		d.attribute(r, d.column(r, c.Name), c.Type)
	case c.Kind == ast.ATDropColumn && c.MissingOk && r.Column(c.Name) == nil:
		d.Notice(pgerr.SuccessfulCompletion, "column \"%s\" of relation \"%s\" does not exist, skipping", c.Name, r.Name)
	case c.Kind == ast.ATDropColumn:
		d.Edit.DropColumn(r, d.column(r, c.Name).Num)
	case r.Column(c.Column.Name) != nil:
		d.Failf(-1, pgerr.DuplicateColumn, "column \"%s\" of relation \"%s\" already exists", c.Column.Name, r.Name)
	default:
		d.attribute(r, d.Edit.NewColumn(r, c.Column.Name, 0, -1), c.Column.Type)
	}
}

// composite returns the name of a composite type's relation, nil for other types.
func (d declaration) composite(names []string) *ast.RangeVar {
	if oid := d.findType(names); types.IsComposite(oid) && d.Catalog.Composite(oid).Kind == catalog.KindComposite {
		return RangeVarOf(names)
	}
	return nil
}
