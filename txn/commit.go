package txn

import (
	"context"

	"polyreme/locks"
	"polyreme/pgsql/plan"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/service/notify"
	"polyreme/txn/plans"
	"polyreme/txn/script"
)

// CommitImplicit ends a transaction that has no COMMIT of its own.
func (c *Client) CommitImplicit(ctx context.Context) error {
	ctx, done := c.Limit(ctx)
	defer done()
	return Failure(ctx, c.Commit(ctx))
}

// Commit makes the effects of the transaction in progress permanent. Whatever the outcome,
// the transaction is over afterwards.
func (c *Client) Commit(ctx context.Context) error {
	t := c.tx
	var listening notify.Next
	err := t.beforeCommit(ctx)
	if err == nil {
		err = t.sealLocal(ctx)
	}
	if err == nil {
		listening, err = c.prepareListening(ctx, t.listens)
	}
	if err == nil {
		commit := t.commitScript
		if len(t.held) > 0 {
			commit = t.commitHeld
		}
		if err = commit(ctx); err != nil {
			c.listener.Undo(listening)
		}
	}
	if err != nil {
		err = answer(t.held, nil, err)
		c.Rollback()
		return err
	}
	if t.changesSchema() {
		c.awaitSchema(ctx)
	}
	c.keepCreated(t.created)
	c.listener.Commit(listening)
	t.release(true)
	c.Use(c.base, c.base) // SET LOCAL ends with it
	return nil
}

// beforeCommit does what has waited for the end of the transaction. Deferred triggers may declare cursors, and the queries of
// cursors may defer triggers. (CommitTransaction)
func (t *Transaction) beforeCommit(ctx context.Context) (err error) {
	defer t.endReads()
	for again := true; again && err == nil; {
		if err = t.fireDeferred(ctx, nil); err == nil {
			again, err = t.host.HoldCursors(ctx)
		}
	}
	return err
}

// commitScript commits a transaction whose client has been shown the results of all statements.
func (t *Transaction) commitScript(ctx context.Context) error { return t.inspected(ctx, t.logScript) }

// logScript has the log take the script.
func (t *Transaction) logScript(ctx context.Context) error {
	if !t.script.Writes() {
		if t.xact == 0 {
			return nil
		}
		t.script.Cut(0) // the entry only gives its id an outcome: what it read was one state
	}
	if err := t.beforeEntry(ctx); err != nil {
		return err
	}
	var result raftlog.Result
	for attempt := 0; attempt < replansMax; attempt++ {
		err := t.checkReads(ctx, result.Status == raftlog.Outdated)
		if err == nil {
			result, err = t.send(ctx)
		}
		switch {
		case err != nil, result.Status == raftlog.Applied:
			return err
		case result.Status == raftlog.Held:
			attempt, err = 0, t.awaitPrepared(ctx, &result)
		case result.Status == raftlog.SchemaChanged:
			if t.changesSchema() { // Such transactions take turns, since each commit may outdate the entries of the others.
				t.lockIfPossible(ctx, []locks.Item{locks.OnTurn(0)})
			}
			err = t.rebaseOnNewest(ctx)
		case result.Status == raftlog.Outdated && result.Statement >= len(t.lockConditions()):
		case result.Status == raftlog.Conflict && len(t.hot.unconfirmed) > 0:
			err = t.confirm(ctx)
		case result.Status == raftlog.Conflict:
			return t.explainConflict(ctx, &result)
		default:
			return t.refusal(&result)
		}
		if err != nil {
			return err
		}
	}
	if result.Status == raftlog.SchemaChanged {
		return errSchemaConflict()
	}
	return script.Conflict(nil)
}

// beforeEntry takes the locks that the entry needs on its way.
func (t *Transaction) beforeEntry(ctx context.Context) error {
	if !t.script.Writes() {
		return nil
	}
	if t.xact != 0 { // The log's refusal would be the outcome of its id.
		if err := t.confirm(ctx); err != nil {
			return err
		}
	}
	t.stopIdleTimer()
	for _, st := range t.script.Steps {
		if len(st.Unlisted) > 0 {
			t.lockIfPossible(ctx, st.Unlisted)
		}
	}
	if err := t.replaceTables(ctx); err != nil {
		return err
	}
	return t.lockForCommit(ctx)
}

// lockForCommit waits for large commits that are replacing one of the written tables, and for SERIALIZABLE readers of these tables.
func (t *Transaction) lockForCommit(ctx context.Context) error {
	tables := t.script.Written()
	if err := t.lockCommitting(ctx, tables...); err != nil {
		return err
	}
	if len(tables) > 0 && t.reads.held == 0 {
		t.lockIfPossible(ctx, locks.OnTables(tables, locks.Landing))
	}
	return nil
}

// lockCommitting waits for the large commits that are replacing or patching some tables, and keeps later ones out.
func (c *Client) lockCommitting(ctx context.Context, tables ...uint32) error {
	_, err := c.request(ctx, locks.Request{Items: locks.OnTables(tables, locks.Committing), Patience: c.settings.CommitTimeout})
	return err
}

// explainConflict finds out why the log has refused the rows of the transaction: a key that somebody took
// without a lock is a violation like any other.
func (t *Transaction) explainConflict(ctx context.Context, result *raftlog.Result) error {
	if err := t.rebaseOnNewest(ctx); err != nil && pgerr.Code(err)[:1] != "5" {
		return err
	} else if err == nil {
		if err := t.checkAsApply(ctx); err != nil {
			return err
		}
	}
	return t.refusal(result)
}

// checkAsApply checks the foreign keys of a workspace that has the newest state, as apply does. They hold unless locks were lost.
func (t *Transaction) checkAsApply(ctx context.Context) error {
	raw := t.space.CheckConstraints()
	if pgerr.Code(raw) != pgerr.ForeignKeyViolation {
		return raw
	}
	cat, err := t.Catalog(ctx)
	if err != nil {
		return err
	}
	return t.overlooked(plan.TranslateError(cat, nil, pgerr.From(raw), plans.RawValues, t.ValueEnv(cat)), raw)
}

// refusal is the error for an entry that the log has not taken.
func (t *Transaction) refusal(result *raftlog.Result) error {
	st := t.script.Numbered(result.Statement)
	switch result.Status {
	case raftlog.Conflict:
		return script.ConflictError{Client: result.Err}
	case raftlog.Outdated: // a fault has taken the lock of a table
		return script.Conflict(nil)
	case raftlog.TooCostly: // others have given it more to do than it had in the workspace
		return script.Conflict(st)
	case raftlog.Failed:
		if st == nil && len(t.script.Steps) > 0 {
			st = t.script.Steps[len(t.script.Steps)-1]
		}
		if st != nil {
			return t.translate(st.Plan, result.Err)
		}
		return result.Err
	}
	return result.Unexpected()
}
