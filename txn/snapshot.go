package txn

import (
	"cmp"
	"context"
	"slices"

	"polyreme/locks"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/plan"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/txn/plans"
	"polyreme/txn/rowlocks"
	"polyreme/txn/script"
)

// Waits and changes of the schema at REPEATABLE READ

// lockBehindSnapshot takes the table locks of a statement. The first of a transaction at REPEATABLE READ takes
// its snapshot before it waits, as in PostgreSQL. DDL that has to see all committed rows takes it afterwards.
func (c *Client) lockBehindSnapshot(ctx context.Context, p *plans.Plan, items []locks.Item) error {
	t, query := c.tx, p.Kind == plan.Read && !p.LocksRows()
	if t == nil || !t.isolated() || !t.Explicit() || t.reader != nil || t.inWorkspace() || p.ChecksRows() {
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

// dropUnfitSnapshot gives up a snapshot that nothing has been read of, if the plan that has come of a wait for DDL
// cannot run on it.
func (t *Transaction) dropUnfitSnapshot(p *plans.Plan) error {
	cat, err := t.node.Catalogs.At(t.reader.Conn, t.reader.Schema)
	if err != nil || cat.Version == p.Version {
		return err
	}
	if tables, runs := (plans.Snapshot{Catalog: cat}).Lacks(p); !runs || tables != nil && !t.adopts() {
		t.reader.Release()
		t.reader = nil
	}
	return nil
}

// Reserve is the part of PREPARE in a transaction: it locks the tables that the statement names, and takes the snapshot.
func (c *Client) Reserve(ctx context.Context, p *plans.Plan) error {
	err := c.lockBehindSnapshot(ctx, p, p.TableLocks)
	if t := c.tx; err == nil && t != nil && t.isolated() && !t.inWorkspace() {
		t.Queried()
		return cmp.Or(c.freshen(ctx), t.takeSnapshot(ctx))
	}
	return err
}

// refreshBack has the plan of p fit the one state that the transaction sees, whose catalog is cat (plans.Snapshot).
func (t *Transaction) refreshBack(ctx context.Context, p *Portal, cat *catalog.Catalog) error {
	s := plans.Snapshot{Catalog: cat, Adopted: t.script.Schema().Adopted}
	switch tables, runs := s.Lacks(p.Plan); {
	case runs && tables == nil:
		return nil
	case runs && t.adopts():
		return t.adopt(ctx, p, s, tables)
	case !s.Allows(p.Plan):
		return errSchemaConflict()
	}
	err := t.Refresh(ctx, p, cat)
	if plans.UnknownName(pgerr.Code(err)) { // others have made it since, or it is no more what it was
		return errSchemaConflict()
	}
	return err
}

// adopts tells whether the transaction may adopt tables. An older release does not note what a new column is filled with.
func (t *Transaction) adopts() bool {
	return t.isolated() && t.node.Store.Version() >= raftlog.Version6
}

// adopt gives tables in the workspace the definitions that p is planned for. A new transaction needs none of that,
// so it is the remedy where the old rows violate a new constraint, or are too many.
func (t *Transaction) adopt(ctx context.Context, p *Portal, s plans.Snapshot, tables []uint32) error {
	adoption, err := plan.Adopt(tables, s.Held, t.optionsOf(ctx, p.Plan.Catalog, t.settings))
	if err == nil {
		st := t.step(p, script.Check)
		st.Adopts, st.OnSnapshot = tables, plans.AppendOperations(nil, adoption, nil, st.Number)
		if err = t.tryStep(ctx, st); err == nil {
			t.script.Push(st)
			return nil
		}
	}
	return cmp.Or(context.Cause(ctx), errSchemaConflict())
}

// onSnapshot tells whether the workspace stands on the state of the transaction's snapshot.
func (t *Transaction) onSnapshot() bool { return t.reader != nil && t.space.Index == t.reader.Index }

// requestUnchanged is request for rows. At REPEATABLE READ it looks at each row that others hold before it waits
// and afterwards, and waits no further if that has changed since the snapshot: the transaction fails in any case.
func (t *Transaction) requestUnchanged(ctx context.Context, r locks.Request) (g locks.Grant, err error) {
	if !t.isolated() || r.Wait != locks.Block || len(r.Items) == 0 {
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
	if !t.isolated() {
		return nil
	}
	changed, err := t.changedRows(ctx, items)
	if err == nil && len(changed) > 0 {
		return script.Conflict(nil)
	}
	return err
}

// changedRows returns those of some locks whose rows others have changed since the one state of the transaction.
func (t *Transaction) changedRows(ctx context.Context, items []locks.Item) (_ []locks.Item, err error) {
	var state rowlocks.State
	own := t.script.Removed
	switch {
	case t.isolated() && t.reader != nil:
		state.Conn, state.Index = t.reader.Conn, t.reader.Index
		state.Catalog, err = t.node.Catalogs.At(t.reader.Conn, t.reader.Schema)
	case t.comparesReads() && t.stands(): // only the workspace has that state, with the rows that it has locked and changed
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
