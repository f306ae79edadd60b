package session

import (
	"context"
	"slices"

	"polyreme/locks"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/ddl"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgwire"
	"polyreme/pgwire/pgerr"
)

// cluster is CLUSTER. SQLite keeps rows in the order of their keys, so none moves. The statement takes its
// turn at each table, as in PostgreSQL, and marks the index.
func (s *Session) cluster(ctx context.Context, p *portal, t *ast.ClusterStmt, r *pgwire.Reply) error {
	for _, o := range t.Options {
		if o.Name != "verbose" {
			return pgerr.New(pgerr.SyntaxError, "unrecognized CLUSTER option \"%s\"", o.Name).At(ast.Character(p.Plan.Text, o.Pos()))
		}
	}
	if err := s.client.TakeSnapshot(ctx); err != nil {
		return err
	}
	var table *catalog.Relation
	var index *catalog.Index
	var err error
	if t.Rel != nil {
		table, err = s.lockNamed(ctx, t.Rel, locks.Block, func(cat *catalog.Catalog, rel *catalog.Relation) (_ []locks.Item, err error) {
			index, err = s.clusterIndex(cat, rel, t.Index)
			return appendLocks(nil, cat, rel, false, locks.AccessExclusive), err
		})
	}
	switch {
	case err != nil:
	case table != nil && table.Key == nil:
		needTransaction(s.client)
		err = s.clusterTable(ctx, p, table, index)
	case s.inBlock():
		err = pgerr.New(pgerr.ActiveSQLTransaction, "CLUSTER cannot run inside a transaction block")
	default:
		s.client.Unlock()
		err = s.clusterAll(ctx, p, index)
	}
	if err == nil {
		r.CommandComplete("CLUSTER")
	}
	return err
}

// clusterIndex returns the index that CLUSTER of a table goes by: the one with a name or, for "", the marked one.
func (s *Session) clusterIndex(cat *catalog.Catalog, r *catalog.Relation, name string) (*catalog.Index, error) {
	switch {
	case !r.Stored() || r.Foreign != nil:
		return nil, pgerr.New(pgerr.WrongObjectType, "\"%s\" is not a table or materialized view", r.Name)
	case !s.mayCluster(r):
		return nil, s.errNoMaintainer(r.Object())
	case s.isOthersTemporary(r):
		return nil, pgerr.New(pgerr.FeatureNotSupported, "cannot cluster temporary tables of other sessions")
	case name != "":
		return ddl.ClusterIndex(cat, r, name)
	}
	if at := slices.IndexFunc(r.Indexes, func(i *catalog.Index) bool { return i.Clustered }); at >= 0 {
		return r.Indexes[at], nil
	}
	return nil, pgerr.New(pgerr.UndefinedObject, "there is no previously clustered index for table \"%s\"", r.Name)
}

// clusterAll goes over the tables of the client's role that have an index below a partitioned one or, without
// that, a marked index.
func (s *Session) clusterAll(ctx context.Context, p *portal, above *catalog.Index) error {
	cat, err := s.client.Catalog(ctx)
	if err != nil {
		return err
	}
	wanted := func(i *catalog.Index) bool {
		if above == nil {
			return i.Clustered
		}
		for i != nil && i.OID != above.OID {
			i = cat.Index(i.Parent)
		}
		return i != nil
	}
	tables := slices.DeleteFunc(slices.Clone(cat.Relations()), func(r *catalog.Relation) bool {
		return r.Key != nil || !slices.ContainsFunc(r.Indexes, wanted) || !s.mayCluster(r)
	})
	return s.takeTurns(ctx, tables, func(r *catalog.Relation) []locks.Item {
		return appendLocks(nil, cat, r, false, locks.AccessExclusive)
	}, func(r *catalog.Relation) error {
		if at := slices.IndexFunc(r.Indexes, wanted); at >= 0 {
			return s.clusterTable(ctx, p, r, r.Indexes[at])
		}
		return nil
	})
}

func (s *Session) clusterTable(ctx context.Context, p *portal, r *catalog.Relation, i *catalog.Index) error {
	if err := s.markClustered(ctx, p, r, i); err != nil {
		return err
	}
	return s.keepUp(ctx, p, r, ast.UpkeepStmt{Renumbered: r.WithIndexes()})
}

func (s *Session) markClustered(ctx context.Context, p *portal, r *catalog.Relation, i *catalog.Index) error {
	if i.Clustered {
		return nil
	}
	if cat, me := s.authority(); !cat.ActsAs(me, r.Owner) { // the role has MAINTAIN, which is not enough for ALTER TABLE
		defer s.actAs(r.Owner)()
	}
	return s.runPart(ctx, p, alterTable(r, ast.AlterTableCmd{Kind: ast.ATClusterOn, Name: i.Name}))
}
