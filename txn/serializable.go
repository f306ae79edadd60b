package txn

import (
	"bytes"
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
	"polyreme/pgsql/planner"
	"polyreme/pgsql/settings"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/txn/changeset"
	"polyreme/txn/plans"
	"polyreme/txn/resultset"
	"polyreme/txn/rowlocks"
)

// SERIALIZABLE
//
// A transaction that writes takes effect at its place in the log, so all that it has read must be the same
// there (Kung and Robinson, On Optimistic Methods for Concurrency Control, 1981). A simple query by key goes
// into the entry with the digest of its result. For all other reads the entry has the condition that their
// tables are unchanged. Where they are not, COMMIT runs each such query on the newest state, with the changes that
// it had seen, compares what the client was shown, and tries with that state.
//
// Where others write to the same tables that often fails. So the transaction holds the tables that it has
// read (locks.SIRead), and the entries of others that change them wait before they go to the log
// (committer.lockTables): some milliseconds, and no longer than locks.ReadsHeld, or ReadsHeldAsleep while the
// client does nothing. Only entries wait, never statements; and not those of transactions that hold reads
// themselves. Of two that read what the other changes one has to fail, and should do so at once.
//
// A transaction that does not write is not validated, and needs to hold nothing. So what a query
// reads is held from its start if a write followed it the last time that a SERIALIZABLE
// transaction ran it, or nobody knows; else from the transaction's first write on.

// readSet is what a SERIALIZABLE transaction has read. It holds these tables, and checks the reads at COMMIT.
type readSet struct {
	tx *Transaction
	rowlocks.Reads
	// list has the queries, which take about so many bytes. Of those beyond the budget it has only the tables, each once.
	list  []*read
	bytes int64
	bare  []uint32
	held  int                // how many of them it holds
	open  []*resultset.Query // that compute their rows as the client asks for them: the state stays meanwhile
	shown bool               // the client has seen rows that are not compared: the state stays
	// report is the lone query for which the transaction has begun, if that is unlikely to write. It holds up no writer, and its rows are not kept.
	report *Portal
	// families has the tables that it has searched, and skipping its DDL that has skipped something (schemareads.go).
	families map[uint32]*schemaRead
	skipping map[string]*schemaRead
	// overtaken is a statement whose schemaRead is outdated, or whose tables are others in a newer state that its functions have taken. The transaction cannot commit a write.
	overtaken *plans.Plan
	asleep    *time.Timer // lets them go while the client does nothing; nil while it does
}

// read is a query whose result has to be the same at COMMIT.
type read struct {
	plan   *plans.Plan
	tables []uint32
	// query is nil for one that cannot run twice. Its tables must be unchanged then.
	query    *planner.Query
	params   []types.Value
	settings *settings.State
	began    int64 // Client.began
	// skipped has the rows that SKIP LOCKED has left out, or is nil.
	skipped rowlocks.Skipped
	// at are the changes that it has seen, and draws has what it has drawn from sequences, or is nil.
	at    progress
	draws *execution
	// sawUndone tells that ROLLBACK TO has undone some of these changes, so that the query cannot give the same result again (undone.go).
	sawUndone bool
	// searches has the queries that are compared in its place, by table. Their digests hold for each state that the transaction takes.
	searches map[uint32]*changeset.Expectation

	// digest is that of its rows, or of those that it has given its writer. It is complete once done is set.
	digest uint64
	done   bool
	// stopped tells that the client has not asked for the end of the result. digest is then of so many rows.
	stopped bool
	rows    int64
}

// beginWith notes that the transaction has begun for a lone query.
func (rs *readSet) beginWith(p *Portal) {
	if !p.Plan.Volatile && !p.Plan.LocksRows() {
		rs.report = p
	}
}

// repeatable gives a read all that it needs to run again, unless its query has effects, or depends on what the session may change before COMMIT.
func (rs *readSet) repeatable(r *read, p *Portal, rows *resultset.Query) {
	const ofSession = effect.Notifies | effect.AsksDrawn | effect.AsksSession
	t := rs.tx
	if runsOnce(r.plan) || r.plan.Effects.Has(ofSession) || r.plan.Volatile && t.seeded.Begun() || rs.bytes > t.settings.WorkspaceBytes {
		return
	}
	r.query, r.params = rows.Execution().Plan(), rows.Execution().Params()
	r.settings, r.began, r.at, r.draws = t.settings, t.began, t.progress(), t.current
	if r.plan.SkipsRows() {
		r.skipped = rowlocks.Skipped{}
		p.skipped = r.skipped
	}
}

