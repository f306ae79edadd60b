package txn

import (
	"context"
	"strconv"

	"polyreme/locks"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/sqlfsm"
	"polyreme/txn/rowlocks"
)

// claimRounds bounds how often a statement runs again because what it waited
// for changed the rows under it.
const claimRounds = 20

// queueRounds is the same where it takes the next row of a queue: workers that are nearer to the leader may be first many times.
const queueRounds = 1000

// claims are the locks of rows and tables that a transaction has at the leader, and the rows
// that it has changed without.
type claims struct {
	*Client
	owner   uint64 // of the locks, 0 for none
	kept    bool   // the locks are for the next transaction if this one ends in a conflict
	named   bool   // the entry says that they end with it
	eager   bool   // the transaction claims what it writes in any case
	held    locks.Claimed
	changed rowlocks.Changed // without their locks
	reads   heldReads
}

// take asks for locks and returns the log index that the transaction's state must
// contain to see what earlier owners committed.
func (k *claims) take(ctx context.Context, c locks.Claim) (locks.Grant, error) {
	k.own()
	limited, stop := k.limitLock(ctx)
	defer stop()
	done := k.host.Waits(lockEvent(c.Items))
	g := k.node.Locks.Acquire(limited, k.owner, c)
	done()
	k.held.Add(c.Items, g.Held)
	k.changed.Claimed(&k.held)
	switch g.Outcome {
	case locks.Busy:
		return g, k.errBusy(c.Items[g.Missed].Key)
	case locks.Deadlock:
		return g, pgerr.New(pgerr.DeadlockDetected, "deadlock detected").
			WithDetail("This transaction and others wait for each other's locks.").
			WithHint("The transaction might succeed if retried.")
	case locks.Abandoned:
		if cause := context.Cause(limited); cause != nil {
			return g, cause
		}
		return g, limited.Err()
	}
	return g, nil
}

// own makes the transaction an owner of locks.
func (k *claims) own() {
	if k.owner == 0 {
		k.owner = k.node.Locks.NewOwner(k.pid)
	}
}

// limitLock returns the context of a wait for locks: it ends after lock_timeout.
func (c *Client) limitLock(ctx context.Context) (limited context.Context, done func()) {
	if c.settings.LockTimeout == 0 {
		return ctx, func() {}
	}
	return context.WithTimeoutCause(ctx, c.settings.LockTimeout,
		pgerr.New(pgerr.LockNotAvailable, "canceling statement due to lock timeout"))
}

func (k *claims) errBusy(key locks.Key) error {
	what := "row in relation"
	if key.Whole {
		what = "relation"
	}
	name := strconv.FormatUint(uint64(key.Relation), 10)
	if cat, err := k.Catalog(context.Background()); err == nil {
		if r := cat.RelationByOID(key.Relation); r != nil {
			name = r.Name
		}
	}
	return pgerr.New(pgerr.LockNotAvailable, "could not obtain lock on %s %q", what, name)
}

// undo gives up the locks that the transaction claimed after the first n.
func (k *claims) undo(ctx context.Context, n int) {
	if gone := k.held.Cut(n); len(gone) > 0 {
		k.node.Locks.Undo(ctx, k.owner, gone)
	}
}

// release gives up the locks of a transaction that is over. committed is where the log has it,
// 0 if it does not.
func (k *claims) release(committed raftlog.Index) {
	k.wake()
	switch {
	case k.kept:
		return
	case k.owner == 0:
	case k.held.Len() == 0 && !k.reads.asked && k.node.Locks.Forget(k.owner):
	case k.named && committed > 0:
		k.node.Locks.Done(k.owner)
	default:
		k.node.Locks.Release(k.owner, committed)
	}
	k.owner, k.reads.asked = 0, false
}

// loggedOwner returns the name under which the entry of the transaction ends its locks where it is
// applied, "" where it has none.
func (k *claims) loggedOwner() string {
	if k.owner == 0 || k.kept || k.held.Len() == 0 {
		return ""
	}
	k.named = true
	return k.node.Locks.Name(k.owner)
}

// needs returns the state that a block with new locks must see: what their last owners
// left and, if it can afford to move, what others did before anybody had such locks.
func (t *Transaction) needs(g locks.Grant) raftlog.Index {
	if t.oneSnapshot() || !t.place.affordable() {
		return g.AsNewAs
	}
	return max(g.AsNewAs, g.Unlocked)
}

// catchLocks brings the transaction's state up to what the locks demand: the state in
// which the rows are as their last owners left them. A block with one snapshot
// cannot move on. again tells that the state is another one now.
func (t *Transaction) catchLocks(ctx context.Context, g locks.Grant) (again bool, err error) {
	if t.isolated() { // it stays, and looks there (meetOthers)
		t.index = max(t.index, g.AsNewAs, g.Unlocked)
		return false, nil
	}
	needed := t.needs(g)
	if t.place.workspace == nil || needed <= t.place.workspace.Index || t.place.stuck() {
		return false, nil
	}
	if t.oneSnapshot() {
		return false, pgerr.New(pgerr.SerializationFailure, sqlfsm.ConcurrentUpdate).
			WithHint("The transaction might succeed if retried.")
	}
	if err := t.reachIndex(ctx, needed); err != nil {
		return false, err
	}
	return true, t.rebase(ctx)
}

// lockEvent is what PostgreSQL calls a wait for items: for a row it waits for the
// transaction that has changed it.
func lockEvent(items []locks.Item) string {
	if len(items) > 0 && items[0].Key.Whole {
		return "relation"
	}
	return "transactionid"
}

// LockTables is LOCK TABLE. What it waited for is seen by what follows in the transaction.
// Writes and row locks of others respect it; a query never waits, it has its snapshot.
func (t *Transaction) LockTables(ctx context.Context, c locks.Claim) error {
	if err := t.claimOwn(ctx); err != nil {
		return err
	}
	g, err := t.claims.take(ctx, c)
	if err != nil {
		return err
	}
	if _, err := t.catchLocks(ctx, g); err != nil {
		return err
	}
	t.index = max(t.index, g.AsNewAs, g.Unlocked) // a state that is taken later is as new
	return nil
}
