package txn

import (
	"context"
	"errors"
	"slices"

	"polyreme/sqlfsm"
	"polyreme/txn/resultset"
	"polyreme/txn/script"
)

// Bringing a workspace up to date
//
// At READ COMMITTED some statements need a workspace that has all that others have committed: those that no view can serve (overlaid.go),
// and those for which it is not enough to read their rows anew (renew.go). The workspace then imports the rows that others have changed
// (sqlfsm/import.go). That costs the same however much the transaction has done, and each row is imported once.
//
// The transaction moves instead (replay.go) where that is cheaper, where others have changed more than rows, or where an open query would see
// the difference.

// importsPerMove bounds what a workspace imports in all, in times the cost of a move. Until it moves, it keeps an old state of the file alive.
const importsPerMove = 4

// advance gives the workspace the newest state. It must have nothing but what the script has.
func (t *Transaction) advance(ctx context.Context) error {
	if imported, err := t.importChanges(ctx); imported || err != nil {
		return err
	}
	amid := t.stands() && len(t.space.open) > 0
	if err := t.move(ctx); err != nil || !amid || !t.mayImport() || !t.isLong() {
		return err
	}
	return t.leaveRoom(ctx)
}

// advanceAmid is advance for a statement that is under way.
func (t *Transaction) advanceAmid(ctx context.Context) error {
	if err := t.keepSequences(); err != nil {
		return err
	}
	return t.advance(ctx)
}

// mayImport tells whether the transaction is of a kind that can import rows at all.
func (t *Transaction) mayImport() bool {
	return t.stands() && !t.oneSnapshot() && t.changed.HasAllRows() && len(t.hot.unconfirmed) == 0
}

// isLong tells whether a move costs so much that it pays to prepare for an import.
func (t *Transaction) isLong() bool { return t.costOfMove() > 10*moveCost }

// importChanges is advance without a move. Where it has not imported all, the transaction has to move.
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
	most := int(t.costOfMove() / renewCostPerRow)
	rows, known := t.node.Store.ChangedRows(s.Index, importsPerMove*most)
	rows = slices.DeleteFunc(rows, t.hasLastWord)
	if !known || len(rows) > most || s.imported+len(rows) > importsPerMove*most || newest.Schema != s.Schema || !t.mayChange(rows) {
		return false, nil
	}
	s.imported += max(len(rows), 1)
	err = t.beside(ctx, func() error { return s.Import(newest, rows, len(s.open) == 0) })
	if errors.Is(err, sqlfsm.ErrNotImported) || dependsOnData(err) && t.stands() { // A move finds out what that means.
		return false, nil
	}
	return err == nil, err
}

// hasLastWord tells whether the workspace has the newest version of a row, whatever others did to it before.
func (t *Transaction) hasLastWord(row sqlfsm.RowID) bool {
	return t.changed.Has(row) || row.Relation == sqlfsm.SequenceRows && t.sequences.has(uint32(row.Row))
}

// mayChange tells whether the tables of some rows may change under the transaction. It may have altered one that it has locked against writers.
func (t *Transaction) mayChange(rows []sqlfsm.RowID) bool {
	for i, row := range rows {
		sees := func(q *resultset.Query) bool { return q.Sees(row.Relation) }
		if (i == 0 || row.Relation != rows[i-1].Relation) && (t.locks.BarsWriters(row.Relation) || slices.ContainsFunc(t.space.open, sees)) {
			return false
		}
	}
	return true
}

// leaveRoom follows a move in the middle of a statement. The next such import could not renumber the transaction's own rows.
func (t *Transaction) leaveRoom(ctx context.Context) error {
	return t.beside(ctx, func() (err error) {
		for _, table := range t.existing(t.script.Written()) {
			if err == nil && !t.locks.BarsWriters(table) {
				err = t.space.LeaveRoom(table, 0)
			}
		}
		return err
	})
}

// beside runs f, which writes rows in the workspace that are no step of the script.
func (t *Transaction) beside(ctx context.Context, f func() error) (err error) {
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
