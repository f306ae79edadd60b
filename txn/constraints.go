package txn

import (
	"cmp"
	"context"

	"polyreme/locks"
	"polyreme/pgsql/descriptor"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/types"
	"polyreme/txn/changeset"
	"polyreme/txn/plans"
	"polyreme/txn/rowlocks"
	"polyreme/txn/tablewriter"
)

// The events of a deferred constraint wait (package deferred), and are the last statements before COMMIT. Apply checks the foreign keys of row
// changes at the end of the entry in any case.

// Claimant returns what makes the claims of a write that the executor runs.
func (t *Transaction) Claimant(ctx context.Context, p *plans.Plan) rowlocks.Claimant {
	return rowlocks.Claimant{Scope: t.scope(p), Env: t.FormulaEnv(ctx, p.Catalog), Lock: t.lockRows, Skips: t.changes.SkipClaims}
}

// Await waits as some locks say that nobody keeps.
func (t *Transaction) Await(ctx context.Context, waits []locks.Item) error {
	_, err := t.lockRows(ctx, locks.Request{Items: waits})
	return err
}

// AssertExclusion has COMMIT check some keys of an EXCLUDE constraint or a deferrable key again. A key may be nil.
func (t *Transaction) AssertExclusion(p *plans.Plan, x *plan.Exclusion, keys [][]types.Value) error {
	return t.changes.Assert(p, changeset.Assertion{Index: x.Index.Definition.OID}, []uint32{x.Index.Definition.Table}, keys)
}

// AssertReference is AssertExclusion for a foreign key that apply does not know.
func (t *Transaction) AssertReference(p *plans.Plan, k *plan.Reference, keys [][]types.Value) error {
	return t.changes.Assert(p, changeset.Assertion{ForeignKey: k.Constraint.OID, Referenced: k.Referenced}, k.Tables, keys)
}

// FindConflict looks for two rows that violate an EXCLUDE constraint or a deferrable key in the newest state, and of which one has one of some keys.
// It tells how many keys come before that one. A key may be nil.
func (t *Transaction) FindConflict(ctx context.Context, index *descriptor.Index, keys [][]types.Value) (sound int, c *descriptor.Conflict, err error) {
	err = t.readConstraint(ctx, []uint32{index.Definition.Table}, func(s tablewriter.State) error {
		rivals, err := index.Excluder(cmp.Or(s.Newest, s.Own), t.FormulaEnv(ctx, s.Catalog))
		for ; err == nil && sound < len(keys); sound++ {
			if keys[sound] == nil {
				continue
			}
			if c, err = rivals.Find(rivals.Stored(keys[sound])); c != nil {
				break
			}
		}
		return err
	})
	return sound, c, err
}

// FindDangling is FindConflict for one end of a foreign key. unseen tells that the snapshot of the transaction does not show the violation.
func (t *Transaction) FindDangling(ctx context.Context, k *plan.Reference, keys [][]types.Value) (sound int, unseen bool, err error) {
	err = t.readConstraint(ctx, k.Tables, func(s tablewriter.State) error {
		t.foreignKeys.Use(s.Catalog)
		key := t.foreignKeys.Find(k.Constraint.OID)
		if key == nil {
			sound = len(keys)
			return nil
		}
		own, newest := tablewriter.NewValidator(ctx, s.Own, key), tablewriter.NewValidator(ctx, s.Newest, key)
		for ; sound < len(keys); sound++ {
			dangles, err := own.Dangles(keys[sound], k.Referenced)
			if unseen = !dangles && err == nil && s.Newest != nil; unseen {
				dangles, err = newest.Dangles(keys[sound], k.Referenced)
			}
			if dangles || err != nil {
				return err
			}
		}
		return nil
	})
	return sound, unseen, err
}

// readConstraint gives read a state in which some tables have all that was acknowledged before the statement.
func (t *Transaction) readConstraint(ctx context.Context, tables []uint32, read func(tablewriter.State) error) error {
	defer t.aside()()
	host := t.newWriterHost(nil)
	if err := host.CatchUp(ctx); err != nil {
		return err
	}
	return host.Read(ctx, tables, read)
}

// DeferredTriggers is how many events wait for the end of the client's transaction.
func (c *Client) DeferredTriggers() int {
	if c.tx == nil {
		return 0
	}
	return c.tx.Deferred.Len()
}
