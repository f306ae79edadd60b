package txn

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"polyreme/locks"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/effect"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/plan/distribution"
	"polyreme/raftlog"
	"polyreme/service/cumulative"
	"polyreme/service/statistics"
	"polyreme/sqlfsm/spill"
	"polyreme/sqlfsm/sqlite"
	"polyreme/txn/local"
	"polyreme/txn/plans"
	"polyreme/txn/script"
)

// Local temporary tables
//
// The session keeps their definitions in memory (package local) and their rows in pages of its own, which each of its workspaces attaches. So
// a statement that needs them runs in a workspace. What it does to them is a step of the script like any other, which ROLLBACK TO undoes and a rebase
// runs again. COMMIT takes the changed pages from the workspace, and gives the log only the other steps (script.ForLog).
//
// The system catalogs get the rows of local relations when a statement is about to read them, and only in the workspace.

// locals is what a session has of its local relations between two transactions.
type locals struct {
	state *local.State
	pages *spill.Pages     // nil while it has no table
	pins  *locks.Holder    // of what they need (needs.go)
	unfit *catalog.Catalog // the last that followNeeds has reported an error for
}

// drop forgets all.
func (l *locals) drop() {
	l.pages.Close()
	l.pins.Release(0)
	*l = locals{pins: l.pins}
}

// localState is the state that the next statement sees.
func (c *Client) localState() *local.State {
	if c.tx != nil {
		return c.tx.script.Locals().State
	}
	return c.locals.state
}

// withLocal returns a catalog with the session's local relations.
func (c *Client) withLocal(cat *catalog.Catalog) *catalog.Catalog {
	return cat.With(c.localState().Relations())
}

// followLocal plans a statement again if the session's local relations have changed since it was planned.
func (c *Client) followLocal(ctx context.Context, p *Portal) error {
	if p.Plan.Catalog.Local() == c.localState().Relations() {
		return nil
	}
	cat, err := c.Catalog(ctx)
	if err != nil {
		return err
	}
	return c.Refresh(ctx, p, cat)
}

// attachLocal gives the workspace the session's local tables. It makes their file if there is none.
func (t *Transaction) attachLocal() error {
	if t.locals.pages == nil {
		t.locals.pages = t.ownSpace().NewPages(sqlite.PageSize, t.Threshold(t.settings.TempBufferBytes))
	}
	err := t.space.AttachLocal(t.locals.pages)
	if err != nil {
		t.loseWorkspace()
	}
	return err
}

// runOperation runs one operation of a step in the workspace.
func (t *Transaction) runOperation(st *script.Step, op *raftlog.Operation) (raftlog.StatementResult, error) {
	if st.Form != script.Statement || !st.Local() {
		return t.space.Run(op)
	} else if err := t.attachLocal(); err != nil {
		return raftlog.StatementResult{}, err
	}
	return t.space.RunLocal(op)
}

// localStep makes the step of DDL or TRUNCATE on local relations.
func (t *Transaction) localStep(p *Portal) *script.Step {
	st, now := t.step(p, script.Statement), t.script.Locals()
	now.State = now.State.Define(cmp.Or(p.Plan.NewCatalog, p.Plan.Catalog).Local(), p.Plan.LocalRestarts)
	st.Params, st.Operations, st.Sets = p.Params, p.operations(st.Number), &now
	t.keepLists(p)
	t.script.MayWrite(p.Plan.MayWrite)
	return st
}

// showLocal has the system catalogs and the sequences of the workspace show the local relations, if a statement reads those.
func (t *Transaction) showLocal(ctx context.Context, p *Portal) error {
	if !p.Plan.ShowsLocal() {
		return nil
	}
	state := t.localState()
	if err := t.show(ctx, p, state); err != nil || !p.Plan.Effects.Has(effect.SequenceRows) {
		return err
	}
	for _, s := range state.Sequences() {
		if err := t.space.ShowSequence(s.Sequence, s.Value, s.Called); err != nil {
			return err
		}
	}
	return nil
}

// show adds a step after which the system catalogs have the relations of a state.
func (t *Transaction) show(ctx context.Context, p *Portal, state *local.State) error {
	now := t.script.Locals()
	if now.Shown == state {
		return nil
	}
	cat, err := t.stateCatalog() // It must not be loaded from catalogs with these rows.
	if err != nil {
		return err
	}
	st := t.step(p, script.Check)
	st.Shows, st.Sets = local.Show(cmp.Or(t.schema(), cat), now.Shown, state), &script.Locals{State: now.State, Shown: state}
	if err := t.tryStep(ctx, st); err != nil {
		return err
	}
	t.script.Push(st)
	return nil
}

