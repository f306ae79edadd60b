package txn

import (
	"context"
	"slices"

	"polyreme/pgsql/settings"
	"polyreme/raftlog"
	"polyreme/txn/plans"
)

// Resurvey plans DDL that surveys the schema (plans.Plan.Surveys) for all DDL that was acknowledged before its statement. Other statements learn
// of that from their locks, or from a name that they do not find (LookUp). Only the first call for a portal does that. Any statement
// gets the newest privileges here.
func (c *Client) Resurvey(ctx context.Context, p *Portal) error {
	if err := c.followAuthority(ctx, p); err != nil {
		return err
	}
	if p.surveyed || !p.Plan.Surveys() || c.tx != nil && c.tx.Failed() {
		return nil
	}
	p.surveyed = true
	if needsLog := !p.Plan.IsLocal() && !p.Plan.DoesNothing(); needsLog || c.settings.ReadConsistency == settings.Linearizable {
		if err := c.reach(ctx, raftlog.OnlySchema); err != nil {
			return err
		}
	}
	if t := c.tx; t != nil && t.schema() != nil && !t.comparesReads() && t.mayMissDDL(ctx, p.Plan) {
		if err := t.followOthers(ctx); err != nil {
			return err
		}
	}
	if err := c.followNeeds(ctx); err != nil {
		return err
	}
	cat, err := c.Catalog(ctx)
	if err != nil || p.Plan.Fits(cat) {
		return err
	}
	next, err := c.planAgain(ctx, p.Plan, cat) // Refresh would keep a plan that depends on nothing.
	if err != nil {
		return err
	}
	return p.Renew(next)
}

// mayMissDDL tells whether others' DDL may matter to such a statement, in a transaction with DDL of its own. To follow that DDL takes long, and a
// migration may have IF EXISTS for each table. So it is not needed if the statement skips the same objects in the committed schema.
func (t *Transaction) mayMissDDL(ctx context.Context, p *plans.Plan) bool {
	if t.script.Schema().Base == uint64(t.node.Store.SchemaVersion()) {
		return false
	}
	newest, err := t.node.Catalogs.Newest(ctx)
	if err != nil || p.Skipped() == nil {
		return true
	}
	there, err := t.planAgain(ctx, p, newest)
	return err != nil || !slices.Equal(there.Skipped(), p.Skipped())
}

// followNamesakes comes after the locks of the names that DDL gives. A transaction with DDL of its own does not know yet if others have taken one.
func (c *Client) followNamesakes(ctx context.Context, p *plans.Plan) error {
	if c.Shares() || c.tx.comparesReads() {
		return nil
	}
	newest, err := c.node.Catalogs.Newest(ctx)
	if err != nil || !p.ClashesWith(newest, c.tx.script.Schema().Base) {
		return err
	}
	return c.tx.followOthers(ctx)
}
