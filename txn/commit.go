package txn

import (
	"context"
	"errors"
	"slices"

	"polyreme/locks"
	"polyreme/pgsql/plan"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/service/notify"
	"polyreme/txn/plans"
	"polyreme/txn/recheck"
	"polyreme/txn/rowlocks"
)

// committer makes the entry of a transaction (entry.go), and gets it through the log.
type committer struct {
	tx *Transaction
	// ending follows all other operations of the entry. Only PREPARE TRANSACTION has one.
	ending []raftlog.Operation
	// trustsLocks tells that the transaction has locked more rows than its entry can check.
	trustsLocks bool
	// locksBefore is how many locks the transaction had before those of lockTables.
	locksBefore int
	// contested has the tables whose writers can outdate what was evaluated for the last entry.
	contested []uint32
	// tracked are the index builds that have to catch up before the entry.
	tracked []*build
	// index is where the log has the transaction, and 0 until then.
	index raftlog.Index
	// inspection follows the COMMIT in tests, and is nil otherwise.
	inspection Inspection
}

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
	err := t.commit.finishWork(ctx)
	if err == nil {
		err = t.sealLocal(ctx)
	}
	if err == nil {
		listening, err = c.prepareListening(ctx, t.listens)
	}
	if err == nil {
		commit := t.commit.run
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

// finishWork does what has waited for the end of the transaction. Deferred triggers may declare cursors, and the queries of
// cursors may defer triggers. (CommitTransaction)
func (cm *committer) finishWork(ctx context.Context) (err error) {
	defer cm.tx.reads.end()
	for again := true; again && err == nil; {
		if err = cm.tx.Deferred.Fire(ctx); err == nil {
			again, err = cm.tx.host.HoldCursors(ctx)
		}
	}
	return err
}

// run commits a transaction all of whose statements have run.
func (cm *committer) run(ctx context.Context) error {
	cm.tx.memory.Exempt(true) // That lasts for the rows of RETURNING: a client must not get an error for a write that has committed.
	return cm.inspected(ctx, cm.logChanges)
}

// logChanges has the log take the changes.
func (cm *committer) logChanges(ctx context.Context) error {
	t := cm.tx
	if !t.changes.Writes() {
		if t.xact == 0 {
			return nil
		}
		t.reads.cut(0) // the entry only gives its id an outcome: what it read was one state
	}
	if err := cm.beforeEntry(ctx); err != nil {
		return err
	}
	var result raftlog.Result
	for attempt := 0; attempt < replansMax; attempt++ {
		err := t.reads.check(ctx, result.Status == raftlog.Outdated)
		if err == nil {
			result, err = cm.send(ctx)
		}
		switch {
		case err == nil && t.attempt.isOptimistic():
			return t.attempt.conclude(&result)
		case errors.Is(err, recheck.ErrViolated):
			return cm.explainConflict(ctx, &raftlog.Result{Status: raftlog.Outdated})
		case err != nil, result.Status == raftlog.Applied:
			return err
		case result.Status == raftlog.Held:
			attempt, err = 0, cm.awaitPrepared(ctx, &result)
		case result.Status == raftlog.SchemaChanged:
			err = cm.followSchema(ctx)
		case result.Status == raftlog.Outdated && result.Statement >= len(cm.lockConditions()):
			err = cm.followWriters(ctx)
		case result.Status == raftlog.Conflict && len(t.hot.unconfirmed) > 0:
			err = t.hot.confirm(ctx)
		case result.Status == raftlog.Conflict:
			return cm.explainConflict(ctx, &result)
		default:
			return cm.refusal(&result)
		}
		if err != nil {
			return err
		}
	}
	if result.Status == raftlog.SchemaChanged {
		return errSchemaConflict()
	}
	return rowlocks.ErrUpdated()
}

// followWriters prepares the next entry after others have outdated what was evaluated for the last one.
func (cm *committer) followWriters(ctx context.Context) error {
	if cm.contested == nil {
		return nil
	}
	if err := cm.holdCommits(ctx, cm.contested); err != nil {
		return err
	}
	return cm.finishBuilds(ctx)
}

// awaitPrepared waits for the prepared transaction that is in the way of the entry. Others may commit meanwhile.
func (cm *committer) awaitPrepared(ctx context.Context, held *raftlog.Result) error {
	if cm.contested != nil {
		if err := cm.holdCommits(ctx, nil); err != nil {
			return err
		}
	}
	return cm.tx.awaitPrepared(ctx, held)
}

// followSchema prepares the next entry after others have changed the schema, or have raised the format.
func (cm *committer) followSchema(ctx context.Context) error {
	t := cm.tx
	if t.changesSchema() { // Such transactions take turns, since each commit may outdate the entries of the others.
		t.lockIfPossible(ctx, []locks.Item{locks.OnTurn(0)})
	}
	if err := t.followNewest(ctx); err != nil || t.changes.Format == t.Format() {
		return err
	}
	t.changes.Replaced = nil
	return cm.beforeEntry(ctx)
}

// beforeEntry takes the locks that the entry needs on its way.
func (cm *committer) beforeEntry(ctx context.Context) error {
	t := cm.tx
	if !t.changes.Writes() {
		return nil
	}
	if err := t.changes.Settle(); err != nil {
		return asSchemaConflict(err)
	}
	t.changes.Format = t.Format()
	if t.xact != 0 { // The log's refusal would be the outcome of its id.
		if err := t.hot.confirm(ctx); err != nil {
			return err
		}
	}
	t.reads.stopIdleTimer()
	if len(t.changes.Unlisted) > 0 {
		t.lockIfPossible(ctx, t.changes.Unlisted)
	}
	if err := cm.outlastPrepared(ctx); err != nil {
		return err
	}
	if err := (&largeCommit{tx: t}).run(ctx); err != nil {
		return err
	}
	cm.locksBefore = len(t.locks.Items())
	if t.attempt.isOptimistic() { // It has taken these locks first.
		return nil
	}
	return cm.lockTables(ctx, cm.tables())
}

// tables returns those whose rows the entry changes, or that get an index whose keys a large commit of others would lack. They are sorted.
func (cm *committer) tables() []uint32 {
	s := &cm.tx.changes
	if len(s.Statements) == 0 {
		return s.Written()
	}
	return slices.Compact(slices.Sorted(slices.Values(append(s.Written(), s.Existing(s.Keyed())...))))
}

// lockTables waits for large commits that are replacing one of the written tables, and for SERIALIZABLE readers of these tables.
func (cm *committer) lockTables(ctx context.Context, tables []uint32) error {
	if err := cm.tx.lockCommitting(ctx, tables...); err != nil {
		return err
	}
	if len(tables) > 0 && cm.tx.reads.held == 0 {
		cm.tx.lockIfPossible(ctx, locks.OnTables(tables, locks.Landing))
	}
	return nil
}

// lockCommitting waits for the large commits that are replacing or patching some tables, and keeps later ones out.
func (c *Client) lockCommitting(ctx context.Context, tables ...uint32) error {
	_, err := c.request(ctx, locks.Request{Items: locks.OnTables(tables, locks.Committing), Patience: c.settings.CommitTimeout})
	return err
}

// followNewest is followOthers for all DDL that was acknowledged before the call.
func (t *Transaction) followNewest(ctx context.Context) error {
	if err := t.catchUp(ctx); err != nil {
		return err
	}
	return t.followOthers(ctx)
}

// explainConflict finds out why the log has refused the rows of the transaction: a key that somebody took
// without a lock is a violation like any other.
func (cm *committer) explainConflict(ctx context.Context, result *raftlog.Result) error {
	t := cm.tx
	if t.attempt.guard == byYieldingLocks { // Its statements run again.
		return cm.refusal(result)
	}
	err := t.followNewest(ctx)
	if err == nil {
		err = t.reads.recheckOnNewest(ctx)
	}
	if err == nil {
		err = cm.checkUnlocked(ctx, t.changes.Written(), true)
	}
	if err != nil && pgerr.Code(err)[:1] != "5" {
		return err
	}
	return cm.refusal(result)
}

// refusal is the error for an entry that the log has not taken.
func (cm *committer) refusal(result *raftlog.Result) error {
	t := cm.tx
	switch result.Status {
	case raftlog.Conflict:
		return rowlocks.ConflictError{Client: result.Err}
	case raftlog.Outdated, raftlog.TooCostly: // A fault has taken the lock of a table, or others have given a query more to do.
		return rowlocks.ErrUpdated()
	case raftlog.Failed:
		for _, st := range slices.Backward(t.changes.Statements) {
			if st.Number <= result.Statement {
				return t.translate(st.Plan, result.Err)
			}
		}
		cat := t.node.Catalogs.Last()
		return plan.TranslateError(cat, nil, result.Err, plans.RawValues, t.ValueEnv(cat))
	}
	return result.Unexpected()
}
