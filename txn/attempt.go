package txn

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"

	"polyreme/pgsql/effect"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/service/sequence"
	"polyreme/txn/deferred"
	"polyreme/txn/placeholder"
	"polyreme/txn/plans"
	"polyreme/txn/rowlocks"
)

// The commit of held writes
//
// Their client has no answer yet, so they can run again unnoticed. An optimistic attempt therefore mostly sends no message but its entry. It runs in the
// executor on one state of this node, and locks no row and no key. Its weak locks only say that no block has any in these tables. Apply
// refuses the entry if a row has another hash, a key is taken, a parent is gone or the schema has changed.
//
// Apply can confirm only changes. An error, and a row that was not found or was left alone, count if the state has all that was
// acknowledged before.
//
// While blocks have locked rows of a table, an attempt locks its rows too. These locks yield to optimistic writes, or else such attempts would keep
// each other on the slow way for ever.

// caution is how much an attempt does to succeed. Each refusal raises it.
type caution uint8

const (
	anyState      caution = iota // The attempt takes the state that the node has.
	freshState                   // It first asks how new that state must be.
	ordinaryLocks                // It locks as a block does.
)

// guard is how one run of an attempt keeps others from its rows.
type guard uint8

const (
	byLocks         guard = iota // The run locks as a block does.
	byYieldingLocks              // Its locks are those of locks.Request.Yields.
	byConditions                 // It is optimistic: it locks no rows.
	blind                        // It is optimistic, has one plain INSERT, and takes no snapshot. Only apply tests its keys and parents.
)

// attempt runs and commits the held writes of a transaction. It is zero until the transaction ends.
type attempt struct {
	tx      *Transaction
	writes  []heldWrite
	results []raftlog.StatementResult
	caution caution
	guard   guard
	// validates tells that the writes have read rows which they leave unchanged, and so have to run at the level of their transaction.
	validates bool
	// drawn has the values of sequences, which each run gets again. placeholders stands in for them, or is nil.
	drawn        sequence.Drawn
	placeholders *placeholder.Set
	named        namedKeys
	// before is what the transaction had before the first run.
	before struct {
		isolation ast.Isolation
		events    deferred.State
		locks     int
		current   map[uint32]int64
		last      uint32
	}
}

// errRefused ends an attempt that has to be made again.
var errRefused = rowlocks.ErrUpdated()

// errCircle ends an attempt that is in a deadlock with nothing but other attempts.
var errCircle = rowlocks.ErrDeadlock()

// circlesMax is how often one transaction gives way like that.
const circlesMax = 1000

// commitHeld commits a transaction that has held writes, and answers them.
func (t *Transaction) commitHeld(ctx context.Context) error {
	a := &t.attempt
	a.tx, a.writes, t.held = t, t.held, nil
	a.before.isolation, a.before.events, a.before.locks = t.Isolation, t.Deferred.State, len(t.locks.Items())
	if a.some(func(p *plans.Plan) bool { return p.Effects.Has(effect.AsksDrawn) }) {
		a.before.current, a.before.last = maps.Clone(t.drawn.values), t.drawn.last
	}
	for number, circles := 1, 0; ; number++ {
		t.changes.GuessesRowIDs = number <= retriesMax/2 && a.some(func(p *plans.Plan) bool { return p.NamesCtid })
		err := a.run(ctx)
		t.weakLocks.Release(t.commit.index)
		if err != nil && a.placeholders != nil { // Its rows have no true values.
			a.results = nil
		}
		if errors.Is(err, errCircle) && circles < circlesMax { // The others go on now, so this run does not count.
			number, circles = number-1, circles+1
		} else if !conflicts(err) || number == retriesMax {
			return answer(a.writes, a.results, err)
		}
		if err := a.undo(ctx, errors.Is(err, errLocksLost)); err != nil {
			return answer(a.writes, nil, err)
		}
	}
}

func (a *attempt) isOptimistic() bool { return a.guard >= byConditions }

// hasLostWeakLocks tells whether the node was cut off while an optimistic attempt waited for its state, and a block may have got its rows.
func (a *attempt) hasLostWeakLocks() bool {
	if !a.isOptimistic() {
		return false
	}
	_, kept := a.tx.weakLocks.Standing()
	return !kept
}

// some tells whether the plan of one of the writes meets a condition.
func (a *attempt) some(meets func(*plans.Plan) bool) bool {
	return slices.ContainsFunc(a.writes, func(w heldWrite) bool { return meets(w.portal.Plan) })
}

// run makes one attempt.
func (a *attempt) run(ctx context.Context) error {
	t := a.tx
	if err := a.chooseLocks(ctx); err != nil {
		return err
	}
	run := a.runLocked
	if a.isOptimistic() {
		run = a.runOptimistic
	}
	if err := run(ctx); err != nil {
		return err
	}
	if a.needsOwnLevel() {
		a.validates = true
		return errRefused
	}
	if err := a.lockNamed(ctx); err != nil {
		return err
	}
	if err := t.commit.run(ctx); err != nil {
		return err
	}
	for i := 0; a.placeholders != nil && i < len(a.writes); i++ {
		if p := a.writes[i].portal; p.Plan.Result != nil {
			p.Rows = a.placeholders.Show(p.Returned(a.results[i].Rows), p.Plan.Serial.Returned)
		}
	}
	return nil
}

