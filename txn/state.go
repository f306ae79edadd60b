package txn

import (
	"context"

	"polyreme/locks"
	"polyreme/pgsql/effect"
	"polyreme/raftlog"
	"polyreme/txn/plans"
)

// The state that a statement sees
//
// At READ COMMITTED PostgreSQL gives each statement a snapshot of its own. Here the workspace stands on one state. That state is stale
// for a statement if a table that the statement touches has changed in what was acknowledged before: the leader tells how far that goes.
// The transaction is rebased then (replay.go). A write by key waits only for changes of the schema and of privileges, since the locks of its rows tell the
// rest (bykey.go). At the other levels the state stays.

// stateFor has the workspace stand on a state that the statement of p may see, and p planned for it.
func (t *Transaction) stateFor(ctx context.Context, p *Portal) error {
	stale, err := t.staleFor(ctx, p.Plan)
	if err != nil {
		return err
	}
	return t.takeState(ctx, p, stale)
}

// staleFor waits until this node has a state that a statement may see, and tells whether the workspace has an older one.
func (t *Transaction) staleFor(ctx context.Context, p *plans.Plan) (stale bool, err error) {
	switch {
	case p.GoesByLocks() && !t.oneSnapshot():
		err = t.reach(ctx, raftlog.OnlySchema)
		return t.hasWorkspace() && t.lacks(t.admitted, p), err
	case !t.hasWorkspace():
		return false, t.freshen(ctx)
	case t.oneSnapshot():
		return false, nil
	}
	return t.behind(ctx, p)
}

// takeState is stateFor once it is known whether the state of the workspace is too old.
func (t *Transaction) takeState(ctx context.Context, p *Portal, stale bool) (err error) {
	if stale {
		err = t.rebase(ctx)
	} else {
		err = t.ensureWorkspace(ctx)
	}
	if err != nil {
		return err
	}
	if err := t.freshPlan(ctx, p); err != nil {
		return err
	}
	if err := t.showGone(ctx, p); err != nil {
		return err
	}
	if err := t.showLocal(ctx, p); err != nil {
		return err
	}
	return t.freshenSequences(ctx, p.Plan)
}

// behind tells whether the workspace lacks a change of a table that a statement touches, which was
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
	if err := t.outlastAll(ctx); err != nil {
		return 0, err
	}
	err := t.reach(ctx, raftlog.Interest{})
	return max(t.acknowledged, t.index, t.admitted), err
}

// outdated tells whether the workspace lacks what the last holders of some locks did to a table that a
// statement touches.
func (t *Transaction) outdated(ctx context.Context, g locks.Grant, p *plans.Plan) (bool, error) {
	index := t.lastHeld(g)
	if index <= t.space.Index {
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
// than in that of the workspace.
func (t *Transaction) lacks(index raftlog.Index, p *plans.Plan) bool {
	return t.space.Index < index && (p.Effects.Has(effect.SequenceRows|effect.ReadsByCalls) || t.node.Store.Changed(p.Touches, t.space.Index))
}

// ensureWorkspace gives the transaction a workspace with all its changes, unless it has one.
func (t *Transaction) ensureWorkspace(ctx context.Context) error {
	if t.hasWorkspace() {
		return nil
	}
	if err := t.reachIndex(ctx, t.index); err != nil {
		return err
	}
	if !t.repeatableRead() && (t.reader == nil || t.state != 0) {
		return t.rebase(ctx)
	}
	t.closeSpace()
	err := t.takeSnapshot(ctx)
	if err == nil {
		err = t.openOwn(ctx)
	}
	if err != nil {
		return err
	}
	return t.replayOrLose(ctx)
}

// rebase puts what the transaction did on the newest state. Queries that read the workspace keep that one.
func (t *Transaction) rebase(ctx context.Context) (err error) {
	if t.space == nil || len(t.space.open) > 0 || t.space.Grown() {
		t.closeSpace()
		t.space, err = t.openSpace(ctx, nil)
	} else if err = t.space.Rebase(); err != nil {
		err = t.workspaceFailed(ctx, err)
	}
	if err != nil {
		return err
	}
	return t.replayOrLose(ctx)
}

// rebaseAmid is rebase for a statement that is under way.
func (t *Transaction) rebaseAmid(ctx context.Context) error {
	if err := t.keepSequences(); err != nil {
		return err
	}
	return t.rebase(ctx)
}

// takeSnapshot has the transaction see one state.
func (t *Transaction) takeSnapshot(ctx context.Context) (err error) {
	if t.reader == nil {
		t.reader, err = t.node.Store.Reader(ctx)
	}
	return err
}

func (t *Transaction) rebaseOnNewest(ctx context.Context) error {
	if err := t.catchUp(ctx); err != nil {
		return err
	}
	return t.rebase(ctx)
}
