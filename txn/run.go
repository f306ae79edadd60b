package txn

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"polyreme/locks"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/effect"
	"polyreme/pgsql/plan"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/service/sequence"
	"polyreme/sqlfsm"
	"polyreme/txn/overlay"
	"polyreme/txn/plans"
	"polyreme/txn/rowlocks"
	"polyreme/txn/script"
)

// writing stores given rows in the workspace: those that the executor has computed, or those of a simple COPY.
type writing struct {
	tx     *Transaction
	portal *Portal
	step   *script.Step
	// operations makes what runs, for the plan and the state of the moment.
	operations func() []raftlog.Operation
	// decided, unless it is nil, takes their place: it looks at the workspace before each operation that it gives.
	decided source
	before  int  // how many locks the transaction had before the statement
	asked   bool // the state is known to have all that was committed before the statement
	// awaited has the rows for whose writers it has waited. Once is enough: a hot row always has a next one.
	awaited map[locks.Item]bool
	view    view
	// Of its last run:
	changes   sqlfsm.Changes   // all, or those after the last part that was spilled
	finder    rowlocks.Finder  // with the locks of these parts
	parts     *overlay.Changes // the rows of these parts; nil if there are none
	changed   []locks.Item     // rowlocks.Finder.Changed
	obstacles []locks.Item     // the rows because of which it has failed
	stale     bool             // the state lacks what the last holders of its locks did
	overtaken bool             // they may have changed one of its rows, and it does not have all locks
}

// errModify ends a simple COPY that turns out to need the executor, as when others have made a trigger.
var errModify = errors.New("the write needs the executor")

// runWrite runs a write in the workspace as it is, and makes it a part of the transaction.
func (t *Transaction) runWrite(ctx context.Context, p *Portal) (result raftlog.StatementResult, err error) {
	switch {
	case p.Plan.AsStatement():
		result, err = t.runStatement(ctx, p)
	case p.Plan.Target == 0:
		result, err = t.runQuery(ctx, p)
	default:
		result, err = t.writing(p).write(ctx)
	}
	return result, t.translate(p.Plan, err)
}

// writing begins a write whose rows are logged.
func (t *Transaction) writing(p *Portal) *writing {
	w := &writing{tx: t, portal: p, step: t.step(p, script.Rows), before: len(t.locks.Items()), asked: t.oneSnapshot()}
	w.operations = func() []raftlog.Operation { return p.operations(w.step.Number) }
	return w
}

// write runs the write.
func (w *writing) write(ctx context.Context) (raftlog.StatementResult, error) {
	if w.tx.oneSnapshot() {
		return w.runOnSnapshot(ctx)
	}
	return w.run(ctx)
}

// run runs the write until it has the locks of what it did, on a state that these allow.
func (w *writing) run(ctx context.Context) (result raftlog.StatementResult, err error) {
	for done := false; !done && err == nil; {
		result, done, err = w.runOnce(ctx)
	}
	return result, err
}

// runOnce runs the write on the state that the workspace has. Unless it is done then, the workspace has a newer one.
func (w *writing) runOnce(ctx context.Context) (result raftlog.StatementResult, done bool, err error) {
	t := w.tx
	attempt, err := t.beginAttempt(t.takesBack && t.mayImport() && t.isLong() && !w.portal.Continues)
	if err != nil {
		return result, false, err
	}
	result, failure := w.record(ctx)
	if failure != nil && (t.space == nil || !dependsOnData(failure)) {
		return result, false, cmp.Or(failure, attempt.keep())
	}
	if w.stale, err = w.doubt(ctx, failure); err == nil && !w.stale {
		w.stale, err = w.lock(ctx, failure)
	}
	if err == nil && w.stale && !t.oneSnapshot() {
		done, err = w.advance(ctx, attempt, failure == nil && w.mayKeepChanges())
		return result, done, err
	} else if err = cmp.Or(err, failure, attempt.keep()); err != nil {
		return result, false, err
	}
	return result, true, w.finish(ctx)
}

