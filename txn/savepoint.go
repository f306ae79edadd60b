package txn

import (
	"context"
	"errors"
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/settings"
	"polyreme/pgwire/pgerr"
	"polyreme/txn/changeset"
	"polyreme/txn/deferred"
	"polyreme/txn/local"
	"polyreme/txn/writebuffer"
)

// savepoint is where ROLLBACK TO returns to.
type savepoint struct {
	name string
	mark mark
}

// mark is how far a transaction was.
type mark struct {
	undoable
	changes  changeset.Mark
	events   deferred.State
	adopted  writebuffer.View // of its state
	reads    int              // at SERIALIZABLE
	locks    int              // of rows and tables
	advisory int              // requests for advisory locks
	listens  int              // LISTEN and UNLISTEN
	settings *settings.State  // in force
	base     *settings.State  // outside of SET LOCAL
	readOnly bool
}

// undoable is what ROLLBACK TO takes back by an assignment. A copy stays as it is.
type undoable struct {
	sequences ownSequences
	// local is the state of the session's local relations.
	local *local.State
	// created are the temporary tables with ON COMMIT, in the order of their creation.
	created []plan.OnCommit
	// renumbered are the tables whose ctids the client has read before DDL changed them.
	renumbered []uint32
}

// mark returns how far the transaction is.
func (t *Transaction) mark() mark {
	m := mark{
		undoable: t.undoable, changes: t.changes.Mark(), reads: len(t.reads.list), locks: len(t.locks.Items()), advisory: len(t.advisoryLocks),
		events: t.Deferred.State, listens: len(t.listens), settings: t.settings, base: t.base, readOnly: t.ReadOnly,
	}
	if t.state != nil {
		m.adopted = t.state.adopted.View()
	}
	return m
}

// releaseFrom ends the savepoints from a number on, and keeps what was done since.
func (t *Transaction) releaseFrom(first int) {
	for _, sp := range slices.Backward(t.savepoints[first:]) {
		t.changes.Release(sp.mark.changes)
		sp.mark.adopted.Release()
	}
	t.savepoints = t.savepoints[:first]
}

// Savepoints is how many savepoints there are.
func (t *Transaction) Savepoints() int { return len(t.savepoints) }

// Renewed tells whether the transaction has made, emptied or rewritten a table since its newest savepoint.
func (t *Transaction) Renewed(table *catalog.Relation) bool {
	since := t.begun
	if n := len(t.savepoints); n > 0 {
		since = t.savepoints[n-1].mark.changes
	}
	return t.changes.Renewed(since, table)
}

// Savepoint is SAVEPOINT.
func (t *Transaction) Savepoint(ctx context.Context, name string) error {
	if name == restartSavepoint {
		return t.setRestart()
	}
	if err := t.writeHeldBack(nil); err != nil {
		return err
	}
	if err := t.hot.confirm(ctx); err != nil {
		return err
	}
	t.savepoints = append(t.savepoints, savepoint{name, t.mark()})
	return nil
}

// find returns the number of the newest savepoint with a name.
func (t *Transaction) find(name string) (int, error) {
	for i, sp := range slices.Backward(t.savepoints) {
		if sp.name == name {
			return i, nil
		}
	}
	return 0, pgerr.New(pgerr.InvalidSavepoint, "savepoint %q does not exist", name)
}

// Release is RELEASE SAVEPOINT.
func (t *Transaction) Release(ctx context.Context, name string) error {
	at, err := t.find(name)
	if err != nil {
		return err
	}
	if at == 0 && t.restarts() {
		return t.releaseRestart(ctx)
	}
	t.ReadOnly = t.savepoints[at].mark.readOnly
	t.releaseFrom(at)
	return nil
}

// Abandon forgets a savepoint of a statement that has failed as a whole, so that the failure reaches back to the savepoint before.
func (t *Transaction) Abandon(name string) {
	if at, err := t.find(name); err == nil {
		t.releaseFrom(at)
	}
}