func (rs *readSet) add(r *read) {
	const fixedBytes = 512
	rs.tx.changes.Use(r.plan, r.tables)
	if r.query == nil {
		if !slices.ContainsFunc(r.tables, func(table uint32) bool { return !slices.Contains(rs.bare, table) }) {
			return
		}
		rs.bare = append(rs.bare, r.tables...)
	}
	rs.list = append(rs.list, r)
	rs.bytes += fixedBytes + types.Footprint(r.params)
}

// cut forgets all but the first n.
func (rs *readSet) cut(n int) {
	for _, r := range rs.list[n:] {
		r.at.release()
	}
	rs.list, rs.bare = rs.list[:n], nil
}

// tables returns those that must be unchanged at COMMIT, sorted.
func (rs *readSet) tables() (all []uint32) {
	for _, r := range rs.list {
		for _, table := range r.tables {
			if at, there := slices.BinarySearch(all, table); !there {
				all = slices.Insert(all, at, table)
			}
		}
	}
	return all
}

// comparesReads tells whether what the transaction reads must be the same when it commits.
func (t *Transaction) comparesReads() bool { return t.Isolation == ast.Serializable }

// staysReadOnly tells whether the transaction will commit no write. READ ONLY may have come after one, or may end with a savepoint.
func (t *Transaction) staysReadOnly() bool {
	return t.ReadOnly && !t.changes.Writes() && (len(t.savepoints) == 0 || t.savepoints[0].mark.readOnly)
}

// read runs a query and adds it to what COMMIT checks.
func (rs *readSet) read(ctx context.Context, p *Portal) error {
	t := rs.tx
	if err := t.stateFor(ctx, p); err != nil {
		return err
	}
	checked, err := rs.expectRow(ctx, p)
	if err == nil && !checked && (p.computesOnDemand() || p.Plan.Kind == plan.Copy || p == rs.report) {
		return t.startQuery(ctx, p)
	}
	var rows raftlog.Rows
	if take := t.collecting(p, &rows); err == nil && checked {
		err = t.each(ctx, p, t.viewOf(t.state, p.Plan.Catalog), exec.Host{}, take)
	} else if err == nil {
		err = t.execute(ctx, p, Writing{}, take)
	}
	if err == nil {
		p.Rows = p.Returned(rows)
	}
	return err
}

// expectRow has the log read the row of a simple query again, and tells whether it will.
func (rs *readSet) expectRow(ctx context.Context, p *Portal) (checked bool, err error) {
	t := rs.tx
	if !p.Plan.ReadsOneRow() || p.Plan.NamesLocal || !rs.isStoredAsPlanned(p.Plan, p.Plan.ReadsRelations[0]) || t.changes.ExpectedBytes() > t.settings.WorkspaceBytes/16 {
		return false, nil
	}
	search, err := p.Plan.Row.Of(t.FormulaEnv(ctx, p.Plan.Catalog), p.Params)
	if err != nil { // The query reports that, if it comes to compute the value.
		return false, context.Cause(ctx)
	}
	x, err := t.expectation(ctx, t.state, p.Plan, search)
	if err == nil {
		t.changes.Expect(x)
	}
	return true, err
}

// isStoredAsPlanned tells whether the state of the transaction has a table with the definition that a plan knows.
func (rs *readSet) isStoredAsPlanned(p *plans.Plan, table uint32) bool {
	stored := rs.tx.state.catalog
	return stored.RelationByOID(table) != nil && stored.VersionOf(table) == p.Catalog.VersionOf(table)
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
	w.record, w.shown = raftlog.AppendRow(append(w.record[:0], 0), values), true
	w.hash.Write(w.record)
}

