package txn

import (
	"context"
	"errors"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/plan"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
)

// At the log foreign keys are checked at the end of the entry in any case. So DEFERRED is an
// operation of the transaction, which keeps the statements that follow from failing there,
// and IMMEDIATE is the workspace's alone: what is open is checked now, and again after each
// statement.

// DeferConstraints is SET CONSTRAINTS ALL DEFERRED, the statement of p.
func (t *Transaction) DeferConstraints(ctx context.Context, p *Portal) error {
	if err := t.enter(ctx); err != nil {
		return err
	}
	op := raftlog.Operation{Kind: raftlog.OpDefer, Statement: t.script.Number, Read: true}
	if _, err := t.place.workspace.Run(&op); err != nil {
		return t.workspaceFailed(ctx, err)
	}
	t.note(p).Operations = []raftlog.Operation{op}
	t.checksAtOnce = false
	return nil
}

// CheckConstraints is SET CONSTRAINTS ALL IMMEDIATE: it checks the foreign keys that the
// transaction has deferred, in the words of a statement.
func (t *Transaction) CheckConstraints(cat *catalog.Catalog, st *plan.Statement) error {
	t.checksAtOnce = true
	if t.place.workspace == nil {
		return nil
	}
	err := t.place.workspace.CheckConstraints()
	var violated *pgerr.Error
	if errors.As(err, &violated) {
		return plan.TranslateError(cat, st, violated, rawValues, t.ValueEnv(cat))
	}
	return err
}
