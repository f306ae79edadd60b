package txn

import (
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/settings"
	"polyreme/pgwire/pgerr"
)

// Modes are what SET TRANSACTION sets.
type Modes struct {
	Isolation  ast.Isolation
	ReadOnly   bool
	Deferrable bool
}

// SetModes is SET TRANSACTION. What its queries have
// been promised cannot change after the first of them. DEFERRABLE asks for no
// more than every read-only transaction has here: it is never refused.
func (t *Transaction) SetModes(m ast.TransactionModes) error {
	started, nested := t.started(), len(t.savepoints) > 0
	switch {
	case m.Isolation == ast.IsolationDefault || m.Isolation == t.Isolation:
	case started:
		return errMode("SET TRANSACTION ISOLATION LEVEL must be called before any query")
	case nested:
		return errMode("SET TRANSACTION ISOLATION LEVEL must not be called in a subtransaction")
	default:
		t.Isolation = m.Isolation
	}
	switch {
	case m.ReadOnly == ast.On:
		t.ReadOnly = true
	case m.ReadOnly == ast.Unset || !t.ReadOnly:
	case nested:
		return errMode("cannot set transaction read-write mode inside a read-only transaction")
	case started:
		return errMode("transaction read-write mode must be set before any query")
	default:
		t.ReadOnly = false
	}
	switch {
	case m.Deferrable == ast.Unset:
	case nested:
		return errMode("SET TRANSACTION [NOT] DEFERRABLE cannot be called within a subtransaction")
	case started:
		return errMode("SET TRANSACTION [NOT] DEFERRABLE must be called before any query")
	default:
		t.Deferrable = m.Deferrable == ast.On
	}
	return nil
}

// started tells whether a statement of the transaction has seen data.
func (t *Transaction) started() bool {
	return t.queried || t.hasRun || t.changes.Writes()
}

func errMode(message string) error { return pgerr.New(pgerr.ActiveSQLTransaction, "%s", message) }

// defaultModes are those of a transaction that begins now.
func (c *Client) defaultModes() Modes {
	readOnly, _ := c.settings.Get("default_transaction_read_only")
	deferrable, _ := c.settings.Get("default_transaction_deferrable")
	return Modes{IsolationOf(c.settings, "default_transaction_isolation"), readOnly == "on", deferrable == "on"}
}

// IsolationOf is the isolation level that a parameter says.
func IsolationOf(state *settings.State, name string) ast.Isolation {
	level, _ := state.Get(name)
	switch level {
	case "serializable":
		return ast.Serializable
	case "repeatable read":
		return ast.RepeatableRead
	case "read uncommitted":
		return ast.ReadUncommitted
	}
	return ast.ReadCommitted
}

// KeepsState tells whether transactions that begin with the settings see one state only.
func KeepsState(state *settings.State) bool {
	return IsolationOf(state, "default_transaction_isolation") >= ast.RepeatableRead
}
