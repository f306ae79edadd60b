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
func (p Planner) largeObject(name string) string { return p.largeObjectFor(name, p.grantorSQL(0)) }

// largeObjectFor returns the condition for the row of one, in which an expression of grantorSQL must not be NULL.
func (p Planner) largeObjectFor(name, grantor string) string {
	oid, _ := strconv.ParseUint(name, 10, 32)
	where := fmt.Sprint("oid = ", oid)
	row := "SELECT 1 FROM " + largeObjects + " WHERE " + where
	p.ddl.AddSQL(ddl.RaiseIf(pgerr.New(pgerr.UndefinedObject, "large object %s does not exist", name), "", "SELECT 1 WHERE NOT EXISTS ("+row+")"))
	p.ddl.AddSQL(ddl.RaiseIf(pgerr.New(pgerr.InsufficientPrivilege, "must be owner of large object %s", name), "", row+" AND "+grantor+" ISNULL"))
	return where
}

// grantorSQL is an expression over such a row: the owner if the current role acts as that, else one of its roles to which the
// owner has given the grant options for some privileges, else NULL.
func (p Planner) grantorSQL(rights acl.Rights) string {
	if p.names.Role().Superuser {
		return "lomowner"
	}
	var owns, holds string
	for _, role := range p.names.Catalog.Inherited(p.names.Role().OID) {
		owns += fmt.Sprintf(" WHEN lomowner = %d THEN lomowner", role)
		if rights != 0 { // it has them if giving them changes nothing
			holds += fmt.Sprintf(" WHEN acl_changed(lomacl, lomowner, true, %d, %d) = lomacl THEN %[1]d", role, uint32(rights|rights.Options()))
		}
	}
	return "CASE" + owns + holds + " END"
}

// commentLargeObject writes the row of pg_description, which the catalog in memory does not have.
func (p Planner) commentLargeObject(name, text string) {
	where := p.largeObject(name)
	p.uncommentLargeObjects(where)
	if text != "" {
		p.ddl.AddSQL(fmt.Sprintf("INSERT INTO pg_description (objoid, classoid, objsubid, description) SELECT oid, %d, 0, CAST(x'%x' AS TEXT) FROM %s WHERE %s",
			catalog.PgLargeObjectOID, text, largeObjects, where))
	}
}

func (p Planner) uncommentLargeObjects(where string) {
	p.ddl.AddSQL(fmt.Sprintf("DELETE FROM pg_description WHERE classoid = %d AND objoid IN (SELECT oid FROM %s WHERE %s)", catalog.PgLargeObjectOID, largeObjects, where))
}

func (p Planner) giveLargeObjects(where string, to uint32) {
	p.ddl.AddSQL(fmt.Sprintf("UPDATE %s SET lomowner = %d, lomacl = acl_handed(lomacl, lomowner, %[2]d) WHERE %s", largeObjects, to, where))
}

func (g granting) onLargeObject(name string) {
	rights := g.rights & acl.LargeObject.All(g.names.Catalog.Level)
	grantor := g.grantorSQL(rights)
	where := g.largeObjectFor(name, grantor)
	for _, grantee := range g.grantees {
		g.grantLargeObjects(where, grantor, g.s.Grant, grantee, g.meant(rights))
	}
}

func (p Planner) grantLargeObjects(where, grantor string, grant bool, grantee uint32, rights acl.Rights) {
	p.ddl.AddSQL(fmt.Sprintf("UPDATE %s SET lomacl = acl_changed(lomacl, %s, %t, %d, %d) WHERE %s", largeObjects, grantor, grant, grantee, uint32(rights), where))
}

func (p Planner) dropLargeObjects(owner uint32) {
	owned := fmt.Sprint(largeObjects, " WHERE lomowner = ", owner)
	p.ddl.AddSQL("DELETE FROM " + catalog.TablePhysical(catalog.PgLargeObjectOID) + " WHERE loid IN (SELECT oid FROM " + owned + ")")
	p.uncommentLargeObjects(fmt.Sprint("lomowner = ", owner))
	p.ddl.AddSQL("DELETE FROM " + owned)
	p.grantLargeObjects("lomacl NOTNULL", "lomowner", false, owner, acl.All)
}