// needsOwnLevel tells whether a run at READ COMMITTED may have a result that the level of the transaction does not allow. A run with locks misses a
// row that others replace meanwhile, although each state has a row with that key. At SERIALIZABLE, a row that stays must still be the same at COMMIT.
func (a *attempt) needsOwnLevel() bool {
	if a.before.isolation < ast.RepeatableRead || a.tx.oneSnapshot() || !a.leavesRows() {
		return false
	}
	return !a.isOptimistic() || a.before.isolation == ast.Serializable && a.tx.changes.Writes()
}

// chooseLocks decides how the attempt locks, and takes the weak locks of an optimistic one.
func (a *attempt) chooseLocks(ctx context.Context) error {
	t := a.tx
	if a.validates || a.some(func(p *plans.Plan) bool { return !p.Reruns }) {
		t.Isolation = a.before.isolation
		return nil
	}
	t.Isolation = ast.ReadCommitted // The writes see only the rows that they change, so all levels give the same result.
	if a.caution == ordinaryLocks {
		return nil
	}
	var tables []uint32
	for _, w := range a.writes {
		if p := w.portal.Plan; p.Target != 0 && !p.Temporary && !slices.Contains(tables, p.Target) {
			tables = append(tables, p.Target)
		}
	}
	if err := t.commit.lockTables(ctx, tables); err != nil { // A later wait would let the rows go stale.
		return err
	}
	contested := a.some(func(p *plans.Plan) bool {
		_, free := t.weakLocks.Try(p.OptimisticLocks)
		return !free
	})
	a.guard = byConditions
	if contested {
		a.guard = byYieldingLocks
		t.weakLocks.Release(0)
		t.cutLocks(a.before.locks)
	}
	return nil
}

func (a *attempt) runLocked(ctx context.Context) error { return a.runEach(ctx, a.tx.writeNow) }

// runEach runs the writes in one way, and then their deferred checks.
func (a *attempt) runEach(ctx context.Context, write writeFunc) (err error) {
	if a.results, err = runHeld(ctx, a.writes, write); err != nil {
		return err
	}
	return a.tx.Deferred.Fire(ctx)
}

func (a *attempt) runOptimistic(ctx context.Context) error {
	if err := a.takeState(ctx); err != nil {
		return err
	}
	serial := a.writes[0].portal.Plan.Serial
	differs := func(p *plans.Plan) bool {
		return p.Serial == nil || p.Serial.Column != serial.Column || p.Serial.Sequence != serial.Sequence
	}
	if a.caution == anyState && !a.some(differs) {
		a.placeholders = placeholder.New(serial)
	}
	failure := a.runEach(ctx, a.writeUnlocked)
	if a.caution == freshState || failure == nil && !a.leavesRows() && a.tx.changes.Writes() || ctx.Err() != nil {
		return failure
	}
	if err := a.confirmState(ctx); err != nil {
		a.results = nil
		return err
	}
	return failure
}

// writeUnlocked runs one write of an optimistic attempt.
func (a *attempt) writeUnlocked(ctx context.Context, p *Portal) (raftlog.StatementResult, error) {
	switch {
	case p.Plan.Modify != nil:
		return a.tx.runModify(ctx, p)
	case p.Plan.Executable:
		return a.tx.runQuery(ctx, p)
	}
	return a.tx.writeNow(ctx, p)
}

// takeState gives an optimistic attempt its state. An INSERT does not wait for its client's last write, which could only make it fail.
func (a *attempt) takeState(ctx context.Context) (err error) {
	t := a.tx
	if a.caution == freshState {
		err = t.reach(ctx, raftlog.Interest{})
	} else if a.some(func(p *plans.Plan) bool { return p.Target != 0 && !p.InsertsValues() }) {
		err = t.reachIndex(ctx, t.index)
	} else if p := a.writes[0].portal.Plan; len(a.writes) == 1 && !p.ChildAndParent {
		return a.takeNoState(ctx, p)
	}
	if err != nil {
		return err
	}
	if err := t.advance(ctx); err != nil {
		return err
	}
	for _, w := range a.writes {
		locked := w.portal.Plan.Statement
		if err := t.freshPlan(ctx, w.portal); err != nil || w.portal.Plan.Statement != locked {
			return cmp.Or(context.Cause(ctx), error(errRefused)) // An attempt with ordinary locks reports the error in its turn.
		}
	}
	return nil
}

// takeNoState makes the attempt blind. It gets a connection for its functions, but pins no snapshot, which would cost more than the INSERT itself.
func (a *attempt) takeNoState(ctx context.Context, p *plans.Plan) error {
	t := a.tx
	reader, err := t.node.Store.Lease(ctx)
	if err != nil {
		return err
	}
	t.dropState()
	reader.Index, reader.Schema = t.node.Store.AppliedIndex(), raftlog.SchemaVersion(p.Version)
	t.state, a.guard = t.stateOf(reader, p.Catalog.Replicated()), blind
	return nil
}

