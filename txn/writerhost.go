package txn

import (
	"context"
	"slices"

	"polyreme/locks"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/effect"
	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/txn/changeset"
	"polyreme/txn/plans"
	"polyreme/txn/rowlocks"
	"polyreme/txn/tablewriter"
)

// writerHost implements tablewriter.Host on the write buffer, for one batch or one check.
type writerHost struct {
	tx *Transaction
	// portal has the statement that writes. It is nil for a check.
	portal *Portal
	// needed is the last entry of the log that a state has to have, and read is the last that the state of the last Read had.
	needed, read raftlog.Index
	refusals     refusals
}

// newWriterHost returns one for the statement of p, or with nil for a check. The state of a write at READ COMMITTED is as new as
// its statement's locks ask for. All others may rely on locks that the transaction has taken at any time.
func (t *Transaction) newWriterHost(p *Portal) *writerHost {
	h := &writerHost{tx: t, portal: p, needed: t.admitted}
	if p == nil || t.oneSnapshot() {
		h.needed = max(h.needed, t.index)
	}
	return h
}

// prepare gives the transaction a state, and the portal a plan for that state.
func (h *writerHost) prepare(ctx context.Context) error {
	t := h.tx
	if err := t.ensureState(ctx); err != nil || h.portal == nil || !h.portal.Plan.Direct || t.attempt.isOptimistic() {
		return err
	}
	if err := t.freshPlan(ctx, h.portal); err != nil {
		return err
	}
	t.changes.Use(h.portal.Plan, h.portal.Plan.ReadsRelations)
	return nil
}

// Read implements tablewriter.Host.
func (h *writerHost) Read(ctx context.Context, tables []uint32, read func(tablewriter.State) error) error {
	t := h.tx
	if err := t.ensureState(ctx); err != nil {
		return err
	}
	h.read = t.state.Index
	outdated, err := h.Outdated(ctx, tables)
	if outdated && !t.oneSnapshot() {
		t.dropState()
		err = h.prepare(ctx)
	}
	if err != nil {
		return err
	}
	var s tablewriter.State
	if s.Catalog, err = t.Catalog(ctx); err != nil {
		return err
	}
	if t.attempt.guard == blind && h.portal != nil {
		return read(s)
	}
	if t.oneSnapshot() && (outdated || s.Catalog.Version != uint64(t.state.Schema)) { // An older schema may lack an index.
		s.Stale = slices.DeleteFunc(slices.Clone(tables), func(table uint32) bool { return !t.node.Store.Changed([]uint32{table}, t.state.Index) })
		if err := t.adopt(t.state, s.Catalog, tables); err != nil {
			return err
		}
	}
	return t.read(ctx, t.state, s.Catalog, func(own storage.Snapshot) error {
		s.Own, h.read = own, max(t.state.Index, h.needed)
		if len(s.Stale) == 0 {
			return read(s)
		}
		return t.readNewestRows(ctx, s.Catalog, func(newest *state, trees storage.Snapshot) error {
			s.Newest, h.read = trees, newest.Index
			return read(s)
		})
	})
}

// Outdated implements tablewriter.Host.
func (h *writerHost) Outdated(ctx context.Context, tables []uint32) (bool, error) {
	if h.needed <= h.read || len(tables) == 0 || h.tx.attempt.isOptimistic() {
		return false, nil
	}
	err := h.tx.reachIndex(ctx, h.needed)
	return err == nil && h.tx.node.Store.Changed(tables, h.read), err
}

// CatchUp implements tablewriter.Host.
func (h *writerHost) CatchUp(ctx context.Context) error {
	if h.tx.attempt.isOptimistic() { // It keeps its state, and asks about that state in the end.
		return nil
	}
	index, err := h.tx.acknowledgedIndex(ctx)
	h.needed = max(h.needed, index)
	return err
}

// Lock implements tablewriter.Host.
func (h *writerHost) Lock(ctx context.Context, r locks.Request) (locks.Grant, error) {
	if ahead := h.tx.ahead; ahead != nil && r.Wait == locks.Block {
		return ahead.lock(ctx, h, r.Items)
	}
	return h.lock(ctx, r)
}

