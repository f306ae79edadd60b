package txn

import (
	"cmp"
	"context"
	"slices"

	"polyreme/locks"
	"polyreme/pgsql/plan"
	"polyreme/txn/plans"
	"polyreme/txn/rowlocks"
	"polyreme/txn/script"
)

// Waits at REPEATABLE READ

// lockBehindSnapshot takes the table locks of a statement. The first of a transaction at REPEATABLE READ takes
// its snapshot before it waits, as in PostgreSQL.
func (c *Client) lockBehindSnapshot(ctx context.Context, p *plans.Plan, items []locks.Item) error {
	t, query := c.tx, p.Kind == plan.Read && !p.LocksRows()
	if t == nil || !t.repeatableRead() || !t.Explicit() || t.reader != nil || t.inWorkspace() {
		return c.lockTables(ctx, items, locks.Block, query)
	}
	if _, free := c.locks.Try(items); !free {
		if err := c.freshen(ctx); err != nil {
			return err
		}
		if err := t.takeSnapshot(ctx); err != nil {
			return err
		}
	}
	return c.lockTables(ctx, items, locks.Block, query)
}

// dropUnfitSnapshot gives up a snapshot that nothing has been read of, if the plan that has come of the wait for its locks cannot
// run on it. That goes also for DDL which calls functions for the rows of a table, or goes over a large one: it needs the newest.
func (t *Transaction) dropUnfitSnapshot(ctx context.Context, p *plans.Plan) error {
	s, err := t.snapshot()
	if err != nil {
		return err
	}
	_, adopts, runs := s.For(p, p.Catalog)
	if runs && p.Kind == plan.Schema {
		large, err := t.overLargeTables(ctx, p.Ops)
		if runs = p.Scans == nil && len(large) == 0; err != nil {
			return err
		}
	}
	if !runs || adopts && !t.repeatableRead() {
		t.reader.Release()
		t.reader, t.seen = nil, seen{}
	}
	return nil
}

// Reserve is the part of PREPARE in a transaction: it locks the tables that the statement names, and takes the snapshot.
func (c *Client) Reserve(ctx context.Context, p *plans.Plan) error {
	err := c.lockBehindSnapshot(ctx, p, p.TableLocks)
	if t := c.tx; err == nil && t != nil && t.repeatableRead() && !t.inWorkspace() {
		t.Queried()
		return cmp.Or(c.freshen(ctx), t.takeSnapshot(ctx))
	}
	return err
}

// onSnapshot tells whether the workspace stands on the state of the transaction's snapshot.
func (t *Transaction) onSnapshot() bool { return t.reader != nil && t.space.Index == t.reader.Index }

// requestUnchanged is request for rows. At REPEATABLE READ it looks at each row that others hold before it waits
// and afterwards, and waits no further if that has changed since the snapshot: the transaction fails in any case.
func (t *Transaction) requestUnchanged(ctx context.Context, r locks.Request) (g locks.Grant, err error) {
	if !t.repeatableRead() || r.Wait != locks.Block || len(r.Items) == 0 {
		return t.request(ctx, r)
	}
	check := func(it locks.Item) error {
		if it.Mode < locks.ForShare || it.Mode > locks.ForUpdate {
			return nil
		}
		return cmp.Or(t.catchUp(ctx), t.checkUnchanged(ctx, []locks.Item{it}))
	}
	for left := r.Items; len(left) > 0 && err == nil; {
		r.Items, r.Wait = left, locks.Fail
		got := t.locks.Acquire(ctx, r)
		if got.Outcome != locks.Busy {
			g.Join(got)
			return g, t.lockError(ctx, got)
		}
		busy := got.Missed
		if err := check(busy); err != nil {
			return g, err
		}
		unchanged := locks.Request{Items: []locks.Item{{Key: busy.Key, Mode: locks.AwaitChange}}, Wait: locks.Fail, Patience: r.Patience}
		if busy.Mode == locks.ForKeyShare || t.locks.Acquire(ctx, unchanged).Outcome == locks.Granted {
			t.awaitedRow = busy.Key
		}
		next := slices.Index(left, busy) + 1
		r.Items, r.Wait, left = left[:next], locks.Block, left[next:]
		got, err = t.request(ctx, r)
		if g.Join(got); err == nil && len(left) > 0 {
			err = check(busy)
		}
	}
	return g, err
}

// checkUnchanged fails if one of the rows that some locks are for is not in the newest state what it is in the
// snapshot of a transaction at REPEATABLE READ.
func (t *Transaction) checkUnchanged(ctx context.Context, items []locks.Item) error {
	if !t.repeatableRead() {
		return nil
	}
	changed, err := t.changedRows(ctx, items)
	if err == nil && len(changed) > 0 {
		return script.Conflict(nil)
	}
	return err
}

// lacksRow tells whether the row that a lock is for is not that of the snapshot, but one of the transaction's own with its key.
func (t *Transaction) lacksRow(it locks.Item) bool {
	return t.script.Removed(it) || slices.Contains(t.seen.Emptied, it.Key.Relation)
}

// changedRows returns those of some locks whose rows others have changed since the one state of the transaction.
func (t *Transaction) changedRows(ctx context.Context, items []locks.Item) (_ []locks.Item, err error) {
	var state rowlocks.State
	own := t.lacksRow
	switch {
	case t.repeatableRead() && t.reader != nil:
		state.Conn, state.Index = t.reader.Conn, t.reader.Index
		state.Catalog, err = t.node.Catalogs.At(t.reader.Conn, t.reader.Schema)
	case t.comparesReads() && t.hasWorkspace(): // only the workspace has that state, with the rows that it has locked and changed
		state.Conn, state.Index = t.space.Conn, t.space.Index
		state.Catalog, err = t.Catalog(ctx)
		own = func(it locks.Item) bool { return t.locks.Covers(locks.Item{Key: it.Key, Mode: locks.ForShare}) }
	default:
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	return state.Differing(ctx, t.node.Store, slices.DeleteFunc(slices.Clone(items), own))
}
