package txn

import (
	"slices"
	"time"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/settings"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/service/notify"
	"polyreme/txn/catalogrows"
	"polyreme/txn/changeset"
	"polyreme/txn/deferred"
	"polyreme/txn/tablewriter"
)

// Phase is where a transaction is in its life. The package's doc has the transitions.
type Phase uint8

// The phases.
const (
	Implicit  Phase = iota // has the statements before one Sync
	Several                // has those of a query string with several statements
	Explicit               // from BEGIN on
	Failed                 // Explicit, after an error
	Doomed                 // Implicit or Several, after an error
	Committed              // by RELEASE of cockroach_restart; waits for COMMIT
)

// Transaction is a client's transaction in progress. It has the state and the changes, and runs statements on them. Its parts do all else.
type Transaction struct {
	*Client
	Modes

	// Deferred has the events of deferred constraints. deferredKeys counts the parents that their checks have locked.
	Deferred     deferred.Queue
	deferredKeys tablewriter.Tally
	// held are the writes that wait for the end of the transaction, and attempt runs them then.
	held    []heldWrite
	attempt attempt
	// hot is at work at READ COMMITTED, kept at the two levels above, and reads at SERIALIZABLE.
	hot    handOver
	kept   keptSnapshot
	reads  readSet
	commit committer

	// state is the one that the next statement sees, unless that is too old. It is nil while the transaction needs none.
	state *state
	// hasRun tells that it has had a state, the first of which was firstState. standing says that the node has kept its locks since.
	hasRun     bool
	firstState raftlog.Index
	standing   raftlog.Condition
	// examined is nil unless a STABLE function has met a table that was altered after its query began.
	examined *examinedState
	// exports are the snapshots that others may import.
	exports []*export

	// changes has all that it has written since the mark begun. catalogRows shows its DDL to queries.
	changes     changeset.Set
	begun       changeset.Mark
	catalogRows catalogrows.Rows
	savepoints  []savepoint
	undoable
	// writes counts its statements that have changed rows.
	writes int

	// ahead is nil unless the statement that runs may give up rows, and begin again.
	ahead *lockedAhead
	// current is the statement that runs now, or nil. open are the queries that have not been closed.
	current *execution
	open    []openQuery
	// unwritten has the rows that running statements hold back, the outermost first.
	unwritten []*Unwritten

	phase Phase
	// queried tells that a statement has seen data, so that the modes cannot change any more.
	queried bool
	moment  raftlog.Moment
	// xact is the id of the transaction, and 0 before it is needed.
	xact    int64
	version rowVersion
	// initial are the settings to return to on rollback.
	initial *settings.State
	// end is when transaction_timeout ends it, or zero for never.
	end time.Time
	// hadTemporary tells that the session had temporary relations before, which a read-only transaction may write.
	hadTemporary bool
	// usedTemporary tells that it has used a temporary object, also in statements that are undone.
	usedTemporary bool
	// drewMany are the shared sequences of which a statement has drawn several values without knowing how many it needs.
	drewMany []uint32
	// drewAhead tells that it has got a value whose entry this node had not applied before.
	drewAhead bool
	// keepsLocks tells that its locks outlive it, for the next transaction that tries the same.
	keepsLocks bool
	// listens has each LISTEN and UNLISTEN, and advisoryLocks each request for such a lock, in order.
	listens       []notify.Change
	advisoryLocks []raftlog.AdvisoryLock
}

// Begin starts a transaction.
func (c *Client) Begin(phase Phase) *Transaction {
	t := &Transaction{Client: c, phase: phase, moment: c.moment(), initial: c.base, Modes: c.defaultModes()}
	t.Deferred.Spools, t.hot.tx, t.kept.tx, t.reads.tx, t.commit.tx = c, t, t, t, t
	c.memory.Exempt(false)
	t.end = c.transactionEnd()
	t.hadTemporary = c.temporary.number != 0
	t.local, t.changes.Session, c.tx = c.locals.state, &c.buffers, t
	t.begun = t.changes.Mark()
	return t
}

