package txn

import (
	"cmp"
	"context"
	"hash/maphash"
	"slices"
	"time"

	"polyreme/locks"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/effect"
	"polyreme/pgsql/exec"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/plan/planner"
	"polyreme/pgsql/settings"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/txn/plans"
	"polyreme/txn/resultset"
	"polyreme/txn/rowlocks"
	"polyreme/txn/script"
)

// SERIALIZABLE
//
// A transaction that writes takes effect at its place in the log, so all that it has read must be the same
// there (Kung and Robinson, On Optimistic Methods for Concurrency Control, 1981). A simple query by key goes
// into the entry with the digest of its result. For all other reads the entry has the condition that their
// tables are unchanged. Where they are not, COMMIT rebases the transaction on the newest state, compares there what the client
// was shown, and tries with that state.
//
// Where others write to the same tables that often fails. So the transaction holds the tables that it has
// read (locks.SIRead), and the entries of others that change them wait before they go to the log
// (lockForCommit): some milliseconds, and no longer than locks.ReadsHeld, or ReadsHeldAsleep while the
// client does nothing. Only entries wait, never statements; and not those of transactions that hold reads
// themselves. Of two that read what the other changes one has to fail, and should do so at once.
//
// A transaction that does not write is not validated, and needs to hold nothing. So what a query
// reads is held from its start if a write followed it the last time that a SERIALIZABLE
// transaction ran it, or nobody knows; else from the transaction's first write on.

// heldReads are the tables that a SERIALIZABLE transaction has read, but for single rows.
type heldReads struct {
	rowlocks.Reads
	held   int                // how many of them it holds
	open   []*resultset.Query // that compute their rows as the client asks for them: the state stays meanwhile
	shown  bool               // the client has seen rows that are not compared: the state stays
	asleep *time.Timer        // lets them go while the client does nothing; nil while it does
}

// comparesReads tells whether what the transaction reads must be the same when it commits.
func (t *Transaction) comparesReads() bool { return t.Isolation == ast.Serializable }

// readValidated runs a query in the workspace and adds it to what COMMIT checks.
func (t *Transaction) readValidated(ctx context.Context, p *Portal) error {
	if err := t.stateFor(ctx, p); err != nil {
		return err
	}
	checked, err := t.expectRow(ctx, p)
	if err == nil && !checked && p.computesOnDemand() {
		return t.startQuery(ctx, p)
	}
	var rows raftlog.Rows
	if take := t.collecting(p, &rows); err == nil && checked {
		err = t.each(ctx, p, exec.Host{}, take)
	} else if err == nil {
		err = t.execute(ctx, p, Writing{}, take)
	}
	if err == nil {
		p.Rows = p.Returned(rows)
	}
	return err
}

// simpleWork is about how many nanoseconds a query may have taken that the log is to run.
const simpleWork = 1 << 20

// expectRow has the log read the row of a simple query again, and tells whether it will.
func (t *Transaction) expectRow(ctx context.Context, p *Portal) (checked bool, err error) {
	if !p.Plan.Simple {
		return false, nil
	}
	st := t.step(p, script.Check)
	st.Operations, st.Tables = []raftlog.Operation{p.Plan.Validated(st.Number, p.Plan.RowSQL, p.Params)}, p.Plan.ReadsRelations
	t.equipSession(t.space, p.Plan.Catalog)
	if _, err := t.run(ctx, st, st.Operations); err != nil || st.Operations[0].Took.Work > simpleWork {
		return false, err
	}
	st.Operations[0].Returns = false
	t.push(st)
	return true, nil
}

// witness has the digest of all that has decided about a query of a SERIALIZABLE transaction.
type witness struct {
	hash   maphash.Hash
	record []byte
	shown  bool // it has seen any row
}

var witnessSeed = maphash.MakeSeed()

func newWitness() *witness {
	w := new(witness)
	w.hash.SetSeed(witnessSeed)
	return w
}

func (w *witness) see(values []types.Value) {
	w.record, w.shown = raftlog.AppendValues(append(w.record[:0], 0), values), true
	w.hash.Write(w.record)
}

