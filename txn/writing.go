package txn

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"polyreme/locks"
	"polyreme/pgsql/effect"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/service/sequence"
	"polyreme/sqlfsm"
	"polyreme/txn/rowlocks"
	"polyreme/txn/script"
)

// Storing rows
//
// The executor has locked the rows that a statement updates or deletes. But only SQLite knows which unique keys and which parents the
// new values have. So rows are stored first, and these locks are taken afterwards. One run has these parts:
//
//	record   SQLite stores the rows in the workspace, and reports what has changed (record.go)
//	lock     rowlocks.Finder names the locks, and their grant tells whether the workspace is stale
//	finish   if it is not, the changes become a step of the script
//	advance  if it is, the transaction is rebased without the run, and the next one has a newer state
//
// A transaction with one snapshot cannot advance. It finishes on the stale state, and is validated against the newest (validate.go).

// writing stores given rows in the workspace: those that the executor has computed, or those of a simple COPY.
type writing struct {
	tx     *Transaction
	portal *Portal
	step   *script.Step
	// operations returns what stores the rows. Each run calls it, since the plan and the rowids may have changed.
	operations func() []raftlog.Operation
	// decided, unless it is nil, replaces operations. It looks at the workspace before each operation that it gives.
	decided source
	// before is how many locks the transaction had before this write.
	before int
	// caughtUp tells that the workspace is known to have all that was committed before the statement began.
	caughtUp bool
	// awaited has the rows whose writers the write has waited for. It waits once for each, since a hot row always has a next writer.
	awaited  map[locks.Item]bool
	refusals refusals
	last     writeRun
}

// writeRun is what one run of a write has found. The next run begins with a new one.
type writeRun struct {
	changes   sqlfsm.Changes  // all changes, or those after the last part that was spilled
	parted    bool            // some parts were spilled
	finder    rowlocks.Finder // has the locks of both
	obstacles []locks.Item    // the rows that have made the run fail
	state     freshness
}

// freshness is what a run has learned about the state of its workspace.
type freshness uint8

const (
	// stateFresh has all that matters to the write.
	stateFresh freshness = iota
	// stateStale lacks a commit that may matter.
	stateStale
	// stateOutdated may have a row that others have replaced. The leader has refused the rest of the locks.
	stateOutdated
)

func staleIf(stale bool) freshness {
	if stale {
		return stateStale
	}
	return stateFresh
}

// errModify ends a simple COPY that turns out to need the executor, as when others have made a trigger.
var errModify = errors.New("the write needs the executor")