// lock sends one request. The request of a plain INSERT or of a check cannot be outdated, since it changes no row that it has found.
func (h *writerHost) lock(ctx context.Context, r locks.Request) (g locks.Grant, err error) {
	t, upserts, found := h.tx, false, raftlog.Index(0)
	if p := h.portal; p != nil {
		upserts = p.Plan.Upserts()
		if upserts || p.Plan.Effects.Has(effect.Updates|effect.Deletes) {
			found = h.read
		}
	}
	if t.oneSnapshot() { // The table writer itself looks at the rows around each wait.
		r.Patience = t.settings.CommitTimeout
		g, err = t.request(ctx, r)
		t.index = max(t.index, g.AsNewAs())
	} else {
		g, err = t.lockFound(ctx, &h.refusals, found, r)
	}
	h.needed = max(h.needed, g.AsNewAs())
	changesOnly := func(it locks.Item) bool { return it.Mode == locks.AwaitChange }
	inPartition := func(it locks.Item) bool { return isPartition(t.node.Catalogs.Last(), it.Key.Relation) }
	if err == nil && g.Moved && !upserts && !slices.ContainsFunc(r.Items, changesOnly) && slices.ContainsFunc(r.Items, inPartition) {
		return g, errMovedPartition()
	}
	return g, err
}

// Replaced implements tablewriter.Host.
func (h *writerHost) Replaced(ctx context.Context, rows []locks.Item, g locks.Grant) (bool, error) {
	t := h.tx
	if !t.repeatableRead() || g.ForUpdate <= t.state.Index {
		return false, nil
	}
	err := t.reachIndex(ctx, g.ForUpdate)
	updated, deleted := rowlocks.Since(t.node.Store, t.state.Index, slices.DeleteFunc(slices.Clone(rows), t.kept.lacksRow), g.ForUpdate)
	return updated || deleted != nil, err
}

// Evict implements tablewriter.Host.
func (h *writerHost) Evict(ctx context.Context, rows []locks.Item) error {
	t := h.tx
	if t.comparesReads() && (t.reads.shown || len(t.reads.open) > 0) { // It cannot take another state.
		return rowlocks.ErrUpdated()
	}
	if err := t.kept.evict(ctx, rows); err != nil {
		return err
	}
	return h.prepare(ctx)
}

// Shares implements tablewriter.Host.
func (h *writerHost) Shares(table *catalog.Relation) bool {
	return !h.tx.attempt.isOptimistic() && plans.Lockable(table) && !h.tx.private(table.OID)
}

// Provisional implements tablewriter.Host.
func (h *writerHost) Provisional(table *catalog.Relation, rowid int64) bool {
	return h.tx.changes.Provisional(table, rowid)
}

// Hash implements tablewriter.Host.
func (h *writerHost) Hash(row []types.Value) int64 { return h.tx.hasher.Sum(row) }

// Append implements tablewriter.Host.
func (h *writerHost) Append(ctx context.Context, b *tablewriter.Batch) error {
	t, p, table := h.tx, h.portal, b.Table.Relation.OID
	t.ahead = nil
	lastStored := func() (int64, error) { return t.state.LastRowID(b.Table.Tree.Name) }
	if err := t.changes.Store(changeset.Write{Plan: p.Plan, Settings: t.settings, Table: b.Table, Changes: b.Changes, LastStored: lastStored, Random: t.random}); err != nil {
		return err
	}
	t.attempt.named.add(p.Plan.Catalog, b)
	for _, it := range b.Unlisted {
		if !slices.Contains(t.changes.Unlisted, it) {
			t.changes.Unlisted = append(t.changes.Unlisted, it)
		}
	}
	if !t.comparesReads() || len(b.Kept) == 0 {
		return nil
	}
	kept := make([]locks.Item, len(b.Kept))
	for i, place := range b.Kept {
		kept[i] = locks.OnRow(table, place, locks.ForShare)
	}
	return t.expectRows(ctx, p.Plan, kept, rowlocks.WithVersion, false)
}
