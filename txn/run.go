package txn

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"polyreme/locks"
	"polyreme/pgsql/effect"
	"polyreme/pgsql/plan"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/service/sequence"
	"polyreme/sqlfsm"
	"polyreme/txn/plans"
	"polyreme/txn/rowlocks"
	"polyreme/txn/script"
)

// writing is a write that runs in the workspace.
type writing struct {
	tx     *Transaction
	portal *Portal
	step   *script.Step
	// operations makes what runs, for the plan and the state of the moment.
	operations func() []raftlog.Operation
	// decided, unless it is nil, takes their place: it looks at the workspace before each operation that it gives.
	decided source
	before  int  // how many locks the transaction had before the statement
	asked   bool // the state has all that was committed before the statement
	// awaited has the rows for whose writers it has waited. Once is enough: a hot row always has a next one.
	awaited map[locks.Item]bool
	view    view
	// Of its last run:
	changes   sqlfsm.Changes  // all, or those after the last part that was spilled
	finder    rowlocks.Finder // with the locks of these parts
	inParts   bool
	changed   []locks.Item // rowlocks.Finder.Changed
	obstacles []locks.Item // the rows because of which it has failed
	grant     locks.Grant
	stale     bool // the state lacks what the last holders of its locks did
	overtaken bool // they may have changed one of its rows, and it does not have all locks
	// trail follows the rows that an UPDATE or DELETE has found at first, once it looks at no others.
	trail *rowlocks.Trail
}

// errModify ends a simple write that turns out to need the executor, as when others have made a trigger.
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
	w := &writing{tx: t, portal: p, step: t.step(p, script.Rows), before: len(t.locks.Items()), asked: t.oneSnapshot() || !p.Plan.ByKey()}
	w.operations = func() []raftlog.Operation { return p.inWorkspace(w.step.Number) }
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
	t := w.tx
	for round := 0; ; round++ {
		ran := w.operations()
		var failure error
		result, failure = w.record(ctx, ran)
		if failure != nil && (t.space == nil || !dependsOnData(failure)) {
			return result, failure
		}
		if w.stale, err = w.doubt(ctx, failure != nil || result.Changed == 0); err == nil && !w.stale {
			if w.stale, err = w.lock(ctx, failure); w.stale && failure == nil && !t.oneSnapshot() && !w.inParts {
				w.restrict(round)
			}
		}
		switch {
		case err != nil:
			return result, err
		case failure != nil && (!w.stale || t.oneSnapshot()):
			return result, failure
		case !w.stale || t.oneSnapshot():
			return result, w.finish(ctx, ran, &result)
		}
		// A write by key is as well run again, unless it would compute something else.
		keeps := failure == nil && !w.overtaken && (!w.step.Plan.ByKey() || w.step.Plan.Volatile) && len(w.changes.Tables) > 0 && len(w.changes.Rivals) == 0 && !(w.inParts && w.step.Plan.Upserts()) && !t.Dangles()
		if done, err := w.moveOn(ctx, keeps); done || err != nil {
			return result, err
		}
	}
}

// record runs operations of the write, and keeps what they did to rows.
func (w *writing) record(ctx context.Context, operations []raftlog.Operation) (result raftlog.StatementResult, err error) {
	t := w.tx
	w.finder, w.inParts = t.finder(w.portal), false
	if w.step.Spilled, w.step.Tables = (script.Spilled{}), nil; w.portal.Plan.Result != nil {
		defer t.shedding(w.portal)()
	}
	result, w.changes, err = t.record(ctx, w.step, w.source(operations), func(part sqlfsm.Changes) error {
		w.inParts = true
		return cmp.Or(w.finder.Part(part), t.spillRows(w.step, part))
	})
	return result, err
}

// finder returns what finds the locks of the rows that the statement of p changes.
func (t *Transaction) finder(p *Portal) rowlocks.Finder {
	return rowlocks.Finder{Scope: t.scope(p.Plan), Earlier: p.Earlier, Defers: t.Deferred, Later: t.deferParent}
}

func (w *writing) source(operations []raftlog.Operation) source {
	if w.decided != nil {
		return w.decided
	}
	return w.portal.expand(operations)
}

