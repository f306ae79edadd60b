package txn

import (
	"cmp"
	"context"
	"slices"

	"polyreme/locks"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan"
	"polyreme/txn/plans"
	"polyreme/txn/rowlocks"
)

// keptSnapshot does what a transaction needs that keeps its first state. It shows that state through the newest schema (adopt.go), gets past its
// outdated rows (obstacles.go), and fails the transaction around a wait for a row that others have changed (this file).
type keptSnapshot struct {
	tx *Transaction
	// awaitedRow is the last row that a write has waited for. awaitedChange tells that another was changing that row, and had not only locked it.
	awaitedRow    locks.Key
	awaitedChange bool
}

// lockBehindSnapshot takes the table locks of a statement. The first of a transaction at REPEATABLE READ takes
// its snapshot before it waits, as in PostgreSQL.
func (c *Client) lockBehindSnapshot(ctx context.Context, p *plans.Plan, items []locks.Item) error {
	t, query := c.tx, p.Kind == plan.Read && !p.LocksRows()
	if t == nil || !t.repeatableRead() || !t.Explicit() || t.hasRun {
		return c.lockTables(ctx, items, locks.Block, query)
	}
	if _, free := c.locks.Try(items); !free {
		if err := c.freshen(ctx); err != nil {
			return err
		}
		if err := t.ensureState(ctx); err != nil {
			return err
		}
	}
	return c.lockTables(ctx, items, locks.Block, query)
}

// dropIfUnfit gives up a snapshot that nothing has been read of, if the plan that has come of the wait for its locks cannot run on it.
func (k *keptSnapshot) dropIfUnfit(p *plans.Plan) {
	if t := k.tx; !t.state.schema().Serves(p, t.committedUnder(p.Catalog)) {
		t.state.release()
		t.state, t.hasRun = nil, false
	}
}

// Reserve is the part of PREPARE in a transaction: it locks the tables that the statement names, and takes the snapshot.
func (c *Client) Reserve(ctx context.Context, p *plans.Plan) error {
	if err := c.lockBehindSnapshot(ctx, p, p.TableLocks); err != nil {
		return err
	}
	return c.TakeSnapshot(ctx)
}

// TakeSnapshot gives a transaction at REPEATABLE READ its snapshot, for a command that reads no rows here and does in PostgreSQL.
func (c *Client) TakeSnapshot(ctx context.Context) error {
	if t := c.tx; t != nil && t.repeatableRead() && !t.hasRun {
		t.Queried()
		return cmp.Or(c.freshen(ctx), t.ensureState(ctx))
	}
	return nil
}

// request is Client.request for rows. At REPEATABLE READ it looks at each row that others hold before it waits
// and afterwards, and waits no further if that has changed since the snapshot: the transaction fails in any case.
func (k *keptSnapshot) request(ctx context.Context, r locks.Request) (g locks.Grant, err error) {
	t := k.tx
	if !t.repeatableRead() || r.Wait != locks.Block || len(r.Items) == 0 {
		return t.request(ctx, r)
	}
	check := func(it locks.Item) error {
		if it.Mode < locks.ForShare || it.Mode > locks.ForUpdate {
			return nil
		}
		return cmp.Or(t.catchUp(ctx), k.checkUnchanged(ctx, []locks.Item{it}))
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
		k.awaitedRow, k.awaitedChange = busy.Key, busy.Mode != locks.ForKeyShare && t.locks.Acquire(ctx, unchanged).Outcome != locks.Granted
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
func (k *keptSnapshot) checkUnchanged(ctx context.Context, items []locks.Item) error {
	if !k.tx.repeatableRead() {
		return nil
	}
	changed, err := k.changedRows(ctx, items)
	if err == nil && len(changed) > 0 {
		return rowlocks.ErrUpdated()
	}
	return err
}

// lacksRow tells whether the row that a lock is for is not that of the snapshot, but one of the transaction's own with its key.
func (k *keptSnapshot) lacksRow(it locks.Item) bool {
	adopted := k.tx.state.adopted.Table(catalog.TablePhysical(it.Key.Relation))
	evicted, _ := adopted.Changed(it.Key.Row) // After a failure the row counts as the snapshot's, which can only make for a conflict.
	return evicted || adopted.Created() || slices.Contains(k.tx.state.emptied, it.Key.Relation)
}

// changedRows returns those of some locks whose rows others have changed since the one state of the transaction.
func (k *keptSnapshot) changedRows(ctx context.Context, items []locks.Item) (changed []locks.Item, err error) {
	t := k.tx
	if !t.hasSnapshot() {
		return nil, nil
	}
	err = t.watching(ctx, t.state, func() (err error) {
		changed, err = rowlocks.Differing(ctx, t.node.Store, t.state.Reader, t.state.catalog, slices.DeleteFunc(slices.Clone(items), k.lacksRow))
		return err
	})
	return changed, err
}

// BeyondSnapshot has the statements up to done run at READ COMMITTED, if their transaction is at REPEATABLE READ. They may lock and
// delete rows, but must not update any: the snapshot may lack the version that they would change.
func (c *Client) BeyondSnapshot() (done func()) {
	t := c.tx
	if !t.hasSnapshot() || !t.repeatableRead() {
		return func() {}
	}
	kept := t.state
	t.Isolation, t.state = ast.ReadCommitted, nil
	return func() {
		t.dropState()
		t.Isolation, t.state = ast.RepeatableRead, kept
	}
}
