package txn

import (
	"cmp"
	"context"
	"slices"

	"polyreme/pgsql/settings"
	"polyreme/raftlog"
	"polyreme/service/notify"
	"polyreme/sqlfsm"
	"polyreme/txn/script"
)

// CommitImplicit ends a transaction that has no COMMIT of its own.
func (c *Client) CommitImplicit(ctx context.Context) error {
	ctx, done := c.Limit(ctx)
	defer done()
	if err := c.tx.settleRivals(ctx); err != nil {
		c.Rollback()
		return Failure(ctx, err)
	}
	return Failure(ctx, c.Commit(ctx))
}

// Commit makes the effects of the transaction in progress permanent. Whatever the outcome,
// the transaction is over afterwards.
func (c *Client) Commit(ctx context.Context) error {
	t := c.tx
	var listening notify.Next
	err := Constraints{t}.fire(ctx, nil)
	if err == nil {
		listening, err = c.prepareListening(ctx, t.listens)
	}
	if err == nil {
		if err = (ending{t}).decide(ctx); err != nil {
			c.listener.Undo(listening)
		}
	}
	if err != nil {
		t.dropWaiting()
		c.Rollback()
		return err
	}
	t.committed = c.index
	c.keepCreated(t.script.Created())
	c.listener.Commit(listening)
	t.release(true)
	c.Use(c.base, c.base) // SET LOCAL ends with it
	return nil
}

// ending is a transaction at its COMMIT.
type ending struct{ *Transaction }

// decide has the log decide the transaction, if it writes, and answers the writes that wait.
func (t ending) decide(ctx context.Context) error {
	if !t.script.Writes() && t.xact == 0 {
		// DROP … IF EXISTS of nothing writes nothing, and waits to be answered.
		t.answerWaiting(&raftlog.Result{})
		return nil
	}
	if err := t.checkLeft(); err != nil {
		return err
	}
	if err := t.claimLate(ctx); err != nil {
		return err
	}
	t.claims.wake()
	t.claims.land(ctx, t.script.Written())
	if err := t.assignAsked(ctx); err != nil {
		return err
	}
	shown := t.place.workspace != nil
	for attempt := 0; ; attempt++ {
		e, err := t.entry(ctx)
		if err != nil {
			return err
		}
		result, err := t.propose(ctx, e)
		switch {
		case err != nil:
			return err
		case result.Status == raftlog.Applied, result.Status == raftlog.ResultLost:
			t.answerWaiting(&result)
			if t.changesSchema() {
				t.awaitSchema(ctx)
			}
			return nil
		case result.Status == raftlog.SchemaChanged:
			err = t.replanAtEnd(ctx, attempt)
		case result.Status == raftlog.Failed && !shown && (tooMuchWork(result.Err) || tooManySteps(result.Err)):
			shown = true
			err = t.Settle(ctx)
		default:
			return t.refused(ctx, &result)
		}
		if err != nil {
			return err
		}
	}
}

// checkLeft checks the foreign keys that were left for the end, if rows travel: at the log one that
// is not satisfied is taken for others' doing then.
func (t ending) checkLeft() error {
	if t.place.workspace == nil || !t.place.workspace.Conn.DeferredForeignKeys() {
		return nil
	}
	at := slices.IndexFunc(t.script.Steps, func(st *script.Step) bool { return st.Rows })
	if at < 0 {
		return nil
	}
	err := t.place.workspace.CheckConstraints(nil)
	return t.translate(t.script.Steps[at].Plan, err)
}

// refused is why the log did not take the transaction.
func (t ending) refused(ctx context.Context, result *raftlog.Result) error {
	st := t.script.Numbered(result.Statement)
	switch result.Status {
	case raftlog.Conflict:
		if e := result.Err; e != nil && e.Message != sqlfsm.ConcurrentUpdate {
			return e // of its id
		}
		return script.Conflict(st)
	case raftlog.Failed:
		if tooManySteps(result.Err) { // others have given it more to read
			return script.Conflict(st)
		}
		for i := range t.waiting {
			if t.waiting[i].step == st {
				return t.answerFailed(ctx, i, result.Err)
			}
		}
		if st != nil { // shown to the client already
			return t.translate(st.Plan, result.Err)
		}
		return result.Err
	}
	return result.Unexpected()
}

// replanAtEnd plans the transaction again whose COMMIT found another schema, for the
// attempt-th time.
func (t ending) replanAtEnd(ctx context.Context, attempt int) error {
	if !t.place.used() {
		if attempt >= replansMax {
			return errSchemaConflict()
		}
		return t.replanWaiting(ctx)
	}
	if attempt >= shownReplansMax {
		return errSchemaConflict()
	}
	if err := t.Settle(ctx); err != nil {
		return err
	}
	return t.replanShown(ctx)
}

// entry makes the log entry of the transaction. One that only read has none but
// for its id.
func (t ending) entry(ctx context.Context) (*raftlog.Entry, error) {
	e := &raftlog.Entry{Moment: t.moment, Xact: t.xact, Operations: t.script.Ending}
	if !t.script.Writes() {
		return e, nil
	}
	cat, err := t.Catalog(ctx)
	if err = cmp.Or(err, t.script.CheckWork()); err != nil {
		return nil, err
	}
	after, err := t.onCommit(cat, t.script.Created(), t.changesSchema(), func(table uint32) bool { return t.script.Wrote[table] }, t.script.Number)
	if err != nil {
		return nil, err
	}
	t.bring(e, t.script.Steps[0].Settings, t.script.Effects())
	e.Values, e.Owner = t.values.All(), t.claims.loggedOwner()
	if t.place.workspace != nil {
		e.Rehearsed, e.Costly = true, t.place.workspace.Costly()
		if t.script.Reads() {
			e.Snapshot = t.place.workspace.Index
		}
	}
	e.Dependencies, e.ChangesSchema = t.script.Dependencies(), t.changesSchema()
	e.Costly = e.Costly || t.place.unseen > 0 // a large COPY
	e.Operations = t.script.Operations(func(state *settings.State) []raftlog.Setting { return t.entrySettings(state, true) })
	script.AllowSteps(e)
	e.Operations = append(append(e.Operations, after...), t.script.Ending...)
	return e, nil
}
