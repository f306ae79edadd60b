package txn

import (
	"cmp"
	"context"
	"slices"

	"polyreme/locks"
	"polyreme/pgsql/effect"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/txn/plans"
)

// Writes that lock their rows before they run
//
// A trigger must not see a row that changes afterwards, and a write whose sub-query has SKIP LOCKED must
// know which rows are free. Both find their rows by a query first.

// Found are rows of one table, by their rowids.
type Found struct {
	Write  *plans.Plan // that is to change them
	Rows   []int64
	Rekeys bool // it may change their keys, and must know its locks before it has the new values
	Rival  bool // they are in the way of ON CONFLICT, which looks again wherever they go
}

// LockFound locks the rows that a change is about. find returns them, given those by table that are to be
// skipped. It is called again where others had them, and after the transaction has moved.
func (t *Transaction) LockFound(ctx context.Context, skips bool, find func(locked map[uint32][]int64) ([]Found, error)) error {
	locked, before := map[uint32][]int64{}, len(t.locks.Items())
	for {
		found, err := find(locked)
		if err != nil {
			return err
		}
		items := t.locksOf(found)
		if skips { // what it has locked and does not want any more is for others
			t.locks.Drop(before, func(it locks.Item) bool { return it.Key.Scope == locks.OneRow && !slices.Contains(items, it) })
		}
		g, all, err := t.lockOrSkip(ctx, items, skips, locked)
		if err != nil {
			return err
		}
		if g.Moved && !found[0].Rival {
			return errMoved()
		}
		stale := false
		for i := 0; i < len(found) && !stale && err == nil; i++ {
			stale, err = t.outdated(ctx, g, found[i].Write)
		}
		switch {
		case err != nil:
			return err
		case stale && !t.oneSnapshot():
			if err := t.move(ctx); err != nil {
				return err
			}
		case all:
			if t.unmet = stale; stale { // before a trigger sees them
				return t.checkUnchanged(ctx, t.locksOf(found))
			}
			return nil
		}
	}
}

// locksOf returns the locks of found rows, and of their tables.
func (t *Transaction) locksOf(found []Found) (items []locks.Item) {
	for _, of := range found {
		table, mode := of.Write.Target, locks.ForNoKeyUpdate
		if of.Write.Effects.Has(effect.Deletes) || of.Rekeys {
			mode = locks.ForUpdate
		}
		if !plans.Lockable(of.Write.Catalog.RelationByOID(table)) || t.private(table) {
			continue
		}
		for _, row := range of.Rows {
			if !t.space.Numbers(table, row) {
				items = append(items, locks.OnRow(table, row, mode))
			}
		}
	}
	return items
}

// AwaitRival waits for a transaction that may take a row away which is in the way of ON CONFLICT DO NOTHING.
// It tells whether this one has moved to a newer state, where the row may be gone.
func (t *Transaction) AwaitRival(ctx context.Context, p *plans.Plan, table uint32, row int64) (moved bool, err error) {
	if t.oneSnapshot() || !plans.Lockable(p.Catalog.RelationByOID(table)) || t.private(table) || t.space == nil || t.space.Numbers(table, row) {
		return false, nil
	}
	g, err := t.lockRows(ctx, locks.Request{Items: []locks.Item{locks.OnRow(table, row, locks.AwaitChange)}})
	if err != nil || !g.Waited {
		return false, err
	}
	if stale, err := t.outdated(ctx, g, p); err != nil || !stale {
		return false, err
	}
	return true, t.move(ctx)
}

// Leaves notes that the row at a place goes to another partition, for those who wait for it.
func (t *Transaction) Leaves(ctx context.Context, table uint32, place int64) error {
	row := t.RowAt(table, place)
	if !t.locks.Covers(locks.OnRow(table, row, locks.ForNoKeyUpdate)) { // only this transaction sees it
		return nil
	}
	_, err := t.lockRows(ctx, locks.Request{Items: []locks.Item{locks.OnLeaving(table, row)}})
	return err
}

// State is the index of the state that the transaction stands on, 0 for none.
func (t *Transaction) State() raftlog.Index {
	if t.space == nil {
		return 0
	}
	return t.space.Index
}

// skipChunk is how many rows one request with SKIP LOCKED has at most.
const skipChunk = 1024

// lockOrSkip takes the locks of rows. With skips it adds those that others have to locked, and tells whether it
// got all.
func (t *Transaction) lockOrSkip(ctx context.Context, items []locks.Item, skips bool, locked map[uint32][]int64) (g locks.Grant, all bool, err error) {
	if !skips {
		g, err = t.lockRows(ctx, locks.Request{Items: items})
		return g, true, err
	}
	var missed []locks.Item
	for some := range slices.Chunk(slices.DeleteFunc(items, t.locks.Covers), skipChunk) {
		got, err := t.lockRows(ctx, locks.Request{Items: some, Wait: locks.Skip})
		if g.Join(got); err != nil {
			return g, false, err
		}
		for i, it := range some {
			if !got.Held[i] {
				missed, locked[it.Key.Relation] = append(missed, it), append(locked[it.Key.Relation], it.Key.Row)
			}
		}
	}
	if missed == nil {
		return g, true, nil
	}
	// The next ones in the queue are likely to be taken, too. Without the list it finds them one after the other.
	list, _ := t.node.Locks.Queued(ctx)
	for _, h := range list {
		key := h.Item.Key
		if _, wanted := locked[key.Relation]; wanted && key.Scope == locks.OneRow && h.Granted && h.Owner.PID() != t.pid && h.Item.Mode.Excludes(missed[0].Mode) {
			locked[key.Relation] = append(locked[key.Relation], key.Row)
		}
	}
	return g, false, nil
}

// writeFree runs a write whose sub-query takes rows with SKIP LOCKED.
func (t *Transaction) writeFree(ctx context.Context, p *Portal) (raftlog.StatementResult, error) {
	var rows []int64
	err := t.LockFound(ctx, true, func(locked map[uint32][]int64) ([]Found, error) {
		if err := t.freshPlan(ctx, p); err != nil || p.Plan.Free == nil {
			return nil, cmp.Or(err, errRowwise)
		}
		rows = rows[:0]
		q := &Portal{Plan: p.Plan, Params: append(slices.Clip(p.Params), plans.RowArray(locked[p.Plan.Target]))}
		err := t.each(ctx, q, p.Plan.Free.Find, func(row []types.Value) bool {
			rows = append(rows, row[0].Int64())
			return true
		})
		return []Found{{Write: p.Plan, Rows: rows}}, err
	})
	if err != nil {
		return raftlog.StatementResult{}, err
	}
	for i := range rows {
		rows[i] = t.Place(p.Plan.Target, rows[i])
	}
	w := t.writing(p)
	w.among(rows, func() []plan.Op { return []plan.Op{p.Plan.Free.Op} })
	return w.run(ctx)
}
