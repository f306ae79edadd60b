package txn

import (
	"context"
	"slices"

	"polyreme/raftlog"
	"polyreme/sqlfsm"
)

// Prepare is Commit, but the log keeps the transaction for later, as op says (raftlog.OpPrepare).
func Prepare(ctx context.Context, c *Client, op raftlog.Operation) error {
	err := c.tx.script.Prepare(op, len(c.tx.listens) > 0)
	if err == nil {
		_, err = c.assignXact(ctx)
	}
	if err != nil {
		c.Rollback()
		return err
	}
	return c.Commit(ctx)
}

// awaitPrepared waits for the end of a prepared transaction that was in the way at an index.
func awaitPrepared(ctx context.Context, c *Client, xact int64, index raftlog.Index) error {
	ctx, done := c.limitLock(ctx)
	defer done()
	defer c.host.Waits("transactionid")()
	for {
		if err := c.node.Store.WaitApplied(ctx, index); err != nil {
			return err
		}
		index = c.node.Store.AppliedIndex() + 1
		if !slices.ContainsFunc(c.node.Store.Prepared(), func(p *sqlfsm.Prepared) bool { return p.Xact == xact }) {
			return nil
		}
	}
}