// leavesRows tells whether a write has not changed all rows that it names.
func (a *attempt) leavesRows() bool {
	for i, result := range a.results {
		if result.Changed < int64(a.writes[i].portal.namedRows()) {
			return true
		}
	}
	return false
}

// confirmState returns errRefused unless the writes would do the same on the newest state.
func (a *attempt) confirmState(ctx context.Context) error {
	t, store := a.tx, a.tx.node.Store
	if a.guard == blind || a.placeholders != nil {
		return errRefused
	}
	state := t.state.Index
	t.dropState()
	if err := t.reach(ctx, raftlog.Interest{}); err != nil {
		return err
	}
	if a.some(func(p *plans.Plan) bool {
		return p.Version != uint64(store.SchemaVersion()) || store.Changed(p.Touches, state)
	}) {
		return errRefused
	}
	return nil
}

// complete adds to the entry of an optimistic attempt what nobody has asked about: the versions of all that the plans rely on.
func (a *attempt) complete(e *raftlog.Entry) {
	if !a.isOptimistic() {
		return
	}
	for _, w := range a.writes {
		for _, d := range w.portal.Plan.Used {
			if !slices.Contains(e.Dependencies, d) {
				e.Dependencies = append(e.Dependencies, d)
			}
		}
	}
	if a.placeholders != nil {
		a.placeholders.Encode(e, &a.tx.changes.Session.Operations)
	}
	e.Operations = slices.Insert(e.Operations, 0, a.named.undrawn...)
}

// conclude takes the log's decision on that entry.
func (a *attempt) conclude(result *raftlog.Result) error {
	if p := a.placeholders; p != nil {
		a.tx.node.Values.Forget(p.Sequence())
		for _, d := range result.Draws {
			a.tx.noteDrawn(d.Sequence, d.Value)
		}
		if values := p.Resolve(result); result.Status != raftlog.Applied {
			a.drawn.Values = map[uint32][]int64{p.Sequence(): values}
		} else if values == nil {
			return pgerr.New(pgerr.InternalError, "the rows were inserted, but the log has not told their serial numbers")
		}
	}
	switch result.Status {
	case raftlog.Applied:
		return nil
	case raftlog.Conflict, raftlog.Failed, raftlog.SchemaChanged, raftlog.Outdated, raftlog.Held, raftlog.TooCostly:
		return errRefused
	}
	return result.Unexpected()
}

// needLocks ends an optimistic attempt before something that relies on ordinary locks, or that may wait for others.
func (a *attempt) needLocks() error {
	if !a.isOptimistic() {
		return nil
	}
	a.caution = ordinaryLocks
	return errRefused
}

// undo takes back a run, and prepares the next. lost tells that a fault has taken the locks of the tables.
func (a *attempt) undo(ctx context.Context, lost bool) (err error) {
	t := a.tx
	offered := t.hot.takesPart() && len(t.hot.awaited) > 0
	t.reads.stopIdleTimer()
	t.reads.cut(0)
	t.state.release()
	t.state, t.hasRun, t.writes = nil, false, 0
	t.reads, t.hot, t.Deferred.State = readSet{tx: t}, handOver{tx: t}, a.before.events
	t.changes.RollbackTo(t.begun, false)
	t.changes.Replaced, t.changes.Unlisted = nil, nil
	t.cutLocks(a.before.locks)
	if a.before.current != nil {
		t.drawn.values, t.drawn.last = maps.Clone(a.before.current), a.before.last
	}
	a.caution, a.drawn = min(a.caution+1, ordinaryLocks), a.drawn.Again()
	a.guard, a.placeholders, a.named, a.results = byLocks, nil, namedKeys{}, nil
	if lost || offered { // Its heirs wait for the end of all its locks.
		t.unlock(0)
		for i := 0; err == nil && i < len(a.writes); i++ {
			err = t.Admit(ctx, a.writes[i].portal)
		}
		a.before.locks = len(t.locks.Items())
	}
	return err
}

// attempting tells whether the client is committing held writes.
func (c *Client) attempting() bool { return c.tx != nil && c.tx.attempt.writes != nil }

// isLone tells whether the attempt has one write, whose client sees nothing of it unless it commits.
func (a *attempt) isLone() bool {
	if len(a.writes) != 1 {
		return false
	}
	_, waits := a.writes[0].answer.(*keptAnswer)
	return waits
}

// rowsDrawing counts the rows of the writes that draw from a sequence. After the first value it returns 0.
func (a *attempt) rowsDrawing(sequence uint32) (rows int) {
	if a.drawn.Values[sequence] != nil {
		return 0
	}
	for _, w := range a.writes {
		if slices.Contains(w.portal.Plan.DrawsFrom, sequence) {
			rows += w.portal.namedRows()
		}
	}
	return rows
}

// once moves a sequence, unless an earlier run has done so at this place.
func (a *attempt) once(sequence uint32, move func() (int64, error)) (int64, error) {
	if value, done := a.drawn.Next(sequence); done {
		return value, nil
	}
	value, err := move()
	if err == nil && a.writes != nil {
		a.drawn.Add(sequence, value)
	}
	return value, err
}
