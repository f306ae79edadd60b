package ddl

import (
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// CreateComposite plans CREATE TYPE … AS (…): a relation without rows.
func CreateComposite(d *Planner, s *ast.CompositeTypeStmt) *Change {
	schema, name := declaration{d}.newTypeName([]string{s.Name.Schema, s.Name.Name})
	if d.edit.NameTaken(schema.OID, name) {
		d.Failf(-1, pgerr.DuplicateTable, "relation \"%s\" already exists", name)
	}
	r := d.edit.NewComposite(schema, name, d.owner())
	for _, def := range s.Columns {
		if r.Column(def.Name) != nil {
			d.Failf(-1, pgerr.DuplicateColumn, "column \"%s\" specified more than once", def.Name)
		}
		declaration{d}.attribute(r, d.edit.NewColumn(r, def.Name, 0, -1), def.Type)
	}
	return d.change()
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
		d.edit.DropColumn(r, d.column(r, c.Name).Num)
	case r.Column(c.Column.Name) != nil:
		d.Failf(-1, pgerr.DuplicateColumn, "column \"%s\" of relation \"%s\" already exists", c.Column.Name, r.Name)
	default:
		d.attribute(r, d.edit.NewColumn(r, c.Column.Name, 0, -1), c.Column.Type)
	}
}

// checkRowTypes refuses to give other fields to rows that are stored: each value has its own.
func (d *definer) checkRowTypes(next *catalog.Catalog, changed []uint32) {
	for _, oid := range changed {
		r := next.RelationByOID(oid)
		if r == nil || d.Catalog.RelationByOID(oid) == nil || slices.Equal(next.Fields(types.OID(r.RowType)), d.Catalog.Fields(types.OID(r.RowType))) {
			continue
		}
		if slices.ContainsFunc(r.Columns, func(c *catalog.Column) bool { return next.Within(oid, c.Type) }) {
			d.Failf(-1, pgerr.InvalidTableDefinition, "composite type %s cannot be made a member of itself", r.Name)
		}
		if table, c := next.Storing(oid); table != nil {
			d.Fail(-1, pgerr.Unsupported("cannot alter type \"%s\" because column \"%s.%s\" uses it", r.Name, table.Name, c.Name).
				WithHint("Make a new type, and change the column to it with USING."))
		}
	}
}

// composite returns the name of a composite type's relation, nil for other types.
func (d declaration) composite(names []string) *ast.RangeVar {
	if oid := d.findType(names); types.IsComposite(oid) && d.Catalog.Composite(oid).Kind == catalog.KindComposite {
		return rangeVarOf(names)
	}
	return nil
}
