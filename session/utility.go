package session

import (
	"context"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/settings"
	"polyreme/pgsql/types"
	"polyreme/pgwire"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/txn"
)

// sessionStatement plans the statements whose result columns only the session
// knows, and returns nil for all others.
func (s *Session) sessionStatement(raw ast.RawStmt) *plan.Statement {
	switch t := raw.Stmt.(type) {
	case *ast.VariableShowStmt:
		return &plan.Statement{Kind: plan.Utility, Node: t, Tag: "SHOW", Columns: showColumns(t.Name)}
	case *ast.FetchStmt:
		st := &plan.Statement{Kind: plan.Utility, Node: t, Tag: "FETCH", TagCount: true}
		if t.Move {
			st.Tag = "MOVE"
		} else if c := s.cursors[t.Cursor]; c != nil {
			st.Columns = c.plan.Columns
		} else if p := s.portals[t.Cursor]; p != nil && p.Plan != nil {
			st.Columns = p.Plan.Columns
		}
		return st
	case *ast.CreateTableAsStmt:
		if _, ok := t.Query.(*ast.ExecuteStmt); ok {
			return &plan.Statement{Kind: plan.Utility, Node: t, Tag: "CREATE TABLE AS"}
		}
	case *ast.ExecuteStmt:
		if p := s.statements[t.Name]; p != nil && p.plan != nil && t.Name != "" {
			return &plan.Statement{Kind: plan.Utility, Node: t, Tag: p.plan.Tag, TagCount: p.plan.TagCount, Columns: p.plan.Columns}
		}
	}
	return nil
}

func showColumns(name string) []plan.Column {
	textColumn := func(name string) plan.Column { return plan.Column{Name: name, Type: types.TextOID, Typmod: -1} }
	if name == "all" {
		return []plan.Column{textColumn("name"), textColumn("setting"), textColumn("description")}
	}
	if p := settings.Lookup(name); p != nil {
		name = p.Name
	}
	return []plan.Column{textColumn(name)}
}

// utility runs a statement that is about the session. done tells that it has
// been answered; else p.Rows are its rows.
func (s *Session) utility(ctx context.Context, p *portal, last bool, r *pgwire.Reply) (done bool, err error) {
	switch t := p.Plan.Raw.Stmt.(type) {
	case *ast.TransactionStmt:
		return true, s.transaction(ctx, t, r)
	case *ast.VariableSetStmt:
		if err := s.client.Flush(ctx); err != nil { // they run under the settings of before
			return true, err
		}
		return true, s.set(ctx, t, r)
	case *ast.VariableShowStmt:
		return false, s.show(p, t.Name)
	case *ast.PrepareStmt:
		return true, s.prepareSQL(ctx, p, t, r)
	case *ast.CreateTableAsStmt:
		return s.createAsExecuted(ctx, p, t, last, r)
	case *ast.ExecuteStmt:
		return s.executeSQL(ctx, p, t, last, r)
	case *ast.DeallocateStmt:
		return true, s.deallocate(t, r)
	case *ast.DeclareCursorStmt:
		return true, s.declare(ctx, p, t, r)
	case *ast.FetchStmt:
		return s.fetch(ctx, p, t, r)
	case *ast.ClosePortalStmt:
		return true, s.closeCursor(t, r)
	case *ast.DiscardStmt:
		return true, s.discard(ctx, t, r)
	case *ast.ConstraintsSetStmt:
		return true, s.setConstraints(ctx, p, t, r)
	case *ast.LockStmt:
		return true, s.lock(ctx, t, r)
	case *ast.VacuumStmt:
		return true, s.vacuum(ctx, p, t, r)
	case *ast.UpdateStmt, *ast.DeleteStmt:
		return true, s.writeCatalog(ctx, p, r)
	case *ast.UnlistenStmt:
		return true, s.unlisten(ctx, t, last, r)
	case *ast.ListenStmt:
		return true, s.listen(ctx, t, last, r)
	case *ast.CreateSchemaStmt:
		if err := s.withEvents(ctx, "CREATE SCHEMA", func(e *events) error {
			e.compound = true
			defer func() { e.compound = false }()
			return (&functionHost{Session: s, ctx: ctx}).createSchema(p, t)
		}); err != nil {
			return true, err
		}
		r.CommandComplete("CREATE SCHEMA")
		return true, nil
	case *ast.CreateExtensionStmt, *ast.AlterExtensionStmt, *ast.AlterObjectSchemaStmt:
		return true, s.scriptedExtension(ctx, p, r)
	case *ast.CreateStmt, *ast.AlterTableStmt:
		return s.withComputedBounds(ctx, p, last, r)
	case *ast.SubscriptionStmt:
		return true, s.subscription(ctx, p, t, last, r)
	case *ast.ReindexStmt:
		return true, s.reindexWithEvents(ctx, p, t, r)
	case *ast.ClusterStmt:
		return true, s.cluster(ctx, p, t, r)
	case *ast.DoStmt:
		return true, s.do(ctx, p, t, r)
	case *ast.CallStmt:
		return s.call(ctx, p, r)
	case *ast.LoadStmt:
		return true, s.load(t, r)
	case *ast.CheckPointStmt:
		if cat, me := s.authority(); !cat.ActsAs(me, catalog.CheckpointRole) {
			return true, pgerr.New(pgerr.InsufficientPrivilege, "must be superuser or have privileges of pg_checkpoint to do CHECKPOINT")
		}
		r.CommandComplete("CHECKPOINT") // every acknowledged write is durable in the log already
		return true, nil
	case *ast.Unsupported:
		return true, pgerr.Unsupported("%s is not supported", t.Kind)
	}
	tag := p.Plan.Tag
	if tag == "" {
		tag = "this statement"
	}
	return true, pgerr.Unsupported("%s is not supported", tag)
}