// beginRead makes the step for what a query is about to read, which end completes. With writes the step comes before their steps, where a
// second run finds the same rows. There is none for a query that skips rows, and none for one that finds its row by a key and locks it.
func (t *Transaction) beginRead(p *Portal, query *planner.Query, w Writing, seen *witness) (end func()) {
	st := t.step(p, script.Check)
	if st.Reads = replicatedAmong(p.Plan, query.AllTables()); p.Plan.SkipsRows() || len(st.Reads) == 0 {
		return func() {}
	}
	if !runsOnce(p.Plan) && !p.Plan.Effects.Has(effect.Notifies) && (w.Repeats || w.Writer == nil && p.Plan.Kind != plan.Write) {
		st.Params, st.Rerun = p.Params, &script.Rerun{Query: query, Draws: t.current}
	}
	byKey := p.Plan.LocksRows() && len(st.Reads) == 1 && (p.Plan.Bounded || p.Plan.Rival)
	early := w.Writer != nil && !byKey
	if early {
		t.push(st)
	}
	return func() {
		if st.Rerun != nil {
			st.Rerun.Digest, st.Rerun.Done = seen.hash.Sum64(), true
		}
		if !early && !(byKey && seen.shown) {
			t.push(st)
		}
	}
}

// replicatedAmong returns those of some tables of a statement that are not local. Nobody else changes the others.
func replicatedAmong(p *plans.Plan, tables []uint32) []uint32 {
	if !p.NamesLocal {
		return tables
	}
	return slices.DeleteFunc(slices.Clone(tables), func(oid uint32) bool { return p.Catalog.RelationByOID(oid).IsLocal() })
}

// witnessRows makes the step for a query that computes its rows on demand. The step comes before all that the transaction does
// between two rows, and its digest is complete when the query is closed.
func (t *Transaction) witnessRows(p *Portal, rows *resultset.Query) {
	st, query := t.step(p, script.Check), rows.Execution().Plan()
	if st.Reads = replicatedAmong(p.Plan, query.AllTables()); p.Plan.SkipsRows() || len(st.Reads) == 0 {
		return
	} else if runsOnce(p.Plan) || p.Plan.Kind == plan.Write { // Its tables must be unchanged.
		t.push(st)
		return
	}
	seen, rerun := newWitness(), &script.Rerun{Query: query, Stopped: true}
	st.Params, st.Rerun = rows.Execution().Params(), rerun
	t.push(st)
	rows.Around = func(step func() error) error {
		err := step()
		if rerun.Stopped = !rows.Ended(); err == nil && rerun.Stopped {
			seen.see(rows.Values())
			rerun.Rows++
		}
		return err
	}
	closed := rows.Closed
	rows.Closed = func() {
		rerun.Digest, rerun.Done = seen.hash.Sum64(), true
		t.reads.open = slices.DeleteFunc(t.reads.open, func(other *resultset.Query) bool { return other == rows })
		closed()
	}
	t.reads.open = append(t.reads.open, rows)
}

// endReads closes the queries whose rows the client has left unread, since the transaction ends.
func (t *Transaction) endReads() {
	for len(t.reads.open) > 0 {
		t.reads.open[0].Close()
	}
}

// rerun runs the query of a step again, without locks and without writes, and returns its digest.
func (t *Transaction) rerun(ctx context.Context, st *script.Step) (digest uint64, err error) {
	defer func(now *settings.State) { t.settings = now }(t.settings)
	defer t.running(cmp.Or(st.Rerun.Draws, st))()
	t.settings = st.Settings
	seen, left := newWitness(), st.Rerun.Rows
	if st.Rerun.Stopped && left == 0 {
		return seen.hash.Sum64(), nil
	}
	err = t.each(ctx, &Portal{Plan: st.Plan, Params: st.Params, Planned: st.Rerun.Query}, exec.Host{Witness: seen.see}, func(row []types.Value) error {
		seen.see(row)
		if left--; st.Rerun.Stopped && left == 0 {
			return ErrEnough
		}
		return nil
	})
	return seen.hash.Sum64(), err
}

// runsOnce tells whether a statement calls functions that must not run a second time.
func runsOnce(p *plans.Plan) bool { return p.Effects.Has(effect.Calls | effect.TakesAdvisory) }

// recheck runs the query of a step again. It must show its client the same, and give its write the same rows.
func (t *Transaction) recheck(ctx context.Context, st *script.Step) error {
	if st.Rerun == nil || !st.Rerun.Done {
		return script.Conflict(st)
	}
	digest, err := t.rerun(ctx, st)
	if err == nil && digest != st.Rerun.Digest || dependsOnData(err) {
		return script.Conflict(st)
	}
	return err
}

