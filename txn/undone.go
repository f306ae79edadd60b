package txn

import (
	"bytes"
	"context"
	"slices"

	"polyreme/locks"
	"polyreme/pgsql/catalog"
	"polyreme/txn/changeset"
	"polyreme/txn/plans"
	"polyreme/txn/rowlocks"
)

// What a SERIALIZABLE transaction has learnt before ROLLBACK TO
//
// Its client still knows all that, so COMMIT has to check it. Two rules see to this:
//
//   - Writes by key, foreign keys and DDL record no reads, since their locks keep what they have found. When such a lock ends early, what it has
//     covered becomes a read.
//   - A query that has seen undone writes cannot run again. All stored rows that it may have read must be the same instead.

// unlockSince gives up the locks that were taken after a mark.
func (t *Transaction) unlockSince(m *mark) {
	if held := t.locks.Items(); t.comparesReads() && t.state != nil && len(held) > m.locks {
		t.reads.addLocked(held[m.locks:])
	}
	t.cutLocks(m.locks)
}

// lockedRowsMax is how many rows of one rollback the entry checks singly.
const lockedRowsMax = 1024

// addLocked makes reads of all that some locks cover. The transaction still has these locks.
func (rs *readSet) addLocked(items []locks.Item) {
	t := rs.tx
	p := plans.Empty(t.node.Catalogs.Last())
	rows, tables := rowlocks.Covered(p.Catalog, t.locks, items, t.changes.Wrote)
	if len(rows) > 0 && !rs.expectValues(p, rows) {
		for _, row := range rows {
			tables = append(tables, row.Key.Relation)
		}
	}
	slices.Sort(tables)
	rs.add(&read{plan: p, tables: slices.Compact(tables)})
}

// expectValues adds to the entry the condition that some locked rows keep their values. It returns false if they are too many, or cannot be read.
func (rs *readSet) expectValues(p *plans.Plan, rows []locks.Item) bool {
	t := rs.tx
	if len(rows) > lockedRowsMax || t.changes.ExpectedBytes() > t.settings.WorkspaceBytes/8 {
		return false
	}
	ctx, stop := context.WithTimeout(context.Background(), t.settings.CommitTimeout) // The statement may have been canceled.
	defer stop()
	return t.expectRows(ctx, p, rows, rowlocks.ValuesOnly, true) == nil
}

// addViolated makes a read of the tables in which the check of a foreign key has missed a parent, or has found a child. No lock keeps that true.
func (rs *readSet) addViolated(tables []uint32) {
	p := plans.Empty(rs.tx.node.Catalogs.Last())
	rs.add(&read{plan: p, tables: slices.DeleteFunc(tables, func(oid uint32) bool { return !plans.Lockable(p.Catalog.RelationByOID(oid)) })})
}

// keep keeps the queries since a mark, after ROLLBACK TO has undone the writes to some tables.
func (rs *readSet) keep(to *mark, undone []uint32) {
	t := rs.tx
	isUndone := func(table uint32) bool { return slices.Contains(undone, table) }
	for _, r := range rs.list[min(to.reads, len(rs.list)):] {
		if t.changes.Use(r.plan, r.tables); r.query == nil {
			continue
		}
		sameSchema := len(r.at.ddl.Statements) == len(t.changes.Statements) && r.at.ddl.Local.Relations() == t.local.Relations()
		if !sameSchema && (r.plan.Private || r.plan.NeedsLocal()) || !r.done {
			r.query = nil
		}
		r.sawUndone = r.sawUndone || to.changes.Before(r.at.rows, r.at.local) && slices.ContainsFunc(r.plan.ReadsRelations, isUndone)
		r.at.release()
		r.at = t.progress()
	}
}

// sameSearches tells whether all stored rows that a query may have read are the same in a newer state.
func (rs *readSet) sameSearches(ctx context.Context, r *read, newer *state) (bool, error) {
	t := rs.tx
	if r.searches == nil {
		r.searches = map[uint32]*changeset.Expectation{}
	}
	for _, oid := range r.tables {
		if !t.node.Store.Changed([]uint32{oid}, t.state.Index) {
			continue
		} else if oid < catalog.FirstUserOID || !rs.isStoredAsPlanned(r.plan, oid) {
			return false, nil
		}
		if r.searches[oid] == nil {
			x, err := rs.searchOf(ctx, r, r.plan.Catalog.RelationByOID(oid))
			if err != nil {
				return false, err
			}
			r.searches[oid] = &x
		}
		if digest, err := t.digest(ctx, newer, r.searches[oid]); err != nil || !bytes.Equal(digest, r.searches[oid].Expect) {
			return false, err
		}
	}
	return true, nil
}
