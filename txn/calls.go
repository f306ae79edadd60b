package txn

import (
	"context"
	"slices"

	"polyreme/pgwire/pgerr"
	"polyreme/txn/resultset"
)

// Functions that statements call
//
// A function that a schema declares has statements of its own. Where a call depends on no row of
// the statement around it, it runs before that one, which has the result as a parameter
// (plan.Call): so it may wait for locks, and move the transaction to another state. The log never
// has a call. Others run while SQLite steps the query. What the client keeps about that is put aside
// for them (Amid). A workspace that it reads stays on its state, as for a suspended portal.

// callFirst runs the functions whose results the statement of p has as parameters.
func (c *Client) callFirst(ctx context.Context, p *Portal) (err error) {
	if !p.called && len(p.Plan.Calls) > 0 {
		p.called, err = true, c.host.CallFirst(ctx, p)
	}
	return err
}

// Calls is a client as functions see it.
type Calls struct{ *Client }

// Amid runs f, whose statements are the client's, while SQLite steps a query that calls it.
func (c Calls) Amid(f func(ctx context.Context) error) error {
	ctx, resume := c.watcher.Pause()
	defer resume()
	leased := c.advisory.Leased
	defer func() { c.advisory.Leased = leased }()
	t := c.tx
	if t != nil && t.reader != nil {
		defer t.reader.Env.Aside()()
	}
	if t == nil || !t.place.stepped() {
		return f(ctx)
	}
	defer t.place.workspace.Env.Aside()()
	under := t.place.under
	defer func() { t.place.under = under }()
	err := f(ctx)
	if err == nil && t.place.broken {
		err = errBroken()
	}
	return err
}

// asked tells whether the client has asked how new its state must be.
type asked uint8

const (
	askAlways asked = iota // for each statement
	askOnce                // for those of a function: it is one statement of the client
	askedOnce
)

// AskOnce has the statements up to done see what was acknowledged before the first of them, and
// not ask again.
func (c Calls) AskOnce() (done func()) {
	if c.asked != askAlways {
		return func() {}
	}
	c.asked = askOnce
	return func() { c.asked = askAlways }
}

// AskAgain tells that time has passed since.
func (c Calls) AskAgain() {
	if c.asked == askedOnce {
		c.asked = askOnce
	}
}

// errCallsWithin refuses a write that SQLite would interrupt for functions: these cannot open
// savepoints then, and the log has no calls.
func errCallsWithin() error {
	return pgerr.Unsupported("calls of functions for the rows of this statement are not supported").
		WithHint("Call them in a query first, or write them in SQL with one SELECT.")
}

// errBroken is for what follows in a function after its workspace is gone, and cannot be made
// again while a query reads it.
func errBroken() error {
	return pgerr.New(pgerr.SerializationFailure, "the state of the transaction was lost while a query called a function").
		WithHint("The transaction might succeed if retried.")
}

// stepped tells whether SQLite steps a query of the workspace: we are in a function that it calls.
func (p *place) stepped() bool {
	return slices.ContainsFunc(p.open, func(q *resultset.Query) bool { return q.Steps() })
}
