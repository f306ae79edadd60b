package txn

import (
	"cmp"
	"context"
	"slices"
	"time"

	"polyreme/locks"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/level"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/settings"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/txn/plans"
	"polyreme/txn/rowlocks"
)

// Admit takes the locks of the tables of a statement. Where that has changed what its names mean, the
// portal gets another plan, and the locks of that. The children and partitions that it needs come last. While
// it waits for one of them it keeps those that it has found, as in PostgreSQL.
func (c *Client) Admit(ctx context.Context, p *Portal) error {
	first := !c.tx.hasSnapshot()
	err := c.lockRelations(ctx, p)
	if err == nil && first && c.tx.hasSnapshot() && !c.tx.changesSchema() {
		c.tx.kept.dropIfUnfit(p.Plan)
	}
	return err
}

func (c *Client) lockRelations(ctx context.Context, p *Portal) error {
	c.notePlan(p.Plan)
	if p.Plan.LooksUpNames && c.tx.hasSnapshot() { // No snapshot holds for names.
		if err := c.planForNewest(ctx, p); err != nil {
			return err
		}
	}
	for p.Plan.ForPart == 0 && p.Plan.ForCall == 0 && len(p.Plan.TableLocks) > 0 {
		was := p.Plan
		_, free := c.locks.Try(was.TableLocks)
		if !free && !was.AsStatement() || c.tx.hasSnapshot() && was.Kind != plan.Read {
			if err := c.planForNewest(ctx, p); err != nil {
				return err
			}
			was = p.Plan
		}
		err := c.lockAndRefresh(ctx, p, was.TableLocks)
		if err == nil && p.Plan != was && !slices.Equal(p.Plan.TableLocks, was.TableLocks) {
			continue
		}
		below := p.Plan.DescendantLocks(p.Params)
		if err != nil || below == nil {
			return err
		}
		if _, free := c.locks.Try(below); !free && p.Plan.Families == nil {
			was = p.Plan
			if err := c.planForNewest(ctx, p); err != nil {
				return err
			} else if p.Plan.Statement != was.Statement {
				continue
			}
			if c.tx == nil || !c.tx.comparesReads() { // SERIALIZABLE takes its snapshot after the wait.
				p.Plan = p.Plan.UnderWay()
			}
		}
		was = p.Plan
		if err := c.lockAndRefresh(ctx, p, below); err != nil || p.Plan.Statement == was.Statement {
			return err
		}
	}
	return nil
}

// AwaitSchema is called before a client is told, or is held to, the columns of a statement. Where DDL has lately locked one of
// its tables, it waits until this node has all DDL that was acknowledged. Otherwise it costs no message.
func (c *Client) AwaitSchema(ctx context.Context, p *plans.Plan) error {
	if p.Result == nil || p.AsStatement() || c.settings.ReadConsistency != settings.Linearizable && p.Kind == plan.Read || !c.locks.Contested(p.TableLocks) {
		return nil
	}
	return c.reach(ctx, raftlog.OnlySchema)
}

// planForNewest has the portal planned for all DDL that was acknowledged before its statement. Locks tell only of DDL
// that excludes them. So a node that is behind would wait for a partition that is no longer one, and a write
// that keeps its snapshot would never ask.
func (c *Client) planForNewest(ctx context.Context, p *Portal) error {
	if c.settings.ReadConsistency != settings.Linearizable && p.Plan.Kind == plan.Read {
		return nil
	}
	if err := c.reach(ctx, raftlog.OnlySchema); err != nil {
		return err
	}
	return c.lockAndRefresh(ctx, p, nil)
}

// lockAndRefresh takes locks, and has the portal planned for the catalog that there is then.
func (c *Client) lockAndRefresh(ctx context.Context, p *Portal, items []locks.Item) error {
	names := slices.IndexFunc(items, plans.IsNameLock)
	if names > 0 {
		if err := c.lockAndRefresh(ctx, p, items[:names]); err != nil {
			return err
		}
		return c.lockAndRefresh(ctx, p, items[names:])
	}
	if names == 0 {
		if renamed, err := c.avoidBusyName(ctx, p, items); renamed || err != nil {
			return err
		}
	}
	waits := c.waits
	if err := c.lockBehindSnapshot(ctx, p.Plan, items); err != nil {
		return err
	}
	if !c.Shares() && (p.Plan.AsStatement() || c.waits != waits) {
		if err := c.tx.followOthers(ctx); err != nil {
			return err
		}
	}
	cat, err := c.Catalog(ctx)
	if err == nil {
		err = c.refit(ctx, p, cat)
	}
	if err != nil && cat != nil && c.waits != waits {
		err = cmp.Or(p.Plan.DroppedMeanwhile(cat), err)
	}
	if names == 0 && c.waits != waits {
		err = p.Plan.NameTaken(err)
	}
	return err
}

