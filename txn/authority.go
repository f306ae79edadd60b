package txn

import (
	"context"

	"polyreme/pgsql/catalog"
	"polyreme/raftlog"
)

// followAuthority comes before a statement. A transaction with DDL of its own has its own catalog, which would keep the roles, owners and
// privileges of its first DDL. So it follows others who have changed any of these, and p is planned again. Where it cannot, only the first
// superuser may go on.
func (c *Client) followAuthority(ctx context.Context, p *Portal) error {
	t := c.tx
	if t == nil || t.schema() == nil || t.Failed() || p.Plan.ForPart > 0 || p.Plan.ControlsTransaction() {
		return nil
	}
	if err := c.reach(ctx, raftlog.OnlySchema); err != nil {
		return err
	}
	if t.script.Schema().Base == uint64(c.node.Store.SchemaVersion()) {
		return nil
	}
	newest, err := c.node.Catalogs.Newest(ctx)
	if err != nil {
		return err
	}
	authority := newest.VersionOf(catalog.AuthorityRelation)
	if authority <= t.script.Schema().Base {
		return nil
	}
	if !t.comparesReads() {
		if err := t.followOthers(ctx); err != nil {
			return err
		}
	}
	if authority <= t.script.Schema().Base {
		return c.Refresh(ctx, p, t.schema())
	}
	if c.settings.Identity().Current == catalog.BootstrapUserOID && !p.Plan.AsksAuthority() {
		return nil
	}
	return errSchemaConflict()
}
