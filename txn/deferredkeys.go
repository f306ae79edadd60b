package txn

import (
	"context"

	"polyreme/locks"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/txn/plans"
)

// Deferred foreign keys
//
// PostgreSQL locks a parent when it checks such a key, which is at COMMIT or at SET CONSTRAINTS. Until then others may lock, change and delete
// the row. So the key of each new child waits as an event (pending.go). While SQLite counts a missing parent, package modify also leaves
// a check of each row among the events. Last, COMMIT checks all keys of the workspace.

// deferParent has the row with a key locked when a foreign key is checked.
func (t *Transaction) deferParent(k *catalog.Constraint, key []types.Value) error {
	var event []byte
	for _, v := range key {
		event = raftlog.AppendValue(event, v)
	}
	locked := 0
	return t.Defer(Duty{Constraint: k}, func(ctx context.Context, events [][]byte) (err error) {
		keys := make([][]types.Value, len(events))
		for i := 0; err == nil && i < len(keys); i++ {
			keys[i] = make([]types.Value, len(k.Columns))
			_, err = raftlog.DecodeValues(events[i], keys[i])
		}
		if err != nil {
			return err
		}
		return t.lockParents(ctx, k.OID, keys, &locked)
	}, event)
}

// checkDeferred checks the foreign keys that were left for the end. Others may have satisfied them since.
func (t *Transaction) checkDeferred(ctx context.Context) error {
	if !t.hasWorkspace() || t.space.CheckConstraints(nil) == nil {
		return nil
	}
	if !t.oneSnapshot() {
		if err := t.rebaseOnNewest(ctx); err != nil {
			return err
		}
	}
	return t.checkForeignKeys(ctx, nil)
}

// checkForeignKeys checks those that are open, but for those that wait on. Where the transaction has taken a key away, it waits for
// others who are deleting the rows that refer to that key.
func (t *Transaction) checkForeignKeys(ctx context.Context, waits func(constraint uint32) bool) error {
	for {
		err := t.space.CheckConstraints(waits)
		if pgerr.Code(err) != pgerr.ForeignKeyViolation {
			return err
		}
		cat, failure := t.Catalog(ctx)
		if failure != nil {
			return failure
		}
		violation := pgerr.From(err)
		if err := t.blameParent(ctx, violation); err != nil {
			return err
		}
		children, err := t.scope(nil).Referring(cat, violation)
		if err != nil {
			return err
		}
		if again, err := t.awaitChildren(ctx, children); err != nil {
			return err
		} else if !again {
			return plan.TranslateError(cat, nil, violation, plans.RawValues, t.ValueEnv(cat))
		}
	}
}

// blameParent is sqlfsm.Workspace.BlameParent on the committed state.
func (t *Transaction) blameParent(ctx context.Context, violation *pgerr.Error) error {
	committed, err := t.openSpace(ctx, nil)
	if err != nil {
		return err
	}
	defer committed.close()
	if t.locals.pages.Count() > 0 {
		if err := committed.AttachLocal(t.locals.pages); err != nil {
			return err
		}
	}
	return committed.BlameParent(violation, t.script.Wrote)
}

// awaitChildren takes the locks of rows that violate a deferred foreign key. again tells that it has waited for them, and that the
// workspace has what their holders did.
func (t *Transaction) awaitChildren(ctx context.Context, children []locks.Item) (again bool, err error) {
	g, err := t.lockRows(ctx, locks.Request{Items: children})
	if err != nil || !g.Waited || t.oneSnapshot() {
		return false, err
	}
	return true, t.rebaseOnNewest(ctx)
}