// lockBriefly is lockAndRefresh for locks that the statement only waits for.
func (c *Client) lockBriefly(ctx context.Context, p *Portal, items []locks.Item) error {
	if items == nil {
		return nil
	}
	defer c.locks.Drop(len(c.locks.Items()), func(it locks.Item) bool { return slices.Contains(items, it) })
	return c.lockAndRefresh(ctx, p, items)
}

// avoidBusyName has DDL choose another automatic name, if others hold the lock of one. Admit then takes the locks of the new plan.
func (c *Client) avoidBusyName(ctx context.Context, p *Portal, names []locks.Item) (renamed bool, err error) {
	g, err := c.request(ctx, locks.Request{Items: names, Wait: locks.Fail, Patience: c.settings.CommitTimeout})
	if g.Outcome != locks.Busy {
		c.admitted = max(c.admitted, g.AsNewAs())
		return false, cmp.Or(err, c.reachIndex(ctx, g.AsNewAs()))
	}
	next := p.Plan.Avoiding(g.Missed)
	if next == nil {
		return false, nil
	}
	if next, err = c.planAgain(ctx, next, next.Catalog); err != nil || slices.Contains(next.TableLocks, g.Missed) {
		return false, err
	}
	return true, p.Renew(next)
}

// Outlast waits for the end of the transactions whose locks exclude some others now. It takes none, so
// nobody waits for this client. That is what CONCURRENTLY does.
func (c *Client) Outlast(ctx context.Context, items []locks.Item) error {
	g, err := c.request(ctx, locks.Request{Items: items, Wait: locks.Outlast, Patience: c.settings.CommitTimeout})
	if err != nil {
		return err
	}
	return c.reachIndex(ctx, g.AsNewAs())
}

// Contested tells whether DDL holds, or has lately held, a lock that excludes one of some weak ones. It costs no message.
func (c *Client) Contested(items []locks.Item) bool { return c.locks.Contested(items) }

// LockTables is LOCK TABLE. What follows in the transaction sees what it has waited for.
func (c *Client) LockTables(ctx context.Context, items []locks.Item, wait locks.Wait) error {
	if err := c.lockTables(ctx, items, wait, false); err != nil || c.Shares() {
		return err
	}
	return c.tx.followOthers(ctx)
}

// Unlock gives up the locks of a command that goes over many tables, each as if in a transaction of its own.
// Within a transaction they stay.
func (c *Client) Unlock() {
	if c.tx == nil {
		c.unlock(0)
	}
}

// lockTables takes locks, and waits until this node has what their last holders did. A query that may
// see an old state does not depend on the leader for that.
func (c *Client) lockTables(ctx context.Context, items []locks.Item, wait locks.Wait, query bool) error {
	r := locks.Request{Items: items, Wait: wait, Patience: c.settings.CommitTimeout, Jumps: c.settings.Level.Has(level.LockRules)}
	if t := c.tx; t != nil && len(t.changes.Made) > 0 {
		r.Items = slices.DeleteFunc(slices.Clone(items), func(it locks.Item) bool { return t.changes.Made[it.Key.Relation] })
	}
	var barred []uint32 // to writers, from now on
	for _, it := range r.Items {
		if it.BarsWriters() && !c.locks.BarsWriters(it.Key.Relation) {
			barred = append(barred, it.Key.Relation)
		}
	}
	lenient := query && c.settings.ReadConsistency != settings.Linearizable
	if lenient {
		r.Patience = time.Nanosecond
	}
	before := len(c.locks.Items())
	g, err := c.request(ctx, r)
	switch {
	case lenient && (g.Outcome == locks.Unreachable || err == nil && !g.Waited):
		return nil
	case err != nil:
		return err
	}
	c.admitted = max(c.admitted, g.AsNewAs())
	if err = c.reachIndex(ctx, g.AsNewAs()); err == nil && c.tx != nil {
		err = c.tx.kept.noteEmptied(ctx, before)
	}
	if err != nil || barred == nil {
		return err
	}
	cat, err := c.node.Catalogs.Newest(ctx)
	for i := 0; err == nil && i < len(barred); i++ {
		c.lockedAt[barred[i]] = lockedTable{max(g.AsNewAs(), c.index), cat.RelationByOID(barred[i])}
	}
	return err
}

// lockedTable is a table as it was when its writers were locked out.
type lockedTable struct {
	index    raftlog.Index     // the state that has all that they did
	relation *catalog.Relation // nil if it was dropped by then
}

