package ddl

import (
	"slices"

	"polyreme/pgsql/auth/acl"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgwire/pgerr"
)

// makeForeign makes a new table one of a server.
func (d *Planner) makeForeign(r *catalog.Relation, s *ast.CreateStmt) {
	server := d.server(s.Server)
	d.names.Require(acl.Usage, server.Class, server.OID)
	r.Foreign = &catalog.Foreign{Server: server.OID, Options: d.serverOptions(server.OID, catalog.PgClassOID, nil, s.FDWOptions)}
	d.names.UseWholeSchema() // the server may be about to go
}

// changeForeignOptions is OPTIONS (…) of a foreign table or, unless that is nil, of a column.
func (d *Planner) changeForeignOptions(r *catalog.Relation, c *catalog.Column, changes []ast.DefElem) {
	switch f := r.Foreign; {
	case f == nil:
	case c != nil:
		r.Foreign = f.WithColumn(c.Num, d.serverOptions(f.Server, catalog.PgAttributeOID, f.Columns[c.Num], changes))
	default:
		r.Foreign = &catalog.Foreign{Server: f.Server, Options: d.serverOptions(f.Server, catalog.PgClassOID, f.Options, changes), Columns: f.Columns}
	}
}

// checkLocal refuses a kind of constraint on a foreign table.
func (d *Planner) checkLocal(r *catalog.Relation, def *ast.Constraint, kind string) {
	if r.Foreign != nil {
		d.failf(def.Pos(), pgerr.FeatureNotSupported, "%s constraints are not supported on foreign tables", kind)
	}
}

// checkForeignPartition refuses a foreign table as a partition of one with keys, which it could not keep.
func (d *Planner) checkForeignPartition(r, parent *catalog.Relation) {
	unique := slices.ContainsFunc(parent.Indexes, func(i *catalog.Index) bool { return i.Unique || i.Excludes != nil })
	switch {
	case r.Foreign == nil:
	case unique && d.names.Catalog.RelationByOID(r.OID) == nil:
		d.fail(-1, pgerr.New(pgerr.WrongObjectType, "cannot create foreign partition of partitioned table \"%s\"", parent.Name).
			WithDetail("Table \"%s\" contains indexes that are unique.", parent.Name))
	case unique:
		d.fail(-1, pgerr.New(pgerr.WrongObjectType, "cannot attach foreign table \"%s\" as partition of partitioned table \"%s\"", r.Name, parent.Name).
			WithDetail("Partitioned table \"%s\" contains unique indexes.", parent.Name))
	}
}
