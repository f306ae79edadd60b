package txn

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"polyreme/locks"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/plan"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/service/plans"
	"polyreme/sqlfsm"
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
	t.script.steps, t.place.unseen = nil, 0
	t.values.Again()
	t.claims.changed.Forget()
	r := rerun{Transaction: t}
	t.place.reruns = true
	err := r.all(ctx, &was)
	t.place.reruns = false
	t.place.replayed += time.Since(began)
	if err != nil {
		t.script.steps = was.steps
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
func (r *rerun) all(ctx context.Context, was *script) (err error) {
	if len(was.steps) > 0 {
		if r.schema, err = r.catalog(); err != nil {
			return err
		}
		r.outdated = was.outdated(r.schema)
	}
	set := 0 // savepoints
	for i := 0; ; i++ {
		for ; set < len(r.savepoints) && r.savepoints[set].mark.steps <= i; set++ {
			if err := r.place.workspace.Savepoint(savepointName(set)); err != nil {
				return err
			}
		}
		if i == len(was.steps) {
			return nil
		}
		st := was.steps[i]
		if r.outdated {
			if st, err = r.replan(ctx, st); err != nil {
				return err
			}
		}
		r.script.push(st)
		if err := r.run(ctx, st); err != nil {
			return err
		}
		if st.schema.catalog != nil {
			r.schema = st.schema.catalog
		}
	}
}

// run runs the operations of a step in the workspace, and compares what they give.
func (r *rerun) run(ctx context.Context, st *step) error {
	w := r.place.workspace
	records, open := st.rows && st.ran == nil, w.Conn.DeferredForeignKeys()
	if records {
		w.Record()
	}
	r.equip(environment{r.schema, st.settings, r.temporary.number})
	done, err := r.findStaged(ctx, st)
	if err != nil {
		return err
	}
	defer done()
	r.watcher.Begin(ctx, w.Conn)
	defer r.watcher.End()
	for i := range st.operations {
		op := &st.operations[i]
		got, err := w.Run(op)
		if err != nil {
			return r.failure(st, op, r.workspaceFailed(ctx, err))
		}
		if op.Expect == nil { // the client was shown nothing
			continue
		}
		if !st.confirms(op, &got) {
			return conflict(st)
		}
		op.Expect = got.Digest
	}
	if records {
		changes, ok, err := w.Recorded(st.number)
		if !ok || err != nil {
			return cmp.Or(err, conflict(st))
		}
		st.travel(changes, w)
	}
	if st.rows && !st.open && !open && w.Conn.DeferredForeignKeys() {
		return conflict(st) // others have given a row children, or taken its parent
	}
	return nil
}

// failure is the error of an operation that fails on another state, although the client had
// an answer.
func (r *rerun) failure(st *step, op *raftlog.Operation, err error) error {
	var e *pgerr.Error
	switch {
	case !errors.As(err, &e) || strings.HasPrefix(e.Code, "53") || strings.HasPrefix(e.Code, "57") || strings.HasPrefix(e.Code, "XX"):
		return err // not for what the state is
	case op.Expect != nil, op.Kind == raftlog.OpChangeRow:
		return conflict(st)
	}
	return r.translate(st.plan, err)
}

// replan makes the step that takes the place of one which was planned for another schema.
func (r *rerun) replan(ctx context.Context, was *step) (*step, error) {
	st := *was
	if was.plan.Kind == plan.Utility { // SET CONSTRAINTS
		return &st, nil
	}
	if was.rows && r.isolated() { // to run it again would be to read another state
		if st.plan = was.plan.Carry(r.schema); st.plan == nil {
			return nil, errSchemaConflict()
		}
		return &st, nil
	}
	next, err := r.planSame(ctx, was.plan, r.schema)
	if err != nil && was.plan.Kind == plan.Schema { // others have taken the name, or what it was for
		return nil, err
	}
	if err == nil && was.plan.OfRows {
		next = next.Rows
	}
	if err != nil || next == nil || next.Kind != was.plan.Kind || !was.plan.SameResult(next) {
		return nil, errSchemaConflict()
	}
	st.plan = next
	if next.Kind == plan.Write && st.rows {
		st.ran = nil
		return &st, st.writeAnew(was.ran)
	}
	if next.Kind == plan.Write || next.Kind == plan.Schema {
		return &st, st.writeAnew(was.operations)
	}
	if st.operations = was.translated(next); st.operations == nil {
		return nil, errSchemaConflict()
	}
	return &st, nil
}

// writeAnew makes the operations of a write as its plan has them. Their results must be
// those of the old operations.
func (st *step) writeAnew(old []raftlog.Operation) error {
	st.operations = plans.AppendOperations(nil, st.plan.Statement, st.params, st.number)
	if st.whole {
		st.coverRows()
	}
	shown := make([][]byte, 0, len(old))
	for i := range old {
		if old[i].Expect != nil {
			shown = append(shown, old[i].Expect)
		}
	}
	if len(shown) == 0 {
		return nil
	}
	for i := range st.operations {
		if op := &st.operations[i]; op.Counts || op.Returns {
			if len(shown) == 0 {
				return conflict(st)
			}
			op.Expect, shown = shown[0], shown[1:]
		}
	}
	if len(shown) > 0 {
		return conflict(st)
	}
	return nil
}

// translated returns the operations of a query or of COPY in the words of its next plan; nil
// where these have none.
func (st *step) translated(next *plans.Plan) []raftlog.Operation {
	operations := slices.Clone(st.operations)
	before, after := statementTexts(st.plan), statementTexts(next)
	for i := range operations {
		at := slices.Index(before, operations[i].SQL)
		if at < 0 || at >= len(after) {
			return nil
		}
		operations[i].SQL = after[at]
	}
	return operations
}

// nameTaken tells whether an entry failed because others have given a name meanwhile that
// it gives as well: planned again, its statement says so.
func nameTaken(result *raftlog.Result) bool {
	e := result.Err
	return result.Status == raftlog.Failed && e != nil && e.Code == pgerr.UniqueViolation &&
		e.Schema == sqlfsm.RawSchema && strings.HasPrefix(e.Table, "pg_")
}

// statementTexts are the texts that the operations of a query or COPY may have.
func statementTexts(p *plans.Plan) []string {
	texts := []string{p.Query()}
	for _, l := range p.Locks {
		texts = append(texts, l.Check)
	}
	return texts
}

// IsOfCommit tells whether a lock is one of those that COMMIT takes for itself.
func IsOfCommit(it locks.Item) bool { return it.Key == schemaKey }