// release gives up what the transaction holds. It changes no settings.
func (t *Transaction) release(committed bool) {
	t.reads.stopIdleTimer()
	if !t.keepsLocks {
		t.unlock(t.commit.index)
	}
	t.releaseAdvisory(0)
	t.Client.tx = nil
	t.releaseXact(committed)
	t.host.Ended(committed)
	for len(t.open) > 0 {
		t.open[0].Close()
	}
	t.reads.cut(0)
	t.releaseFrom(0)
	t.countRows(&t.usage, t.commit.index != 0)
	t.keepLocal(committed)
	t.changes.Close()
	t.Deferred.Close()
	t.endExports()
	t.state.release()
	t.state = nil
	t.reads.Learn(len(t.changes.Wrote) > 0)
}

// Rollback ends the transaction in progress, if there is one, without its effects.
func (c *Client) Rollback() {
	if t := c.tx; t != nil {
		t.release(false)
		c.Use(t.initial, t.initial)
	}
}

// Explicit tells whether the transaction began with BEGIN.
func (t *Transaction) Explicit() bool {
	return t.phase == Explicit || t.phase == Failed || t.phase == Committed
}

// Failed tells whether the transaction cannot commit any more.
func (t *Transaction) Failed() bool { return t.phase == Failed || t.phase == Doomed }

// MakeExplicit is BEGIN after other statements: they become a part of the block.
func (t *Transaction) MakeExplicit() { t.phase = Explicit }

// Fail marks the transaction in progress, if there is one, as failed.
func (c *Client) Fail() {
	t := c.tx
	if t == nil || t.phase == Committed { // what is committed cannot fail any more
		return
	}
	if t.Explicit() {
		t.phase = Failed
	} else {
		t.phase = Doomed
	}
	t.reads.stopIdleTimer()
	switch n := len(t.savepoints); {
	case n == 0: // it cannot be committed any more
		t.releaseAdvisory(0)
		t.unlock(0)
		t.releaseXact(false)
		t.failExports()
	case n == 1 && t.restarts():
		t.releaseAdvisory(0)
	default:
		t.releaseAdvisory(t.savepoints[n-1].mark.advisory)
		t.unlockSince(&t.savepoints[n-1].mark)
	}
}

// InBlock tells whether a statement may rely on others to follow in its transaction:
// PostgreSQL takes a query string with several for a transaction block, but for savepoints.
func (c *Client) InBlock() bool {
	return c.tx != nil && (c.tx.Explicit() || c.tx.phase == Several)
}

// Refusal is why the transaction in progress does not take a statement, nil if it does.
func (c *Client) Refusal(stmt ast.Stmt) error {
	if c.tx == nil {
		return nil
	}
	control, ok := stmt.(*ast.TransactionStmt)
	is := func(kinds ...ast.TransactionKind) bool { return ok && slices.Contains(kinds, control.Kind) }
	switch {
	case c.tx.Failed() && !is(ast.TransCommit, ast.TransRollback, ast.TransRollbackTo, ast.TransPrepare):
		return ErrFailed()
	case c.tx.phase == Committed && !is(ast.TransCommit, ast.TransRollback):
		return pgerr.New(pgerr.InvalidTransactionState, "current transaction is committed, commands ignored until end of transaction block")
	}
	return nil
}

// ErrFailed refuses a statement in a transaction that has failed.
func ErrFailed() error {
	return pgerr.New(pgerr.InFailedSQLTransaction, "current transaction is aborted, commands ignored until end of transaction block")
}

// oneSnapshot tells whether all queries of the transaction see the same snapshot.
func (t *Transaction) oneSnapshot() bool {
	return t.Isolation == ast.RepeatableRead || t.Isolation == ast.Serializable
}

// repeatableRead tells whether the transaction has snapshot isolation. SERIALIZABLE does not count.
func (t *Transaction) repeatableRead() bool { return t.Isolation == ast.RepeatableRead }

// schema returns the catalog after the transaction's own DDL, without the local relations. It returns nil if there was no DDL.
func (t *Transaction) schema() *catalog.Catalog { return t.changes.Schema().Catalog }

// changesSchema tells whether the transaction has DDL of its own.
func (t *Transaction) changesSchema() bool { return t.schema() != nil }

// Listen makes a change of what the client listens to when the transaction commits.
func (t *Transaction) Listen(change notify.Change) { t.listens = append(t.listens, change) }

// Queried notes that a statement has seen data. The isolation level cannot change afterwards.
func (t *Transaction) Queried() { t.queried = true }

// Began returns when the transaction began, in microseconds since 2000-01-01.
func (t *Transaction) Began() int64 { return t.moment.Time }
