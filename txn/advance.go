package txn

import (
	"context"
	"errors"
	"slices"

	"polyreme/pgsql/effect"
	"polyreme/sqlfsm"
	"polyreme/txn/plans"
	"polyreme/txn/script"
)

// Bringing a workspace up to date
//
// At READ COMMITTED some statements need a workspace that has all that others have committed: those that no view can serve (overlaid.go),
// and those for which it is not enough to read their rows anew (renew.go). The workspace then imports the rows that others have changed
// (sqlfsm/import.go). That costs the same however much the transaction has done, and each row is imported once.
//
// A long transaction passes over the tables that the statement does not need, if others have changed much of them, or their definitions. These
// tables lag (sqlfsm.Workspace.Lagging). The transaction is rebased (replay.go) when a statement needs such a table in the workspace, or
// where that is cheaper than an import. Either way, open queries keep the workspace as it was.

// importsPerRebase bounds what a workspace imports in all, in times the cost of a rebase. Until it is rebased, it keeps an old state of the file alive.
const importsPerRebase = 4

// advance gives the workspace the newest state, at least of some tables. The workspace must have nothing but what the script has.
func (t *Transaction) advance(ctx context.Context, needed []uint32) error {
	if t.mayImport() {
		if imported, err := t.importChanges(ctx, needed); imported || err != nil {
			return err
		}
	}
	return t.rebase(ctx)
}

// advanceAmid is advance for a statement that is under way.
func (t *Transaction) advanceAmid(ctx context.Context, needed []uint32) error {
	if err := t.keepSequences(); err != nil {
		return err
	}
	return t.advance(ctx, needed)
}

// importAgain comes before a savepoint. ROLLBACK TO also undoes imports, so a loop that fails in each round would import more rows each time.
func (t *Transaction) importAgain(ctx context.Context) error {
	if !t.mayImport() || t.space.Index >= t.space.reached || !t.isLong() || t.amidRow() {
		return nil
	}
	return t.advanceAmid(ctx, nil)
}

// amidRow tells whether a query or a write has called the function that runs. That statement may not expect another state.
func (t *Transaction) amidRow() bool {
	return len(t.unwritten) > 0 || t.space.stepped() || slices.ContainsFunc(t.left, (*space).stepped)
}

// mayImport tells whether the transaction is of a kind that can import rows at all.
func (t *Transaction) mayImport() bool {
	return t.hasWorkspace() && !t.oneSnapshot() && t.changed.HasAllRows() && len(t.hot.unconfirmed) == 0
}

// isLong tells whether a rebase costs so much that it pays to prepare for an import.
func (t *Transaction) isLong() bool { return t.costOfRebase() > 10*rebaseCost }

// importChanges is advance without a rebase. Where it has not imported all, the transaction has to be rebased.
func (t *Transaction) importChanges(ctx context.Context, needed []uint32) (imported bool, err error) {
	newest, err := t.node.Store.Reader(ctx)
	if err != nil {
		return false, err
	}
	defer newest.Release()
	if newest.Schema != t.space.Schema && t.changesSchema() { // Its DDL has to be planned again.
		return false, nil
	}
	delta, pays := t.deltaFor(needed)
	if !pays {
		return false, nil
	}
	if len(t.space.open) > 0 {
		if err := t.fork(ctx); err != nil || !t.hasWorkspace() {
			return false, err
		}
	}
	t.space.imported += max(len(delta.Rows), 1)
	err = t.importDelta(ctx, newest, delta)
	if errors.Is(err, sqlfsm.ErrNotImported) || dependsOnData(err) && t.hasWorkspace() { // A rebase finds out what that means.
		return false, nil
	}
	return err == nil, err
}

// deltaFor returns what the workspace has to import so that some tables are up to date. It tells whether that is possible, and cheaper than a rebase.
func (t *Transaction) deltaFor(needed []uint32) (d sqlfsm.Delta, pays bool) {
	s, long, most := t.space, t.isLong(), int(t.costOfRebase()/renewCostPerRow)
	d, known := t.node.Store.ChangedRows(s.Index, func(relation uint32) int {
		switch {
		case slices.Contains(s.Lagging, relation):
			return 0
		case long && !slices.Contains(needed, relation):
			return most / importsPerRebase
		}
		return most * importsPerRebase
	})
	if !known || s.Lagging.HasAny(needed) || d.Unlisted.HasAny(needed) || !long && len(d.Unlisted) > 0 {
		return d, false
	}
	d.Rows = slices.DeleteFunc(d.Rows, t.hasLastWord)
	return d, len(d.Rows) <= most && s.imported+len(d.Rows) <= importsPerRebase*most && !slices.ContainsFunc(d.Rows, t.barsWriters)
}

// lags tells whether a statement may read a table that the workspace has passed over.
func (s *space) lags(p *plans.Plan) bool {
	return s.Lagging.HasAny(p.Touches) || len(s.Lagging) > 0 && p.Effects.Has(effect.SequenceRows|effect.ReadsByCalls)
}

// hasLastWord tells whether the workspace has the newest version of a row, whatever others did to it before.
func (t *Transaction) hasLastWord(row sqlfsm.RowID) bool {
	return t.changed.Has(row) || row.Relation == sqlfsm.SequenceRows && t.sequences.has(uint32(row.Row))
}

// barsWriters tells whether the transaction has locked the table of a row against writers. It may have altered that table then.
func (t *Transaction) barsWriters(row sqlfsm.RowID) bool { return t.locks.BarsWriters(row.Relation) }

// importDelta writes rows of a newer state in the workspace. They are no step of the script.
func (t *Transaction) importDelta(ctx context.Context, from *sqlfsm.Reader, d sqlfsm.Delta) (err error) {
	cat := t.script.Schema().Catalog
	if !t.changesSchema() {
		if cat, err = t.node.Catalogs.At(from.Conn, from.Schema); err != nil {
			return err
		}
	}
	t.equipLog(&script.Step{Catalog: cat, Settings: t.settings})
	t.watcher.Begin(ctx, t.space.Conn)
	defer t.watcher.End()
	if err := t.space.Import(from, d); err != nil {
		return t.workspaceFailed(ctx, err)
	}
	return nil
}
