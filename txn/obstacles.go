package txn

import (
	"context"
	"errors"
	"slices"

	"polyreme/locks"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/descriptor"
	"polyreme/pgsql/exec/storage"
	"polyreme/raftlog"
	"polyreme/txn/plans"
	"polyreme/txn/rowlocks"
	"polyreme/txn/writebuffer"
)

// Rows that are in a statement's way
//
// A row that has a new key already, or refers to one that is to go, counts as it is now, whatever the snapshot has. If
// others have changed it since, a transaction at SERIALIZABLE takes the newest state. One at REPEATABLE READ hides the row of its
// snapshot, and the newest state decides. PostgreSQL goes on showing the old row, even beside a new one with its key. So the
// transaction keeps it in a table of rows that are gone, which later searches read, too. Who wants to lock or change such a row gets 40001.

// clearWay has a transaction that keeps one state get past those of some rows that others have changed. It forgets all but so many of its
// reads. It does nothing where there is no such row.
func (k *keptSnapshot) clearWay(ctx context.Context, p *plans.Plan, rows []locks.Item, reads int) (cleared bool, err error) {
	if rows, err = k.outdatedRows(ctx, p, rows); len(rows) == 0 {
		return false, err
	}
	k.tx.reads.cut(reads)
	return true, k.evict(ctx, rows)
}

// outdatedRows returns those of some rows in a statement's way that others have changed, if the transaction can get past them.
func (k *keptSnapshot) outdatedRows(ctx context.Context, p *plans.Plan, rows []locks.Item) (_ []locks.Item, err error) {
	if len(rows) == 0 || k.tx.comparesReads() && k.tx.reads.shown {
		return nil, nil
	}
	if err := k.tx.reach(ctx, raftlog.Interest{}); err != nil {
		return nil, err
	}
	if rows, err = k.changedRows(ctx, rows); err != nil {
		return nil, err
	}
	// Once PostgreSQL waits for the lock of a row, for ON CONFLICT or for a foreign key, it looks for no other. Only ON CONFLICT awaits a change without that lock.
	settled := func(it locks.Item) bool {
		return it.Key == k.awaitedRow && (p.Action || p.Rival && !k.awaitedChange || it.Mode == locks.ForKeyShare)
	}
	if slices.ContainsFunc(rows, settled) {
		return nil, rowlocks.ErrUpdated()
	}
	return rows, nil
}

// evict takes such rows out of what the transaction sees of their tables.
func (k *keptSnapshot) evict(ctx context.Context, rows []locks.Item) error {
	t := k.tx
	if !t.repeatableRead() {
		return t.advance(ctx)
	}
	cat, err := t.Catalog(ctx)
	for i := 0; err == nil && i < len(rows); i++ {
		table := descriptor.NewTable(cat.RelationByOID(rows[i].Key.Relation))
		err = t.read(ctx, t.state, cat, func(trees storage.Snapshot) error { return k.evictRow(trees, table, rows[i].Key.Row) })
	}
	return err
}

func (k *keptSnapshot) evictRow(trees storage.Snapshot, table *descriptor.Table, rowid int64) error {
	stored, err := table.Open(trees)
	if err != nil {
		return errSchemaConflict() // The snapshot cannot show the newest columns.
	}
	row, err := stored.Fetch(rowid)
	if row == nil || err != nil {
		return err
	}
	adopted, oid := k.tx.adopting(k.tx.state), table.Relation.OID
	gone := adopted.Table(catalog.GonePhysical(oid))
	if gone == nil {
		if gone, err = adopted.Create(catalog.GonePhysical(oid)); err != nil {
			return err
		} else if k.tx.state.evicted == nil {
			k.tx.state.evicted = map[uint32]*catalog.Relation{}
		}
		k.tx.state.evicted[oid] = table.Relation
	}
	if err := gone.Insert(&writebuffer.Change{RowID: rowid, Fields: gone.Fields(table.Names), Values: row}); err != nil {
		return err
	}
	hidden, err := adopted.Open(table.Tree.Name)
	if err != nil {
		return err
	}
	return hidden.Delete(&writebuffer.Change{RowID: rowid})
}

// showGone has a statement planned so that it finds the rows that are gone.
func (k *keptSnapshot) showGone(ctx context.Context, p *Portal) error {
	t := k.tx
	var gone []uint32
	for _, oid := range p.Plan.ReadsRelations {
		if was := t.state.evicted[oid]; was != nil && t.state.adopted.Table(catalog.GonePhysical(oid)) != nil && !t.changes.Table(was).Created() {
			gone = append(gone, oid)
		}
	}
	if p.Plan.ForPart > 0 || slices.Equal(gone, p.Plan.Gone) || !p.Plan.Searches() || p.Plan.AsStatement() {
		return nil
	}
	if slices.ContainsFunc(gone, func(oid uint32) bool { return !plans.SameRows(t.state.evicted[oid], p.Plan.Catalog.RelationByOID(oid)) }) {
		return rowlocks.ErrUpdated()
	}
	with := *p.Plan
	with.Gone = gone
	next, err := t.planAgain(ctx, &with, with.Catalog)
	if err != nil {
		return err
	}
	return p.Renew(next)
}

// AwaitRows waits, by some locks that it does not keep, for those who are changing rows that are in the way of a
// write. again tells that the transaction sees another state now, where they may be gone. What it has read
// since so many Reads, to find them, does not count then.
func (t *Transaction) AwaitRows(ctx context.Context, p *plans.Plan, waits []locks.Item, since int) (again bool, err error) {
	defer t.aside()()
	defer t.locks.Cut(len(t.locks.Items()))
	g, err := t.lockRows(ctx, locks.Request{Items: waits})
	if t.oneSnapshot() && (err == nil || conflicts(err)) {
		return t.kept.clearWay(ctx, p, waits, since)
	} else if err != nil || !g.Waited {
		return false, err
	}
	if stale, err := t.outdated(ctx, g, p); err != nil || !stale {
		return false, err
	}
	return true, t.advance(ctx)
}

// conflicts tells whether the transaction would succeed if it ran again.
func conflicts(err error) bool {
	_, conflict := errors.AsType[rowlocks.ConflictError](err)
	return conflict
}
