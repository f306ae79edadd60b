package txn

import (
	"context"
	"slices"

	"polyreme/locks"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/sqlfsm"
	"polyreme/txn/script"
)

// Prepare is Commit, but the log keeps the transaction for later, as op says (raftlog.OpPrepare).
func (c *Client) Prepare(ctx context.Context, op raftlog.Operation) error {
	err := c.tx.fireDeferred(ctx, nil) // they take locks, too
	if err == nil && c.node.Store.Version() >= raftlog.Version6 {
		op, err = sqlfsm.WithLocks(op, c.locks.Encode(), c.tx.advisoryLocks)
	}
	if err == nil {
		err = c.tx.script.Prepare(op, len(c.tx.listens) > 0)
	}
	if err == nil {
		_, err = c.assignXact(ctx)
	}
	if err != nil {
		c.Rollback()
		return err
	}
	return c.Commit(ctx)
}

// FinishPrepared commits a prepared transaction, or rolls it back. Like any COMMIT the first waits for those who are replacing its tables.
func (c *Client) FinishPrepared(ctx context.Context, gid string, commit bool) error {
	defer c.unlock(0)
	for _, p := range c.node.Store.Prepared() {
		if p.GID != gid || !commit || c.node.Store.Version() < raftlog.Version6 {
			continue
		}
		if err := c.lockCommitting(ctx, p.Written()...); err != nil {
			return err
		}
	}
	return c.Apply(ctx, raftlog.Operation{Kind: raftlog.OpFinishPrepared, Params: []types.Value{types.TextValue(gid), types.BoolValue(commit)}})
}

// proposeAfterPrepared proposes an entry again until no prepared transaction is in its way.
func (c *Client) proposeAfterPrepared(ctx context.Context, e *raftlog.Entry) (raftlog.Result, error) {
	for {
		result, err := c.propose(ctx, e)
		if err != nil || result.Status != raftlog.Held {
			return result, err
		}
		if err := c.awaitPrepared(ctx, &result); err != nil {
			return result, err
		}
	}
}

// awaitPrepared waits for the end of the prepared transaction that has held up the client's last entry. It does not
// wait for one whose COMMIT would wait for the client.
func (c *Client) awaitPrepared(ctx context.Context, held *raftlog.Result) error {
	xact, index := int64(held.Session), c.decided
	ctx, done := c.limitLock(ctx)
	defer done()
	defer c.host.Waits("transactionid")()
	for {
		if err := c.node.Store.WaitApplied(ctx, index); err != nil {
			return err
		}
		index = c.node.Store.AppliedIndex() + 1
		all := c.node.Store.Prepared()
		if at := slices.IndexFunc(all, func(p *sqlfsm.Prepared) bool { return p.Xact == xact }); at < 0 {
			return nil
		} else if slices.ContainsFunc(locks.OnTables(all[at].Written(), locks.Replacing), c.locks.Has) {
			return script.Conflict(nil)
		}
	}
}
