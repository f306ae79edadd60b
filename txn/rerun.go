package txn

import (
	"cmp"
	"context"
	"errors"
	"strings"
	"time"

	"polyreme/locks"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/plan"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/sqlfsm"
	"polyreme/txn/script"
)

// A block is planned for one schema, and so are the operations that it sends at
// COMMIT. When others have changed the schema meanwhile, what the block did is
// planned again for the schema that is there now and runs again on the newest state, if
// what it used has changed. As with any other validation the results must be what the
// client was shown. Objects that the block made keep their OIDs.

// shownReplansMax is how often a block that runs in a workspace is planned again at
// its end. Each time costs as much as its statements did.
const shownReplansMax = 20

// schemaKey is what blocks claim that are planned again at their end: one after the
// other, for each that commits makes it necessary for those that do so meanwhile.
var schemaKey = locks.Key{Relation: 0, Whole: true}

// replanShown plans the block again for the newest schema.
func (t *Transaction) replanShown(ctx context.Context) error {
	// A hint: without the lock it may take more attempts.
	t.claims.take(ctx, locks.Claim{Items: []locks.Item{{Key: schemaKey, Mode: locks.Exclusive}}})
	if err := t.catchUp(ctx); err != nil {
		return err
	}
	t.place.closeRows() // their portals end with the transaction
	t.place.newest = true
	if t.place.workspace == nil {
		return t.enter(ctx)
	}
	return t.rebase(ctx)
}

// rerun has the workspace, which has nothing of the script yet, run it with the savepoints
// at their places. Where others have changed what the statements use, they are planned
// again. The results must be what the client was shown; else the workspace is lost.
func (t *Transaction) rerun(ctx context.Context) error {
	began, was := time.Now(), t.script
	t.script.Steps, t.place.unseen = nil, 0
	t.values.Again()
	t.claims.changed.Forget()
	r := rerun{Transaction: t}
	t.place.reruns = true
	err := r.all(ctx, &was)
	t.place.reruns = false
	t.place.replayed += time.Since(began)
	if err != nil {
		t.script.Steps = was.Steps
		t.loseWorkspace()
	}
	return err
}

// rerun is a run of the script on another state.
type rerun struct {
	*Transaction
	schema   *catalog.Catalog // as the steps so far have left it
	outdated bool             // the steps were planned for another one
}

// all runs the steps that there were.
func (r *rerun) all(ctx context.Context, was *script.Script) (err error) {
	if len(was.Steps) > 0 {
		if r.schema, err = r.catalog(); err != nil {
			return err
		}
		r.outdated = was.Outdated(r.schema)
	}
	set := 0 // savepoints
	for i := 0; ; i++ {
		for ; set < len(r.savepoints) && r.savepoints[set].mark.steps <= i; set++ {
			if err := r.place.workspace.Savepoint(savepointName(set)); err != nil {
				return err
			}
		}
		if i == len(was.Steps) {
			return nil
		}
		st := was.Steps[i]
		if r.outdated {
			if st, err = r.replan(ctx, st); err != nil {
				return err
			}
		}
		r.script.Push(st)
		if err := r.run(ctx, st); err != nil {
			return err
		}
		if st.Schema.Catalog != nil {
			r.schema = st.Schema.Catalog
		}
	}
}

// run runs the operations of a step in the workspace, and compares what they give.
func (r *rerun) run(ctx context.Context, st *script.Step) error {
	w := r.place.workspace
	records, open := st.Rows && st.Ran == nil && !st.Plan.Direct, w.Conn.DeferredForeignKeys()
	if records {
		w.Record()
	}
	r.equip(environment{r.schema, st.Settings, r.temporary.number})
	done, err := r.findStaged(ctx, st)
	if err != nil {
		return err
	}
	defer done()
	r.watcher.Begin(ctx, w.Conn)
	defer r.watcher.End()
	for i := range st.Operations {
		op := &st.Operations[i]
		got, err := w.Run(op)
		if err != nil {
			return r.failure(st, op, r.workspaceFailed(ctx, err))
		}
		if op.Expect == nil { // the client was shown nothing
			continue
		}
		if !st.Confirms(op, &got) {
			return script.Conflict(st)
		}
		op.Expect = got.Digest
	}
	if records {
		changes, ok, err := w.Recorded(st.Number)
		if !ok || err != nil {
			return cmp.Or(err, script.Conflict(st))
		}
		st.Travel(changes, w)
	}
	if st.Rows && !st.Open && !open && w.Conn.DeferredForeignKeys() {
		return script.Conflict(st) // others have given a row children, or taken its parent
	}
	return nil
}

// failure is the error of an operation that fails on another state, although the client had
// an answer.
func (r *rerun) failure(st *script.Step, op *raftlog.Operation, err error) error {
	var e *pgerr.Error
	switch {
	case !errors.As(err, &e) || strings.HasPrefix(e.Code, "53") || strings.HasPrefix(e.Code, "57") || strings.HasPrefix(e.Code, "XX"):
		return err // not for what the state is
	case op.Expect != nil, op.Kind == raftlog.OpChangeRow:
		return script.Conflict(st)
	}
	return r.translate(st.Plan, err)
}

// replan makes the step that takes the place of one which was planned for another schema.
func (r *rerun) replan(ctx context.Context, was *script.Step) (*script.Step, error) {
	st := *was
	if was.Plan.Kind == plan.Utility { // SET CONSTRAINTS
		return &st, nil
	}
	if was.Rows && r.isolated() { // to run it again would be to read another state
		if st.Plan = was.Plan.Carry(r.schema); st.Plan == nil {
			return nil, errSchemaConflict()
		}
		return &st, nil
	}
	next, err := r.planSame(ctx, was.Plan, r.schema)
	if err != nil && was.Plan.Kind == plan.Schema { // others have taken the name, or what it was for
		return nil, err
	}
	if err == nil && was.Plan.OfRows {
		next = next.Rows
	}
	if err != nil || next == nil || next.Kind != was.Plan.Kind || next.Rowwise != nil || !was.Plan.SameResult(next) {
		return nil, errSchemaConflict()
	}
	if st.Plan = next; next.Direct { // its rows are what they are
		return &st, nil
	}
	if next.Kind == plan.Write && st.Rows {
		st.Ran = nil
		return &st, st.WriteAnew(was.Ran)
	}
	if st.Filling != nil && (!next.Fills || next.Ops[len(next.Ops)-1].SQL != was.Plan.Ops[len(was.Plan.Ops)-1].SQL) {
		return nil, errSchemaConflict()
	}
	if next.Kind == plan.Write || next.Kind == plan.Schema {
		err := st.WriteAnew(was.Operations)
		st.Fill(st.Filling)
		return &st, err
	}
	if st.Operations = was.Translated(next); st.Operations == nil {
		return nil, errSchemaConflict()
	}
	return &st, nil
}

// nameTaken tells whether an entry failed because others have given a name meanwhile that
// it gives as well: planned again, its statement says so.
func nameTaken(result *raftlog.Result) bool {
	e := result.Err
	return result.Status == raftlog.Failed && e != nil && e.Code == pgerr.UniqueViolation &&
		e.Schema == sqlfsm.RawSchema && strings.HasPrefix(e.Table, "pg_")
}

// IsOfCommit tells whether a lock is one of those that COMMIT takes for itself.
func IsOfCommit(it locks.Item) bool { return it.Key == schemaKey }
