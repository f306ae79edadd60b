package session

import (
	"polyreme/locks"
	"polyreme/pgsql/auth/acl"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/service/statistics"
	"polyreme/txn/plans"
)

// The functions that set statistics, of which the dumps of PostgreSQL 18 have calls. They are a part of their transaction.
// https://www.postgresql.org/docs/18/functions-admin.html#FUNCTIONS-ADMIN-STATSMOD

// callRestore runs one of them.
func (h *functionHost) callRestore(function string, args []types.Value) (none types.Value, err error) {
	if err := h.client.CheckWritable(function + "()"); err != nil {
		return none, err
	}
	call, err := statistics.ReadCall(function, args, h.Notice)
	if err != nil {
		return none, err
	}
	cat, r, err := h.lockForStatistics(&ast.RangeVar{At: ast.NoPos, Schema: call.Schema, Name: call.Relation})
	if err != nil {
		return none, err
	}
	stmt, err := call.Statement(cat, r, h.Env())
	if err == nil {
		err = (&installer{functionHost: h}).own(stmt, "SELECT "+function+"(…)")
	}
	return call.Result(), err
}

// lockForStatistics returns the relation with a name, if the session's role may set its statistics, after it has locked it as ANALYZE does.
func (h *functionHost) lockForStatistics(name *ast.RangeVar) (*catalog.Catalog, *catalog.Relation, error) {
	var oid uint32
	cat, err := h.client.Catalog(h.ctx)
	if err == nil {
		err = h.client.LookUp(h.ctx, cat, func(cat *catalog.Catalog) error {
			schema := cat.SchemaNamed(h.client.SearchPath(), name.Schema)
			if schema == nil {
				return pgerr.New(pgerr.InvalidSchemaName, "schema \"%s\" does not exist", name.Schema)
			} else if o := cat.Object(catalog.PgNamespaceOID, schema.OID); cat.Rights(h.Role(), o)&acl.Usage == 0 {
				return o.Denied()
			}
			r, err := h.resolve(cat, name)
			if err == nil {
				oid = r.OID
			}
			return err
		})
	}
	if err != nil {
		return nil, nil, err
	}
	return h.lockStatisticsOf(oid)
}

// lockStatisticsOf is lockForStatistics for an OID.
func (h *functionHost) lockStatisticsOf(oid uint32) (*catalog.Catalog, *catalog.Relation, error) {
	cat, _ := h.authority()
	r := cat.RelationByOID(oid)
	if r == nil {
		return nil, nil, errNoRelation(oid)
	}
	table, items := r, []locks.Item{locks.OnTable(r.OID, locks.ShareUpdateExclusive)}
	if r.Index != nil {
		table = cat.RelationByOID(r.Index.Table)
		items = append([]locks.Item{locks.OnTable(table.OID, locks.ShareUpdateExclusive)}, items...)
	}
	if !table.Stored() {
		return nil, nil, r.NotFor(pgerr.WrongObjectType, "cannot modify statistics for relation \"%s\"", r.Name)
	} else if table.System {
		return nil, nil, pgerr.New(pgerr.InsufficientPrivilege, "permission denied: \"%s\" is a system catalog", r.Name)
	}
	err := h.mayMaintain(table.Object())
	if err == nil && plans.Lockable(table) {
		err = h.client.LockTables(h.ctx, items, locks.Block)
	}
	if err != nil {
		return nil, nil, err
	}
	if cat, _ = h.authority(); cat.RelationByOID(oid) == nil {
		return nil, nil, errNoRelation(oid)
	}
	return cat, cat.RelationByOID(oid), nil
}

func errNoRelation(oid uint32) error {
	return pgerr.New(pgerr.UndefinedTable, "relation with OID %d does not exist", oid)
}