// begin notes what a query is about to read, which end completes. A query is left out if it finds its row by a key and locks all columns of that row.
func (rs *readSet) begin(p *Portal, rows *resultset.Query, w Writing, seen *witness) (end func(failure error)) {
	r := &read{plan: p.Plan, tables: replicatedAmong(p.Plan, rows.Execution().Plan().Tables)}
	if len(r.tables) == 0 {
		return func(error) {}
	}
	if w.Repeats || w.Writer == nil && p.Plan.Kind != plan.Write {
		rs.repeatable(r, p, rows)
	}
	byKey := p.Plan.LocksRows() && len(r.tables) == 1 && (p.Plan.Bounded && p.Plan.Locks[0].Strength != ast.ForKeyShare || p.Plan.Rival)
	early := w.Writer != nil && !byKey // Its rows may make the transaction take a newer state before it ends.
	if early {
		rs.add(r)
	}
	state := rs.tx.state
	return func(failure error) {
		r.digest, r.done = seen.hash.Sum64(), failure == nil
		switch {
		case early:
		case (r.done || showsData(failure)) && !(byKey && seen.shown):
			rs.add(r)
			if rs.tx.state != state && rs.tx.node.Store.Changed(r.tables, state.Index) {
				rs.overtaken = p.Plan
			}
		default:
			r.at.release()
		}
	}
}

// showsData tells whether the failure of a query may say something about the rows that it has read. The client may go on from a savepoint.
func showsData(failure error) bool {
	ofWaits := []string{pgerr.SerializationFailure, pgerr.DeadlockDetected, pgerr.LockNotAvailable, pgerr.QueryCanceled}
	return failure != nil && !slices.Contains(ofWaits, pgerr.Code(failure))
}

// replicatedAmong returns those of some tables of a statement that are not local. Nobody else changes the others.
func replicatedAmong(p *plans.Plan, tables []uint32) []uint32 {
	if !p.NamesLocal {
		return tables
	}
	return slices.DeleteFunc(slices.Clone(tables), func(oid uint32) bool { return p.Catalog.RelationByOID(oid).IsLocal() })
}

// witnessRows is begin for a query that computes its rows on demand. Its digest is complete when the query is closed.
func (rs *readSet) witnessRows(p *Portal, rows *resultset.Query) {
	r := &read{plan: p.Plan, tables: replicatedAmong(p.Plan, rows.Execution().Plan().Tables), stopped: true}
	if len(r.tables) == 0 {
		return
	} else if runsOnce(p.Plan) || p.Plan.Kind == plan.Write {
		rs.add(r)
		return
	}
	seen := newWitness()
	rs.repeatable(r, p, rows)
	rs.add(r)
	rows.Around = func(step func() error) error {
		err := step()
		if r.stopped = !rows.Ended(); err == nil && r.stopped {
			seen.see(rows.Values())
			r.rows++
		} else if showsData(err) {
			r.query = nil
		}
		return err
	}
	closed := rows.Closed
	rows.Closed = func() {
		r.digest, r.done = seen.hash.Sum64(), true
		rs.open = slices.DeleteFunc(rs.open, func(other *resultset.Query) bool { return other == rows })
		closed()
	}
	rs.open = append(rs.open, rows)
}

// end closes the queries whose rows the client has left unread, since the transaction ends.
func (rs *readSet) end() {
	for len(rs.open) > 0 {
		rs.open[0].Close()
	}
}

// sameRows runs a query again on a state, without locks and without writes, and tells whether it has the same digest.
func (rs *readSet) sameRows(ctx context.Context, r *read, s *state) (same bool, err error) {
	t := rs.tx
	defer func(now *settings.State, began int64) { t.settings, t.began = now, began }(t.settings, t.began)
	t.settings, t.began = r.settings, r.began
	if r.draws != nil {
		defer t.running(&execution{plan: r.plan, drawn: r.draws.drawn.Again()})()
	}
	seen, left := newWitness(), r.rows
	if r.stopped && left == 0 {
		return true, nil
	}
	p := &Portal{Plan: r.plan, Params: r.params, Planned: r.query, rerun: true}
	host := exec.Host{Witness: seen.see}
	if r.skipped != nil {
		host.Locker = r.skipped
	}
	err = t.each(ctx, p, t.viewAt(s, r.plan.Catalog, r.at.clone()), host, func(row []types.Value) error {
		seen.see(row)
		if left--; r.stopped && left == 0 {
			return ErrEnough
		}
		return nil
	})
	return seen.hash.Sum64() == r.digest, err
}

// runsOnce tells whether a statement calls functions that must not run a second time.
func runsOnce(p *plans.Plan) bool { return p.Effects.Has(effect.Calls | effect.TakesAdvisory) }

