package admin

import (
	"cmp"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan/ddl"
	"polyreme/pgsql/plan/lookup"
	"polyreme/pgwire/pgerr"
)

// This file decides who may change which part of the schema. What a statement names is checked
// before it is planned, what it makes afterwards. A kind of statement that it does not know is a superuser's.

// namedObject is an object as statements write it.
type namedObject struct {
	kind     ast.ObjectType
	names    []string
	rel      *ast.RangeVar
	function *ast.ObjectWithArgs
}

// findObject returns the object, or the table or domain that it is a part of; nil where there is none.
func (c Planner) findObject(n namedObject) *catalog.Object {
	switch {
	case n.rel != nil:
		if r := c.names.FindRelation(lookup.WithoutPlace(n.rel)); r != nil {
			return r.Object()
		}
		return nil
	case n.function != nil:
		return c.names.Catalog.Object(catalog.PgProcOID, c.ddl.FunctionOID(n.kind, n.function, true))
	case len(n.names) == 0:
		return nil
	}
	switch n.kind {
	case ast.ObjectSchema:
		return c.names.Catalog.Object(catalog.PgNamespaceOID, cmp.Or(c.names.Catalog.Schema(n.names[len(n.names)-1]), &catalog.Schema{}).OID)
	case ast.ObjectDatabase:
		return c.names.Catalog.Object(catalog.PgDatabaseOID, cmp.Or(c.names.Catalog.Database(n.names[0]), &catalog.Database{}).OID)
	case ast.ObjectExtension:
		return c.names.Catalog.Object(catalog.PgExtensionOID, cmp.Or(c.names.Catalog.Extension(n.names[0]), &catalog.Extension{}).OID)
	case ast.ObjectLanguage:
		return c.names.Catalog.Object(catalog.PgLanguageOID, catalog.LanguageOID(n.names[0]))
	case ast.ObjectType_, ast.ObjectDomain, ast.ObjectDomainConstraint, ast.ObjectAttribute:
		return c.names.Catalog.Object(catalog.PgTypeOID, c.ddl.TypeOID(n.names))
	case ast.ObjectRole, ast.ObjectLargeObject: // their statements check by themselves
		return nil
	}
	return c.findObject(namedObject{rel: ddl.RangeVarOf(n.names)})
}

// deny raises 42501.
func (c Planner) deny(format string, args ...any) {
	c.failf(-1, pgerr.InsufficientPrivilege, format, args...)
}

// own requires the privileges of an object's owner.
func (c Planner) own(o *catalog.Object) {
	if o != nil && !c.names.Catalog.ActsAs(c.names.Role().OID, o.Owner) {
		c.deny("must be owner of %s %s", o.Word, o.Name)
	}
}

// become requires membership in a role.
func (c Planner) become(role uint32) {
	if !c.names.Catalog.MayBecome(c.names.Role().OID, role) {
		c.deny("must be member of role \"%s\"", c.names.Catalog.Attributes(role).Name)
	}
}
