package session

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"

	"polyreme/locks"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plpgsql"
	"polyreme/pgwire"
	"polyreme/pgwire/pgerr"
	"polyreme/txn/plans"
)

// reindex is REINDEX. SQLite's indexes do not grow with age, and a damaged page has the node
// fetch a new copy of the database: what is left to do is to say whether there is such a thing, and to
// compute the keys again that come from functions of users.
func (s *Session) reindex(ctx context.Context, p *portal, t *ast.ReindexStmt, r *pgwire.Reply) error {
	kind, concurrently := strings.ToUpper(t.Kind), false
	for _, o := range t.Options {
		switch o.Name {
		case "verbose", "concurrently":
			concurrently = concurrently || o.Name == "concurrently"
			if concurrently && s.client.InBlock() {
				return pgerr.New(pgerr.ActiveSQLTransaction, "REINDEX CONCURRENTLY cannot run inside a transaction block")
			}
		case "tablespace":
			return pgerr.Unsupported("tablespaces are not supported")
		default:
			return pgerr.New(pgerr.SyntaxError, "unrecognized REINDEX option \"%s\"", o.Name).At(ast.Character(p.Plan.Text, o.Pos()))
		}
	}
	cat, err := s.client.Catalog(ctx)
	if err != nil {
		return err
	}
	covers := func(*catalog.Relation) bool { return kind == "DATABASE" }
	switch {
	case t.Rel != nil:
		var held []locks.Item
		_, err = s.lockNamed(ctx, t.Rel, locks.Block, func(cat *catalog.Catalog, rel *catalog.Relation) ([]locks.Item, error) {
			if err := cmp.Or(checkReindexed(rel, kind), s.mayMaintain(rel.Object())); err != nil {
				return nil, err
			}
			if rel.Index != nil {
				rel = cat.RelationByOID(rel.Index.Table)
			}
			family := cat.Family(rel)
			covers = func(r *catalog.Relation) bool {
				return slices.ContainsFunc(family, func(m *catalog.Relation) bool { return m.OID == r.OID })
			}
			if concurrently && rel.System {
				return nil, errSystemConcurrently()
			}
			held = appendLocks(nil, cat, rel, true, reindexMode(concurrently))
			return held, nil
		})
		if err == nil && concurrently {
			err = s.outlastUsers(ctx, held)
		}
	case s.client.InBlock():
		err = pgerr.New(pgerr.ActiveSQLTransaction, "REINDEX %s cannot run inside a transaction block", kind)
	case kind == "SCHEMA":
		err = s.client.LookUp(ctx, cat, func(newer *catalog.Catalog) error {
			cat = newer
			schema := cat.SchemaNamed(s.client.SearchPath(), t.Name)
			if schema == nil {
				return pgerr.New(pgerr.InvalidSchemaName, "schema \"%s\" does not exist", t.Name)
			}
			covers = func(r *catalog.Relation) bool { return r.Schema == schema.OID }
			return s.mayMaintain(cat.Object(catalog.PgNamespaceOID, schema.OID))
		})
		if err == nil {
			err = s.reindexAll(ctx, cat, concurrently, covers)
		}
	case kind == "SYSTEM" && concurrently:
		err = errSystemConcurrently()
	case t.Name != "" && t.Name != cat.Current().Name:
		err = pgerr.New(pgerr.FeatureNotSupported, "can only reindex the currently open database")
	case kind == "DATABASE":
		err = s.reindexAll(ctx, cat, concurrently, func(r *catalog.Relation) bool { return s.mayMaintain(r.Object()) == nil })
	}
	if err == nil {
		err = s.recompute(ctx, covers)
	}
	if err == nil {
		r.CommandComplete("REINDEX")
	}
	return err
}

// recompute gives new values to the hidden columns of the tables that REINDEX covers.
func (s *Session) recompute(ctx context.Context, covers func(*catalog.Relation) bool) error {
	cat, err := s.client.Catalog(ctx)
	if err != nil {
		return err
	}
	for _, r := range cat.Relations() {
		if r.HiddenColumns() == nil || !covers(r) || s.mayMaintain(r.Object()) != nil || r.IsTemporary() && !slices.Contains(s.client.SearchPath(), r.SchemaName) {
			continue
		}
		needTransaction(s.client)
		st := &plpgsql.Statement{Text: "REINDEX " + strconv.Itoa(int(r.OID)), Raw: ast.RawStmt{Stmt: &ast.RecomputeStmt{Table: r.OID}}}
		if _, err := (&functionHost{Session: s, ctx: ctx}).Run(ctx, st, nil, plpgsql.NoRows); err != nil {
			return err
		}
	}
	return nil
}

func reindexMode(concurrently bool) locks.Mode {
	if concurrently {
		return locks.ShareUpdateExclusive
	}
	return locks.Share
}

// reindexAll takes its turn at each of some tables.
func (s *Session) reindexAll(ctx context.Context, cat *catalog.Catalog, concurrently bool, which func(*catalog.Relation) bool) error {
	for _, r := range cat.Relations() {
		if !plans.Lockable(r) || !r.Stored() || !which(r) {
			continue
		}
		items := []locks.Item{locks.OnTable(r.OID, reindexMode(concurrently))}
		err := s.client.LockTables(ctx, items, locks.Block)
		if err == nil && concurrently {
			err = s.outlastUsers(ctx, items)
		}
		if s.client.Unlock(); err != nil {
			return err
		}
	}
	return nil
}

// outlastUsers waits for the transactions that use some locked tables. Like PostgreSQL it waits for the writers,
// then for all.
func (s *Session) outlastUsers(ctx context.Context, tables []locks.Item) error {
	for _, m := range [...]locks.Mode{locks.Share, locks.Share, locks.AccessExclusive, locks.AccessExclusive} {
		items := make([]locks.Item, len(tables))
		for i, it := range tables {
			items[i] = locks.OnTable(it.Key.Relation, m)
		}
		if err := s.client.Outlast(ctx, items); err != nil {
			return err
		}
	}
	return nil
}

// concurrently returns the command that makes or drops an index CONCURRENTLY, "" for all others.
func concurrently(stmt ast.Stmt) string {
	if create, ok := stmt.(*ast.IndexStmt); ok && create.Concurrently {
		return "CREATE INDEX"
	}
	if drop, ok := stmt.(*ast.DropStmt); ok && drop.Concurrently {
		return "DROP INDEX"
	}
	return ""
}

func errSystemConcurrently() error {
	return pgerr.New(pgerr.FeatureNotSupported, "cannot reindex system catalogs concurrently")
}

func checkReindexed(rel *catalog.Relation, kind string) error {
	switch {
	case kind == "INDEX" && rel.Kind != catalog.KindIndex:
		return pgerr.New(pgerr.WrongObjectType, "\"%s\" is not an index", rel.Name)
	case kind != "INDEX" && !rel.Stored():
		return pgerr.New(pgerr.WrongObjectType, "\"%s\" is not a table or materialized view", rel.Name)
	}
	return nil
}
