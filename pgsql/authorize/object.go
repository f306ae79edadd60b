// Package authorize decides who may change which part of the schema. What a statement names is checked
// before it is planned, what it makes afterwards. A kind of statement that it does not know is a superuser's.
package authorize

import (
	"cmp"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan/ddl"
	"polyreme/pgsql/plan/lookup"
	"polyreme/pgwire/pgerr"
)

// Checker checks for the current role.
type Checker struct{ *ddl.Planner }

// Named is an object as statements write it.
type Named struct {
	Type     ast.ObjectType
	Names    []string
	Rel      *ast.RangeVar
	Function *ast.ObjectWithArgs
}

// Find returns the object, or the table or domain that it is a part of; nil where there is none.
func (c Checker) Find(n Named) *catalog.Object {
	switch {
	case n.Rel != nil:
		if r := c.FindRelation(lookup.WithoutPlace(n.Rel)); r != nil {
			return r.Object()
		}
		return nil
	case n.Function != nil:
		return c.Catalog.Object(catalog.PgProcOID, ddl.FindFunction(c.Planner, n.Type, n.Function, true))
	case len(n.Names) == 0:
		return nil
	}
	switch n.Type {
	case ast.ObjectSchema:
		return c.Catalog.Object(catalog.PgNamespaceOID, cmp.Or(c.Catalog.Schema(n.Names[len(n.Names)-1]), &catalog.Schema{}).OID)
	case ast.ObjectDatabase:
		return c.Catalog.Object(catalog.PgDatabaseOID, cmp.Or(c.Catalog.Database(n.Names[0]), &catalog.Database{}).OID)
	case ast.ObjectExtension:
		return c.Catalog.Object(catalog.PgExtensionOID, cmp.Or(c.Catalog.Extension(n.Names[0]), &catalog.Extension{}).OID)
	case ast.ObjectLanguage:
		return c.Catalog.Object(catalog.PgLanguageOID, catalog.LanguageOID(n.Names[0]))
	case ast.ObjectType_, ast.ObjectDomain, ast.ObjectDomainConstraint, ast.ObjectAttribute:
		return c.Catalog.Object(catalog.PgTypeOID, ddl.FindType(c.Planner, n.Names))
	case ast.ObjectRole, ast.ObjectLargeObject: // their statements check by themselves
		return nil
	}
	return c.Find(Named{Rel: ddl.RangeVarOf(n.Names)})
}

// Deny raises 42501.
func (c Checker) Deny(format string, args ...any) {
	c.Failf(-1, pgerr.InsufficientPrivilege, format, args...)
}

// Own requires the privileges of an object's owner.
func (c Checker) Own(o *catalog.Object) {
	if o != nil && !c.Catalog.ActsAs(c.Role().OID, o.Owner) {
		c.Deny("must be owner of %s %s", o.Word, o.Name)
	}
}

// Become requires membership in a role.
func (c Checker) Become(role uint32) {
	if !c.Catalog.MayBecome(c.Role().OID, role) {
		c.Deny("must be member of role \"%s\"", c.Catalog.Attributes(role).Name)
	}
}
