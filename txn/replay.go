package txn

import (
	"bytes"
	"cmp"
	"context"
	"errors"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/plan"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/sqlfsm"
	"polyreme/txn/script"
)

// Putting a script on another state
//
// A workspace that is new, or has taken a newer state, gets the operations of the script as the log will
// run them. No statement whose rows were recorded runs again, and since the transaction has the locks of
// these rows they fit. The edits of its DDL are laid over the catalog of that state (schema.go).
// At SERIALIZABLE what was read is compared, too.

// replayer makes one pass over the script.
type replayer struct {
	tx *Transaction
	// since is the state that what was read is known to be right for. It is compared where a table has
	// changed since then; with 0 nothing is.
	since      raftlog.Index
	schema     *catalog.Catalog // as the steps so far have left it
	rebases    bool             // the transaction's edits were made on another one
	others     []uint32         // the objects in which that one differs
	savepoints int              // how many of the transaction's it has set
}

// replayOrLose runs the script in a workspace that has none of it yet. If that fails, the transaction has no workspace afterwards.
func (t *Transaction) replayOrLose(ctx context.Context) error {
	was := t.script.Steps
	if err := t.replay(ctx, t.state); err != nil {
		t.script.Steps = was
		t.loseWorkspace()
		return err
	}
	t.state = t.space.Index
	return nil
}

// replay runs the script in the workspace, with the savepoints at their places. The script has steps for
// the schema of the workspace afterwards.
func (t *Transaction) replay(ctx context.Context, since raftlog.Index) (err error) {
	r, steps := replayer{tx: t, since: since}, t.script.Steps
	if t.locals.pages.Count() > 0 {
		if err := t.attachLocal(); err != nil {
			return err
		}
	}
	if len(steps) > 0 {
		if r.schema, err = t.stateCatalog(); err != nil {
			return err
		}
		if base := t.script.Schema().Base; t.changesSchema() && base != r.schema.Version {
			r.rebases, r.others = true, r.schema.ChangedAfter(base)
		}
	}
	t.replaying = true
	defer func() { t.replaying = false }()
	t.script.Steps = make([]*script.Step, 0, len(steps)+1)
	replaced := t.script.Replaced
	if replaced != nil {
		if err := r.operations(ctx, steps[0], allOf(replaced.Opening)); err != nil {
			return err
		}
	}
	for i := 0; ; i++ {
		if err := r.setSavepoints(i); err != nil {
			return err
		}
		if i == len(steps) && replaced != nil {
			return r.operations(ctx, t.script.Steps[i-1], allOf(replaced.Closing))
		} else if i == len(steps) {
			return nil
		}
		st, err := r.fit(steps[i])
		if err != nil {
			return err
		}
		t.script.Push(st)
		if err := r.run(ctx, st); err != nil {
			return err
		}
		if st.Schema.Catalog != nil {
			r.schema = st.Schema.Catalog
		}
	}
}

// setSavepoints sets those that come before the step with a number.
func (r *replayer) setSavepoints(step int) error {
	for t := r.tx; r.savepoints < len(t.savepoints) && t.savepoints[r.savepoints].mark.steps <= step; r.savepoints++ {
		if err := t.space.Savepoint(r.savepoints); err != nil {
			return err
		}
	}
	return nil
}

// fit returns the step for the schema that there is now.
func (r *replayer) fit(st *script.Step) (*script.Step, error) {
	switch {
	case st.Form == script.Statement && st.Local(): // It needs nothing of the replicated schema.
		return st, nil
	case st.Catalog.Replicated() == r.schema, !r.rebases && (r.tx.changesSchema() || r.tx.onSnapshot()):
		return st, nil
	case st.Form != script.Statement:
		if st = st.Carried(r.schema); st == nil {
			return nil, errSchemaConflict()
		}
		return st, nil
	case !r.rebases && st.Catalog.Version == r.schema.Version:
		return st, nil
	}
	next, err := st.Plan.Rebase(r.schema, r.others)
	if errors.Is(err, catalog.ErrConflict) {
		return nil, errSchemaConflict()
	} else if err != nil {
		return nil, err
	}
	return st.Rebased(next), nil
}

