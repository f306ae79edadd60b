package session

import (
	"context"
	"slices"

	"polyreme/locks"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/txn"
)

// This file has what the commands share that run as several transactions: REINDEX, CLUSTER, VACUUM and DETACH
// PARTITION CONCURRENTLY.

// takeTurns locks one table after the other, and has visit work on it as it is then. Outside of a transaction
// the locks of one table end before those of the next are taken.
func (s *Session) takeTurns(ctx context.Context, tables []*catalog.Relation, needs func(*catalog.Relation) []locks.Item, visit func(*catalog.Relation) error) error {
	for _, r := range tables {
		if s.isOthersTemporary(r) {
			continue
		}
		if err := s.client.LockTables(ctx, needs(r), locks.Block); err != nil {
			return err
		}
		cat, err := s.client.Catalog(ctx)
		if err == nil && cat.RelationByOID(r.OID) != nil {
			err = visit(cat.RelationByOID(r.OID))
		}
		if s.client.Unlock(); err != nil {
			return err
		}
	}
	return nil
}

// runPart runs a change of the schema that is a part of the statement of p. Outside of a transaction it is
// committed at once.
func (s *Session) runPart(ctx context.Context, p *portal, stmt ast.Stmt) error {
	cat, err := s.client.Catalog(ctx)
	if err != nil {
		return err
	}
	raw := p.Plan.Raw
	raw.Stmt = stmt
	planned, err := s.planRaw(ctx, raw, p.Plan.Text, nil, cat)
	if err == nil {
		_, _, err = s.client.Write(ctx, &txn.Portal{Plan: planned}, true, nil)
	}
	return err
}

// keepUp records in pg_class what a command has done to a table. A client that may not write leaves that out.
func (s *Session) keepUp(ctx context.Context, p *portal, r *catalog.Relation, u ast.UpkeepStmt) error {
	nothing := u.Renumbered == nil && u.Reindexed == nil && u.Rows == nil && !u.NoIndexes && !u.NoChildren
	if nothing || r.System || s.isOthersTemporary(r) || s.client.CheckWritable("") != nil {
		return nil
	}
	u.Table = r.OID
	return s.runPart(ctx, p, &u)
}

func alterTable(r *catalog.Relation, c ast.AlterTableCmd) *ast.AlterTableStmt {
	return &ast.AlterTableStmt{Object: ast.ObjectTable, Rel: nameOf(r), Cmds: []ast.AlterTableCmd{c}}
}

func nameOf(r *catalog.Relation) *ast.RangeVar {
	return &ast.RangeVar{At: ast.NoPos, Schema: r.SchemaName, Name: r.Name}
}

func (s *Session) mayCluster(r *catalog.Relation) bool {
	cat, me := s.authority()
	return cat.MayMaintain(me, r.Object())
}

func (s *Session) isOthersTemporary(r *catalog.Relation) bool {
	return r.IsTemporary() && !slices.Contains(s.client.SearchPath(), r.SchemaName)
}