// keepReads keeps what a SERIALIZABLE transaction has read in steps that ROLLBACK TO has undone: the client
// knows it, whatever became of the writes around it.
func (t *Transaction) keepReads(ctx context.Context, undone []*script.Step) error {
	var written []uint32
	for _, st := range undone {
		if st.Form != script.Check {
			written = slices.Concat(written, st.Tables, st.Plan.Changes)
			continue
		}
		read := slices.Concat(st.Reads, st.Tables)
		if !t.comparesReads() || st.Violation != nil || len(read) == 0 {
			continue
		}
		if slices.ContainsFunc(read, func(table uint32) bool { return slices.Contains(written, table) }) && !t.readAgain(ctx, st) {
			st.Reads, st.Rerun, st.Operations, st.Tables = read, nil, nil, nil // its tables must be unchanged
		}
		t.script.Push(st)
	}
	return context.Cause(ctx)
}

// readAgain gives the queries of a step the digests that they have without the writes that were undone, so
// that others' changes are still noticed. It tells whether that could be done.
func (t *Transaction) readAgain(ctx context.Context, st *script.Step) bool {
	if !t.hasWorkspace() || st.Catalog.Replicated() != t.schema() && st.Plan.Private {
		return false
	} else if st.Rerun != nil && st.Rerun.Done {
		digest, err := t.rerun(ctx, st)
		st.Rerun.Digest = digest
		return err == nil
	}
	for i := range st.Operations {
		st.Operations[i].Returns = true
		t.equipSession(t.space, st.Catalog)
		_, err := t.run(ctx, st, st.Operations[i:i+1])
		if st.Operations[i].Returns = false; err != nil {
			return false
		}
	}
	return len(st.Operations) > 0
}

// checkReads brings a transaction that is about to commit to a state after which the tables that it has
// read are unchanged, as far as this node knows. again tells that the log has found otherwise. Those that
// share a table take turns, for each would undo the other's check.
func (t *Transaction) checkReads(ctx context.Context, again bool) error {
	read := t.script.Read()
	if len(read) == 0 || t.isPrepared() {
		return nil
	}
	tables := slices.Compact(slices.Sorted(slices.Values(slices.Concat(read, t.script.Written()))))
	turns := make([]locks.Item, len(tables))
	for i, table := range tables {
		turns[i] = locks.OnTurn(table)
	}
	g, err := t.lockRows(ctx, locks.Request{Items: turns})
	if err != nil {
		return err
	}
	if again {
		g.Join(t.lockIfPossible(ctx, locks.OnTables(read, locks.SIRead)))
	}
	if err := t.reachIndex(ctx, max(t.index, g.AsNewAs())); err != nil || !again && !t.node.Store.Changed(read, t.state) {
		return err
	}
	return t.rebase(ctx)
}

// readConditions say that the tables which the transaction has read are as in its state.
func (t *Transaction) readConditions() (conditions []raftlog.Condition) {
	for _, table := range t.script.Read() {
		if table >= catalog.FirstUserOID {
			conditions = append(conditions, raftlog.Condition{Relation: table, Index: t.state})
		}
	}
	if conditions == nil {
		return nil
	}
	return append(conditions, raftlog.Condition{Index: t.state})
}

// holdReads has a SERIALIZABLE transaction hold what it reads, before the statement of p.
func (t *Transaction) holdReads(ctx context.Context, p *plans.Plan) error {
	if !t.comparesReads() || t.ReadOnly {
		return nil
	}
	t.stopIdleTimer()
	r, wrote := &t.reads, p.Kind != plan.Read || len(t.script.Wrote) > 0
	r.Note(p, wrote)
	if r.held == len(r.Tables) || !wrote && p.Last.Load() {
		return nil
	}
	fresh := r.Tables[r.held:]
	g := t.lockIfPossible(ctx, locks.OnTables(fresh, locks.SIRead))
	r.held = len(r.Tables)
	t.index = max(t.index, g.AsNewAs()) // a state that is taken later is as new
	// What only reads is never refused, and might be in a newer state.
	if t.space == nil || g.AsNewAs() <= t.space.Index || r.shown || len(r.open) > 0 || !wrote && len(t.script.Steps) > 0 {
		return nil
	}
	if err := t.reachIndex(ctx, g.AsNewAs()); err != nil || !t.node.Store.Changed(fresh, t.space.Index) {
		return err
	}
	return t.rebase(ctx)
}

// startIdleTimer has the SIRead locks expire if the client sends nothing for locks.ReadsHeldAsleep.
func (t *Transaction) startIdleTimer() {
	if t.stopIdleTimer(); t.reads.held > 0 {
		t.reads.asleep = time.AfterFunc(locks.ReadsHeldAsleep, t.locks.Lapser(t.reads.Tables[:t.reads.held]))
	}
}

// stopIdleTimer keeps these locks, since the client has sent its next statement.
func (t *Transaction) stopIdleTimer() {
	if t.reads.asleep != nil {
		t.reads.asleep.Stop()
		t.reads.asleep = nil
	}
}
