package txn

import (
	"context"
	"maps"

	"polyreme/locks"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/txn/plans"
	"polyreme/txn/rowlocks"
	"polyreme/txn/script"
)

// At the log foreign keys are checked at the end of the entry in any case. So DEFERRED is an operation of the
// transaction, which keeps SQLite from checking any, and the workspace checks those that are not deferred after each
// statement. Constraint triggers wait (pending.go), and run as the last statements before COMMIT.

// constraints says when those of a transaction are checked. A copy stays as it is.
type constraints struct {
	all     ast.Tristate    // deferred by SET CONSTRAINTS ALL
	named   map[uint32]bool // deferred by name since, or not
	pending pending
}

// Deferred tells whether a constraint waits for the end of the transaction.
func (t *Transaction) Deferred(k *catalog.Constraint) bool {
	if deferred, named := t.constraints.named[k.OID]; named {
		return deferred
	}
	return k.Deferrable && (t.constraints.all == ast.On || t.constraints.all == ast.Unset && k.Deferred)
}

// Claimant returns what makes the claims of a write that the executor runs, for the workspace of the moment.
func (t *Transaction) Claimant(p *plans.Plan) rowlocks.Claimant {
	return rowlocks.Claimant{Scope: t.scope(p), Lock: t.lockRows}
}

// Await waits as some locks say that nobody keeps. The workspace may have been lost since they were found.
func (t *Transaction) Await(ctx context.Context, waits []locks.Item) error {
	_, err := t.lockRows(ctx, locks.Request{Items: waits})
	return err
}

// SetConstraints is SET CONSTRAINTS, the statement of p, for some constraints or, without any, for all.
func (t *Transaction) SetConstraints(ctx context.Context, p *Portal, some []uint32, deferred bool) error {
	c := &t.constraints
	named := map[uint32]bool{}
	switch {
	case some != nil:
		maps.Copy(named, c.named)
	case deferred:
		c.all = ast.On
	default:
		c.all = ast.Off
	}
	for _, oid := range some {
		named[oid] = deferred
	}
	if c.named = named; !deferred {
		if err := t.fireDeferred(ctx, t.Deferred); err != nil {
			return err
		}
		return t.checkImmediate(ctx)
	}
	if !t.hasWorkspace() {
		if err := t.freshen(ctx); err != nil {
			return err
		}
	}
	if err := t.ensureWorkspace(ctx); err != nil {
		return err
	}
	st := t.step(p, script.Check)
	st.Operations = []raftlog.Operation{{Kind: raftlog.OpDefer, Statement: st.Number, Read: true}}
	if _, err := t.run(ctx, st, st.Operations); err != nil {
		return err
	}
	t.script.Push(st)
	return nil
}

// checkImmediate looks at the open foreign keys that are not deferred any more.
func (t *Transaction) checkImmediate(ctx context.Context) error {
	if t.space == nil {
		return nil
	}
	cat, err := t.Catalog(ctx)
	if err != nil {
		return err
	}
	if err := t.checkForeignKeys(ctx, t.deferredKeys(cat)); err != nil || !t.oneSnapshot() || !t.duties.unchecked {
		return err
	}
	return t.tryNewestState(ctx, 0)
}

// Violates tells whether the transaction has left rows that violate a deferred foreign key.
func (t *Transaction) Violates(k *catalog.Constraint) bool {
	return t.hasWorkspace() && t.Deferred(k) && pgerr.Code(t.space.CheckConstraints(func(oid uint32) bool { return oid != k.OID })) == pgerr.ForeignKeyViolation
}

// deferredKeys is Deferred by the OIDs of a catalog. It is nil before SET CONSTRAINTS.
func (t *Transaction) deferredKeys(cat *catalog.Catalog) func(constraint uint32) bool {
	if t.constraints.named == nil {
		return nil
	}
	return func(oid uint32) bool {
		_, k := cat.ConstraintByOID(oid)
		return k != nil && t.Deferred(k)
	}
}
