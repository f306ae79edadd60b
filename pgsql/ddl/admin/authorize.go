package admin

import (
	"cmp"

	"polyreme/pgsql/analyze/lookup"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/ddl"
	"polyreme/pgsql/parse/ast"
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
func (p Planner) findObject(n namedObject) *catalog.Object {
	switch {
	case n.rel != nil:
		if r := p.names.FindRelation(lookup.WithoutPlace(n.rel)); r != nil {
			return r.Object()
		}
		return nil
	case ddl.IsEntity(n.kind):
		return p.findEntity(n)
	case n.function != nil:
		return p.names.Catalog.Object(catalog.PgProcOID, p.ddl.FunctionOID(n.kind, n.function, true))
	case len(n.names) == 0:
		return nil
	}
	switch n.kind {
	case ast.ObjectSchema:
		return p.names.Catalog.Object(catalog.PgNamespaceOID, cmp.Or(p.names.Catalog.Schema(n.names[len(n.names)-1]), &catalog.Schema{}).OID)
	case ast.ObjectDatabase:
		return p.names.Catalog.Object(catalog.PgDatabaseOID, cmp.Or(p.names.Catalog.Database(n.names[0]), &catalog.Database{}).OID)
	case ast.ObjectTablespace:
		return p.names.Catalog.Object(catalog.PgTablespaceOID, cmp.Or(p.names.Catalog.Tablespace(n.names[0]), &catalog.Tablespace{}).OID)
	case ast.ObjectExtension:
		return p.names.Catalog.Object(catalog.PgExtensionOID, cmp.Or(p.names.Catalog.Extension(n.names[0]), &catalog.Extension{}).OID)
	case ast.ObjectLanguage:
		return p.names.Catalog.Object(catalog.PgLanguageOID, catalog.LanguageOID(n.names[0]))
	case ast.ObjectType_, ast.ObjectDomain, ast.ObjectDomainConstraint, ast.ObjectAttribute:
		return p.names.Catalog.Object(catalog.PgTypeOID, p.ddl.TypeOID(n.names))
	case ast.ObjectRole, ast.ObjectLargeObject: // their statements check by themselves
		return nil
	}
	return p.findObject(namedObject{rel: ddl.RangeVarOf(n.names)})
}

// deny raises 42501.
func (p Planner) deny(format string, args ...any) {
	p.failf(-1, pgerr.InsufficientPrivilege, format, args...)
}

// own requires the privileges of an object's owner.
func (p Planner) own(o *catalog.Object) {
	if o != nil && !p.names.Catalog.ActsAs(p.names.Role().OID, o.Owner) {
		p.deny("must be owner of %s %s", o.Word, o.Name)
	}
}

// become requires membership in a role.
func (p Planner) become(role uint32) {
	if may := p.names.Catalog.MayBecome(p.names.Role().OID, role); !may && p.hasRoleRules() {
		p.deny("must be able to SET ROLE \"%s\"", p.names.Catalog.Attributes(role).Name)
	} else if !may {
		p.deny("must be member of role \"%s\"", p.names.Catalog.Attributes(role).Name)
	}
}

// findEntity is findObject for an entity. A cast has no owner: it belongs to those of its types, which is checked here.
// Other entities without an owner, such as access methods, belong to superusers.
func (p Planner) findEntity(n namedObject) *catalog.Object {
	defer p.names.Quietly()()
	x := p.ddl.FindEntity(n.kind, n.names, n.function, true)
	if x == nil {
		return nil
	}
	if k, ok := x.Definition.(*catalog.Cast); ok {
		p.ddl.OwnCast(k)
	} else if x.Owner == 0 && !p.names.Role().Superuser {
		p.deny("must be superuser")
	}
	return p.names.Catalog.Object(x.Class, x.OID)
}
