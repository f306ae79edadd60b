package txn

import (
	"context"
	"slices"

	"polyreme/locks"
	"polyreme/pgsql/effect"
	"polyreme/pgsql/plan"
	"polyreme/sqlfsm"
	"polyreme/txn/plans"
)

// Rows that a block changes
//
// PostgreSQL locks each row that a transaction changes, from the change to the end.
// Here a write takes no locks at first: its client knows how many rows it changed, and the
// log runs it again. So blocks that add to the same counter need not wait for each
// other. That ends when the client is shown such a row, by RETURNING or by a later
// query: what it saw must be what COMMIT makes permanent. From then on
//
//   - the block has the row's lock, and others wait (writeClaimed, showOwn);
//   - the digest of the write covers all columns of the rows that it changed, so that
//     the log notices where a lock did not help (plan.Op.Whole).
//
// Such writes respect the locks of others: while somebody has locks of a table they
// take theirs at once, and COMMIT takes those of rows that were changed before
// (claimLate). At SERIALIZABLE queries themselves are validated; at REPEATABLE READ a write has its
// locks at once (isolated.go).

// watchRows has the rows noted that the block changes in its workspace.
func (t *Transaction) watchRows() {
	t.place.workspace.WatchRows(func(c sqlfsm.RowChange) {
		if it, unclaimed := t.claims.changed.Note(c, &t.claims.held); unclaimed && t.phase != Trial {
			t.claims.own()
			t.node.Locks.Note(t.claims.owner, it)
		}
	})
}

// meetsLocks tells whether a write outside of blocks may change rows that a block has
// locked.
func (c *Client) meetsLocks(p *plans.Plan) bool {
	if c.barred(p) {
		return true
	}
	if slices.ContainsFunc(p.Keys, func(k plan.UniqueKey) bool { return c.node.Locks.Active(k.Index) }) ||
		slices.ContainsFunc(p.Parents, func(r plan.Parent) bool { return c.node.Locks.Taken(r.Relation) }) {
		return true
	}
	return p.Kind == plan.Write && p.Target != 0 && !p.Temporary &&
		slices.ContainsFunc(p.Ops, func(op plan.Op) bool { return op.Whole != "" || p.Effects.Has(effect.Deletes) }) &&
		(c.node.Locks.Active(p.Target) || slices.ContainsFunc(p.OtherTargets, c.node.Locks.Active))
}

// barred tells whether somebody may have locked the table of a write against all others.
func (c *Client) barred(p *plans.Plan) bool {
	if p.Kind != plan.Write || p.Target == 0 || p.Temporary || !c.node.Locks.Barred(p.Target) {
		return false
	}
	return c.tx == nil || !c.tx.claims.held.Has(locks.Item{Key: locks.Key{Relation: p.Target, Whole: true}, Mode: locks.RowExclusive})
}

// showOwn makes the block ready for a query in its workspace that reads tables which
// the block has changed. validate tells that it could not: the rows of the query
// themselves are to be the same at COMMIT.
func (t *Transaction) showOwn(ctx context.Context, p *Portal) (validate bool, err error) {
	if t.oneSnapshot() || len(p.Plan.ReadsRelations) == 0 {
		return false, nil
	}
	for range claimRounds {
		reads := p.Plan.ReadsRelations
		sources := t.script.Sources(reads)
		items := t.claims.changed.Of(func(relation uint32) bool { return slices.Contains(sources, relation) }, true)
		uncovered := t.script.Uncovered(reads)
		if len(items) == 0 && len(uncovered) == 0 {
			return false, nil
		}
		if t.place.stuck() { // it cannot run the writes again
			return true, nil
		}
		var g locks.Grant
		if len(items) > 0 {
			if g, err = t.claims.take(ctx, locks.Claim{Items: items}); err != nil {
				return false, err
			}
		}
		needed := t.needs(g)
		if len(uncovered) == 0 && needed <= t.place.workspace.Index {
			return false, nil
		}
		for _, st := range uncovered {
			st.CoverRows()
		}
		if err := t.reachIndex(ctx, needed); err != nil {
			return false, err
		}
		if err := t.rebase(ctx); err != nil {
			return false, err
		}
		if err := t.freshPlan(ctx, p); err != nil {
			return false, err
		}
	}
	return false, errChangedTooOften
}

// claimOwn claims the rows that the block has changed without their locks, before it
// waits for another lock: who has changed a row has it first, as in PostgreSQL, so that
// blocks which lock in one order do not wait for each other in a circle.
func (t *Transaction) claimOwn(ctx context.Context) error {
	if t.oneSnapshot() || t.claims.changed.None() {
		return nil
	}
	g, err := t.claims.take(ctx, locks.Claim{Items: t.claims.changed.Of(func(uint32) bool { return true }, false)})
	if err == nil {
		_, err = t.catchLocks(ctx, g)
	}
	return err
}

// claimLate claims, before COMMIT, the rows that the block has changed without their
// locks and that others have locked since, so that it does not spoil what those were
// shown. What the block did runs again at the log in any case.
func (t *Transaction) claimLate(ctx context.Context) error {
	if t.oneSnapshot() || t.claims.changed.None() {
		return nil
	}
	items := t.claims.changed.Of(t.node.Locks.Active, true)
	if len(items) == 0 {
		return nil
	}
	_, err := t.claims.take(ctx, locks.Claim{Items: items})
	return err
}
