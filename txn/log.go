package txn

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/settings"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/service/notify"
	"polyreme/sqlfsm"
)

// What the client knows of the log: its writes, and how new the states are that it reads.

// entrySettings are the settings that an entry carries: those that any result may depend
// on, or all if its operations ask for them.
func (c *Client) entrySettings(state *settings.State, asked bool) []raftlog.Setting {
	pairs, temporary := state.Replayed, c.temporary.schema()
	if asked {
		pairs = state.Changed()
	}
	if len(pairs) == 0 && temporary == "" {
		return nil
	}
	out := make([]raftlog.Setting, len(pairs), len(pairs)+1)
	for i, p := range pairs {
		out[i] = raftlog.Setting(p)
	}
	if temporary != "" {
		out = append(out, raftlog.Setting{Name: settings.TemporarySchema, Value: temporary})
		slices.SortFunc(out, func(a, b raftlog.Setting) int { return cmp.Compare(strings.ToLower(a.Name), strings.ToLower(b.Name)) })
	}
	return out
}

// propose carries an entry through the log.
func (c *Client) propose(ctx context.Context, e *raftlog.Entry) (raftlog.Result, error) {
	c.advisory.Guard(e)
	c.proposing.Store(true)
	result, index, err := c.node.Log.ProposeWithin(ctx, e, c.settings.CommitTimeout)
	if c.proposing.Store(false); err != nil {
		return result, hintXact(e, err)
	}
	if result.Err != nil && result.Err.Severity == "FATAL" {
		return result, c.advisory.Lose()
	}
	if result.Status == raftlog.Applied || result.Status == raftlog.ResultLost {
		c.awaitOwn(ctx, e, index)
	}
	if result.Status == raftlog.Fenced && ctx.Err() != nil {
		var cause *pgerr.Error
		if errors.As(context.Cause(ctx), &cause) {
			result.Err = cause
		}
	}
	c.index, c.decided = max(c.index, index), index
	return result, nil
}

// ownSchemaWait bounds how long a session waits for its own change of the schema
// to come back to its node.
const ownSchemaWait = 2 * time.Second

// awaitSchema waits until this node has applied the change of the schema that the
// session has committed, so that its next statement is planned for it. What has
// been committed can neither be canceled nor fail any more, and no more does this.
func (c *Client) awaitSchema(ctx context.Context) {
	ctx, done := context.WithTimeout(context.WithoutCancel(ctx), ownSchemaWait)
	defer done()
	c.node.Log.WaitApplied(ctx, c.index)
}

// newestCatalog waits for the newest schema.
func (c *Client) newestCatalog(ctx context.Context) (*catalog.Catalog, error) {
	if err := c.catchUp(ctx); err != nil {
		return nil, err
	}
	return c.node.Catalogs.Newest(ctx)
}

// prepareListening joins the channels of a transaction that is about to commit.
// What was notified before is not for the channels that it joins, and still is for those that it
// leaves: this node knows it first.
func (c *Client) prepareListening(ctx context.Context, changes []notify.Change) (notify.Next, error) {
	next := c.listener.After(changes)
	if len(changes) > 0 {
		if err := c.reach(ctx, raftlog.Interest{}); err != nil {
			return notify.Next{}, err
		}
		if c.tx == nil || !c.tx.Explicit() { // as in PostgreSQL, a block that leaves a channel drops what came during it
			c.listener.Settle()
		}
	}
	if next.Joins() {
		c.listener.Join(next)
	}
	return next, nil
}

// ownNotificationsWait bounds how long a session waits for its own notifications
// to come back to its node.
const ownNotificationsWait = time.Second

// awaitOwn waits until this node has applied the session's entry, so that a
// client which listens has its own notifications before it is told that its
// transaction is committed, as in PostgreSQL. Those that take longer come later.
func (c *Client) awaitOwn(ctx context.Context, e *raftlog.Entry, index raftlog.Index) {
	if !c.listener.Hears() || e.Sender == 0 {
		return
	}
	ctx, done := context.WithTimeout(ctx, ownNotificationsWait)
	defer done()
	c.node.Log.WaitApplied(ctx, index)
}