// recheck fails unless all that a SERIALIZABLE transaction has read is the same in a newer state than its own.
func (rs *readSet) recheck(ctx context.Context, newer *state) error {
	t := rs.tx
	if !t.comparesReads() || t.state == nil {
		return nil
	}
	for _, x := range t.changes.Expected {
		if t.node.Store.Changed(x.Tables, t.state.Index) {
			digest, err := t.digest(ctx, newer, &x)
			if err := sameResult(x.Plan, bytes.Equal(digest, x.Expect), err); err != nil {
				return err
			}
		}
	}
	for _, r := range rs.list {
		if !t.node.Store.Changed(r.tables, t.state.Index) {
			continue
		} else if r.query == nil || !r.done {
			return rowlocks.ErrReadChanged(r.plan)
		}
		compare := rs.sameRows
		if r.sawUndone {
			compare = rs.sameSearches
		}
		same, err := compare(ctx, r, newer)
		if err := sameResult(r.plan, same, err); err != nil {
			return err
		}
	}
	return nil
}

// sameResult returns the error for a query that has run again.
func sameResult(p *plans.Plan, same bool, err error) error {
	if err == nil && !same || dependsOnData(err) {
		return rowlocks.ErrReadChanged(p)
	}
	return err
}

// recheckOnNewest is recheck for the newest state. The transaction keeps its own.
func (rs *readSet) recheckOnNewest(ctx context.Context) error {
	newest, err := rs.tx.newestState(ctx)
	if err != nil {
		return err
	}
	defer newest.release()
	return rs.recheck(ctx, newest)
}

// check brings a transaction that is about to commit to a state after which the tables that it has
// read are unchanged, as far as this node knows. again tells that the log has found otherwise. Those that
// share a table take turns, for each would undo the other's check.
func (rs *readSet) check(ctx context.Context, again bool) error {
	t := rs.tx
	read := rs.tables()
	if err := rs.refuseOvertaken(); err != nil {
		return err
	} else if len(read) == 0 || t.commit.isPrepared() {
		return nil
	}
	tables := slices.Compact(slices.Sorted(slices.Values(slices.Concat(read, t.changes.Written()))))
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
	if err := t.reachIndex(ctx, max(t.index, g.AsNewAs())); err != nil || !again && !t.node.Store.Changed(read, t.state.Index) {
		return err
	}
	return t.advance(ctx)
}

// conditions say that the tables which the transaction has read are as in its state.
func (rs *readSet) conditions() (conditions []raftlog.Condition) {
	for _, table := range rs.tables() {
		if table >= catalog.FirstUserOID {
			conditions = append(conditions, raftlog.Condition{Relation: table, Index: rs.tx.state.Index})
		}
	}
	if conditions == nil {
		return nil
	}
	return append(conditions, raftlog.Condition{Index: rs.tx.state.Index})
}

// hold has a SERIALIZABLE transaction hold what it reads, before the statement of p.
func (rs *readSet) hold(ctx context.Context, p *plans.Plan) error {
	t := rs.tx
	if !t.comparesReads() || t.staysReadOnly() {
		return nil
	}
	rs.stopIdleTimer()
	wrote := !p.OnlyQueries() || len(t.changes.Wrote) > 0
	rs.Note(p, wrote)
	if rs.held == len(rs.Tables) || !wrote && (p.Last.Load() || rs.report != nil) {
		return nil
	}
	fresh := rs.Tables[rs.held:]
	g := t.lockIfPossible(ctx, locks.OnTables(fresh, locks.SIRead))
	rs.held = len(rs.Tables)
	t.index = max(t.index, g.AsNewAs()) // a state that is taken later is as new
	// What only reads is never refused, and might be in a newer state.
	if t.state == nil || g.AsNewAs() <= t.state.Index || rs.shown || len(t.open) > 0 || !wrote && len(rs.list)+len(t.changes.Expected) > 0 {
		return nil
	}
	if err := t.reachIndex(ctx, g.AsNewAs()); err != nil || !t.node.Store.Changed(fresh, t.state.Index) {
		return err
	}
	return t.advance(ctx)
}

// startIdleTimer has the SIRead locks expire if the client sends nothing for locks.ReadsHeldAsleep.
func (rs *readSet) startIdleTimer() {
	if rs.stopIdleTimer(); rs.held > 0 {
		rs.asleep = time.AfterFunc(locks.ReadsHeldAsleep, rs.tx.locks.Lapser(rs.Tables[:rs.held]))
	}
}

// stopIdleTimer keeps these locks, since the client has sent its next statement.
func (rs *readSet) stopIdleTimer() {
	if rs.asleep != nil {
		rs.asleep.Stop()
		rs.asleep = nil
	}
}
