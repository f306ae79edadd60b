package txn

import (
	"context"
	"errors"
	"slices"

	"polyreme/sqlfsm"
	"polyreme/txn/script"
)

// Bringing a workspace up to date
//
// At READ COMMITTED some statements need a workspace that has all that others have committed: those that no view can serve (overlaid.go),
// and those for which it is not enough to read their rows anew (renew.go). The workspace then imports the rows that others have changed
// (sqlfsm/import.go). That costs the same however much the transaction has done, and each row is imported once.
//
// The transaction is rebased instead (replay.go) where that is cheaper, or where others have changed more than rows. Either way, open queries keep
// the workspace as it was.

// importsPerRebase bounds what a workspace imports in all, in times the cost of a rebase. Until it is rebased, it keeps an old state of the file alive.
const importsPerRebase = 4

// advance gives the workspace the newest state. It must have nothing but what the script has.
func (t *Transaction) advance(ctx context.Context) error {
	if imported, err := t.importChanges(ctx); imported || err != nil {
		return err
	}
	return t.rebase(ctx)
}

// advanceAmid is advance for a statement that is under way.
func (t *Transaction) advanceAmid(ctx context.Context) error {
	if err := t.keepSequences(); err != nil {
		return err
	}
	return t.advance(ctx)
}

// importAgain comes before a savepoint. ROLLBACK TO also undoes imports, so a loop that fails in each round would import more rows each time.
func (t *Transaction) importAgain(ctx context.Context) error {
	if !t.mayImport() || t.space.Index >= t.space.reached || !t.isLong() || t.amidRow() {
		return nil
	}
	return t.advanceAmid(ctx)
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
func (t *Transaction) importChanges(ctx context.Context) (imported bool, err error) {
	if !t.mayImport() {
		return false, nil
	}
	s := t.space
	newest, err := t.node.Store.Reader(ctx)
	if err != nil {
		return false, err
	}
	defer newest.Release()
	most := int(t.costOfRebase() / renewCostPerRow)
	rows, known := t.node.Store.ChangedRows(s.Index, importsPerRebase*most)
	rows = slices.DeleteFunc(rows, t.hasLastWord)
	if !known || len(rows) > most || s.imported+len(rows) > importsPerRebase*most || newest.Schema != s.Schema || slices.ContainsFunc(rows, t.barsWriters) {
		return false, nil
	}
	if len(s.open) > 0 {
		if err := t.fork(ctx); err != nil || !t.hasWorkspace() {
			return false, err
		}
	}
	t.space.imported += max(len(rows), 1)
	err = t.writeUnrecorded(ctx, func() error { return t.space.Import(newest, rows) })
	if errors.Is(err, sqlfsm.ErrNotImported) || dependsOnData(err) && t.hasWorkspace() { // A rebase finds out what that means.
		return false, nil
	}
	return err == nil, err
}

// hasLastWord tells whether the workspace has the newest version of a row, whatever others did to it before.
func (t *Transaction) hasLastWord(row sqlfsm.RowID) bool {
	return t.changed.Has(row) || row.Relation == sqlfsm.SequenceRows && t.sequences.has(uint32(row.Row))
}

// barsWriters tells whether the transaction has locked the table of a row against writers. It may have altered that table then.
func (t *Transaction) barsWriters(row sqlfsm.RowID) bool { return t.locks.BarsWriters(row.Relation) }

// writeUnrecorded runs f, which writes rows in the workspace that are no step of the script.
func (t *Transaction) writeUnrecorded(ctx context.Context, f func() error) (err error) {
	cat := t.script.Schema().Catalog
	if !t.changesSchema() {
		if cat, err = t.stateCatalog(); err != nil {
			return err
		}
	}
	t.equipLog(&script.Step{Catalog: cat, Settings: t.settings})
	t.watcher.Begin(ctx, t.space.Conn)
	defer t.watcher.End()
	if err := f(); err != nil {
		return t.workspaceFailed(ctx, err)
	}
	return nil
}
