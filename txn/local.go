package txn

import (
	"context"
	"maps"

	"polyreme/locks"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/descriptor"
	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/planner/distribution"
	"polyreme/pgsql/types"
	"polyreme/service/statistics"
	"polyreme/txn/changeset"
	"polyreme/txn/local"
	"polyreme/txn/plans"
	"polyreme/txn/tablewriter"
)

// Local temporary tables
//
// The session keeps their definitions in memory (package local), and their rows in a write buffer of its own, whose tables have no stored rows.
// Its transactions write there and roll back there as in their own buffers. COMMIT has nothing to do, and the log gets nothing.

// locals is what a session has of its local relations between two transactions.
type locals struct {
	state *local.State
	pins  *locks.Holder    // of what they need (needs.go)
	unfit *catalog.Catalog // the last that followNeeds has reported an error for
}

// dropLocal forgets all.
func (c *Client) dropLocal() {
	c.closeLocalRows()
	c.locals.pins.Release(0)
	c.locals = locals{pins: c.locals.pins}
}

func (c *Client) closeLocalRows() {
	c.buffers.Local.Close()
	c.buffers.Local = nil
}

// localState is the state that the next statement sees.
func (c *Client) localState() *local.State {
	if c.tx != nil {
		return c.tx.local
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

// enterLocal has a transaction with a state, in which nothing is held back. It begins one if there is none.
func (c *Client) enterLocal(ctx context.Context) error {
	if c.tx == nil {
		c.Begin(Implicit)
	}
	if err := c.Flush(ctx); err != nil {
		return err
	}
	if err := c.WriteHeldBack(); err != nil {
		return err
	}
	if !c.tx.hasRun {
		if err := c.freshen(ctx); err != nil {
			return err
		}
	}
	return c.tx.ensureState(ctx)
}

// AnalyzeLocal is ANALYZE of a local table.
func (c *Client) AnalyzeLocal(ctx context.Context, table *catalog.Relation) error {
	if err := c.enterLocal(ctx); err != nil {
		return err
	}
	t := c.tx
	cat, err := t.Catalog(ctx)
	if err != nil {
		return err
	}
	return t.read(ctx, t.state, cat, func(trees storage.Snapshot) error {
		size, err := measureRows(ctx, trees, table)
		if err != nil {
			return err
		}
		found, err := statistics.AnalyzeLocal(trees, cat, table, size.Rows, size.Bytes)
		if err == nil {
			t.local = t.local.Analyzed(table.OID, found)
		}
		return err
	})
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

// sealLocal is the first part of COMMIT for local relations: it does what ON COMMIT asks for. That comes before the entry, since nothing may fail afterwards.
func (t *Transaction) sealLocal(ctx context.Context) error {
	if t.local == nil {
		return nil
	}
	st, cat, err := t.planOnCommit(ctx, true)
	if st != nil {
		err = t.changeLocal(ctx, st, cat)
	}
	if err != nil || t.local.Relations() == t.locals.state.Relations() {
		return err
	}
	return t.pinNeeds(ctx, t.local.Relations())
}

// changeLocal runs a change of local relations that has no statement of the client, and was planned for a catalog.
func (t *Transaction) changeLocal(ctx context.Context, st *plan.Statement, cat *catalog.Catalog) error {
	_, err := t.runDefinition(ctx, &Portal{Plan: plans.New(st, ast.RawStmt{}, "", cat)})
	return err
}

// keepLocal gives the session the local relations of a transaction that has committed, and undoes those of any other. Its queries must be closed.
func (t *Transaction) keepLocal(committed bool) {
	defines := t.local.Relations() != t.locals.state.Relations()
	if committed {
		t.locals.state = t.local
	} else {
		t.changes.RollbackTo(t.begun, false)
	}
	if t.changes.Release(t.begun); defines {
		t.unpinUnneeded()
	}
	if !t.locals.state.Relations().HasRelations() {
		t.closeLocalRows()
	} else if t.buffers.Local.Bloated() {
		if compact, err := t.buffers.Local.Compacted(); err == nil { // Without room for a copy, the old buffer stays.
			t.closeLocalRows()
			t.buffers.Local = compact
		}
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
func (t *Transaction) replicate(ctx context.Context, p *Portal, all bool) error {
	what := &plan.Replica{Local: t.local.Relations(), All: all}
	if !all {
		_, err := t.writeReplica(ctx, what)
		return err
	}
	what.Sequences = t.local.Sequences()
	before := t.viewOf(t.state, p.Plan.Catalog)
	defer before.release()
	if err := t.changeLocal(ctx, plan.ForgetLocal(p.Plan.Catalog), p.Plan.Catalog); err != nil {
		return err
	}
	creation, err := t.writeReplica(ctx, what)
	if err != nil {
		return err
	}
	for _, r := range what.Local.Relations() {
		if !r.Stored() {
			continue
		}
		// A row may come before the one that it refers to.
		write := changeset.Write{Plan: creation.WithoutKeys(), Settings: t.settings, Table: descriptor.NewTable(t.schema().RelationByOID(r.OID))}
		if err := before.Read(func(trees storage.Snapshot) error { return t.copyRows(ctx, trees, write) }); err != nil {
			return err
		}
	}
	_, err = t.writeReplica(ctx, &plan.Replica{Local: what.Local, Filled: true})
	return err
}

// copyRows inserts all rows that the table of a write has in some trees.
func (t *Transaction) copyRows(ctx context.Context, trees storage.Snapshot, write changeset.Write) error {
	rows, err := write.Table.Open(trees)
	if err != nil {
		return err
	}
	return rows.Each(func(rowid int64, row []types.Value) error {
		if err := context.Cause(ctx); err != nil {
			return err
		}
		write.Changes = append(write.Changes[:0], tablewriter.Change{Place: rowid, New: row})
		return t.changes.Store(write)
	})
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