// servesLocal tells whether the workspace of a query has the local relations as a statement needs them, or can get them.
func (c *Client) servesLocal(p *plans.Plan) bool {
	t := c.tx
	if t == nil {
		return false
	}
	s, now := t.spaceOf(c.pinned), t.localState()
	return s != nil && (s == t.space || s.locals.State == now && (s.locals.Shown == now || !p.ShowsLocal()))
}

// enterLocal has a workspace stand with all that the session has done. It begins a transaction if there is none.
func (c *Client) enterLocal(ctx context.Context) error {
	if c.tx == nil {
		c.Begin(Implicit)
	}
	if err := cmp.Or(c.Flush(ctx), c.WriteHeldBack()); err != nil || c.tx.hasWorkspace() {
		return err
	}
	return cmp.Or(c.freshen(ctx), c.tx.ensureWorkspace(ctx))
}

// AnalyzeLocal is ANALYZE of a local table. p is that statement.
func (c *Client) AnalyzeLocal(ctx context.Context, p *Portal, table *catalog.Relation) error {
	if err := c.enterLocal(ctx); err != nil {
		return err
	}
	t := c.tx
	cat, err := t.Catalog(ctx)
	if err != nil {
		return err
	}
	t.watcher.Begin(ctx, t.space.Conn)
	found, err := statistics.AnalyzeLocal(t.space.Conn, cat, table)
	if t.watcher.End(); err != nil {
		return t.workspaceFailed(ctx, t.space.Err(err))
	}
	st, now := t.step(p, script.Check), t.script.Locals()
	now.State = now.State.Analyzed(table.OID, found)
	st.Catalog, st.Sets = cat, &now
	t.script.Push(st)
	return nil
}

// withLocalStatistics adds those of the local tables of a statement to those of its other tables.
func (c *Client) withLocalStatistics(p *plans.Plan, others map[uint32]*distribution.Table) map[uint32]*distribution.Table {
	if !p.NamesLocal {
		return others
	}
	all, state := map[uint32]*distribution.Table{}, c.localState()
	maps.Copy(all, others)
	for _, oid := range p.ReadsRelations {
		if found := state.Statistics(oid); found != nil && found.Table.Rows > 0 {
			all[oid] = found.Table
		}
	}
	return all
}

// measureLocal is cumulative.Measure for a tree of a local table. A function of a query may call it.
func (c *Client) measureLocal(tree cumulative.Tree) (size cumulative.Size, err error) {
	if err := c.Amid(c.enterLocal); err != nil {
		return size, err
	}
	conn := c.tx.space.Conn
	err = conn.OnLocal(func() (err error) {
		size, err = cumulative.Measure(conn, tree)
		return err
	})
	return size, err
}

// sealed is what a transaction that commits leaves of the local relations.
type sealed struct {
	state *local.State
	pages *spill.Draft // nil if these stay as they are
}

// sealLocal is the first part of COMMIT for local relations. It does what ON COMMIT asks for, and takes the changed pages from the workspace.
// That comes before the entry, since nothing may fail afterwards.
func (t *Transaction) sealLocal(ctx context.Context) (err error) {
	if t.created = t.script.Created(); t.localState() == nil {
		return nil
	} else if err := t.endLocal(ctx); err != nil {
		return err
	}
	if t.sealed.state = t.localState(); !t.sealed.state.Relations().HasRelations() || !t.script.ChangesLocal() {
		return nil
	} else if err := t.pinNeeds(ctx, t.sealed.state.Relations()); err != nil {
		return err
	}
	if err = t.ensureWorkspace(ctx); err == nil {
		err = t.attachLocal()
	}
	if err == nil {
		t.sealed.pages, err = t.space.Conn.SealLocal()
	}
	return err
}

// endLocal drops and empties the local tables with ON COMMIT.
func (t *Transaction) endLocal(ctx context.Context) error {
	st, cat, err := t.planOnCommit(ctx, true)
	if st == nil || err != nil {
		return err
	}
	if st.NewCatalog != nil && !st.NewCatalog.Local().HasRelations() { // The pages go as a whole.
		t.script.Push(t.localStep(&Portal{Plan: plans.New(st, ast.RawStmt{}, "", cat)}))
		return nil
	}
	return t.changeLocal(ctx, st, cat)
}

// changeLocal runs a change of local relations that has no statement of the client, and was planned for a catalog.
func (t *Transaction) changeLocal(ctx context.Context, st *plan.Statement, cat *catalog.Catalog) error {
	p := &Portal{Plan: plans.New(st, ast.RawStmt{}, "", cat)}
	if err := cmp.Or(t.protectQueries(p.Plan), t.ensureWorkspace(ctx)); err != nil {
		return err
	}
	_, err := t.runWrite(ctx, p)
	return err
}

