package txn

import (
	"context"

	"polyreme/pgsql/plan"
)

// Functions that statements call
//
// A function that a schema declares has statements of its own. Where a call depends on no row of
// the statement around it, it runs before that one, which has the result as a parameter
// (plan.Call): so it may wait for locks, and give the transaction another state. The log never
// has a call. Others run while the query computes a row. What the client keeps about that is put aside
// for them (Amid). The query keeps its state if the transaction gets another one meanwhile.

// callFirst runs the functions whose results the statement of p has as parameters.
func (c *Client) callFirst(ctx context.Context, p *Portal) (err error) {
	if !p.called && len(p.Plan.Calls) > 0 {
		p.called, err = true, c.host.CallFirst(ctx, p)
	}
	return err
}

// Query starts a query that is a part of a statement: p.Rows are its rows. One that draws from sequences or
// notifies is a write.
func (c *Client) Query(ctx context.Context, p *Portal) error {
	if p.Plan.Kind == plan.Read {
		return c.Read(ctx, p)
	}
	result, _, err := c.Write(ctx, p, false, nil)
	p.Rows = p.Returned(result.Rows)
	return err
}

// Amid runs f, whose statements are the client's, for a function that a query calls.
func (c *Client) Amid(f func(ctx context.Context) error) error {
	ctx := c.Running()
	return c.Within(func() error { return f(ctx) })
}

// Within is Amid for a caller that has the context.
func (c *Client) Within(f func() error) error {
	defer c.aside()()
	return f()
}

// aside puts the query that computes a row aside for other statements, if there is one. back returns to it.
func (c *Client) aside() (back func()) {
	q, leased := c.stepping, c.advisory.Leased
	if q == nil {
		return func() {}
	}

	_, resume := c.watcher.Pause()
	envBack := q.Env.Aside()
	c.stepping = nil
	return func() {
		envBack()
		c.stepping, c.advisory.Leased = q, leased
		resume()
	}
}

// Calling tells that the query which computes a row calls a function, until done is called. The queries of a stable one see the
// state that this query sees. Those of any other get their own (manual, 38.7).
func (c *Client) Calling(stable bool) (done func()) {
	outer := c.pinned
	if c.pinned = nil; stable {
		c.pinned = c.stepping
	}
	return func() { c.pinned = outer }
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
func (c *Client) AskOnce() (done func()) {
	if c.asked != askAlways {
		return func() {}
	}
	c.asked = askOnce
	return func() { c.asked = askAlways }
}

// AskAgain tells that time has passed since.
func (c *Client) AskAgain() {
	if c.node.Values.End(&c.drawn.statement); c.asked == askedOnce {
		c.asked = askOnce
	}
}
