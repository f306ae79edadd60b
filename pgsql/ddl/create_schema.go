package ddl

import (
	"strings"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgwire/pgerr"
)

// CreateSchema plans CREATE SCHEMA.
func (d *Planner) CreateSchema(s *ast.CreateSchemaStmt) *Change {
	owner := d.names.Role().OID
	name := s.Name
	if s.Role != nil {
		r := d.names.RoleOf(*s.Role)
		owner = r.OID
		if name == "" {
			name = r.Name
		}
	}
	if strings.HasPrefix(name, "pg_") {
		d.fail(-1, pgerr.New(pgerr.ReservedName, "unacceptable schema name \"%s\"", name).
			WithDetail("The prefix \"pg_\" is reserved for system schemas."))
	}
	if d.Edit.Schema(name) != nil {
		if s.IfNotExists {
			d.checkSkipped(catalog.Named{Class: catalog.PgNamespaceOID, OID: d.Edit.Schema(name).OID})
			d.names.Notice(pgerr.DuplicateSchema, "schema \"%s\" already exists, skipping", name)
			return d.Nothing()
		}
		d.failf(-1, pgerr.DuplicateSchema, "schema \"%s\" already exists", name)
	}
	d.Edit.NewSchema(name, owner)
	return d.Finish()
}