// keepLocal gives the session what the transaction has sealed, if that has committed. Its workspaces must be closed.
func (t *Transaction) keepLocal(committed bool) {
	defines := t.sealed.state.Relations() != t.locals.state.Relations()
	if committed {
		if t.locals.state = t.sealed.state; t.sealed.pages != nil {
			t.sealed.pages.Keep()
		}
	}
	if defines {
		t.unpinUnneeded()
	}
	if t.sealed.pages.Discard(); !t.locals.state.Relations().HasRelations() {
		t.locals.pages.Close()
		t.locals.pages = nil
	}
}

// replicateFor comes before a statement that makes or changes replicated temporary objects. It replicates the session's schema, and
// all local relations if the statement ties one of them to the replicated catalog. The portal has a plan for that state afterwards.
func (c *Client) replicateFor(ctx context.Context, p *Portal) error {
	if p.Plan.Placement == catalog.NeedsLocal {
		if err := c.lockAndRefresh(ctx, p, p.Plan.ReplicaLocks()); err != nil {
			return err
		}
	}
	placement := p.Plan.Placement
	if placement != catalog.NeedsSchema && placement != catalog.NeedsLocal {
		return nil
	}
	if err := c.ownTemporary(ctx); err != nil || placement == catalog.NeedsSchema && !p.Plan.Catalog.HasLocalSchema() {
		return err
	}
	if err := c.enterLocal(ctx); err != nil {
		return err
	}
	if err := c.tx.replicate(ctx, p, placement == catalog.NeedsLocal); err != nil {
		return err
	}
	cat, err := c.Catalog(ctx)
	if err != nil {
		return err
	}
	return c.Refresh(ctx, p, cat)
}

// replicate makes the session's schema a part of the replicated catalog, and with all its local relations too. Their rows keep their rowids.
func (t *Transaction) replicate(ctx context.Context, p *Portal, all bool) (err error) {
	state := t.localState()
	what, rows := &plan.Replica{Local: state.Relations(), All: all}, t.step(p, script.Rows)
	if err := t.protectQueries(p.Plan); err != nil {
		return err
	} else if err := t.ensureWorkspace(ctx); err != nil {
		return err
	} else if err := t.show(ctx, p, nil); err != nil {
		return err
	}
	if all {
		what.Sequences = state.Sequences()
		if err := t.takeLocalRows(ctx, p, what.Local.Relations(), rows); err != nil {
			return err
		}
	}
	creation, err := t.writeReplica(ctx, what)
	if err != nil {
		return err
	}
	rows.Plan, rows.Catalog = creation.WithoutKeys(), t.withLocal(t.schema()) // A row may come before the one that it refers to.
	if err := t.tryStep(ctx, rows); err != nil {
		return err
	}
	if t.push(rows); all {
		_, err = t.writeReplica(ctx, &plan.Replica{Local: what.Local, Filled: true})
	}
	return err
}

// writeReplica runs the DDL that plan.Replicate gives, and returns its plan.
func (t *Transaction) writeReplica(ctx context.Context, what *plan.Replica) (*plans.Plan, error) {
	cat, err := t.Catalog(ctx)
	if err != nil {
		return nil, err
	}
	p := &Portal{}
	p.Plan, err = t.planWith(ctx, ast.RawStmt{}, "", nil, plans.Circumstances{Catalog: cat, Literals: t.settings, Replica: what})
	if err == nil && len(p.Plan.Ops) > 0 {
		_, err = t.writeNow(ctx, p)
	}
	return p.Plan, err
}

// takeLocalRows gives a step the insertion of all rows of the local tables, and adds one that drops all local relations.
func (t *Transaction) takeLocalRows(ctx context.Context, p *Portal, relations []*catalog.Relation, rows *script.Step) error {
	for _, r := range slices.DeleteFunc(slices.Clone(relations), func(r *catalog.Relation) bool { return !r.Stored() }) {
		rows.Tables = append(rows.Tables, r.OID)
		if err := t.space.CopyRows(r.OID, t.rowsBytes()/8, func(op raftlog.Operation) error {
			return cmp.Or(context.Cause(ctx), t.script.SpillRows(t.ownSpace(), rows, []raftlog.Operation{op}))
		}); err != nil {
			return t.workspaceFailed(ctx, err)
		}
	}
	return t.changeLocal(ctx, plan.ForgetLocal(p.Plan.Catalog), p.Plan.Catalog)
}
