package txn

import (
	"context"
	"errors"

	"polyreme/pgsql/effect"
	"polyreme/pgwire/pgerr"
	"polyreme/sqlfsm"
)

// Read starts a query: p.Rows are its rows.
func (c *Client) Read(ctx context.Context, p *Portal) error {
	if c.tx == nil && p.Plan.Effects.Has(effect.Calls) && KeepsState(c.settings) {
		c.Begin(Implicit).reads.beginWith(p) // The statements of its functions have to see the same state.
	}
	if err := c.followLocal(ctx, p); err != nil {
		return err
	}
	if err := c.followBefore(ctx, p); err != nil {
		return err
	}
	if err := c.Admit(ctx, p); err != nil {
		return err
	}
	c.audit(p)
	if err := c.callFirst(ctx, p); err != nil {
		return err
	}
	c.returnReserves(ctx, p.Plan)
	if c.tx == nil && (p.Plan.Effects.Has(effect.AsksXact|effect.TakesUntilDone) || p.Plan.LocksRows() || p.Plan.NeedsLocal()) {
		c.Begin(Implicit) // so that the id has an outcome, and the locks and the views an end
	}
	if err := c.FlushBefore(ctx, p); err != nil {
		return err
	}
	if err := c.confirmBefore(ctx, p.Plan); err != nil {
		return err
	}
	if p.Cursor { // it may outlive the query that has called its function
		defer c.Calling(false)()
	}
	way := c.queryWay(p.Plan)
	if way == readPinned {
		if err := c.readPinned(ctx, p); !errors.Is(err, errOutgrown) {
			return err
		}
		defer c.Calling(false)()
		way = c.queryWay(p.Plan)
	}
	if c.tx != nil && len(c.tx.unwritten) > 0 {
		if err := c.tx.writeHeldBack(p.Plan); err != nil {
			return err
		}
		way = c.queryWay(p.Plan)
	}
	if way == readLocked || way == readValidated {
		if err := c.tx.reads.hold(ctx, p.Plan); err != nil {
			return err
		}
		defer c.tx.reads.startIdleTimer()
	} else if c.tx != nil && (way != readOwn && way != readSnapshot || p.Plan.ReadsShared()) {
		c.tx.reads.shown = true
	}
	switch {
	case way == readLocked:
		return c.tx.readLocked(ctx, p)
	case way == readValidated:
		return c.tx.reads.read(ctx, p)
	case way == readOwn:
		return c.tx.readOwn(ctx, p)
	case runsOnce(p.Plan), p.Cursor && p.Plan.NamesCtid && way == readNewest: // WHERE CURRENT OF has to know the state of such a cursor.
		return c.readCalling(ctx, p, way)
	}
	if in := p.Plan.Interest(p.Params); way == readNewest && c.asked == askAlways && in.Tables != 0 {
		if err := c.reach(ctx, in); err != nil {
			return err
		} else if uint64(c.node.Store.SchemaVersion()) == p.Plan.Version { // else it may read other tables
			return c.readNewest(ctx, p)
		}
	}
	if way == readSnapshot {
		return c.tx.readOwn(ctx, p)
	}
	if err := c.freshen(ctx); err != nil {
		return err
	}
	return c.readNewest(ctx, p)
}

// ReadAgain starts a query anew that has ended with ErrRedefined before its first row. Its columns have to stay what they were.
func (c *Client) ReadAgain(ctx context.Context, p *Portal) error {
	p.Rows.Close()
	p.Rows, p.Fixed = nil, true
	return c.Read(ctx, p)
}

// readLocked starts a query with FOR UPDATE or its kin. It locks its rows as they are asked for.
func (t *Transaction) readLocked(ctx context.Context, p *Portal) error {
	if err := t.prepareLocks(ctx, p.Plan); err != nil {
		return err
	} else if t.comparesReads() {
		return t.reads.read(ctx, p)
	}
	return t.readOwn(ctx, p)
}

// readNewest starts a query on the newest state. The query itself pins that state, which costs least. If the schema has changed by then, the
// query takes a state first, and is planned for that one.
func (c *Client) readNewest(ctx context.Context, p *Portal) error {
	cat, err := c.node.Catalogs.Newest(ctx)
	if err != nil {
		return err
	}
	if err := c.Refresh(ctx, p, cat); err != nil {
		return err
	}
	reader, err := c.node.Store.Newest(ctx)
	if err != nil {
		return err
	}
	release := reader.Release
	rows, err := c.openOn(ctx, p, reader)
	if err == nil {
		rows.Closed, release = release, rows.Close
		err = rows.Pin()
	}
	if uint64(c.node.Store.SchemaVersion()) != cat.Version {
		release()
		return c.readOnOwnState(ctx, p)
	}
	if err != nil {
		release()
		return err
	}
	p.Rows = rows
	return nil
}

func errSchemaUnstable() error {
	return pgerr.New(pgerr.SerializationFailure, "the schema changed too often while the statement ran").
		WithHint("Try again.")
}

// readOwn starts a query that sees what the transaction did.
func (t *Transaction) readOwn(ctx context.Context, p *Portal) error {
	if err := t.stateFor(ctx, p); err != nil {
		return err
	}
	_, err := t.resumable(ctx, p, t.viewOf(t.state, p.Plan.Catalog))
	return err
}

// readCalling starts a query whose functions may wait, or may read on its state. One that reads no table needs no snapshot, and pins none
// while it waits for an advisory lock.
func (c *Client) readCalling(ctx context.Context, p *Portal, way way) error {
	if !p.Plan.UsesSchema() && (way != readSnapshot || c.tx.comparesReads()) { // any query takes the snapshot of REPEATABLE READ
		reader, err := c.node.Store.Lease(ctx)
		if err != nil {
			return err
		}
		return c.openLeased(ctx, p, reader)
	}
	if way == readSnapshot {
		return c.tx.readOwn(ctx, p)
	}
	if err := c.freshen(ctx); err != nil {
		return err
	}
	return c.readOnOwnState(ctx, p)
}

// readOnOwnState takes the newest state, and starts a query that is planned for it.
func (c *Client) readOnOwnState(ctx context.Context, p *Portal) error {
	reader, err := c.node.Store.Reader(ctx)
	if err != nil {
		return err
	}
	cat, err := c.node.Catalogs.At(reader)
	if err == nil {
		err = c.Refresh(ctx, p, cat)
	}
	if err != nil {
		reader.Release()
		return err
	}
	return c.openLeased(ctx, p, reader)
}

// openLeased makes the rows of p, which release reader.
func (c *Client) openLeased(ctx context.Context, p *Portal, reader *sqlfsm.Reader) error {
	rows, err := c.openOn(ctx, p, reader)
	if err != nil {
		reader.Release()
		return err
	}
	rows.Closed, rows.Resumed = reader.Release, func() { c.advisory.Leased = reader }
	p.Rows = rows
	return nil
}
