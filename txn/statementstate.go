package txn

import (
	"context"
	"time"

	"polyreme/locks"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/settings"
	"polyreme/raftlog"
	"polyreme/txn/plans"
)

// The state that a statement sees at READ COMMITTED
//
// PostgreSQL gives each statement of a block a snapshot of its own. Here the block's
// workspace stands on one state, and what the block did runs again when it moves to
// another. It moves before a statement if a table that this one touches has changed
// in what was acknowledged before: the leader tells how far that goes. Only writes by
// key of which the client learns nothing but that they found their row do without the
// question, and without moving, while the state is not old: they mostly are right, and
// where they found no row, or failed, they ask and run again (writeClaimed).

const (
	// stateAge is how old the state may be that a write by key runs on.
	stateAge = 10 * time.Millisecond
	// A block moves while what it runs again takes less than replayFree and replayShare
	// times its own work. A longer one sees older states, and validation decides.
	replayFree  = 20 * time.Millisecond
	replayShare = 4
)

// stateFor has the workspace stand on a state that the statement of p may see, and p
// planned for it.
func (t *Transaction) stateFor(ctx context.Context, p *Portal) error {
	stands := t.place.stands()
	t.place.byKey = !stands && t.byKey(p.Plan)
	err := t.enter(ctx)
	t.place.byKey = false
	if err != nil {
		return err
	}
	if stands {
		t.place.fresh = false
		if err := t.renew(ctx, p.Plan); err != nil {
			return err
		}
	}
	return t.freshPlan(ctx, p)
}

// firstState sees to it that the state here may be the first that the block stands on.
func (t *Transaction) firstState(ctx context.Context) error {
	t.place.fresh = !t.place.byKey || t.oneSnapshot() || t.settings.ReadConsistency != settings.Linearizable
	if t.place.fresh {
		return t.freshen(ctx)
	}
	needed := t.index
	if !t.node.Leads() { // the leader has all that it has acknowledged
		index, err := t.node.Log.ReadIndexWithin(ctx, stateAge)
		if err != nil {
			return err
		}
		needed = max(needed, index)
	}
	if t.node.Store.AppliedIndex() >= needed {
		return nil
	}
	t.place.fresh = true
	return t.freshen(ctx) // has the leader tell this node at once what is committed
}

// renew moves the block to the newest state where the statement asks for it.
func (t *Transaction) renew(ctx context.Context, p *plans.Plan) error {
	if t.oneSnapshot() || t.place.stuck() {
		t.place.fresh = true // it stays where it is
		return nil
	}
	if t.byKey(p) {
		if time.Since(t.place.taken) < stateAge {
			return nil
		}
	} else if err := t.ask(ctx); err != nil {
		return err
	}
	if !t.behind(p) {
		return nil
	}
	return t.rebase(ctx)
}

// readsOwnRow tells whether a query finds one row by its key that the block has changed
// and locked: there is nothing newer to see.
func (t *Transaction) readsOwnRow(ctx context.Context, p *Portal) (bool, error) {
	if p.Plan.KeySQL == "" || t.oneSnapshot() || !t.place.stands() || t.claims.held.Len() == 0 {
		return false, nil
	}
	if err := t.freshPlan(ctx, p); err != nil || p.Plan.KeySQL == "" {
		return false, err
	}
	found, err := t.query(ctx, p, p.Plan.KeySQL)
	if err != nil {
		return false, err
	}
	defer found.Close()
	more, err := found.Next()
	if err != nil || !more {
		return false, err
	}
	relation := p.Plan.ReadsRelations[0]
	row := locks.Item{Key: locks.Key{Relation: relation, Row: found.Column(0).Int64()}, Mode: locks.ForNoKeyUpdate}
	return t.claims.held.Covers(row) && len(t.script.Uncovered(p.Plan.ReadsRelations)) == 0, nil
}

// ask waits until this node has all that was acknowledged before.
func (t *Transaction) ask(ctx context.Context) error {
	t.place.fresh = true
	return t.reach(ctx, raftlog.Interest{})
}

// behind tells whether a table that the statement touches has changed since the state
// that the block stands on, and the block can afford to move.
func (t *Transaction) behind(p *plans.Plan) bool {
	return t.place.affordable() && t.node.Store.Changed(p.Touches, t.place.workspace.Index)
}

// affordable tells whether the block may run again what it did, to see a newer state.
func (p *place) affordable() bool { return p.replayed <= replayFree+replayShare*p.worked }

// byKey tells whether a write changes rows by their keys, or inserts what it says, and
// its client learns only whether it did. Where somebody has locks of the table the rows
// may be shown, too: their locks tell how new the state must be.
func (c *Client) byKey(p *plans.Plan) bool {
	if p.Kind != plan.Write || !p.Bounded || p.Searches {
		return false
	}
	if insert, ok := p.Raw.Stmt.(*ast.InsertStmt); ok {
		return insert.OnConflict == nil
	}
	return p.Result == nil || c.node.Locks.Active(p.Target)
}

// stuck tells whether a portal is suspended amid rows of the workspace, which cannot move
// then: COMMIT finds out whether it had to.
func (p *place) stuck() bool { return len(p.open) > 0 }

// rebase moves the block to the newest state: what it did runs again there, and
// must have the results that the client was shown.
func (t *Transaction) rebase(ctx context.Context) error {
	if err := t.place.workspace.Rebase(); err != nil {
		return t.workspaceFailed(ctx, err)
	}
	t.place.taken = time.Now()
	return t.rerun(ctx)
}