// mayKeepChanges tells whether the changes that the write has made are to be tried on a newer state. Otherwise it stores its rows again there.
func (w *writing) mayKeepChanges() bool {
	p := w.step.Plan
	if w.overtaken || len(w.changes.Tables) == 0 || w.tx.Dangles() {
		return false
	} else if p.Upserts() { // the rows that were in its way may not be any more
		return len(w.changes.Rivals) == 0 && w.parts == nil
	}
	return p.Volatile // the defaults of COPY would be computed anew
}

// record runs the operations of the write, and keeps what they did to rows.
func (w *writing) record(ctx context.Context) (result raftlog.StatementResult, err error) {
	t := w.tx
	w.finder, w.parts = t.finder(w.portal), nil
	w.step.Spilled, w.step.Tables = script.Spilled{}, nil
	if w.portal.Continues {
		t.space.Conn.PostponeKeys()
	}
	result, w.changes, err = t.recordRows(ctx, w.step, w.source(), func(part sqlfsm.Changes) error {
		w.parts = cmp.Or(w.parts, new(overlay.Changes))
		w.parts.Note(part)
		return cmp.Or(w.finder.Part(part), t.spillRows(w.step, part))
	})
	if err == nil && w.portal.Continues {
		return result, nil
	}
	return result, cmp.Or(err, t.StoreKeys(ctx))
}

// finder returns what finds the locks of the rows that the statement of p changes.
func (t *Transaction) finder(p *Portal) rowlocks.Finder {
	return rowlocks.Finder{Scope: t.scope(p.Plan), Earlier: p.Earlier, Defers: t.Deferred, Later: t.deferParent}
}

func (w *writing) source() source {
	if w.decided != nil {
		return w.decided
	}
	return w.portal.expand(w.operations())
}

// record runs operations under the session's environment, and returns what they did to rows. Where that is too much for
// the memory, it is the rest of what part was given.
func (t *Transaction) record(ctx context.Context, st *script.Step, operations source, part func(sqlfsm.Changes) error) (raftlog.StatementResult, sqlfsm.Changes, error) {
	result, changes, err := t.recordRows(ctx, st, operations, part)
	return result, changes, cmp.Or(err, t.StoreKeys(ctx))
}

// recordRows is record, but the keys of many rows may still wait afterwards.
func (t *Transaction) recordRows(ctx context.Context, st *script.Step, operations source, part func(sqlfsm.Changes) error) (result raftlog.StatementResult, changes sqlfsm.Changes, err error) {
	t.equipSession(t.space, st.Catalog)
	t.space.Deferred = t.deferredKeys(st.Catalog)
	t.space.Record(int(t.rowsBytes()), part)
	if st.Plan.ForPart == 0 { // the executor has counted how it found its rows
		t.space.Tally(t.use)
	}
	if result, err = t.runEach(ctx, st, operations); t.space == nil {
		return result, changes, err
	}
	t.space.Tally(nil)
	changes, failure := t.space.Changes()
	if failure != nil { // it may have come too late to end the operation
		t.loseWorkspace()
	}
	return result, changes, cmp.Or(failure, err)
}

// spillRows gives a step a part of what it does.
func (t *Transaction) spillRows(st *script.Step, part sqlfsm.Changes) error {
	operations, err := t.rowOperations(st, part)
	if err != nil {
		return err
	}
	return t.script.SpillRows(t.ownSpace(), st, operations)
}

// rowOperations returns those of some changes, and adds their tables to a step.
func (t *Transaction) rowOperations(st *script.Step, changes sqlfsm.Changes) ([]raftlog.Operation, error) {
	for _, table := range changes.Tables {
		if !slices.Contains(st.Tables, table.Relation) {
			st.Tables = append(slices.Clip(st.Tables), table.Relation)
		}
	}
	return t.space.RowOperations(changes, st.Number)
}

