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
	"polyreme/service/sequence"
	"polyreme/sqlfsm"
	"polyreme/txn/script"
)

// Phase is where a transaction is in its life. The package's doc has the transitions.
type Phase uint8

// The phases.
const (
	Implicit  Phase = iota // has the statements before one Sync
	Several                // has those of a query string with several
	Explicit               // from BEGIN on
	Failed                 // Explicit, after an error
	Doomed                 // Implicit or Several, after an error
	Committed              // by RELEASE of cockroach_restart; waits for COMMIT
	Trial                  // runs one write ahead of its entry, and has none itself
)

// Transaction is one in progress.
type Transaction struct {
	*Client
	Modes
	// hadTemporary tells that the session had temporary relations before: a read-only
	// transaction may write them.
	hadTemporary bool

	phase   Phase
	queried bool // a statement has seen data: the modes stay
	moment  raftlog.Moment
	began   *settings.State // the settings to return to on rollback
	end     time.Time       // by transaction_timeout; zero for never
	xact    int64           // its id, 0 for none

	script      script.Script
	savepoints  []savepoint
	waiting     []waiting // the last steps of the script, which have not run yet
	values      sequence.Drawn
	constraints constraints

	place  place
	reader *sqlfsm.Reader // the one snapshot of a transaction that has one and does not write
	claims claims

	listens   []notify.Change        // LISTEN and UNLISTEN, for its end
	locks     []raftlog.AdvisoryLock // that it asked for, in order
	committed raftlog.Index          // where the log has it, 0 until then
}

// Begin starts a transaction.
func (c *Client) Begin(phase Phase) *Transaction {
	t := &Transaction{Client: c, phase: phase, moment: c.moment(), began: c.base, Modes: c.defaultModes()}
	t.claims.Client, t.script.TakesRows = c, c.node.Store.Version() >= raftlog.Version3
	t.end = c.transactionEnd()
	t.hadTemporary = c.temporary.number != 0
	c.tx = t
	return t
}

// release gives up what the transaction holds. It changes no settings.
func (t *Transaction) release(committed bool) {
	t.releaseTransaction(0)
	t.Client.tx = nil
	t.node.Xacts.Release(t.xact)
	t.host.Ended(committed)
	t.place.close()
	if t.reader != nil {
		t.reader.Release()
	}
	t.claims.reads.Learn(len(t.script.Wrote) > 0)
	t.claims.release(t.committed)
}

// Rollback ends the transaction in progress, if there is one, without its effects.
func (c *Client) Rollback() {
	if t := c.tx; t != nil {
		t.release(false)
		c.Use(t.began, t.began)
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
	if t.place.broken {
		t.loseWorkspace()
	}
	if t.Explicit() {
		t.phase = Failed
	} else {
		t.phase = Doomed
	}
	t.releaseTransaction(t.lastSavepointLocks())
	if len(t.savepoints) == 0 { // it cannot be committed any more
		t.node.Xacts.Release(t.xact)
		t.claims.release(t.committed)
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

// note makes the statement of p the newest of the transaction, without operations.
func (t *Transaction) note(p *Portal) *script.Step {
	for _, oid := range p.Plan.Sequences() {
		t.values.Own(oid)
	}
	return t.script.Add(p.Plan, p.Params, t.settings)
}

// add makes the statement of p the newest of the transaction.
func (t *Transaction) add(p *Portal) *script.Step {
	st := t.note(p)
	st.AsPlanned()
	return st
}

// schema is that after the transaction's own DDL, nil without any.
func (t *Transaction) schema() *catalog.Catalog { return t.script.Schema().Catalog }

// changesSchema tells whether the transaction has DDL of its own.
func (t *Transaction) changesSchema() bool { return t.script.Schema().Changed }

// Listen makes a change of what the client listens to when the transaction commits.
func (t *Transaction) Listen(change notify.Change) { t.listens = append(t.listens, change) }

// Queried notes that a statement of the transaction sees data: what its queries have been
// promised stays.
func (t *Transaction) Queried() { t.queried = true }

// Began is when the transaction did, in microseconds since 2000-01-01.
func (t *Transaction) Began() int64 { return t.moment.Time }
