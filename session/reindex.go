package session

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"polyreme/locks"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/ddl"
	"polyreme/pgsql/level"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/types"
	"polyreme/pgwire"
	"polyreme/pgwire/pgerr"
	"polyreme/txn/plans"
)

// reindexWithEvents runs REINDEX, and the event triggers that it fires.
func (s *Session) reindexWithEvents(ctx context.Context, p *portal, t *ast.ReindexStmt, r *pgwire.Reply) (err error) {
	if s.client.Settings().Level.Has(level.MoreEvents) && s.hasEventTriggers(ctx) {
		err = s.withEvents(ctx, "REINDEX", func(*events) error { return s.reindex(ctx, p, t, r) })
	} else {
		err = s.reindex(ctx, p, t, r)
	}
	if err == nil {
		r.CommandComplete("REINDEX")
	}
	return err
}

// reindex is REINDEX. SQLite's indexes do not grow with age, and a damaged page has the node
// fetch a new copy of the database: what is left to do is to say whether there is such a thing, to
// compute the keys again that come from functions of users, and to build the unique indexes anew that have an outdated form.
// Without CONCURRENTLY, for which writers would have to go on, it also builds those anew that may have stale keys.
func (s *Session) reindex(ctx context.Context, p *portal, t *ast.ReindexStmt, r *pgwire.Reply) error {
	if err := s.client.TakeSnapshot(ctx); err != nil {
		return err
	}
	kind, concurrently, tablespace := strings.ToUpper(t.Kind), false, ""
	for _, o := range t.Options {
		switch o.Name {
		case "verbose", "concurrently":
			concurrently = concurrently || o.Name == "concurrently"
			if concurrently && s.client.InBlock() {
				return pgerr.New(pgerr.ActiveSQLTransaction, "REINDEX CONCURRENTLY cannot run inside a transaction block")
			}
		case "tablespace":
			tablespace = fmt.Sprint(o.Arg)
			if err := s.mayUseTablespace(ctx, tablespace); err != nil {
				return err
			}
		default:
			return pgerr.New(pgerr.SyntaxError, "unrecognized REINDEX option \"%s\"", o.Name).At(ast.Character(p.Plan.Text, o.Pos()))
		}
	}
	cat, err := s.client.Catalog(ctx)
	if err != nil {
		return err
	}
	var tables []*catalog.Relation
	only := uint32(0) // the index that is named
	switch {
	case t.Rel != nil:
		_, err = s.lockNamed(ctx, t.Rel, locks.Block, func(cat *catalog.Catalog, rel *catalog.Relation) ([]locks.Item, error) {
			if err := cmp.Or(checkReindexed(rel, kind), s.mayMaintain(rel.Object())); err != nil {
				return nil, err
			}
			if rel.Key != nil && s.client.InBlock() {
				e := pgerr.New(pgerr.ActiveSQLTransaction, "REINDEX %s cannot run inside a transaction block", kind)
				e.Where = fmt.Sprintf("while reindexing partitioned %s \"%s.%s\"", strings.ToLower(kind), rel.SchemaName, rel.Name)
				return nil, e
			}
			if rel.Index != nil {
				only, rel = rel.OID, cat.RelationByOID(rel.Index.Table)
			}
			if tables = cat.Family(rel); concurrently && rel.System {
				return nil, errSystemConcurrently()
			}
			return appendLocks(nil, cat, rel, true, reindexMode(concurrently)), nil
		})
		if err == nil && len(tables) == 1 {
			needTransaction(s.client)
		}
	case s.client.InBlock():
		err = pgerr.New(pgerr.ActiveSQLTransaction, "REINDEX %s cannot run inside a transaction block", kind)
	case kind == "SCHEMA":
		err = s.client.LookUp(ctx, cat, func(cat *catalog.Catalog) error {
			schema := cat.SchemaNamed(s.client.SearchPath(), t.Name)
			if schema == nil {
				return pgerr.New(pgerr.InvalidSchemaName, "schema \"%s\" does not exist", t.Name)
			}
			tables = storedTables(cat, func(r *catalog.Relation) bool { return r.Schema == schema.OID })
			return s.mayMaintain(cat.Object(catalog.PgNamespaceOID, schema.OID))
		})
	case kind == "SYSTEM" && concurrently:
		err = errSystemConcurrently()
	case t.Name != "" && t.Name != cat.Current().Name:
		err = pgerr.New(pgerr.FeatureNotSupported, "can only reindex the currently open database")
	case kind == "DATABASE":
		tables = storedTables(cat, func(r *catalog.Relation) bool { return s.mayMaintain(r.Object()) == nil })
	}
	if err == nil {
		needs := func(r *catalog.Relation) []locks.Item { return reindexLocks(r, only, concurrently) }
		err = s.takeTurns(ctx, tables, needs, func(r *catalog.Relation) error {
			if err := s.reindexTable(ctx, p, r, only, concurrently); err != nil || tablespace == "" {
				return err
			}
			return s.moveIndexes(ctx, p, r, only, tablespace)
		})
	}
	if err == nil && kind == "TABLE" && tables[0].Key == nil && hasNothingToReindex(tables[0]) {
		what := map[bool]string{false: "to reindex", true: "that can be reindexed concurrently"}[concurrently]
		s.notice(pgerr.New(pgerr.SuccessfulCompletion, "table \"%s\" has no indexes %s", tables[0].Name, what), r)
	}
	return err
}