func (s *Session) discard(ctx context.Context, t *ast.DiscardStmt, r *pgwire.Reply) error {
	switch t.Target {
	case ast.DiscardAll:
		if s.client.Tx() != nil || s.calls.depth > 0 {
			return pgerr.New(pgerr.ActiveSQLTransaction, "DISCARD ALL cannot run inside a transaction block")
		}
		if err := s.client.UnlockAdvisory(ctx); err != nil {
			return err
		}
		if err := s.client.DropTemporary(ctx); err != nil {
			return err
		}
		clear(s.statements)
		s.cursors.closeAll()
		s.client.ForgetDrawn()
		s.listener.Stop()
		s.client.Use(s.defaults, s.defaults)
		r.CommandComplete("DISCARD ALL")
	case ast.DiscardPlans:
		r.CommandComplete("DISCARD PLANS") // plans are checked against the schema at each use
	case ast.DiscardSequences:
		s.client.ForgetDrawn()
		r.CommandComplete("DISCARD SEQUENCES")
	}
	return nil
}

// textRows makes rows of text columns.
func textRows(columns int, values ...string) txn.Rows {
	all := raftlog.Rows{Columns: columns}
	row := make([]types.Value, columns)
	for i := 0; i < len(values); i += columns {
		for j := range row {
			row[j] = types.TextValue(values[i+j])
		}
		all.Append(row)
	}
	return txn.NewValueRows(all)
}

// relation finds the relation that a name in a statement means, in cat or a newer catalog.
func (s *Session) relation(ctx context.Context, cat *catalog.Catalog, name *ast.RangeVar) (rel *catalog.Relation, err error) {
	err = s.client.LookUp(ctx, cat, func(cat *catalog.Catalog) (err error) {
		rel, err = s.resolve(cat, name)
		return err
	})
	return rel, err
}

// resolve finds the relation that a name in a statement means.
func (s *Session) resolve(cat *catalog.Catalog, name *ast.RangeVar) (*catalog.Relation, error) {
	path := s.client.SearchPath()
	if name.Schema == "" {
		if r := cat.Resolve(path, name.Name); r != nil {
			return r, nil
		}
		return nil, pgerr.New(pgerr.UndefinedTable, "relation %q does not exist", name.Name)
	}
	if schema := cat.SchemaNamed(path, name.Schema); schema != nil {
		if r := cat.Relation(schema.OID, name.Name); r != nil {
			return r, nil
		}
	}
	return nil, pgerr.New(pgerr.UndefinedTable, "relation %q does not exist", name.Schema+"."+name.Name)
}
