package admin

import (
	"fmt"
	"slices"
	"strconv"

	"polyreme/pgsql/auth/acl"
	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/ddl"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// Large objects are rows and no part of the schema: their owners are checked where these are changed.

// changeLargeObject changes the one with a name. The current role must own it, or have the grant options for some privileges. change is told
// the role by which that is so.
func (p Planner) changeLargeObject(name string, rights acl.Rights, change func(o *ddl.LargeObject, grantor uint32)) {
	super, roles := p.names.Role().Superuser, p.names.Catalog.Inherited(p.names.Role().OID)
	p.ddl.ChangeLargeObjects(ddl.LargeObjectChange{
		Where:   fmt.Sprint("oid = ", largeObjectOID(name)),
		Missing: pgerr.New(pgerr.UndefinedObject, "large object %s does not exist", name),
		Change: func(o *ddl.LargeObject) error {
			mayGrant := func(role uint32) bool { // It has the options if giving them changes nothing.
				return rights != 0 && slices.Equal(o.ACL, o.ACL.With(acl.Item{Grantor: o.Owner, Grantee: role, Rights: rights | rights.Options()}))
			}
			if super || slices.Contains(roles, o.Owner) {
				change(o, o.Owner)
			} else if at := slices.IndexFunc(roles, mayGrant); at >= 0 {
				change(o, roles[at])
			} else {
				return pgerr.New(pgerr.InsufficientPrivilege, "must be owner of large object %s", name)
			}
			return nil
		},
	})
}

func largeObjectOID(name string) int64 {
	oid, _ := strconv.ParseUint(name, 10, 32)
	return int64(oid)
}

// changeLargeObjectsOf changes all that a role owns.
func (p Planner) changeLargeObjectsOf(owner uint32, change func(*ddl.LargeObject) error) {
	p.ddl.ChangeLargeObjects(ddl.LargeObjectChange{Where: fmt.Sprint("lomowner = ", owner), Change: change})
}

// commentLargeObject writes the row of pg_description, which the catalog in memory does not have.
func (p Planner) commentLargeObject(name, text string) {
	p.changeLargeObject(name, 0, func(*ddl.LargeObject, uint32) {})
	columns := []string{"objoid", "classoid", "objsubid", "description"}
	row := []types.Value{types.IntValue(largeObjectOID(name)), types.IntValue(int64(catalog.PgLargeObjectOID)), types.IntValue(0), types.TextValue(text)}
	p.ddl.ChangeRows(catalog.DeleteRows("pg_description", columns[:2], row[:2]...))
	if text != "" {
		p.ddl.ChangeRows(catalog.InsertRow("pg_description", columns, row...))
	}
}

func giveLargeObject(o *ddl.LargeObject, to uint32) {
	if o.ACL != nil {
		o.ACL = o.ACL.Handed(o.Owner, to)
	}
	o.Owner = to
}

func (g granting) onLargeObject(name string) {
	rights := g.rights & acl.LargeObject.All(g.names.Catalog.Level)
	g.changeLargeObject(name, rights, func(o *ddl.LargeObject, grantor uint32) {
		for _, grantee := range g.grantees {
			o.ACL = builtin.ChangeLargeObjectACL(o.ACL, g.s.Grant, acl.Item{Grantor: grantor, Grantee: grantee, Rights: g.meant(rights)})
		}
	})
}

// dropLargeObjects drops those of a role, and takes away its privileges on the others.
func (p Planner) dropLargeObjects(role uint32) {
	p.changeLargeObjectsOf(role, func(o *ddl.LargeObject) error {
		o.Dropped = true
		return nil
	})
	p.ddl.ChangeLargeObjects(ddl.LargeObjectChange{Where: "lomacl IS NOT NULL", Change: func(o *ddl.LargeObject) error {
		o.ACL = builtin.ChangeLargeObjectACL(o.ACL, false, acl.Item{Grantor: o.Owner, Grantee: role, Rights: acl.All})
		return nil
	}})
}
