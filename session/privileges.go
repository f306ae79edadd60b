package session

import (
	"polyreme/pgsql/auth/acl"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// The functions on privileges that read rows of the system catalogs.

// aclSources have the column with the privileges of each class of objects, and its table.
var aclSources = map[uint32]string{
	catalog.PgClassOID: "relacl FROM pg_class", catalog.PgNamespaceOID: "nspacl FROM pg_namespace", catalog.PgProcOID: "proacl FROM pg_proc",
	catalog.PgTypeOID: "typacl FROM pg_type", catalog.PgLanguageOID: "lanacl FROM pg_language", catalog.PgDatabaseOID: "datacl FROM pg_database",
	catalog.PgTablespaceOID: "spcacl FROM pg_tablespace", catalog.PgForeignDataWrapperOID: "fdwacl FROM pg_foreign_data_wrapper",
	catalog.PgForeignServerOID: "srvacl FROM pg_foreign_server", catalog.PgDefaultACLOID: "defaclacl FROM pg_default_acl",
	catalog.PgLargeObjectOID: "lomacl FROM pg_largeobject_metadata", catalog.PgLargeObjectMetadataOID: "lomacl FROM pg_largeobject_metadata",
}

// storedACL is pg_get_acl. It takes a class, an object and a column.
func (h *functionHost) storedACL(args []types.Value) (none types.Value, err error) {
	var rows [][]types.Value
	if class := uint32(args[0].Int64()); class == catalog.PgClassOID && args[2].Int64() != 0 {
		rows, err = h.System("SELECT attacl FROM pg_attribute WHERE attrelid = $1 AND attnum = $2::int AND NOT attisdropped", args[1], args[2])
	} else if aclSources[class] != "" {
		rows, err = h.System("SELECT "+aclSources[class]+" WHERE oid = $1", args[1])
	}
	if len(rows) == 0 {
		return none, err
	}
	return rows[0][0], nil
}

// hasLargeObjectPrivilege is has_largeobject_privilege. It takes a role, unless the current one is meant, an object and privileges.
func (h *functionHost) hasLargeObjectPrivilege(args []types.Value) (none types.Value, err error) {
	cat, role := h.authority()
	if len(args) == 3 {
		switch name := string(args[0].Bytes); {
		case args[0].Kind == types.Int:
			role = uint32(args[0].Int64())
		case name == "public":
			role = acl.Public
		case cat.Role(name) == nil:
			return none, pgerr.New(pgerr.UndefinedObject, "role \"%s\" does not exist", name)
		default:
			role = cat.Role(name).OID
		}
		args = args[1:]
	}
	wanted, err := catalog.WantedRights(acl.LargeObject.All(cat.Level), string(args[1].Bytes))
	if err != nil {
		return none, err
	}
	rows, err := h.System("SELECT lomowner, lomacl FROM pg_largeobject_metadata WHERE oid = $1", args[0])
	if len(rows) == 0 {
		return none, err
	}
	owner, list := uint32(rows[0][0].Int64()), types.ACLOf(rows[0][1])
	if list == nil {
		list = acl.LargeObject.Default(cat.Level, owner)
	}
	always := cat.Attributes(role).Superuser || h.client.Settings().Is("lo_compat_privileges", "on")
	return types.BoolValue(always || list.Of(cat.Inherited(role), owner)&wanted != 0), nil
}