// record runs operations under the session's environment, and returns what they did to rows. Where that is too much for
// the memory, it is the rest of what part was given.
func (t *Transaction) record(ctx context.Context, st *script.Step, operations source, part func(sqlfsm.Changes) error) (result raftlog.StatementResult, changes sqlfsm.Changes, err error) {
	t.equipSession(st.Catalog)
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
	return result, changes, cmp.Or(failure, err, t.storeKeys(ctx))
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

// doubt tells whether a write by key has run on a state that is too old. It has not asked how new that
// must be, for the locks of its rows tell it; but one that has failed or found no row has none.
func (w *writing) doubt(ctx context.Context, empty bool) (stale bool, err error) {
	if w.asked || !empty {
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
	if p.Upserts() || p.ByKey() && !p.InsertsValues() && w.trail == nil {
		w.keepOrder(items)
	}
	g, err := w.lockInTurn(ctx, items)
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
	if w.grant = g; g.Moved && failure == nil && !p.Upserts() {
		return false, errMoved()
	}
	w.step.Unlisted, w.changed = f.Unlisted, f.Changed
	stale, err = t.outdated(ctx, g, p)
	return stale || w.overtaken, err
}

// lockInTurn takes locks. Some may follow from the new values of the write's rows, like those of keys and of the rows of
// other tables. If it has to wait for a row that is changed then, it does not go on to these (overtaken).
func (w *writing) lockInTurn(ctx context.Context, items []locks.Item) (g locks.Grant, err error) {
	t, p := w.tx, w.portal.Plan
	found := func(it locks.Item) bool { return it.Key.Scope == locks.OneRow && it.Key.Relation == p.Target }
	follows := func(it locks.Item) bool { return it.Key.Scope == locks.OneRow && it.Key.Relation != p.Target }
	w.overtaken = false
	for !t.oneSnapshot() && !p.Upserts() && !w.inParts && p.Effects.Has(effect.Updates|effect.Deletes) && slices.ContainsFunc(items, follows) {
		got := t.locks.Acquire(ctx, locks.Request{Items: items, Wait: locks.Fail, Patience: t.settings.CommitTimeout, Yields: t.yields})
		busy := slices.Index(items, got.Missed)
		if g.Join(got); got.Outcome != locks.Busy || !found(got.Missed) {
			break
		}
		got, err = w.request(ctx, items[:busy+1])
		if g.Join(got); err == nil {
			err = t.reachIndex(ctx, t.index)
		}
		updated, deleted := rowlocks.Since(t.node.Store, t.space.Index, items[busy:busy+1], 0)
		if w.overtaken = w.overtaken || updated || deleted != nil; w.overtaken || err != nil {
			return g, err
		}
		items = items[busy+1:]
	}
	got, err := w.request(ctx, items)
	g.Join(got)
	t.index = max(t.index, g.AsNewAs())
	return g, err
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
	_, err := w.tx.lockRows(ctx, locks.Request{Items: w.changed})
	return err
}

// restrict has an UPDATE or DELETE that runs again look only at the rows that it has found. One by key has not asked
// whether its state was new enough. So it does that only after a wait, and heeds only what happened meanwhile.
func (w *writing) restrict(round int) {
	t, p, since := w.tx, w.portal, raftlog.Index(0)
	if p.Plan.ByKey() {
		if since = w.grant.Began; since == 0 || since > t.space.Index && !p.Plan.ByRowID {
			return
		}
	} else if round > 0 {
		return
	}
	if w.trail != nil || p.Plan.Among == nil && !p.Plan.ByRowID {
		return
	}
	w.trail = rowlocks.NewTrail(t.node.Store, t.space.Workspace, rowlocks.Changed(w.changes, p.Plan.Target), since)
	w.operations = func() []raftlog.Operation {
		rows := w.trail.Follow(t.space.Workspace)
		w.trail.DropLeft(t.locks, w.before)
		switch {
		case p.Plan.Among != nil:
			params := append(slices.Clip(p.Params), rowlocks.Array(rows))
			return plans.AppendOperations(nil, &plan.Statement{Kind: plan.Write, Ops: p.Plan.Among, Effects: p.Plan.Effects}, params, w.step.Number)
		case w.trail.Stays():
			return p.operations(w.step.Number)
		}
		return nil
	}
}

// moveOn takes the write back, and moves the transaction to the newest state. With keeps it tries the
// changes there that the write has made: if they fit it is done, and has run once.
func (w *writing) moveOn(ctx context.Context, keeps bool) (done bool, err error) {
	t, made := w.tx, *w.step
	if keeps {
		if err := t.takeRows(&made, w.changes); err != nil {
			return false, err
		}
	}
	if err := t.move(ctx); err != nil {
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
	if w.step.Plan, w.step.Catalog = p, p.Catalog; w.step.Drawn.Set || w.grant.Waited && p.Effects.Has(effect.Updates) && !p.Upserts() {
		// nextval must not be given what setval took, and an UPDATE draws anew for a row that it has waited for.
		w.step.Drawn = sequence.Drawn{}
	}
	return false, nil
}

// finish makes the write a step of the transaction. Its state is stale only if that is the transaction's one.
func (w *writing) finish(ctx context.Context, ran []raftlog.Operation, result *raftlog.StatementResult) error {
	t, st := w.tx, w.step
	if err := t.takeRows(st, w.changes); err != nil {
		return err
	}
	if p := st.Plan; t.comparesReads() && !p.Direct && !p.InsertsValues() && !(p.ByKey() && result.Changed > 0) {
		t.noteRead(st, ran)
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
	if t.oneSnapshot() && p.Plan.Scans != nil && t.node.Store.Changed(p.Plan.Scans, t.space.Index) { // it has not seen all rows
		return result, script.Conflict(nil)
	}
	if err := t.renewRows(ctx, p); err != nil {
		return result, err
	}
	st := t.statementStep(p)
	t.equipLog(st)
	t.space.Conn.SpillTo(t.maintenanceSpace())
	if result, err = t.run(ctx, st, st.Operations); t.isolated() && st.Ahead != nil && dependsOnData(err) { // for rows that are gone
		return result, script.Conflict(nil)
	} else if err != nil {
		return result, err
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
	return result, err
}

// runQuery runs a query that draws from sequences or notifies.
func (t *Transaction) runQuery(ctx context.Context, p *Portal) (result raftlog.StatementResult, err error) {
	err = t.asStep(p, func() error { return t.execute(ctx, p, Writing{}, t.collecting(p, &result.Rows)) })
	return result, err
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
