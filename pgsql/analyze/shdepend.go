package analyze

import (
	"fmt"
	"strings"

	"polyreme/pgsql/catalog"
)

// roleUsers are the catalogs whose objects have an owner or privileges.
var roleUsers = []struct {
	table, owner, acl string
	where             string // the rows that count, if not all
	shared            bool
}{
	{table: "pg_class", owner: "relowner", acl: "relacl", where: "relkind NOT IN ('i', 'I', 'c', 't')"},
	{table: "pg_collation", owner: "collowner"},
	{table: "pg_database", owner: "datdba", acl: "datacl", shared: true},
	{table: "pg_default_acl", owner: "defaclrole", acl: "defaclacl"},
	{table: "pg_event_trigger", owner: "evtowner"},
	{table: "pg_extension", owner: "extowner"},
	{table: "pg_foreign_data_wrapper", owner: "fdwowner", acl: "fdwacl"},
	{table: "pg_foreign_server", owner: "srvowner", acl: "srvacl"},
	{table: "pg_namespace", owner: "nspowner", acl: "nspacl"},
	{table: "pg_operator", owner: "oprowner"},
	{table: "pg_proc", owner: "proowner", acl: "proacl"},
	{table: "pg_publication", owner: "pubowner"},
	{table: "pg_statistic_ext", owner: "stxowner"},
	{table: "pg_subscription", owner: "subowner", shared: true},
	{table: "pg_tablespace", owner: "spcowner", acl: "spcacl", shared: true},
	{table: "pg_ts_config", owner: "cfgowner"},
	{table: "pg_ts_dict", owner: "dictowner"},
	{table: "pg_type", owner: "typowner", acl: "typacl", where: "typcategory <> 'A' AND typrelid NOT IN (SELECT oid FROM pg_class WHERE relkind <> 'c') OR typtype = 'd'"},
	{table: "pg_user_mapping", owner: "umuser"},
}

// sharedDependencies is pg_shdepend as a view. Its rows are not stored: they follow from the owners and
// privileges in the other catalogs, so those of other databases are missing.
func sharedDependencies(table *catalog.Relation) *catalog.Relation {
	const here = "(SELECT oid FROM pg_database WHERE datname = current_database())"
	const grantees = "LATERAL (SELECT grantee FROM aclexplode(%[1]s) UNION SELECT grantor FROM aclexplode(%[1]s)) r(id)"
	parts := []string{
		"SELECT " + here + ", 'pg_policy'::regclass::oid, o.oid, 0, r.id, 'r' FROM pg_policy o, unnest(polroles) r(id)",
		"SELECT " + here + ", 'pg_class'::regclass::oid, o.oid, attnum, r.id, 'a' FROM pg_class o JOIN pg_attribute ON attrelid = o.oid, " +
			fmt.Sprintf(grantees, "attacl") + " WHERE attacl IS NOT NULL AND NOT attisdropped AND r.id <> relowner",
	}
	for _, u := range roleUsers {
		database, where := here, "true"
		if u.shared {
			database = "0::oid"
		}
		if u.where != "" {
			where = u.where
		}
		object := fmt.Sprintf("SELECT %s, '%s'::regclass::oid, o.oid, 0", database, u.table)
		parts = append(parts, fmt.Sprintf("%s, %s, 'o' FROM %s o WHERE %s", object, u.owner, u.table, where))
		if u.acl != "" {
			parts = append(parts, fmt.Sprintf("%s, r.id, 'a' FROM %s o, %s WHERE %s IS NOT NULL AND r.id <> %s", object, u.table, fmt.Sprintf(grantees, u.acl), u.acl, u.owner))
		}
	}
	view := *table
	view.Kind, view.View = catalog.KindView, &catalog.View{SQL: fmt.Sprintf(
		`SELECT db, class, id, sub, 'pg_authid'::regclass::oid, role, kind::"char" FROM (%s) d(db, class, id, sub, role, kind) WHERE role >= %d`,
		strings.Join(parts, " UNION ALL "), catalog.FirstUserOID)}
	return &view
}