// writing begins a write whose rows are logged.
func (t *Transaction) writing(p *Portal) *writing {
	w := &writing{tx: t, portal: p, step: t.step(p, script.Rows), before: len(t.locks.Items()), caughtUp: t.oneSnapshot()}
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

// run repeats runOnce until the write holds its locks on a state that is fresh.
func (w *writing) run(ctx context.Context) (result raftlog.StatementResult, err error) {
	for done := false; !done && err == nil; {
		result, done, err = w.runOnce(ctx)
	}
	return result, err
}

// runOnce runs the write on the state of the workspace. If the write is not done afterwards, the workspace has a newer state for the
// next run.
func (w *writing) runOnce(ctx context.Context) (result raftlog.StatementResult, done bool, err error) {
	t := w.tx
	result, failure := w.record(ctx)
	if failure != nil && (t.space == nil || !dependsOnData(failure)) {
		return result, false, failure
	}
	if failure != nil {
		w.last.state, err = w.catchUp(ctx)
	}
	if err == nil && w.last.state == stateFresh {
		w.last.state, err = w.lock(ctx, failure)
	}
	if err == nil && w.last.state != stateFresh && !t.oneSnapshot() {
		done, err = w.advance(ctx, failure == nil && w.mayKeepChanges())
		return result, done, err
	} else if err = cmp.Or(err, failure); err != nil {
		return result, false, err
	}
	return result, true, w.finish(ctx)
}

// mayKeepChanges tells whether the changes that the write has made are to be tried on a newer state. Otherwise it stores its rows again there.
func (w *writing) mayKeepChanges() bool {
	p := w.step.Plan
	if w.last.state == stateOutdated || len(w.last.changes.Tables) == 0 || w.tx.Dangles() {
		return false
	} else if p.Upserts() { // the rows that were in its way may not be any more
		return len(w.last.changes.Rivals) == 0 && !w.last.parted
	}
	return p.Volatile // the defaults of COPY would be computed anew
}

// record runs the operations of the write, and keeps what they did to rows.
func (w *writing) record(ctx context.Context) (result raftlog.StatementResult, err error) {
	t := w.tx
	w.last = writeRun{finder: t.finder(w.portal)}
	w.step.Spilled, w.step.Tables = script.Spilled{}, nil
	if w.portal.Continues {
		t.space.Conn.PostponeKeys()
	}
	result, w.last.changes, err = t.recordRows(ctx, w.step, w.source(), func(part sqlfsm.Changes) error {
		w.last.parted = true
		return cmp.Or(w.last.finder.Part(part), t.spillRows(w.step, part))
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

// dependsOnData tells whether a statement with this failure might succeed on another state.
func dependsOnData(failure error) bool {
	code := pgerr.Code(failure)
	byPolicy := code == pgerr.InsufficientPrivilege
	return byPolicy || len(code) == 5 && code[0] == '2' && !sqlfsm.RowDiffers(failure)
}

// catchUp finds out whether a run has failed on a state that is older than the statement. A write by key skips the read index, so its
// workspace may lack a parent, or have a key that is free by now.
func (w *writing) catchUp(ctx context.Context) (freshness, error) {
	if w.caughtUp {
		return stateFresh, nil
	}
	w.caughtUp = true
	stale, err := w.tx.behind(ctx, w.portal.Plan)
	return staleIf(stale), err
}

// lock takes the locks of the rows and keys that the run has changed, and waits for the rows that have made it fail.
func (w *writing) lock(ctx context.Context, failure error) (_ freshness, err error) {
	t, p := w.tx, w.portal.Plan
	f := &w.last.finder
	violation := rowlocks.Violation(failure)
	if err = f.Find(w.last.changes, violation); err == nil {
		w.last.obstacles, err = f.InTheWay(violation)
	}
	if err != nil {
		return stateFresh, t.workspaceFailed(ctx, err)
	}
	items := slices.DeleteFunc(append(f.Items, w.last.obstacles...), w.hasAwaited)
	if p.Upserts() || p.ByKey() && !p.InsertsValues() {
		w.keepOrder(items)
	}
	g, err := w.request(ctx, items)
	if g.Outcome == locks.Outdated {
		for _, it := range items[slices.Index(items, g.Missed):] {
			delete(w.awaited, it)
		}
	}
	if len(w.last.obstacles) > 0 { // The write has only waited for these rows.
		t.locks.Drop(w.before, func(it locks.Item) bool { return slices.Contains(w.last.obstacles, it) })
	}
	if err != nil {
		return stateFresh, err
	}
	if g.Moved && failure == nil && !p.Upserts() {
		return stateFresh, errMoved()
	}
	if failure == nil {
		if err := t.checkParentsStay(ctx, f.ParentLocks(), g); err != nil {
			return stateFresh, err
		}
	}
	w.step.Unlisted = f.Unlisted
	stale, err := t.outdated(ctx, g, p)
	if g.Outcome == locks.Outdated {
		return stateOutdated, err
	}
	return staleIf(stale), err
}

// request asks the leader for locks. The request of a plain INSERT cannot be outdated, since the INSERT has found no rows.
func (w *writing) request(ctx context.Context, items []locks.Item) (locks.Grant, error) {
	t, r := w.tx, locks.Request{Items: items}
	if p := w.portal.Plan; !p.Upserts() && !p.Effects.Has(effect.Updates|effect.Deletes) {
		return t.lockRows(ctx, r)
	}
	return t.lockFound(ctx, &w.refusals, t.space.Index, r)
}

// hasAwaited tells whether the write has waited for the writer of a row before, and notes that it does so now.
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

// keepOrder gives up locks of an earlier run: those that this run does not need, and those after the first lock that it lacks. A key
// that was new may be a row now, and a rowid may have another key. Two writes with their keys in the same order must not deadlock for
// that.
func (w *writing) keepOrder(items []locks.Item) {
	held := w.tx.locks
	if len(held.Items()) == w.before || w.last.finder.Crowded() {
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

// done ends a write that has become a step. From now on, writers of a conflicting key wait for this transaction.
func (w *writing) done(ctx context.Context) error {
	if w.step.Local() {
		return nil
	}
	if p := w.portal.Plan; p.NamesCtid { // RETURNING may show those of the new rows.
		w.tx.noteCtids(p.Target)
	}
	if w.portal.Plan.ForPart > 0 { // A simple COPY fails for such a key.
		w.tx.noteMissed(w.last.finder.Missed)
	}
	_, err := w.tx.lockRows(ctx, locks.Request{Items: w.last.finder.Changed})
	return err
}

// advance rolls the run back, and gives the workspace the newest state. With keeps, the recorded changes are tried on that state, and
// the write is done if they fit.
func (w *writing) advance(ctx context.Context, keeps bool) (done bool, err error) {
	t, made, was := w.tx, *w.step, w.tx.space.Index
	if keeps {
		if err := t.takeRows(&made, w.last.changes); err != nil {
			return false, err
		}
	}
	if err := t.rebase(ctx); err != nil {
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
	rekeyed, deleted := rowlocks.Since(t.node.Store, was, w.last.finder.ParentLocks(), t.index) // Other rows may have the keys of these now.
	if st := made.Carried(p.Catalog); keeps && st != nil && !rekeyed && deleted == nil {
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

// finish makes the run a step of the transaction. The state may be stale only if the transaction has one snapshot.
func (w *writing) finish(ctx context.Context) error {
	t, st := w.tx, w.step
	if err := t.takeRows(st, w.last.changes); err != nil {
		return err
	}
	if t.push(st); w.last.state != stateFresh || t.validation.due {
		if err := t.validateKeeping(ctx, w.locksBeforeKeys()); err != nil {
			return err
		}
		t.validation.due = st.Open && st.Plan.Direct // the actions of foreign keys are yet to come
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