// lockRows takes the locks of rows and keys, and has later statements see what the last holders committed. At REPEATABLE READ it fails
// if others have updated or replaced one of the rows since the snapshot, even with equal values.
func (t *Transaction) lockRows(ctx context.Context, r locks.Request) (locks.Grant, error) {
	r.Patience, r.Yields = t.settings.CommitTimeout, t.attempt.guard == byYieldingLocks
	g, err := t.kept.request(ctx, r)
	if g.Inherited == nil { // An heir has the row without waiting for that state.
		t.index = max(t.index, t.lastHeld(g))
	}
	if err != nil || !t.repeatableRead() || r.Wait == locks.Skip || t.state == nil || t.index <= t.state.Index {
		return g, err
	}
	if err := t.reachIndex(ctx, t.index); err != nil {
		return g, err
	}
	updated, deleted := rowlocks.Since(t.node.Store, t.state.Index, slices.DeleteFunc(slices.Clone(r.Items), t.kept.lacksRow), g.ForUpdate)
	if !updated && deleted != nil { // a new row with the same values may have the place of one
		var differ []locks.Item
		differ, err = t.kept.changedRows(ctx, deleted)
		updated = len(differ) < len(deleted)
	}
	if err == nil && updated {
		err = rowlocks.ErrUpdated()
	}
	return g, err
}

// request asks for locks. Only a wait for others counts for lock_timeout, not the way to the leader.
func (c *Client) request(ctx context.Context, r locks.Request) (g locks.Grant, err error) {
	if len(r.Items) == 0 {
		return g, nil
	}
	if r.Wait == locks.Block || r.Wait == locks.Fail {
		if g, ok := c.locks.Try(r.Items); ok {
			return g, nil
		}
	}
	r.Repeats = c.attempting()
	if r.Wait == locks.Block && c.settings.LockTimeout > 0 {
		r.Wait = locks.Fail
		if g = c.locks.Acquire(ctx, r); g.Outcome != locks.Busy {
			return g, c.lockError(ctx, g)
		}
		r.Wait = locks.Block
		var stop func()
		ctx, stop = c.limitLock(ctx)
		defer stop()
	}
	if r.Wait == locks.Outlast {
		var stop func()
		ctx, stop = c.limitLock(ctx)
		defer stop()
	}
	done, began := c.host.Waits(rowlocks.WaitEvent(r.Items)), time.Now()
	g = c.locks.Acquire(ctx, r)
	if g.Waited || ctx.Err() != nil {
		c.node.LockWaits.Observe(time.Since(began))
	}
	if done(); g.Waited {
		c.waits++
		c.AskAgain()
	}
	return g, c.lockError(ctx, g)
}

// lockIfPossible asks for locks that only make a conflict less likely. After locks.ReadsHeld, or in a deadlock, the client goes on
// without them.
func (c *Client) lockIfPossible(ctx context.Context, items []locks.Item) locks.Grant {
	if g, ok := c.locks.Try(items); ok {
		return g
	}
	limited, stop := context.WithTimeout(ctx, locks.ReadsHeld)
	defer stop()
	defer c.host.Waits(rowlocks.WaitEvent(items))()
	return c.locks.Acquire(limited, locks.Request{Items: items, Patience: time.Nanosecond})
}

// limitLock returns the context of a wait for locks: it ends after lock_timeout.
func (c *Client) limitLock(ctx context.Context) (limited context.Context, done func()) {
	if c.settings.LockTimeout == 0 {
		return ctx, func() {}
	}
	return context.WithTimeoutCause(ctx, c.settings.LockTimeout,
		pgerr.New(pgerr.LockNotAvailable, "canceling statement due to lock timeout"))
}

// lockError is the error of a request that was not granted.
func (c *Client) lockError(ctx context.Context, g locks.Grant) error {
	if g.AllRepeat {
		return errCircle
	}
	return rowlocks.Refusal(ctx, g, c.Catalog)
}

// errMoved is for a statement that has waited for a row which it cannot follow, and must not take for deleted. That row is in
// another partition now, or is one of very many that have got other keys.
func errMoved(p *plans.Plan) error {
	if slices.ContainsFunc(p.ReadsRelations, func(table uint32) bool { return isPartition(p.Catalog, table) }) {
		return errMovedPartition()
	}
	e := rowlocks.ErrUpdated()
	return e.Client.WithDetail("Another transaction has changed the primary keys of too many rows to follow them.")
}

func isPartition(cat *catalog.Catalog, table uint32) bool {
	r := cat.RelationByOID(table)
	return r != nil && r.Bound != nil
}

func errMovedPartition() error {
	return pgerr.New(pgerr.SerializationFailure, "tuple to be locked was already moved to another partition due to concurrent update")
}

// private tells whether nobody else can change a table, or lock its rows.
func (t *Transaction) private(table uint32) bool {
	return t.changes.Made[table] || t.locks.Has(locks.OnTable(table, locks.AccessExclusive)) || t.locks.Has(locks.OnTable(table, locks.Exclusive))
}

// scope returns what package rowlocks needs to know of a statement.
func (t *Transaction) scope(p *plans.Plan) rowlocks.Scope {
	return rowlocks.Scope{Provisional: t.changes.Provisional, Holder: t.locks, Plan: p, Private: t.private}
}