// hasNothingToReindex tells whether a table has no index, and would have none for long values in PostgreSQL either.
func hasNothingToReindex(r *catalog.Relation) bool {
	return len(r.Indexes) == 0 && !slices.ContainsFunc(r.LiveColumns(), func(c *catalog.Column) bool {
		t := types.ByOID(c.Type)
		return t == nil || t.Len < 0
	})
}

// storedTables returns some of the tables and materialized views of users.
func storedTables(cat *catalog.Catalog, which func(*catalog.Relation) bool) []*catalog.Relation {
	return slices.DeleteFunc(slices.Clone(cat.Relations()), func(r *catalog.Relation) bool { return r.System || !r.Stored() || !which(r) })
}

// reindexTable gives new values to the hidden columns of a table that is locked, and another relfilenode to its indexes or,
// unless only is 0, to those below that one.
func (s *Session) reindexTable(ctx context.Context, p *portal, r *catalog.Relation, only uint32, concurrently bool) error {
	if concurrently && plans.Lockable(r) {
		if err := s.outlastUsers(ctx, r.OID); err != nil {
			return err
		}
	}
	if s.mayMaintain(r.Object()) != nil {
		return nil
	}
	if r.HiddenColumns() != nil {
		if err := s.runPart(ctx, p, &ast.RecomputeStmt{Table: r.OID}); err != nil {
			return err
		}
	}
	var u ast.UpkeepStmt
	cat, _ := s.authority()
	for _, i := range r.Indexes {
		if i.Unbuilt && concurrently && only == 0 {
			s.notice(warnInvalidIndex(r, i), s.calls.reply)
			continue
		}
		if r.Key == nil && isBelow(cat, i, only) {
			u.Renumbered = append(u.Renumbered, i.OID)
			if e := s.calls.events; e != nil && e.tag == "REINDEX" {
				e.commands = append(e.commands, ddl.Command{Address: catalog.Address{Class: catalog.PgClassOID, OID: i.OID}, Tag: e.tag})
			}
		}
		if outdated := !i.Exact && cat.NeedsExact(i); isBelow(cat, i, only) && (outdated || i.Invalid && r.Key == nil || i.MayGoStale() && !concurrently) {
			u.Reindexed = append(u.Reindexed, i.OID)
		}
	}
	return s.keepUp(ctx, p, r, u)
}

func reindexMode(concurrently bool) locks.Mode {
	if concurrently {
		return locks.ShareUpdateExclusive
	}
	return locks.Share
}

// reindexLocks are the locks of a table and of its indexes or, unless only is 0, of that index.
func reindexLocks(r *catalog.Relation, only uint32, concurrently bool) []locks.Item {
	if !plans.Lockable(r) {
		return nil
	}
	items, mode := []locks.Item{locks.OnTable(r.OID, reindexMode(concurrently))}, locks.AccessExclusive
	if concurrently {
		mode = locks.ShareUpdateExclusive
	}
	for _, i := range r.Indexes {
		if only == 0 || i.OID == only || i.Parent == only {
			items = append(items, locks.OnTable(i.OID, mode))
		}
	}
	return items
}

// outlastUsers waits for the transactions that use a locked table. Like PostgreSQL it waits for the writers,
// then for all.
func (s *Session) outlastUsers(ctx context.Context, table uint32) error {
	for _, m := range [...]locks.Mode{locks.Share, locks.Share, locks.AccessExclusive, locks.AccessExclusive} {
		if err := s.client.Outlast(ctx, []locks.Item{locks.OnTable(table, m)}); err != nil {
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
	case kind != "INDEX" && (!rel.Stored() || rel.Foreign != nil):
		return pgerr.New(pgerr.WrongObjectType, "\"%s\" is not a table or materialized view", rel.Name)
	}
	return nil
}
