package txn

import (
	"cmp"
	"context"
	"slices"

	"polyreme/locks"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/plan"
	"polyreme/txn/plans"
)

// What local relations need of the database
//
// Other sessions do not know a session's local relations, so their DDL cannot reach these. Three things make up for that:
//
//   - A transaction that uses a local relation locks the needed objects, so that a DROP waits for it (plans.Plan.TableLocks).
//   - Between transactions the session pins these objects. A pin is a weak lock, and costs no message. DROP without CASCADE fails
//     if it meets one.
//   - Before each statement the session does to its local relations what the others' DDL would have done to them.

// pinNeeds pins what some local relations need.
func (c *Client) pinNeeds(ctx context.Context, l *catalog.Local) error {
	g := c.askPins(ctx, locks.Request{Items: plans.Pins(l.Needs(), locks.ForKeyShare)})
	return c.lockError(ctx, g)
}

// unpinUnneeded keeps only the pins of what the session's committed local relations need.
func (c *Client) unpinUnneeded() {
	if kept := plans.Pins(c.locals.state.Relations().Needs(), locks.ForKeyShare); len(kept) == 0 {
		c.locals.pins.Release(0)
	} else {
		c.locals.pins.Drop(0, func(it locks.Item) bool { return !slices.Contains(kept, it) })
	}
}

// checkPins refuses to drop without CASCADE, or to give another type to, what another session has pinned. The statement has the locks of these objects, so
// no pin can come afterwards.
func (c *Client) checkPins(ctx context.Context, r plan.Restriction) error {
	if len(r.Objects) == 0 {
		return nil
	}
	pins := plans.Pins(r.Objects, locks.ForUpdate)
	g := c.askPins(ctx, locks.Request{Items: pins, Wait: locks.Fail})
	c.unpinUnneeded()
	if g.Outcome == locks.Busy {
		return new(*r.Refusals[max(slices.Index(pins, g.Missed), 0)])
	}
	return c.lockError(ctx, g)
}

// askPins asks as the holder of the session's pins. If that has lost them while its node was cut off, it takes them anew first.
func (c *Client) askPins(ctx context.Context, r locks.Request) locks.Grant {
	pins := c.locals.pins
	if r.Patience = c.settings.CommitTimeout; len(r.Items) == 0 {
		return locks.Grant{}
	}
	g := pins.Acquire(ctx, r)
	if g.Outcome == locks.Lost {
		r.Items = slices.Concat(pins.Items(), r.Items)
		pins.Release(0)
		g = pins.Acquire(ctx, r)
	}
	return g
}

// followNeeds makes the local relations fit the catalog that the next statement is planned for. What it changes is a part of the
// transaction, and it begins one if it must.
func (c *Client) followNeeds(ctx context.Context) error {
	l := c.localState().Relations()
	if len(l.Needs()) == 0 || c.tx != nil && c.tx.Failed() {
		return nil
	}
	cat, err := c.Catalog(ctx)
	if err != nil || l.Followed() == cat.Replicated() {
		return err
	}
	earlier := l.Followed()
	differs := func(n catalog.Need) bool {
		return cat.Lacks(n) || cat.RelationByOID(n.OID) != earlier.RelationByOID(n.OID)
	}
	if slices.ContainsFunc(l.Needs(), differs) { // The session itself may have made or altered the object, and this node may not have that yet.
		if err := c.node.Log.WaitApplied(ctx, c.index); err != nil {
			return err
		} else if cat, err = c.Catalog(ctx); err != nil {
			return err
		}
	}
	cat = cat.Replicated()
	gone := slices.DeleteFunc(slices.Clone(l.Needs()), func(n catalog.Need) bool { return !cat.Lacks(n) })
	var failure error // of planning. It is reported once, so that the client can still drop its tables.
	for _, step := range []struct {
		in   *catalog.Catalog
		plan func(in *catalog.Catalog) (*plan.Statement, error)
	}{
		{earlier, func(in *catalog.Catalog) (*plan.Statement, error) { return plan.FollowDrops(in, gone) }},
		{cat, func(in *catalog.Catalog) (*plan.Statement, error) { return plan.FollowViews(in, earlier) }},
		{cat, func(in *catalog.Catalog) (*plan.Statement, error) { return plan.FollowDefinitions(in, earlier) }},
	} {
		in := c.withLocal(step.in)
		st, err := step.plan(in)
		if failure = cmp.Or(failure, err); st == nil {
			continue
		} else if err := c.enterLocal(ctx); err != nil {
			return err
		} else if err := c.tx.changeLocal(ctx, st, in); err != nil {
			return err
		}
	}
	if c.localState().Relations().Follow(cat); failure == nil || c.locals.unfit == cat {
		return nil
	}
	c.locals.unfit = cat
	return failure
}