// dependsOnData tells whether a statement that failed so might not on another state.
func dependsOnData(failure error) bool {
	code := pgerr.Code(failure)
	return len(code) == 5 && code[0] == '2' && !sqlfsm.RowDiffers(failure)
}

// doubt tells whether the write has failed on a state that is too old. A write by key has not asked how new its state must be, and a
// parent or a free key may be newer than that.
func (w *writing) doubt(ctx context.Context, failure error) (stale bool, err error) {
	if w.asked || failure == nil {
		return false, nil
	}
	w.asked = true
	return w.tx.behind(ctx, w.portal.Plan)
}

// lock takes the locks of what the write has changed, and of the rows for which it has failed. stale tells
// that their last holders have changed something that the state does not have.
func (w *writing) lock(ctx context.Context, failure error) (stale bool, err error) {
	t, p := w.tx, w.portal.Plan
	f := &w.finder
	violation := rowlocks.Violation(failure)
	if err = f.Find(w.changes, violation); err == nil {
		w.obstacles, err = f.InTheWay(violation)
	}
	if err != nil {
		return false, t.workspaceFailed(ctx, err)
	}
	items := slices.DeleteFunc(append(f.Items, w.obstacles...), w.hasAwaited)
	if p.Upserts() || p.ByKey() && !p.InsertsValues() {
		w.keepOrder(items)
	}
	g, err := w.request(ctx, items)
	if g.Outcome == locks.Outdated {
		for _, it := range items[slices.Index(items, g.Missed):] {
			delete(w.awaited, it)
		}
	}
	if len(w.obstacles) > 0 { // it has only waited for them
		t.locks.Drop(w.before, func(it locks.Item) bool { return slices.Contains(w.obstacles, it) })
	}
	if err != nil {
		return false, err
	}
	if g.Moved && failure == nil && !p.Upserts() {
		return false, errMoved()
	}
	w.step.Unlisted, w.changed = f.Unlisted, f.Changed
	stale, err = t.outdated(ctx, g, p)
	return stale || w.overtaken, err
}

// request asks for locks of the write. If the leader finds its rows outdated, the write is overtaken. A plain INSERT has found no rows.
func (w *writing) request(ctx context.Context, items []locks.Item) (locks.Grant, error) {
	t, r := w.tx, locks.Request{Items: items}
	if p := w.portal.Plan; !p.Upserts() && !p.Effects.Has(effect.Updates|effect.Deletes) {
		return t.lockRows(ctx, r)
	}
	g, err := t.lockFound(ctx, &w.view, t.space.Index, r)
	w.overtaken = g.Outcome == locks.Outdated
	return g, err
}

// hasAwaited tells whether a lock is a wait that the write has had already. Otherwise it has it from now on.
func (w *writing) hasAwaited(it locks.Item) bool {
	if it.Mode != locks.AwaitChange {
		return false
	}
	if w.awaited == nil {
		w.awaited = map[locks.Item]bool{}
	}
	had := w.awaited[it]
	w.awaited[it] = true
	return had
}

// keepOrder has a write that looks for its keys again give up the locks which it needs no more, and those which come after
// the first one that it lacks. A key that was new may be a row now, and a rowid may be that of another key. Two
// writes with their keys in the same order must not wait for each other.
func (w *writing) keepOrder(items []locks.Item) {
	held := w.tx.locks
	if len(held.Items()) == w.before || w.finder.Crowded() {
		return
	}
	lacks := slices.IndexFunc(items, func(it locks.Item) bool { return !held.Covers(it) })
	if lacks < 0 {
		lacks = len(items)
	}
	kept := make(map[locks.Key]bool, lacks)
	for _, it := range items[:lacks] {
		kept[it.Key] = true
	}
	held.Drop(w.before, func(it locks.Item) bool { return it.Key.Scope == locks.OneRow && !kept[it.Key] })
}

