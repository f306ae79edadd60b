package txn

import (
	"context"

	"polyreme/pgsql/effect"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/sqlfsm"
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
	return &c.tx.locks
}

func (c advisoryClient) Log(ctx context.Context, op raftlog.Operation) (raftlog.Result, error) {
	return c.propose(ctx, &raftlog.Entry{Moment: c.moment(), Operations: []raftlog.Operation{op}})
}

// Wait waits for a lock. Reads after it see all that the holder before wrote: the client's own
// index is that of the grant.
func (c advisoryClient) Wait(ctx context.Context, stop <-chan struct{}, holder raftlog.AdvisoryHolder, l raftlog.AdvisoryLock) error {
	ctx, done := c.limitLock(ctx)
	defer done()
	defer c.host.Waits("advisory")()
	c.node.Log.WaitApplied(ctx, c.index) // has the grant applied without a pause; a failure is met again
	err := c.node.Store.WaitAdvisory(ctx, stop, c.index, holder, l)
	c.index = max(c.index, c.node.Store.AppliedIndex())
	return err
}

// releaseTransaction forgets the transaction's requests from number first on, and
// releases the locks that nothing else asked for.
func (t *Transaction) releaseTransaction(first int) {
	if len(t.locks) <= first {
		return
	}
	t.advisory.Return(t.locks[first:])
	t.locks = t.locks[:first]
}

// lastSavepointLocks is how many of the transaction's locks a failed statement leaves:
// those from before the last savepoint.
func (t *Transaction) lastSavepointLocks() int {
	if n := len(t.savepoints); n > 0 {
		return min(t.savepoints[n-1].mark.locks, len(t.locks))
	}
	return 0
}

// readOnce starts a query that calls functions on advisory locks, or of schemas. The calls
// are made once, as the rows are taken, and are no part of what the log
// validates. A query that reads no table needs no snapshot, and pins none while
// it waits.
func (c *Client) readOnce(ctx context.Context, p *Portal) error {
	if c.tx == nil && p.Plan.Effects.Has(effect.TakesUntilDone) {
		c.Begin(Implicit) // the statement is the transaction whose end releases the locks
	}
	if err := c.SettleBefore(ctx, p); err != nil {
		return err
	}
	readsTables := p.Plan.UsesSchema()
	if t := c.tx; t != nil {
		if err := t.claimOwn(ctx); err != nil {
			return err
		}
		if readsTables && (t.validates(p.Plan) || len(p.Plan.Locks) > 0) {
			what, hint := "locks", "Take advisory locks in a statement of their own"
			if p.Plan.Effects.Has(effect.Calls) {
				what, hint = "calls functions for its rows", "Call them in a statement of their own"
			}
			return pgerr.Unsupported("a query over tables that %s is not supported in this transaction", what).
				WithHint("%s, or use READ COMMITTED without FOR UPDATE.", hint)
		}
		if t.place.used() && !t.readsFresh(p.Plan) {
			if err := t.stateFor(ctx, p); err != nil {
				return err
			}
			if _, err := t.showOwn(ctx, p); err != nil {
				return err
			}
			c.advisory.Leased = t.place.workspace
			return t.startHere(ctx, p)
		}
	}
	if readsTables {
		return c.readTablesOnce(ctx, p)
	}
	reader, err := c.node.Store.Lease(ctx)
	if err != nil {
		return err
	}
	return c.openOnce(ctx, p, reader)
}

// readTablesOnce pins a snapshot before the query runs: it cannot be run again
// when the schema turns out to be another.
func (c *Client) readTablesOnce(ctx context.Context, p *Portal) error {
	if err := c.freshen(ctx); err != nil {
		return err
	}
	if c.tx != nil && c.tx.oneSnapshot() {
		if err := c.tx.readSnapshot(ctx, p); err != nil {
			return err
		}
		c.advisory.Leased = c.tx.reader
		return nil
	}
	reader, err := c.node.Store.Reader(ctx)
	if err != nil {
		return err
	}
	cat, err := c.node.Catalogs.At(reader.Conn, reader.Schema)
	if err == nil {
		err = c.Refresh(ctx, p, cat)
	}
	if err != nil {
		reader.Release()
		return err
	}
	return c.openOnce(ctx, p, reader)
}

// openOnce makes the rows of p, which release reader.
func (c *Client) openOnce(ctx context.Context, p *Portal, reader *sqlfsm.Reader) error {
	c.equipReader(reader.Env, p.Plan.Catalog)
	rows, err := c.open(ctx, p, reader.Conn, ownText)
	if err != nil {
		reader.Release()
		return err
	}
	rows.Reader = reader
	c.advisory.Leased = reader
	p.Rows = rows
	return nil
}
