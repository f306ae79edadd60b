package ddl

import (
	"strings"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/define"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgwire/pgerr"
)

// CreateSchema plans CREATE SCHEMA.
func (d *Planner) CreateSchema(s *ast.CreateSchemaStmt) *define.Change {
	owner := d.owner()
	name := s.Name
	if s.Role != nil {
		r := d.role(s.Role)
		owner = r.OID
		if name == "" {
			name = r.Name
		}
	}
	if strings.HasPrefix(name, "pg_") {
		d.Fail(-1, pgerr.New(pgerr.ReservedName, "unacceptable schema name \"%s\"", name).
			WithDetail("The prefix \"pg_\" is reserved for system schemas."))
	}
	if d.Edit.Schema(name) != nil {
		if s.IfNotExists {
			d.Notice(pgerr.DuplicateSchema, "schema \"%s\" already exists, skipping", name)
			return d.Nothing()
		}
		d.Failf(-1, pgerr.DuplicateSchema, "schema \"%s\" already exists", name)
	}
	d.Edit.NewSchema(name, owner)
	return d.Finish()
}

// role resolves a role.
func (d *Planner) role(spec *ast.RoleSpec) *catalog.Role {
	name := spec.Name
	switch spec.Kind {
	case ast.RolePublic:
		name = "public"
	case ast.RoleCurrentRole, ast.RoleCurrentUser, ast.RoleSessionUser:
		if r := d.Catalog.RoleByOID(d.owner()); r != nil {
			return r
		}
	}
	r := d.Catalog.Role(name)
	if r == nil {
		d.Failf(-1, pgerr.UndefinedObject, "role \"%s\" does not exist", name)
	}
	return r
}
