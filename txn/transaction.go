package txn

import (
	"slices"
	"time"

	"polyreme/locks"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/settings"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/service/notify"
	"polyreme/txn/catalogrows"
	"polyreme/txn/changeset"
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

// Transaction is a client's transaction in progress.
type Transaction struct {
	*Client
	Modes
	// hadTemporary tells that the session had temporary relations before: a read-only
	// transaction may write them.
	hadTemporary bool

	phase   Phase
	queried bool // a statement has seen data: the modes stay
	moment  raftlog.Moment
	version int64           // RowVersion, or 0 before it is needed
	initial *settings.State // the settings to return to on rollback
	end     time.Time       // by transaction_timeout; zero for never
	xact    int64           // its id, 0 for none

	changes    changeset.Set
	begun      changeset.Mark // of the changes, when it began
	savepoints []savepoint
	held       []heldWrite  // that have not run
	attempt    attempt      // at committing them
	current    *execution   // that runs now, or nil
	unwritten  []*Unwritten // of the statements that run, the outermost first
	writes     int          // counts its statements that have changed rows
	undoable
	duties duties
	files  []interface{ Close() } // temporary ones that last as long as it does
	// usedTemporary tells that it has used a temporary object, also in statements that are undone.
	usedTemporary bool
	// drewMany are the shared sequences of which a statement has drawn several values without knowing how many it needs.
	drewMany []uint32
	// ending follows all other operations of its entry.
	ending []raftlog.Operation

	// state is the one that its next statement sees, unless that is too old. It is nil while the transaction needs none.
	state *state
	open  []openQuery
	// hasRun tells that it has had a state, the first of which was firstState. standing says that the node has kept its locks since.
	hasRun      bool
	firstState  raftlog.Index
	standing    raftlog.Condition
	catalogRows catalogrows.Rows
	awaitedRow  locks.Key // the last row that its write has waited for: FOR KEY SHARE, or while another had only locked it
	reads       heldReads
	hot         hotRows

	exports []*export // the snapshots that others may import

	keepsLocks bool // its locks outlive it, for the next attempt at the same

	listens       []notify.Change        // LISTEN and UNLISTEN, for its end
	advisoryLocks []raftlog.AdvisoryLock // that it asked for, in order
	committed     raftlog.Index          // where the log has it, 0 until then
	inspection    Inspection             // of its COMMIT, in tests; else nil
}

// Begin starts a transaction.
func (c *Client) Begin(phase Phase) *Transaction {
	t := &Transaction{Client: c, phase: phase, moment: c.moment(), initial: c.base, Modes: c.defaultModes()}
	t.end = c.transactionEnd()
	t.hadTemporary = c.temporary.number != 0
	t.local, t.changes.Session, c.tx = c.locals.state, &c.buffers, t
	t.begun = t.changes.Mark()
	return t
}

// release gives up what the transaction holds. It changes no settings.
func (t *Transaction) release(committed bool) {
	t.stopIdleTimer()
	if !t.keepsLocks {
		t.unlock(t.committed)
	}
	t.releaseAdvisory(0)
	t.Client.tx = nil
	t.releaseXact()
	t.host.Ended(committed)
	for len(t.open) > 0 {
		t.open[0].Close()
	}
	t.reads.cut(0)
	t.releaseFrom(0)
	t.countRows(&t.usage, t.committed != 0)
	t.keepLocal(committed)
	t.changes.Close()
	for _, file := range t.files {
		file.Close()
	}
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
	t.stopIdleTimer()
	switch n := len(t.savepoints); {
	case n == 0: // it cannot be committed any more
		t.releaseAdvisory(0)
		t.releaseXact()
		t.unlock(0)
		t.failExports()
	case n == 1 && t.restarts():
		t.releaseAdvisory(0)
	default:
		t.releaseAdvisory(t.savepoints[n-1].mark.advisory)
		t.locks.Cut(t.savepoints[n-1].mark.locks)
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