// done ends a write that is a step of the transaction. Those who find their keys in its rows wait from now on.
func (w *writing) done(ctx context.Context) error {
	if w.step.Local() {
		w.tx.localRows += w.step.Weights()[catalog.TablePhysical(w.step.Tables[0])].Rows()
		return nil
	} else if w.tx.changed.Note(w.changes); w.parts != nil {
		w.tx.changed.Join(w.parts)
	}
	_, err := w.tx.lockRows(ctx, locks.Request{Items: w.changed})
	return err
}

// advance takes the write back, and gives the workspace the newest state. With keeps it tries the
// changes there that the write has made: if they fit it is done, and has run once.
func (w *writing) advance(ctx context.Context, a attempt, keeps bool) (done bool, err error) {
	t, made := w.tx, *w.step
	if keeps {
		if err := t.takeRows(&made, w.changes); err != nil {
			return false, err
		}
	}
	if t.takesBack = true; !a.hasSavepoint() {
		err = t.rebase(ctx)
	} else if err = a.takeBack(); err == nil {
		err = t.advance(ctx)
	}
	if err != nil {
		return false, err
	}
	if err := t.freshPlan(ctx, w.portal); err != nil {
		return false, err
	}
	p := w.portal.Plan
	if err := t.scope(p).DropOutdated(w.before); err != nil {
		return false, err
	}
	if p.Modify != nil {
		return false, errModify
	}
	if st := made.Carried(p.Catalog); keeps && st != nil {
		inserts := !p.Effects.Has(effect.Updates|effect.Deletes) && !p.Upserts()
		switch err := t.tryStep(ctx, st); {
		case err == nil:
			t.push(st)
			return true, w.done(ctx)
		case inserts || t.space == nil || p.Merges() && pgerr.Code(err) == pgerr.UniqueViolation: // others have taken its key, or its parent
			return false, err
		}
	}
	if w.step.Plan, w.step.Catalog = p, p.Catalog; w.step.Drawn.Set { // nextval must not be given what setval took
		w.step.Drawn = sequence.Drawn{}
	}
	return false, nil
}

// finish makes the write a step of the transaction. Its state is stale only if that is the transaction's one.
func (w *writing) finish(ctx context.Context) error {
	t, st := w.tx, w.step
	if err := t.takeRows(st, w.changes); err != nil {
		return err
	}
	if t.push(st); w.stale || t.unmet {
		if err := t.meetKeeping(ctx, w.locksBeforeKeys()); err != nil {
			return err
		}
		t.unmet = st.Open && st.Plan.Direct // the actions of foreign keys are yet to come
	}
	return w.done(ctx)
}

// locksBeforeKeys is how many locks the transaction had up to the first new key of an upsert, or for any other write how many it has. Such a
// key may be a row's in the newest state. PostgreSQL would wait for that row before it took any later lock.
func (w *writing) locksBeforeKeys() int {
	held, p := w.tx.locks.Items(), w.portal.Plan
	for i := w.before; p.Upserts() && i < len(held); i++ {
		if key := held[i].Key; key.Scope == locks.OneRow && p.Catalog.Index(key.Relation) != nil {
			return i + 1
		}
	}
	return len(held)
}

// takeRows gives a step what it has just done.
func (t *Transaction) takeRows(st *script.Step, changes sqlfsm.Changes) (err error) {
	if changes.Foreign {
		return pgerr.Unsupported("a statement that changes a system table and other tables is not supported")
	}
	if t.spillsAtOnce(changes) {
		err = t.spillRows(st, changes)
	} else {
		st.Operations, err = t.rowOperations(st, changes)
	}
	if err != nil {
		return err
	}
	st.Notified, st.Open = append(st.Notified, changes.Notified...), t.space.Conn.DeferredForeignKeys()
	st.Sequences, err = t.movedSequences()
	return err
}

