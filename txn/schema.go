package txn

import (
	"context"

	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/settings"
	"polyreme/raftlog"
	"polyreme/sqlfsm/replay"
)

// The schema of a transaction with DDL
//
// DDL is planned once, for the newest catalog and under its locks. From then on it is an edit of the catalog. Each later statement sees
// the newest catalog with these edits laid over it, and COMMIT logs their rows (plan.Statement.Rebase, docs/decisions/0142).

// FollowDDL comes before a statement that may write. It has the portal planned for all DDL that was acknowledged before, if the statement
// or its transaction has DDL. All other statements learn of that from their locks, or from a name that they do not find (LookUp).
func (c *Client) FollowDDL(ctx context.Context, p *Portal) error {
	if err := c.followBefore(ctx, p); err != nil {
		return err
	}
	if p.newest || p.Plan.Kind != plan.Schema || c.tx != nil && c.tx.Failed() {
		return nil
	}
	p.newest = true
	if needsLog := !p.Plan.IsLocal() && !p.Plan.DoesNothing(); needsLog || c.settings.ReadConsistency == settings.Linearizable {
		if err := c.reach(ctx, raftlog.OnlySchema); err != nil {
			return err
		}
	}
	cat, err := c.Catalog(ctx)
	if err != nil {
		return err
	}
	return c.refit(ctx, p, cat)
}

// followBefore comes before each statement of a transaction with DDL.
func (c *Client) followBefore(ctx context.Context, p *Portal) error {
	t := c.tx
	if c.Shares() || t.Failed() || p.Plan.ForPart > 0 || p.Plan.ControlsTransaction() {
		return nil
	}
	if err := c.reach(ctx, raftlog.OnlySchema); err != nil {
		return err
	}
	before := t.schema()
	if err := t.followOthers(ctx); err != nil || t.schema() == before {
		return err
	}
	return c.refit(ctx, p, c.withLocal(t.schema()))
}

// numberRole gives CREATE ROLE an OID that no other transaction can take before this one commits. Roles belong to all databases, so the reserve of
// this database does not serve. Each reservation of a client is twice as large as its last.
func (c *Client) numberRole(ctx context.Context, p *Portal) error {
	if _, creates := p.Plan.Raw.Stmt.(*ast.CreateRoleStmt); !creates {
		return nil
	}
	for attempt := 0; c.roleOIDs.Next == c.roleOIDs.End; attempt++ {
		cat, err := c.newestCatalog(ctx)
		if err != nil {
			return err
		}
		edit := cat.Edit()
		reserved := edit.Shared().Reserve(max(c.rolesMade, 1))
		switch result, err := c.propose(ctx, replay.Change(edit)); {
		case err != nil:
			return err
		case result.Status == raftlog.Applied:
			c.roleOIDs = reserved
		case result.Status != raftlog.SchemaChanged && result.Status != raftlog.ResultLost:
			return result.Unexpected()
		case attempt == replansMax:
			return errSchemaUnstable()
		}
	}
	numbered := *p.Plan
	numbered.RoleOID, c.roleOIDs.Next, c.rolesMade = c.roleOIDs.Next, c.roleOIDs.Next+1, c.rolesMade+1
	next, err := c.planAgain(ctx, &numbered, numbered.Catalog)
	if err != nil {
		return err
	}
	return p.Renew(next)
}
