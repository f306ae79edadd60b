package txn

import (
	"context"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/effect"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
)

// assignXact gives the transaction in progress an id, if it has none.
func (c *Client) assignXact(ctx context.Context) (int64, error) {
	t := c.tx
	if t == nil {
		return 0, pgerr.Unsupported("pg_current_xact_id() in this place is not supported")
	}
	if t.xact == 0 {
		id, err := c.node.Xacts.Draw(ctx, c.settings.CommitTimeout)
		if err != nil {
			return 0, err
		}
		t.xact = id
		t.restamp()
		c.shownXact.Store(id)
	}
	return t.xact, nil
}

// releaseXact ends the id of the transaction, if it has one. decided tells that the log has its outcome.
func (t *Transaction) releaseXact(decided bool) {
	t.shownXact.Store(0)
	if decided {
		t.node.Xacts.Release(t.xact)
	} else {
		t.node.Xacts.Abort(t.xact)
	}
}

// Xact is the id of the transaction in progress, 0 while it has none. Any goroutine may call it.
func (c *Client) Xact() int64 { return c.shownXact.Load() }

// RevealXact gives a transaction that has written its id, before it looks at where that would be shown.
func (c *Client) RevealXact() error {
	if c.tx == nil || !c.tx.changes.Writes() {
		return nil
	}
	_, err := c.assignXact(c.Running())
	return err
}

// hintXact tells the client of an unknown outcome how it can learn it.
func hintXact(e *raftlog.Entry, err error) error {
	if e.Xact == 0 || pgerr.Code(err) != pgerr.TransactionResolutionUnknown {
		return err
	}
	return pgerr.From(err).WithHint("SELECT pg_xact_status('%d') tells it when a majority of the nodes can be reached.", e.Xact)
}

// queryXact serves queries.
type queryXact struct{ *Client }

var _ builtin.Transactions = queryXact{}

func (x queryXact) CurrentID() (int64, error) { return x.assignXact(x.Running()) }

// AssignedID gives a transaction that writes its id only now: nobody could tell.
func (x queryXact) AssignedID() (int64, error) {
	switch t := x.tx; {
	case t == nil:
		return 0, nil
	case t.changes.Writes() || t.current != nil && (t.current.plan.AsStatement() || t.current.plan.Effects.Has(effect.Changes)):
		return x.CurrentID()
	default:
		return t.xact, nil
	}
}

func (x queryXact) Status(id int64) (string, error) {
	return x.node.Xacts.Status(x.Running(), id, x.settings.CommitTimeout)
}
