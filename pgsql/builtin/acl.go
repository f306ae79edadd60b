package builtin

import (
	"slices"
	"strings"

	"polyreme/pgsql/auth/acl"
	"polyreme/pgsql/level"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
)

// registerACL implements the functions on lists of privileges.
func registerACL(r *registry) {
	r.scalar("acldefault_sql", func(e *Env, a []types.Value) (types.Value, error) {
		if len(a[0].Bytes) == 0 || acl.Kind(a[0].Bytes[0]).All(e.level()) == 0 {
			return types.Value{}, pgerr.New(pgerr.InternalError, "unrecognized objtype abbreviation: %s", a[0].Bytes)
		}
		return types.ACLValue(acl.Kind(a[0].Bytes[0]).Default(e.level(), uint32(a[1].Int64()))), nil
	})
	r.set("aclexplode", "$1", []string{"grantor", "grantee", "privilege_type", "is_grantable"}, explodeACL)
	r.scalar("makeaclitem", makeACLItem)
	r.scalar("aclitem_eq", func(_ *Env, a []types.Value) (types.Value, error) {
		return types.BoolValue(aclItem(a[0]) == aclItem(a[1])), nil
	})
	r.scalar("aclcontains", func(_ *Env, a []types.Value) (types.Value, error) {
		wanted := aclItem(a[1])
		return types.BoolValue(slices.ContainsFunc(types.ACLOf(a[0]), func(has acl.Item) bool {
			has.Rights &= wanted.Rights
			return has == wanted
		})), nil
	})
	r.support("acl_handed", true, func(_ *Env, a []types.Value) (types.Value, error) {
		return types.ACLValue(types.ACLOf(a[0]).Handed(uint32(a[1].Int64()), uint32(a[2].Int64()))), nil
	})
	r.support("acl_changed", false, changeACL)
	r.support("permitted_sequence", true, func(e *Env, a []types.Value) (types.Value, error) {
		has, ok, err := e.Catalog.HasPrivilege("sequence", uint32(a[1].Int64()), uint32(a[0].Int64()), "", string(a[2].Bytes))
		if ok && !has {
			name, _ := e.Catalog.Name(types.RegclassOID, uint32(a[0].Int64()), e.Session.SearchPath())
			err = pgerr.New(pgerr.InsufficientPrivilege, "permission denied for sequence %s", name)
		}
		return a[0], err
	})
}

func aclItem(stored types.Value) acl.Item {
	item, _ := acl.Parse(string(stored.Bytes), nil)
	return item
}

// makeACLItem takes a grantee, a grantor, a list of privileges and whether these can be granted.
func makeACLItem(e *Env, a []types.Value) (types.Value, error) {
	item, names := acl.Item{Grantee: uint32(a[0].Int64()), Grantor: uint32(a[1].Int64())}, slices.Values([]string{string(a[2].Bytes)})
	if e.Format.Has(raftlog.LaterDialect) {
		names = strings.SplitSeq(string(a[2].Bytes), ",")
	}
	for name := range names {
		if e.Format.Has(raftlog.LaterDialect) {
			name = strings.TrimSpace(name)
		}
		if item.Rights |= acl.Named(name); acl.Named(name) == 0 {
			return types.Value{}, pgerr.New(pgerr.InvalidParameterValue, "unrecognized privilege type: \"%s\"", name)
		}
	}
	if a[3].Bool() {
		item.Rights |= item.Rights.Options()
	}
	return types.TextValue(item.Stored()), nil
}

// changeACL takes the list of a large object, a grantor who is the owner if that is NULL, whether to grant or to revoke, a grantee and acl.Rights.
func changeACL(_ *Env, a []types.Value) (types.Value, error) {
	item := acl.Item{Grantor: uint32(a[1].Int64()), Grantee: uint32(a[3].Int64()), Rights: acl.Rights(a[4].Int64())}
	return types.ACLValue(ChangeLargeObjectACL(types.ACLOf(a[0]), a[2].Bool(), item)), nil
}

// ChangeLargeObjectACL grants or revokes an item. Where the list is nil, the grantor is the owner.
func ChangeLargeObjectACL(list acl.List, grant bool, item acl.Item) acl.List {
	if list == nil {
		list = acl.LargeObject.Default(level.V15, item.Grantor)
	}
	if grant {
		return list.With(item)
	}
	list, _ = list.Without(item, item.Grantor, func(role uint32) []uint32 { return []uint32{role} })
	return list
}

// explodeACL gives a row for each privilege.
func explodeACL(e *Env, a []types.Value) (Rows, error) {
	const itemWork = 256
	rows := &tableRows{}
	if err := e.meter.Room(itemWork * len(a[0].Bytes)); err != nil {
		return nil, err
	}
	for _, i := range types.ACLOf(a[0]) {
		for one := acl.Insert; one <= acl.Maintain; one <<= 1 {
			if i.Rights&one != 0 {
				rows.rows = append(rows.rows, []types.Value{
					types.IntValue(int64(i.Grantor)), types.IntValue(int64(i.Grantee)), types.TextValue(one.String()), types.BoolValue(i.Rights&one.Options() != 0),
				})
			}
		}
	}
	return rows, nil
}