// run does in the workspace what a step has done.
func (r *replayer) run(ctx context.Context, st *script.Step) error {
	t := r.tx
	if st.Inherits != nil {
		return t.assume(st)
	} else if st.Shows != nil {
		return r.operations(ctx, st, allOf(st.Shows))
	}
	if st.OnSnapshot != nil && t.onSnapshot() {
		return r.operations(ctx, st, st.EachOnSnapshot)
	}
	if r.since != 0 && len(st.Reads) > 0 && t.node.Store.Changed(st.Reads, r.since) {
		if err := t.recheck(ctx, st); err != nil {
			return err
		}
		return r.operations(ctx, st, allOf(st.Sequences))
	}
	if r.since == 0 && st.Form == script.Check && t.comparesReads() && st.Plan.Kind == plan.Read && !st.Plan.LocksRows() && st.Violation == nil {
		return nil
	}
	if err := r.spilled(ctx, st); err != nil {
		return err
	}
	t.space.BeginStatement()
	if err := r.operations(ctx, st, allOf(st.Operations)); err != nil {
		return err
	}
	return r.operations(ctx, st, allOf(st.Sequences))
}

// spilled runs the operations that a step has in a file.
func (r *replayer) spilled(ctx context.Context, st *script.Step) error {
	t := r.tx
	if st.Spilled.Empty() {
		return nil
	}
	t.space.Conn.PostponeKeys()
	err := r.operations(ctx, st, st.Spilled.Each)
	return cmp.Or(err, t.StoreKeys(ctx))
}

// tryStep does in the workspace what a step has done on another state, all of it or nothing.
func (t *Transaction) tryStep(ctx context.Context, st *script.Step) error {
	savepoint := len(t.savepoints)
	if err := t.space.Savepoint(savepoint); err != nil {
		return err
	}
	failure := (&replayer{tx: t}).run(ctx, st)
	if t.space == nil {
		return failure
	}
	if failure != nil {
		if err := t.space.RollbackTo(savepoint); err != nil {
			return err
		}
	}
	return cmp.Or(t.space.Release(savepoint), failure)
}

// operations runs operations of a step as the log does, and compares what they give.
func (r *replayer) operations(ctx context.Context, st *script.Step, operations source) error {
	t := r.tx
	defer t.running(st)()
	t.watcher.Begin(ctx, t.space.Conn)
	defer t.watcher.End()
	return t.eachOf(st, operations, func(given *raftlog.Operation) error {
		t.equipLog(st)
		op, violation := *given, st.ViolationOf(given)
		op.Returns = op.Returns || violation != nil
		if op.Kind == raftlog.OpChangeRow {
			t.node.Replayed.Add(uint64(max(op.Sets, 1)))
		}
		got, err := t.runOperation(st, &op)
		switch {
		case err != nil:
			return t.replayError(st, t.workspaceFailed(ctx, err))
		case op.Expect == nil || bytes.Equal(op.Expect, got.Digest):
			given.Took = op.Took
			return nil
		case violation != nil:
			return violation(firstRow(got.Rows))
		}
		return script.Conflict(st)
	})
}

// replayError returns the client's error for a step that fails on a newer state. As in PostgreSQL, that is 40001 where the statement
// would have acted otherwise: its row has changed, or ON CONFLICT would find a row.
func (t *Transaction) replayError(st *script.Step, err error) error {
	e, ok := errors.AsType[*pgerr.Error](err)
	switch {
	case sqlfsm.RowDiffers(err):
		return script.ConflictError{Client: e}
	case !ok || e.Schema != sqlfsm.RawSchema:
	case nameIsTaken(e):
		return errSchemaConflict()
	case e.Code == pgerr.UniqueViolation && st.Plan.Upserts() && !st.Plan.Merges():
		return script.Conflict(st)
	}
	return t.translate(st.Plan, err)
}
