package session

import (
	"context"
	"slices"

	"polyreme/logical/publisher"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plpgsql"
)

// With run_as_owner = false a worker changes each table as the owner of that table. The triggers, defaults and checks of a role then
// never run with the rights of the superuser who owns the subscription.
// https://www.postgresql.org/docs/18/logical-replication-security.html

// tableOwnerApplier is an applier that does so.
type tableOwnerApplier struct {
	*applier
	version uint64            // of the catalog that roles is for
	roles   map[string]uint32 // by the texts of statements; 0 for the owner of the subscription
}

func (a *tableOwnerApplier) Change(ctx context.Context, sql string, params []publisher.Datum) error {
	return a.asOwner(ctx, sql, func() error { return a.applier.Change(ctx, sql, params) })
}

func (a *tableOwnerApplier) Copy(ctx context.Context, sql string, data []byte) error {
	return a.asOwner(ctx, sql, func() error { return a.applier.Copy(ctx, sql, data) })
}

// asOwner runs a statement as the role that is to change its table.
func (a *tableOwnerApplier) asOwner(ctx context.Context, sql string, run func() error) error {
	s := a.session
	cat, err := s.client.Catalog(ctx)
	if err != nil {
		return err
	}
	if a.roles == nil || a.version != cat.Version || len(a.roles) >= applierStatementsMax {
		a.version, a.roles = cat.Version, map[string]uint32{}
	}
	role, known := a.roles[sql]
	if !known {
		if name := changedTable(sql); name != nil {
			table, err := s.relation(ctx, cat, name)
			if err != nil {
				return err
			}
			role = s.applyingRole(cat, table)
		}
		a.roles[sql] = role
	}
	if role == 0 {
		return run()
	}
	a.begin()
	return s.restricted(role, run)
}

// changedTable returns the table of a worker's statement, or nil for TRUNCATE. That may have tables of several owners, and runs
// nothing of theirs but triggers (asTruncatedOwner).
func changedTable(sql string) *ast.RangeVar {
	all, _ := parse.Parse(sql) // the error comes again when the statement runs
	for _, raw := range all {
		switch t := raw.Stmt.(type) {
		case *ast.InsertStmt:
			return t.Rel
		case *ast.UpdateStmt:
			return t.Rel
		case *ast.DeleteStmt:
			return t.Rel
		case *ast.CopyStmt:
			return t.Rel
		}
	}
	return nil
}

// asTruncatedOwner runs a trigger. One that a worker fires by TRUNCATE runs as the role that is to change its table.
func (s *Session) asTruncatedOwner(cat *catalog.Catalog, t *plpgsql.Trigger, run func() error) error {
	if s.client.Settings().Applies && s.calls.restriction == nil && t.Operation == "TRUNCATE" {
		if role := s.applyingRole(cat, cat.RelationByOID(t.Relation)); role != 0 {
			return s.restricted(role, run)
		}
	}
	return run()
}

// applyingRole returns the owner of a table if a worker has to act as that role, and else 0. Where several subscriptions of the
// session's role have the table, run_as_owner = false of one holds for all.
func (s *Session) applyingRole(cat *catalog.Catalog, table *catalog.Relation) uint32 {
	own := slices.DeleteFunc(cat.Entities(catalog.PgSubscriptionOID), func(x *catalog.Entity) bool { return x.Owner != s.start.Role })
	lacks := func(x *catalog.Entity) bool {
		return !slices.ContainsFunc(x.Subscription().Tables, func(t catalog.SubscribedTable) bool { return t.OID == table.OID })
	}
	if having := slices.DeleteFunc(slices.Clone(own), lacks); len(having) > 0 { // none has a partition of its tables
		own = having
	}
	if table.Owner != s.start.Role && slices.ContainsFunc(own, func(x *catalog.Entity) bool { return x.Subscription().AsTableOwner }) {
		return table.Owner
	}
	return 0
}
