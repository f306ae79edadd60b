package admin

import (
	"fmt"
	"strconv"

	"polyreme/pgsql/auth/acl"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/plan/ddl"
	"polyreme/pgwire/pgerr"
)

// Large objects are rows and no part of the schema: their owners are checked where these are changed.
var largeObjects = catalog.TablePhysical(catalog.PgLargeObjectMetadataOID)

// largeObject returns the condition for the row of one of the current role's.
func (p Planner) largeObject(name string) string {
	oid, _ := strconv.ParseUint(name, 10, 32)
	where := fmt.Sprint("oid = ", oid)
	row := "SELECT 1 FROM " + largeObjects + " WHERE " + where
	p.ddl.AddSQL(ddl.RaiseIf(pgerr.New(pgerr.UndefinedObject, "large object %s does not exist", name), "", "SELECT 1 WHERE NOT EXISTS ("+row+")"))
	if !p.names.Role().Superuser {
		for _, role := range p.names.Catalog.Inherited(p.names.Role().OID) {
			row += fmt.Sprint(" AND lomowner <> ", role)
		}
		p.ddl.AddSQL(ddl.RaiseIf(pgerr.New(pgerr.InsufficientPrivilege, "must be owner of large object %s", name), "", row))
	}
	return where
}

func (p Planner) giveLargeObjects(where string, to uint32) {
	p.ddl.AddSQL(fmt.Sprintf("UPDATE %s SET lomowner = %d, lomacl = acl_handed(lomacl, lomowner, %[2]d) WHERE %s", largeObjects, to, where))
}

func (g granting) onLargeObject(name string) {
	where := g.largeObject(name)
	for _, grantee := range g.grantees {
		g.grantLargeObjects(where, g.s.Grant, grantee, g.meant(g.rights&acl.LargeObject.All()))
	}
}

func (p Planner) grantLargeObjects(where string, grant bool, grantee uint32, rights acl.Rights) {
	p.ddl.AddSQL(fmt.Sprintf("UPDATE %s SET lomacl = acl_changed(lomacl, lomowner, %t, %d, %d) WHERE %s", largeObjects, grant, grantee, uint32(rights), where))
}

func (p Planner) dropLargeObjects(owner uint32) {
	owned := fmt.Sprint(largeObjects, " WHERE lomowner = ", owner)
	p.ddl.AddSQL("DELETE FROM " + catalog.TablePhysical(catalog.PgLargeObjectOID) + " WHERE loid IN (SELECT oid FROM " + owned + ")")
	p.ddl.AddSQL("DELETE FROM " + owned)
	p.grantLargeObjects("lomacl NOTNULL", false, owner, acl.All)
}