// push adds a step to the script, unless nothing is left of it.
func (t *Transaction) push(st *script.Step) {
	if st.Operates() || len(st.Notified)+len(st.Sequences)+len(st.Reads) > 0 {
		t.script.Push(st)
	}
}

// runStatement runs what the log runs again: DDL, TRUNCATE, and the writes to tables of the system.
// Of a new table's query it has only the rows.
func (t *Transaction) runStatement(ctx context.Context, p *Portal) (result raftlog.StatementResult, err error) {
	if p.Plan.Placement == catalog.NeedsLocal { // Its names have got another meaning since replicateFor.
		return result, errSchemaConflict()
	} else if t.oneSnapshot() && p.Plan.Scans != nil && !p.Plan.IsLocal() && t.node.Store.Changed(p.Plan.Scans, t.space.Index) { // it has not seen all rows
		return result, script.Conflict(nil)
	}
	if err := t.renewRows(ctx, p); err != nil {
		return result, err
	}
	st := t.statementStep(p)
	if !st.Local() {
		t.changed.NoteStatement()
	}
	t.equipLog(st)
	t.space.Conn.SpillTo(t.maintenanceSpace())
	if result, err = t.run(ctx, st, st.Operations); t.isolated() && st.Ahead != nil && dependsOnData(err) { // for rows that are gone
		return result, script.Conflict(nil)
	} else if err != nil {
		return result, err
	}
	for i := 0; !st.Local() && i < len(st.Operations); i++ {
		t.changed.NoteWork(st.Operations[i].Took.Rows)
	}
	if t.script.Push(st); p.Plan.Fill == nil {
		return result, nil
	}
	rows := t.step(p, script.Rows)
	rows.Catalog = cmp.Or(p.Plan.NewCatalog, p.Plan.Catalog)
	fill := plans.FillOperation(p.Plan.Statement, p.Params, rows.Number)
	if fill == nil {
		return result, nil
	}
	result, changes, err := t.record(ctx, rows, allOf([]raftlog.Operation{*fill}), func(part sqlfsm.Changes) error { return t.spillRows(rows, part) })
	if err == nil {
		err = t.takeRows(rows, changes)
	}
	if err == nil {
		t.push(rows)
	}
	if err == nil && rows.Local() {
		t.localRows += result.Changed
	} else if err == nil {
		t.changed.NoteWork(result.Changed)
	}
	return result, err
}

// runQuery runs a query that draws from sequences or notifies.
func (t *Transaction) runQuery(ctx context.Context, p *Portal) (result raftlog.StatementResult, err error) {
	if p.computesOnDemand() {
		return result, t.startQuery(ctx, p)
	}
	err = t.asStep(p, func() error { return t.execute(ctx, p, Writing{}, t.collecting(p, &result.Rows)) })
	return result, err
}

// startQuery gives a portal the rows of such a query, or of one at SERIALIZABLE. The query computes each row only when it is asked for.
// What it draws and notifies for a row is a step of its own.
func (t *Transaction) startQuery(ctx context.Context, p *Portal) error {
	rows, err := t.resumable(ctx, p)
	if err != nil {
		return err
	}
	if t.comparesReads() {
		t.witnessRows(p, rows)
	}
	if p.Plan.Kind == plan.Write {
		rows.Around = func(step func() error) error {
			if err := t.asStep(p, step); err != nil {
				return t.translate(p.Plan, t.workspaceFailed(t.Running(), err))
			}
			return nil
		}
	}
	return nil
}

// asStep runs a statement of the executor, and makes what it has drawn from sequences and has notified a step.
func (t *Transaction) asStep(p *Portal, run func() error) (err error) {
	st := t.step(p, script.Rows)
	defer t.running(st)()
	if err := run(); err != nil {
		return err
	}
	if t.stands() {
		st.Sequences, err = t.movedSequences()
	}
	t.push(st)
	return err
}