// RollbackTo is ROLLBACK TO SAVEPOINT.
func (t *Transaction) RollbackTo(name string) error {
	at, err := t.find(name)
	if err != nil {
		return err
	}
	if at == 0 && t.restarts() {
		to := t.savepoints[0].mark
		t.keepsLocks = true
		t.release(false)
		t.again(to)
		return nil
	}
	to := t.savepoints[at].mark
	written := t.changes.WrittenSince(to.changes)
	t.releaseFrom(at + 1)
	t.changes.RollbackTo(to.changes, t.comparesReads())
	if t.hot.undo(); t.state != nil {
		t.state.adopted.RollbackTo(to.adopted)
	}
	t.releaseAdvisory(to.advisory)
	t.unlockSince(&to)
	t.listens = t.listens[:to.listens]
	if t.phase == Failed {
		t.phase = Explicit
	}
	t.undoable, t.Deferred.State, t.ReadOnly = to.undoable, to.events, to.readOnly
	t.Use(to.settings, to.base)
	t.reads.keep(&to, written)
	return nil
}

// CockroachDB's protocol for clients that retry, and its libraries', is a savepoint
// with a name of its own around the whole transaction:
//
//	BEGIN; SAVEPOINT cockroach_restart
//	…
//	RELEASE SAVEPOINT cockroach_restart    commits
//	COMMIT                                 ends the block; clients ignore its errors
//
// and after 40001 in any of it
//
//	ROLLBACK TO SAVEPOINT cockroach_restart    begins anew, with a new snapshot
//
// A client of theirs would take a transaction for committed that its COMMIT
// refuses: therefore RELEASE commits here, too. PostgreSQL has nothing that the
// name could mean, and a savepoint of this name in any other place is refused.
const restartSavepoint = "cockroach_restart"

// restarts tells whether the first savepoint is that one.
func (t *Transaction) restarts() bool {
	return len(t.savepoints) > 0 && t.savepoints[0].name == restartSavepoint
}

// setRestart is SAVEPOINT cockroach_restart.
func (t *Transaction) setRestart() error {
	untouched := !t.started() && (len(t.locks.Items()) == 0 || t.restarts()) && t.xact == 0 && len(t.advisoryLocks) == 0
	if !untouched || len(t.savepoints) > 0 && !t.restarts() {
		return pgerr.Unsupported("SAVEPOINT %s is not supported after the first statement of a transaction", restartSavepoint).
			WithHint("Use another name for a savepoint that is not to commit when it is released.")
	}
	if !t.restarts() { // else it is set again after ROLLBACK TO
		t.savepoints = append(t.savepoints, savepoint{restartSavepoint, t.mark()})
	}
	return nil
}

// releaseRestart commits. The client has a transaction still, since it will say COMMIT, but
// that takes nothing else any more. After a conflict it can begin anew.
func (t *Transaction) releaseRestart(ctx context.Context) error {
	to := t.savepoints[0].mark
	t.keepsLocks = true
	err := t.Commit(ctx)
	var e *pgerr.Error
	if errors.As(err, &e) && (e.Code == pgerr.SerializationFailure || e.Code == pgerr.DeadlockDetected) {
		t.again(to)
		return err
	}
	t.unlock(t.commit.index)
	next := t.follow()
	if err == nil {
		next.phase = Committed
	}
	return err
}

// follow begins a transaction with the modes and the end of this one, which is over.
func (t *Transaction) follow() *Transaction {
	next := t.Begin(Explicit)
	next.Modes, next.end = t.Modes, t.end
	return next
}

// again begins a transaction that is where this one was when it set the savepoint. It has
// its locks: who lost once to those who were faster has its turn now.
func (t *Transaction) again(to mark) {
	next := t.follow()
	next.began, next.ReadOnly, next.listens = t.began, to.readOnly, t.listens[:to.listens]
	to.changes = next.changes.Mark()
	next.savepoints = []savepoint{{restartSavepoint, to}}
	t.Use(to.settings, to.base)
}