// freshen waits until this node is as new as the session's consistency level
// asks. A block that has its snapshot already keeps it.
func (c *Client) freshen(ctx context.Context) error {
	if c.tx.hasSnapshot() {
		return nil
	}
	return c.reach(ctx, raftlog.Interest{})
}

// reach waits until this node is as new as the session's consistency level asks, for a query.
func (c *Client) reach(ctx context.Context, in raftlog.Interest) error {
	log, consistency := c.node.Log, c.settings.ReadConsistency
	if c.attempting() { // The setting is about what a client reads, and not about such writes.
		consistency = settings.Linearizable
	}
	var needed raftlog.Index
	var err error
	switch {
	case c.asked == askedOnce:
	case c.asked == askOnce && in != raftlog.Interest{}:
		return c.reach(ctx, raftlog.Interest{})
	case consistency == settings.Linearizable && !c.settings.QuorumReads:
		needed, err = log.ReadIndexByLease(ctx, in)
	case consistency == settings.Linearizable:
		needed, err = log.ReadIndex(ctx)
	case consistency == settings.Bounded:
		needed, err = log.ReadIndexWithin(ctx, c.settings.MaxStaleness)
	}
	if err != nil {
		return err
	}
	if consistency != settings.Linearizable && c.asked != askedOnce {
		needed = max(needed, c.node.Store.AppliedIndex())
	}
	if c.asked == askOnce {
		c.asked = askedOnce
	}
	c.acknowledged = max(c.acknowledged, needed)
	if needed = max(needed, c.index); c.node.Store.AppliedIndex() < needed {
		return log.WaitApplied(ctx, needed)
	}
	return nil
}

// catchUp waits until this node has applied all that was acknowledged before
// the call.
func (c *Client) catchUp(ctx context.Context) error {
	index, err := c.node.Log.ReadIndex(ctx)
	if err != nil {
		return err
	}
	return c.node.Log.WaitApplied(ctx, index)
}

// reachIndex waits until this node has applied the log up to an index that the leader has.
// The question has it tell this node what is committed, which would take a while otherwise.
func (c *Client) reachIndex(ctx context.Context, index raftlog.Index) error {
	if c.node.Store.AppliedIndex() >= index {
		return nil
	}
	if !c.node.Log.KnowsCommitted(index) {
		if _, err := c.node.Log.ReadIndex(ctx); err != nil {
			return err
		}
	}
	return c.node.Log.WaitApplied(ctx, index)
}

// Failure turns what went wrong in a statement into the error for the client.
func Failure(ctx context.Context, err error) error {
	if err == nil {
		return nil
	}
	var e *pgerr.Error
	if errors.As(err, &e) {
		return e
	}
	if cause := context.Cause(ctx); cause != nil && (errors.Is(err, context.Canceled) || errors.Is(err, context.DeadlineExceeded) || errors.Is(err, sqlfsm.ErrInterrupted)) {
		return cause
	}
	return pgerr.From(err)
}

// Apply has the log apply operations that belong to no transaction.
func (c *Client) Apply(ctx context.Context, operations ...raftlog.Operation) error {
	result, err := c.proposeAfterPrepared(ctx, &raftlog.Entry{Moment: c.moment(), Operations: operations})
	if err == nil && result.Status != raftlog.Applied && result.Status != raftlog.ResultLost {
		err = result.Unexpected()
	}
	return err
}

// Listen makes a change of what the client listens to, at once.
func (c *Client) Listen(ctx context.Context, change notify.Change) error {
	next, err := c.prepareListening(ctx, []notify.Change{change})
	if err == nil {
		c.listener.Commit(next)
	}
	return err
}
