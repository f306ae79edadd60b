package ddl

import (
	"polyreme/pgsql/analyze"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgwire/pgerr"
)

// creationSchema returns the schema in which a new relation goes.
func (d *Planner) creationSchema(rv *ast.RangeVar) *catalog.Schema {
	if rv.Catalog != "" && rv.Catalog != d.names.Catalog.Current().Name {
		d.fail(rv.Pos(), pgerr.New(pgerr.FeatureNotSupported, "cross-database references are not implemented: \"%s.%s.%s\"", rv.Catalog, rv.Schema, rv.Name))
	}
	if rv.Schema == "" && rv.Persistence == ast.Temporary {
		return d.temporarySchema()
	}
	s := d.schemaFor(rv.Schema, rv.Name, rv.Pos())
	d.checkPersistence(rv, s)
	return s
}

func (d *Planner) schemaFor(name, object string, pos int) *catalog.Schema {
	if name == "" {
		for _, n := range d.names.Options.NamedPath {
			if d.names.IsOwnTemporary(n) {
				return d.temporarySchema()
			}
			if s := d.Edit.Schema(n); s != nil {
				d.checkWritable(s, object, pos)
				return s
			}
		}
		d.failf(pos, pgerr.InvalidSchemaName, "no schema has been selected to create in")
	}
	if d.names.IsOwnTemporary(name) {
		return d.temporarySchema()
	}
	s := d.Edit.Schema(name)
	if s == nil {
		d.failf(pos, pgerr.InvalidSchemaName, "schema \"%s\" does not exist", name)
	}
	d.checkWritable(s, object, pos)
	return s
}

func (d *Planner) checkWritable(s *catalog.Schema, object string, pos int) {
	if s.OID == catalog.PgCatalogOID {
		d.fail(-1, pgerr.New(pgerr.InsufficientPrivilege, "permission denied to create \"%s.%s\"", s.Name, object).
			WithDetail("System catalog modifications are currently disallowed."))
	}
}

// column returns the live column, or raises 42703.
func (d *Planner) column(r *catalog.Relation, name string) *catalog.Column {
	c := r.Column(name)
	if c == nil && r.Stored() && analyze.IsSystemColumn(name) {
		d.failf(-1, pgerr.FeatureNotSupported, "cannot alter system column \"%s\"", name)
	} else if c == nil {
		d.failf(-1, pgerr.UndefinedColumn, "column \"%s\" of relation \"%s\" does not exist", name, r.Name)
	}
	return c
}
