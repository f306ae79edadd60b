package session

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"polyreme/pgsql/auth/acl"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/ddl/admin"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/txn/plans"
)

// vacateLimit is how long a statement waits for the clients of a database to leave, as in PostgreSQL.
const vacateLimit = 5 * time.Second

// beforeChange sees to what the plan of a change of the schema cannot know: other sessions and other databases.
func (s *Session) beforeChange(ctx context.Context, p *plans.Plan) error {
	if detachesConcurrently(p.Raw.Stmt) && (s.client.Tx() != nil || s.calls.depth > 0) {
		return pgerr.New(pgerr.ActiveSQLTransaction, "ALTER TABLE ... DETACH CONCURRENTLY cannot run inside a transaction block")
	}
	if err := s.checkNotInUse(p); err != nil {
		return err
	}
	if p.Kind == plan.Schema {
		if err := s.checkNotPending(ctx, p); err != nil {
			return err
		}
		s.audit(p)
	}
	if !slices.Contains(p.Changes, catalog.SharedRelation) && !slices.Contains(p.Changes, catalog.AuthorityRelation) {
		return nil
	}
	if standsAlone(p.Raw.Stmt) && (s.client.Tx() != nil || s.calls.depth > 0) {
		return pgerr.New(pgerr.ActiveSQLTransaction, "%s cannot run inside a transaction block", p.Tag)
	}
	switch t := p.Raw.Stmt.(type) {
	case *ast.CreatedbStmt:
		file := p.NewCatalog.Files[len(p.NewCatalog.Files)-1].Template
		if err := s.manager.CheckRoomForCopy(ctx, file); err != nil {
			return err
		}
		template := cmp.Or(file, catalog.DatabaseOID)
		if template == catalog.Template0OID || template == catalog.Template1OID {
			return s.manager.MakeTemplates(ctx)
		} // the copy is of one moment, whoever is there
		return cmp.Or(s.manager.MakeTemplates(ctx), s.vacate(ctx, "source database", p.Catalog.DatabaseByOID(template), false))
	case *ast.DropdbStmt:
		cat, _ := s.currentAuthority(ctx)
		if err := s.checkUnsubscribed(ctx, cat.Database(t.Name)); err != nil {
			return err
		}
		return s.vacate(ctx, "database", cat.Database(t.Name), len(t.Options) > 0)
	case *ast.RenameStmt:
		if t.Object == ast.ObjectDatabase {
			return s.vacate(ctx, "database", p.Catalog.Database(t.Names[0]), false)
		}
	case *ast.DropRoleStmt:
		return s.elsewhere(ctx, p.Catalog, func(cat *catalog.Catalog) error { return checkDroppedRoles(p, cat) })
	case *ast.DropStmt:
		if t.Object == ast.ObjectTablespace {
			return s.elsewhere(ctx, p.Catalog, func(cat *catalog.Catalog) error {
				return admin.CheckEmpty(cat, nil, p.Catalog.Tablespace(t.Names[0][0]))
			})
		}
	}
	return nil
}

// standsAlone tells whether a statement has to be a transaction of its own.
func standsAlone(stmt ast.Stmt) bool {
	switch t := stmt.(type) {
	case *ast.CreatedbStmt, *ast.DropdbStmt, *ast.AlterSystemStmt, *ast.CreateTablespaceStmt:
		return true
	case *ast.DropStmt:
		return t.Object == ast.ObjectTablespace
	}
	return false
}

// vacate waits until nobody else is connected to a database, if there is one.
func (s *Session) vacate(ctx context.Context, word string, d *catalog.Database, force bool) (refusal error) {
	var others []backend
	empty, err := await(ctx, vacateLimit, func() bool {
		others = slices.DeleteFunc(s.manager.backends(ctx), func(b backend) bool { return d == nil || b.Database != d.OID || b.PID == s.start.PID })
		for i := 0; force && refusal == nil && i < len(others); i++ {
			_, refusal = s.sendSignal(ctx, int64(others[i].PID), SignalTerminate)
		}
		return len(others) == 0 || force
	})
	if empty || err != nil {
		return cmp.Or(err, refusal)
	}
	e := pgerr.New(pgerr.ObjectInUse, "%s \"%s\" is being accessed by other users", word, d.Name)
	if len(others) == 1 {
		return e.WithDetail("There is 1 other session using the database.")
	}
	return e.WithDetail("There are %d other sessions using the database.", len(others))
}

// elsewhere gives the catalogs of the other databases to a function, until that fails.
func (s *Session) elsewhere(ctx context.Context, here *catalog.Catalog, visit func(*catalog.Catalog) error) error {
	for _, d := range here.Databases {
		if d.OID == s.datid || d.OID == catalog.Template0OID || !here.HasFile(d.OID) {
			continue
		}
		other, err := s.manager.Use(d.File())
		if err != nil {
			return err
		}
		cat, err := other.Current(ctx)
		if other.Release(); err == nil {
			err = visit(cat)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// checkDroppedRoles refuses to drop roles that have something in another database. What they get there at the
// same moment stays, and is nobody's: an OID is not given again.
func checkDroppedRoles(p *plans.Plan, other *catalog.Catalog) error {
	for _, r := range p.Catalog.Roles {
		if p.NewCatalog.RoleByOID(r.OID) != nil {
			continue
		}
		shared := func(line string) bool {
			return strings.HasPrefix(line, "owner of database ") || strings.HasPrefix(line, "privileges for database ")
		}
		if n := len(slices.DeleteFunc(admin.Dependents(other, nil, r.OID), shared)); n > 0 {
			return admin.ErrInUse(&r, fmt.Sprintf("%d object%s in database %s", n, "s"[:min(n-1, 1)], other.Current().Name))
		}
	}
	return nil
}

// databaseSize is pg_database_size.
func (f *functions) databaseSize(which types.Value) (none types.Value, err error) {
	cat, me := (*Session)(f).authority()
	d := cmp.Or(cat.Database(string(which.Bytes)), cat.DatabaseByOID(uint32(which.Int64())))
	if d == nil && which.Kind == types.Int {
		return none, nil
	} else if d == nil {
		return none, pgerr.New(pgerr.InvalidCatalogName, "database \"%s\" does not exist", which.Bytes)
	}
	if o := cat.Object(catalog.PgDatabaseOID, d.OID); cat.Rights(me, o)&acl.Connect == 0 && !cat.ActsAs(me, catalog.ReadAllStatsRole) {
		return none, o.Denied()
	}
	return types.IntValue(f.manager.Machine.Size(d.File())), nil
}
