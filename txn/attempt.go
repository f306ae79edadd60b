package txn

import (
	"cmp"

	"polyreme/txn/script"
)

// attempt is a run of a write that may have to be rolled back.
type attempt struct {
	tx    *Transaction
	steps int    // script.Script.Len before it
	saved *space // the workspace that has a savepoint before it, or nil
}

// beginAttempt sets a savepoint only if a rollback is likely, since most transactions never need one.
func (t *Transaction) beginAttempt(likely bool) (attempt, error) {
	a := attempt{tx: t, steps: t.script.Len()}
	if !likely || len(t.space.open) > 0 {
		return a, nil
	}
	a.saved = t.space
	return a, t.space.Savepoint(len(t.savepoints))
}

func (a attempt) hasSavepoint() bool { return a.saved != nil && a.saved == a.tx.space }

// keep ends an attempt whose outcome stands.
func (a attempt) keep() error {
	if !a.hasSavepoint() {
		return nil
	}
	return a.saved.Release(len(a.tx.savepoints))
}

// rollBack undoes an attempt. Without a savepoint it closes the workspace, and the script has to run again.
func (a attempt) rollBack() error {
	t := a.tx
	if !t.script.CutTo(a.steps) {
		return script.Conflict(nil)
	}
	if !a.hasSavepoint() {
		t.closeSpace()
		return nil
	}
	return cmp.Or(t.space.RollbackTo(len(t.savepoints)), a.keep())
}
