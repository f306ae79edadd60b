package txn

import (
	"context"

	"polyreme/locks"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/effect"
	"polyreme/raftlog"
	"polyreme/sqlfsm"
	"polyreme/txn/plans"
)

// The state that a statement sees
//
// At READ COMMITTED each statement has a snapshot of its own, as in PostgreSQL, and a transaction that waits for its client has none. The
// statements of a function share one for as long as no table that they touch has changed in what was acknowledged before: the leader tells how
// far that goes. A write by key waits only for changes of the schema and of privileges, since the locks of its rows tell the rest (bykey.go).
// At the other levels the first snapshot stays (adopt.go). It is parked between statements. A statement resumes it with
// ensureState or its query, and all other work goes through watching.
//
// The changes of the transaction are in no snapshot, so taking a newer one costs the same however many they are.

// state is a snapshot of the database. The transaction and its open queries share it.
type state struct {
	*sqlfsm.Reader
	users   int
	catalog *catalog.Catalog
	// borrowed tells that the reader is that of a calling query, which releases it.
	borrowed bool
	adoption
}

// release ends one use. It takes nil.
func (s *state) release() {
	if s == nil {
		return
	}
	s.users--
	if s.users == 0 {
		if s.adopted.Close(); !s.borrowed {
			s.Release()
		}
	}
}

// newestState returns the newest state of this node, which the caller has to release. The changes of the transaction fit its schema.
func (t *Transaction) newestState(ctx context.Context) (*state, error) {
	reader, err := t.node.Store.Reader(ctx)
	if err != nil {
		return nil, err
	}
	return t.loadState(reader)
}

// loadState takes over a reader, and returns its state.
func (t *Transaction) loadState(reader *sqlfsm.Reader) (*state, error) {
	cat, err := t.node.Catalogs.At(reader)
	s := t.stateOf(reader, cat)
	if err = reader.Err(err); err == nil {
		err = t.followCatalog(cat)
	}
	if err != nil {
		s.release()
		return nil, err
	}
	return s, nil
}

func (t *Transaction) stateOf(reader *sqlfsm.Reader, cat *catalog.Catalog) *state {
	if !t.hasRun {
		t.standing, _ = t.locks.Standing()
		t.hasRun, t.firstState = true, reader.Index
	}
	return &state{Reader: reader, users: 1, catalog: cat}
}

// hasSnapshot tells whether the transaction keeps one state, and has taken it. There may be no transaction.
func (t *Transaction) hasSnapshot() bool { return t != nil && t.state != nil && t.oneSnapshot() }

// ensureState gives the transaction a state, unless it has one, and a connection on that state.
func (t *Transaction) ensureState(ctx context.Context) (err error) {
	if t.state != nil {
		return t.state.Resume(ctx)
	}
	if !t.hasRun {
		if err := t.reachIndex(ctx, t.index); err != nil {
			return err
		}
	}
	t.state, err = t.newestState(ctx)
	return err
}

// dropState gives up the state, unless the transaction has to keep it.
func (t *Transaction) dropState() {
	if !t.oneSnapshot() {
		t.state.release()
		t.state = nil
	}
}

// rest gives up the connection while the transaction waits for its client, unless a query is open on it.
func (t *Transaction) rest() {
	if t.dropState(); t.state != nil && t.state.users == 1 {
		t.state.Park()
	}
}

// advance gives the transaction the newest state. Open queries keep theirs. At SERIALIZABLE all that it has read must be the same there.
func (t *Transaction) advance(ctx context.Context) error {
	t.dropState()
	next, err := t.newestState(ctx)
	if err != nil {
		return err
	}
	if err := t.reads.recheck(ctx, next); err != nil {
		next.release()
		return err
	}
	t.state.release()
	t.state = next
	return nil
}

// stateFor gives the transaction a state that the statement of p may see, and has p planned for it.
func (t *Transaction) stateFor(ctx context.Context, p *Portal) error {
	stale, err := t.staleFor(ctx, p.Plan)
	if err != nil {
		return err
	}
	return t.takeState(ctx, p, stale)
}

// staleFor waits until this node has a state that a statement may see, and tells whether the transaction has an older one.
func (t *Transaction) staleFor(ctx context.Context, p *plans.Plan) (stale bool, err error) {
	switch {
	case p.GoesByLocks() && !t.oneSnapshot():
		err = t.reach(ctx, raftlog.OnlySchema)
		return t.lacks(t.admitted, p), err
	case !t.hasRun:
		return false, t.freshen(ctx)
	case t.oneSnapshot() && p.Effects.Has(effect.SequenceRows): // No snapshot holds for sequences.
		return false, t.reach(ctx, raftlog.Interest{})
	case t.oneSnapshot():
		return false, nil
	}
	return t.behind(ctx, p)
}

// takeState is stateFor once it is known whether the present state is too old.
func (t *Transaction) takeState(ctx context.Context, p *Portal, stale bool) error {
	if stale {
		t.dropState()
	}
	if err := t.ensureState(ctx); err != nil {
		return err
	}
	if err := t.freshPlan(ctx, p); err != nil {
		return err
	}
	return t.kept.showGone(ctx, p)
}

// behind tells whether the state lacks a change of a table that a statement touches, which was
// acknowledged before the statement.
func (t *Transaction) behind(ctx context.Context, p *plans.Plan) (bool, error) {
	if len(p.Touches) == 0 && !p.Effects.Has(effect.SequenceRows|effect.ReadsByCalls) {
		return false, nil
	}
	index, err := t.acknowledgedIndex(ctx)
	return err == nil && t.lacks(index, p), err
}

// acknowledgedIndex returns a state of this node that has all that was acknowledged before the statement, and all that it has waited for.
func (t *Transaction) acknowledgedIndex(ctx context.Context) (raftlog.Index, error) {
	if err := t.hot.outlastAll(ctx); err != nil {
		return 0, err
	}
	err := t.reach(ctx, raftlog.Interest{})
	return max(t.acknowledged, t.index, t.admitted), err
}

// outdated tells whether the state lacks what the last holders of some locks did to a table that a
// statement touches.
func (t *Transaction) outdated(ctx context.Context, g locks.Grant, p *plans.Plan) (bool, error) {
	index := t.lastHeld(g)
	if t.state == nil || index <= t.state.Index {
		return false, nil
	}
	err := t.reachIndex(ctx, index)
	return err == nil && t.lacks(index, p), err
}

// lastHeld is the state that has all that the last holders of some rows did. Who has a table to itself takes no locks of
// rows, so for a transaction that keeps one state the locks of its tables count, too.
func (t *Transaction) lastHeld(g locks.Grant) raftlog.Index {
	if t.oneSnapshot() {
		return max(g.AsNewAs(), t.admitted)
	}
	return g.AsNewAs()
}

// lacks tells whether a statement might see something else in the state at an index, which this node has,
// than in that of the transaction.
func (t *Transaction) lacks(index raftlog.Index, p *plans.Plan) bool {
	return t.state != nil && t.state.Index < index && (p.Effects.Has(effect.SequenceRows|effect.ReadsByCalls) || t.node.Store.Changed(p.Touches, t.state.Index))
}
