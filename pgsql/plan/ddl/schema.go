package ddl

import (
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/define"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan/analyze"
	"polyreme/pgwire/pgerr"
)

// Planner plans statements about the schema.
type Planner struct {
	definer
	altered []*alteration // tables whose rows have yet to follow the catalog
}

// definer is what the plans of all statements have in common.
type definer struct {
	*define.Definer
	// materialized is the view whose rows the table has that is created, or nil.
	materialized *catalog.View
}

// New begins a change of the schema.
func New(a *analyze.Analyzer) *Planner {
	d := &Planner{definer: definer{Definer: &define.Definer{Analyzer: a, Edit: a.Catalog.Edit()}}}
	if a.Options.OIDs != nil {
		d.Edit.Take(a.Options.OIDs)
	}
	return d
}

// creationSchema returns the schema in which a new relation goes.
func (d *Planner) creationSchema(rv *ast.RangeVar) *catalog.Schema {
	if rv.Catalog != "" && rv.Catalog != d.Catalog.Current().Name {
		d.Fail(rv.Pos(), pgerr.New(pgerr.FeatureNotSupported, "cross-database references are not implemented: \"%s.%s.%s\"", rv.Catalog, rv.Schema, rv.Name))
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
		for _, n := range d.Options.NamedPath {
			if d.IsOwnTemporary(n) {
				return d.temporarySchema()
			}
			if s := d.Edit.Schema(n); s != nil {
				d.checkWritable(s, object, pos)
				return s
			}
		}
		d.Failf(pos, pgerr.InvalidSchemaName, "no schema has been selected to create in")
	}
	if d.IsOwnTemporary(name) {
		return d.temporarySchema()
	}
	s := d.Edit.Schema(name)
	if s == nil {
		d.Failf(pos, pgerr.InvalidSchemaName, "schema \"%s\" does not exist", name)
	}
	d.checkWritable(s, object, pos)
	return s
}

func (d *definer) checkWritable(s *catalog.Schema, object string, pos int) {
	if s.OID == catalog.PgCatalogOID {
		d.Fail(-1, pgerr.New(pgerr.InsufficientPrivilege, "permission denied to create \"%s.%s\"", s.Name, object).
			WithDetail("System catalog modifications are currently disallowed."))
	}
}

// column returns the live column, or raises 42703.
func (d *definer) column(r *catalog.Relation, name string) *catalog.Column {
	c := r.Column(name)
	if c == nil {
		d.Failf(-1, pgerr.UndefinedColumn, "column \"%s\" of relation \"%s\" does not exist", name, r.Name)
	}
	return c
}
