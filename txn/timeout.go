package txn

import (
	"context"
	"time"

	"polyreme/pgwire/pgerr"
)

// The errors of the timeouts that clients set.
func errStatementTimeout() error {
	return pgerr.New(pgerr.QueryCanceled, "canceling statement due to statement timeout")
}

func ErrTimeout() *pgerr.Error {
	return &pgerr.Error{Severity: "FATAL", Code: pgerr.TransactionTimeout, Message: "terminating connection due to transaction timeout"}
}

// Limit returns the context of a statement: it ends after statement_timeout, or
// when its transaction has lasted for transaction_timeout, which counts where
// both are the same. The caller must call done when the statement has ended.
func (c *Client) Limit(ctx context.Context) (limited context.Context, done func()) {
	return c.LimitSince(ctx, time.Time{})
}

// LimitSince is Limit for a statement that began at some time; the zero time is now.
func (c *Client) LimitSince(ctx context.Context, began time.Time) (limited context.Context, done func()) {
	end := c.transactionEnd()
	if c.settings.StatementTimeout > 0 {
		if began.IsZero() {
			began = time.Now()
		}
		until := began.Add(c.settings.StatementTimeout)
		if end.IsZero() || until.Before(end) {
			return context.WithDeadlineCause(ctx, until, errStatementTimeout())
		}
	}
	if end.IsZero() {
		return ctx, func() {}
	}
	return context.WithDeadlineCause(ctx, end, ErrTimeout())
}

// transactionEnd is when transaction_timeout ends the transaction in progress,
// or one that begins now; zero for never.
func (c *Client) transactionEnd() time.Time {
	switch {
	case c.tx != nil:
		return c.tx.end
	case c.settings.TransactionLimit > 0:
		return time.Now().Add(c.settings.TransactionLimit)
	}
	return time.Time{}
}

// End is when transaction_timeout ends the transaction; zero for never.
func (t *Transaction) End() time.Time { return t.end }

// limitAnew follows a change of transaction_timeout within the transaction, as
// PostgreSQL does: a limit that runs is only switched off.
func (t *Transaction) limitAnew() {
	switch {
	case t.settings.TransactionLimit == 0:
		t.end = time.Time{}
	case t.end.IsZero():
		t.end = time.Now().Add(t.settings.TransactionLimit)
	}
}
