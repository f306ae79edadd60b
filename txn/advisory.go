package txn

import (
	"context"
	"time"

	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/txn/rowlocks"
)

// CallAdvisory runs the function with PostgreSQL's prosrc name. known is false where it is
// none on advisory locks.
func (c *Client) CallAdvisory(function string, args []types.Value) (result types.Value, known bool, err error) {
	return c.advisory.Call(function, args)
}

// UnlockAdvisory is pg_advisory_unlock_all: locks of the transaction stay.
func (c *Client) UnlockAdvisory(ctx context.Context) error { return c.advisory.UnlockAll(ctx) }

// advisoryClient is the client as its advisory locks see it.
type advisoryClient struct{ *Client }

func (c advisoryClient) Warn(e *pgerr.Error)        { c.host.Warn(e) }
func (c advisoryClient) Terminate(why *pgerr.Error) { c.host.Terminate(why) }

func (c advisoryClient) Requests() *[]raftlog.AdvisoryLock {
	if c.tx == nil {
		return nil
	}
	return &c.tx.advisoryLocks
}

func (c advisoryClient) Log(ctx context.Context, op raftlog.Operation) (raftlog.Result, error) {
	return c.propose(ctx, &raftlog.Entry{Moment: c.moment(), Operations: []raftlog.Operation{op}})
}

// Wait waits for a lock. Reads after it see all that the holder before wrote: the client's own
// index is that of the grant.
func (c advisoryClient) Wait(ctx context.Context, stop <-chan struct{}, holder raftlog.AdvisoryHolder, l raftlog.AdvisoryLock) error {
	ctx, done := c.limitLock(ctx)
	defer done()
	ctx, unwatch := c.node.Advisory.WatchDeadlock(ctx, c.pid, c.settings.DeadlockTimeout, rowlocks.ErrDeadlock())
	defer unwatch()
	defer c.host.Waits("advisory")()
	defer func(began time.Time) { c.node.LockWaits.Observe(time.Since(began)) }(time.Now())
	c.node.Log.WaitApplied(ctx, c.index) // has the grant applied without a pause; a failure is met again
	err := c.node.Store.WaitApplied(ctx, c.index)
	if err == nil {
		err = c.node.Store.Advisory().Wait(ctx, stop, holder, l)
	}
	c.index = max(c.index, c.node.Store.AppliedIndex())
	return err
}

// releaseAdvisory forgets the transaction's requests from number first on, and
// releases the locks that nothing else asked for.
func (t *Transaction) releaseAdvisory(first int) {
	if len(t.advisoryLocks) <= first {
		return
	}
	t.advisory.Return(t.advisoryLocks[first:])
	t.advisoryLocks = t.advisoryLocks[:first]
}
