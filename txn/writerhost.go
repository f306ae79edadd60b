package txn

import (
	"cmp"
	"context"
	"slices"

	"polyreme/locks"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/descriptor"
	"polyreme/pgsql/effect"
	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/sqlfsm"
	"polyreme/sqlfsm/sqlite"
	"polyreme/txn/plans"
	"polyreme/txn/rowlocks"
	"polyreme/txn/script"
	"polyreme/txn/tablewriter"
)

// writerHost implements tablewriter.Host on the workspace, for one batch or one check.
//
// The workspace only stores. It runs the row changes that the log will run, so SQLite tests their constraints once more there. A violation
// that only SQLite finds is a fault of the table writer: the client still gets its error, and tests fail (Probes.Overlooked).
type writerHost struct {
	tx *Transaction
	// portal has the statement that writes. It is nil for a check.
	portal *Portal
	// continues is Rowset.Continues.
	continues bool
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

// prepare gives the transaction a workspace that the statement may write, and the portal a plan for that workspace.
func (h *writerHost) prepare(ctx context.Context) error {
	t := h.tx
	if h.portal == nil || !h.portal.Plan.Direct {
		return t.ensureWorkspace(ctx)
	}
	if err := t.protectQueries(h.portal.Plan); err != nil {
		return err
	}
	if err := t.ensureWorkspace(ctx); err != nil {
		return err
	}
	if err := t.keepSequences(); err != nil {
		return err
	}
	return t.freshPlan(ctx, h.portal)
}

// Read implements tablewriter.Host.
func (h *writerHost) Read(ctx context.Context, tables []uint32, read func(tablewriter.State) error) error {
	t := h.tx
	if err := t.ensureWorkspace(ctx); err != nil {
		return err
	}
	h.read = t.space.Index
	stale, err := h.Outdated(ctx, tables)
	if err == nil && stale && !t.oneSnapshot() {
		stale, err = false, h.rebase(ctx)
	}
	if err != nil {
		return err
	}
	cat, err := t.Catalog(ctx)
	if err != nil {
		return err
	}
	own := &trees{space: t.space}
	defer own.close()
	state := tablewriter.State{Catalog: cat, Own: own}
	if stale {
		return h.readBoth(ctx, tables, state, read)
	}
	h.read = max(t.space.Index, h.needed)
	return read(state)
}

func (h *writerHost) rebase(ctx context.Context) error {
	if err := h.tx.rebaseAmid(ctx); err != nil {
		return err
	}
	return h.prepare(ctx)
}

// readBoth is Read for a transaction whose one snapshot is too old. It adds the committed rows of that snapshot and of the newest state.
func (h *writerHost) readBoth(ctx context.Context, tables []uint32, state tablewriter.State, read func(tablewriter.State) error) error {
	t := h.tx
	newest, err := t.openSpace(ctx, nil)
	if err != nil {
		return err
	}
	defer newest.close()
	for _, table := range tables {
		if t.node.Store.Changed([]uint32{table}, t.space.Index) {
			state.Stale = append(state.Stale, table)
		}
	}
	base, err := t.openSpace(ctx, &sqlfsm.Reader{Conn: t.space.Conn, Index: t.space.Index})
	if err != nil {
		return err
	}
	defer base.close()
	if redefined, err := h.redefined(ctx, state, base.Schema); err != nil {
		return err
	} else if redefined {
		return h.readReplayed(ctx, tables, state, read)
	}
	then, now := &trees{space: base}, &trees{space: newest}
	defer then.close()
	defer now.close()
	h.read, state.Base, state.Newest = newest.Index, then, now
	return read(state)
}

// redefined tells whether anybody may have altered or emptied a stale table since a version of the schema. The committed rows cannot be
// compared with those of the workspace then.
func (h *writerHost) redefined(ctx context.Context, state tablewriter.State, since raftlog.SchemaVersion) (bool, error) {
	t := h.tx
	newest, err := t.node.Catalogs.Newest(ctx)
	return err == nil && slices.ContainsFunc(state.Stale, func(table uint32) bool {
		return t.locks.BarsWriters(table) || slices.Contains(t.seen.Emptied, table) || max(newest.VersionOf(table), state.Catalog.VersionOf(table)) > uint64(since)
	}), err
}

// readReplayed is readBoth for such tables. The script runs on the newest state, so that both sides have the transaction's changes.
func (h *writerHost) readReplayed(ctx context.Context, tables []uint32, state tablewriter.State, read func(tablewriter.State) error) error {
	t := h.tx
	return t.onNewestState(ctx, 0, func() error {
		now := &trees{space: t.space}
		defer now.close()
		h.read, state.Stale, state.Base, state.Newest = t.space.Index, tables, state.Own, now
		return read(state)
	})
}

// Outdated implements tablewriter.Host.
func (h *writerHost) Outdated(ctx context.Context, tables []uint32) (bool, error) {
	if h.needed <= h.read || len(tables) == 0 {
		return false, nil
	}
	err := h.tx.reachIndex(ctx, h.needed)
	return err == nil && h.tx.node.Store.Changed(tables, h.read), err
}

// CatchUp implements tablewriter.Host.
func (h *writerHost) CatchUp(ctx context.Context) error {
	index, err := h.tx.acknowledgedIndex(ctx)
	h.needed = max(h.needed, index)
	return err
}

// Lock implements tablewriter.Host. The request of a plain INSERT or of a check cannot be outdated, since it changes no row that it has found.
func (h *writerHost) Lock(ctx context.Context, r locks.Request) (g locks.Grant, err error) {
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
	if err == nil && g.Moved && !upserts && !slices.ContainsFunc(r.Items, changesOnly) {
		return g, errMoved()
	}
	return g, err
}

// Replaced implements tablewriter.Host.
func (h *writerHost) Replaced(ctx context.Context, rows []locks.Item, g locks.Grant) (bool, error) {
	t := h.tx
	if !t.repeatableRead() || g.ForUpdate <= t.space.Index {
		return false, nil
	}
	err := t.reachIndex(ctx, g.ForUpdate)
	updated, deleted := rowlocks.Since(t.node.Store, t.space.Index, slices.DeleteFunc(slices.Clone(rows), t.lacksRow), g.ForUpdate)
	return updated || deleted != nil, err
}

// Evict implements tablewriter.Host.
func (h *writerHost) Evict(ctx context.Context, rows []locks.Item) error {
	t := h.tx
	if t.comparesReads() && (t.reads.shown || len(t.reads.open) > 0) { // It cannot take another state.
		return script.Conflict(nil)
	}
	if err := t.keepSequences(); err != nil {
		return err
	}
	cat, err := t.Catalog(ctx)
	if err != nil {
		return err
	}
	if err := t.remove(ctx, plans.New(&plan.Statement{}, ast.RawStmt{}, "", cat), rows); err != nil {
		return err
	}
	return h.prepare(ctx)
}

// Shares implements tablewriter.Host.
func (h *writerHost) Shares(table *catalog.Relation) bool {
	return plans.Lockable(table) && !h.tx.private(table.OID)
}

// Hash implements tablewriter.Host.
func (h *writerHost) Hash(row []types.Value) int64 { return h.tx.hasher.Sum(row) }

// Append implements tablewriter.Host.
func (h *writerHost) Append(ctx context.Context, b *tablewriter.Batch) error {
	t, p, table := h.tx, h.portal, b.Table.Relation.OID
	if err := t.makeRoom(); err != nil {
		return err
	}
	if len(b.Changes) > 0 {
		if err := h.store(ctx, b); err != nil {
			return err
		}
	}
	if p.Plan.NamesCtid && !b.Table.Relation.IsLocal() { // RETURNING may show those of the new rows.
		t.noteCtids(table)
	}
	if !t.comparesReads() || len(b.Kept) == 0 {
		return nil
	}
	kept := make([]locks.Item, len(b.Kept))
	for i, place := range b.Kept {
		kept[i] = locks.OnRow(table, place, locks.ForShare)
	}
	return t.expectRows(ctx, p, kept, false)
}

// store runs the changes of a batch in the workspace, and makes them a step.
func (h *writerHost) store(ctx context.Context, b *tablewriter.Batch) error {
	t, p := h.tx, h.portal.Plan
	st := t.step(h.portal, script.Rows)
	st.Catalog, st.Tables, st.Unlisted = cmp.Or(p.NewCatalog, p.Catalog), []uint32{b.Table.Relation.OID}, b.Unlisted
	operations, err := h.encode(b, st.Number)
	if err != nil {
		return t.workspaceFailed(ctx, err)
	}
	if h.continues {
		t.space.Conn.PostponeKeys()
	}
	t.equipLog(st)
	if _, err = t.run(ctx, st, operations); err != nil || !h.continues {
		err = cmp.Or(err, t.StoreKeys(ctx))
	}
	if err != nil {
		return t.overlooked(t.translate(p, err), err)
	}
	h.placeNewRows(b)
	if !t.spillsAtOnce(len(b.Changes)) {
		st.Operations = operations
	} else if err := t.script.SpillRows(t.ownSpace(), st, operations); err != nil {
		return err
	}
	t.script.Push(st)
	return nil
}

// encode returns the operations of a batch, as those of the statement with a number.
func (h *writerHost) encode(b *tablewriter.Batch, statement int) ([]raftlog.Operation, error) {
	s, name := h.tx.space, b.Table.Tree.Name
	e := script.RowEncoder{Table: b.Table, Operation: s.RowChange}
	if e.NeedsLastPlace(b.Changes) {
		last, err := s.Conn.QueryInt64("SELECT max(rowid) FROM " + name)
		if err != nil {
			return nil, s.Err(err)
		}
		e.LastPlace = s.PlaceOf(name, last)
	}
	operations := e.Encode(b.Changes)
	for i := range operations {
		operations[i].Statement = statement
	}
	return operations, nil
}

// placeNewRows gives the rows that a batch has just inserted their places.
func (h *writerHost) placeNewRows(b *tablewriter.Batch) {
	s := h.tx.space
	place := s.PlaceOf(b.Table.Tree.Name, s.Conn.LastInsertRowID())
	for i := len(b.Changes) - 1; i >= 0; i-- {
		switch c := &b.Changes[i]; {
		case c.Found:
		case b.Table.RowID != descriptor.None:
			c.Place = c.New[b.Table.RowID].Int64()
		default:
			c.Place = place
			place++
		}
	}
}

// trees implements tablewriter.Source on a workspace.
type trees struct {
	space *space
	// reading is nil until a cursor is opened.
	reading *sqlite.Reading
}

// Open implements tablewriter.Source.
func (s *trees) Open(tree *storage.Tree) (_ storage.Cursor, err error) {
	if s.reading == nil {
		if s.reading, err = s.space.Conn.BeginReading(); err != nil {
			return nil, err
		}
	}
	if !s.reading.Has(tree) {
		return nil, nil
	}
	return s.reading.Open(tree, storage.ByKey)
}

// Place implements tablewriter.Source.
func (s *trees) Place(table *descriptor.Table, rowid int64) int64 {
	return s.space.PlaceOf(table.Tree.Name, rowid)
}

// RowID implements tablewriter.Source.
func (s *trees) RowID(table *descriptor.Table, place int64) int64 {
	return s.space.RowAt(table.Tree.Name, place)
}

func (s *trees) close() {
	if s.reading != nil {
		s.reading.End(nil)
	}
}
