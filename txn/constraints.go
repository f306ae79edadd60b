package txn

import (
	"context"
	"maps"

	"polyreme/locks"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/raftlog"
	"polyreme/txn/plans"
	"polyreme/txn/rowlocks"
	"polyreme/txn/script"
)

// The events of a deferred constraint wait (pending.go), and are the last statements before COMMIT. Apply checks the foreign keys of row
// changes at the end of the entry in any case. DEFERRED is also an operation of the transaction, which has it do the same for DDL.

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
		return t.fireDeferred(ctx, t.Deferred)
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
