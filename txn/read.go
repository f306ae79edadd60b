package txn

import (
	"context"

	"polyreme/pgsql/effect"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
)

// Read starts a query: p.Rows are its rows.
func (c *Client) Read(ctx context.Context, p *Portal) error {
	if err := c.callFirst(ctx, p); err != nil {
		return err
	}
	if c.tx == nil && (p.Plan.Effects.Has(effect.AsksXact) || len(p.Plan.Locks) > 0) {
		c.Begin(Implicit) // so that the id has an outcome, and the locks an owner
	}
	if p.Plan.Effects.Has(effect.TakesAdvisory | effect.Calls) {
		return c.readOnce(ctx, p)
	}
	if err := c.Settle(ctx); err != nil {
		return err
	}
	way := c.queryWay(p.Plan)
	if way == readLocked || way == readValidated {
		if err := advise(ctx, c, p); err != nil {
			return err
		}
		if err := c.tx.holdReads(ctx, p.Plan); err != nil {
			return err
		}
		defer c.tx.claims.rest()
	} else if c.tx != nil && (way != readWorkspace || p.Plan.ReadsShared()) {
		c.tx.claims.reads.shown = true
	}
	switch way {
	case readLocked:
		return c.tx.readLocked(ctx, p)
	case readValidated:
		return c.tx.readValidated(ctx, p)
	case readWorkspace:
		return c.tx.readWorkspace(ctx, p)
	}
	if in := p.Plan.Interest(p.Params); way == readNewest && c.asked == askAlways && in.Tables != 0 {
		if err := c.reach(ctx, in); err != nil {
			return err
		} else if uint64(c.node.Store.SchemaVersion()) == p.Plan.Version { // else it may read other tables
			return c.readNewest(ctx, p)
		}
	}
	if err := c.freshen(ctx); err != nil {
		return err
	}
	if way == readSnapshot {
		return c.tx.readSnapshot(ctx, p)
	}
	return c.readNewest(ctx, p)
}

// readSnapshot starts a query on the one snapshot of the transaction.
func (t *Transaction) readSnapshot(ctx context.Context, p *Portal) error {
	if err := t.takeSnapshot(ctx); err != nil {
		return err
	}
	if p.Plan.Version != uint64(t.reader.Schema) {
		cat, err := t.node.Catalogs.At(t.reader.Conn, t.reader.Schema)
		if err != nil {
			return err
		}
		if err := t.refreshBack(ctx, p, cat); err != nil {
			return err
		}
	}
	t.equipReader(t.reader.Env, p.Plan.Catalog)
	rows, err := t.open(ctx, p, t.reader.Conn, ownText)
	if err != nil {
		return err
	}
	p.Rows = rows
	return nil
}

// readNewest starts a query on the newest state.
func (c *Client) readNewest(ctx context.Context, p *Portal) error {
	for range replansMax {
		done, err := c.tryNewest(ctx, p)
		if done || err != nil {
			return err
		}
	}
	return errSchemaUnstable()
}

// tryNewest starts a query on the newest state: the statement itself pins it
// at its first step. done is false when the schema changed around that step
// and the plan may not fit the state.
func (c *Client) tryNewest(ctx context.Context, p *Portal) (done bool, err error) {
	cat, err := c.node.Catalogs.Newest(ctx)
	if err != nil {
		return false, err
	}
	if err := c.Refresh(ctx, p, cat); err != nil {
		return false, err
	}
	reader, err := c.node.Store.Newest(ctx)
	if err != nil {
		return false, err
	}
	c.equipReader(reader.Env, p.Plan.Catalog)
	rows, err := c.open(ctx, p, reader.Conn, ownText)
	if err != nil {
		reader.Release()
		return uint64(c.node.Store.SchemaVersion()) == cat.Version, err
	}
	rows.Reader = reader
	err = rows.First()
	if uint64(c.node.Store.SchemaVersion()) != cat.Version {
		rows.Close()
		return false, nil
	}
	if err != nil {
		rows.Close()
		return false, err
	}
	p.Rows = rows
	return true, nil
}

func errSchemaUnstable() error {
	return pgerr.New(pgerr.SerializationFailure, "the schema changed too often while the statement ran").
		WithHint("Try again.")
}

// readValidated runs a query in the workspace and adds it to what the log
// validates.
func (t *Transaction) readValidated(ctx context.Context, p *Portal) error {
	rows, err := t.validate(ctx, p, 0)
	if err == nil {
		p.Rows = NewValueRows(rows)
	}
	return err
}

// validate makes a query a step, and returns its rows. sets is that of its operation.
func (t *Transaction) validate(ctx context.Context, p *Portal, sets int) (rows raftlog.Rows, err error) {
	if err := t.enter(ctx); err != nil {
		return rows, err
	}
	if err := t.freshPlan(ctx, p); err != nil {
		return rows, err
	}
	running := []raftlog.Operation{p.Plan.Validated(t.script.Number, p.Plan.SQL, p.Params)}
	running[0].Sets = sets
	result, err := t.run(ctx, t.environment(p.Plan), running)
	if err != nil {
		return rows, err
	}
	running[0].Returns = false // the log needs the digest only
	t.note(p).Operations = running
	return result.Rows, nil
}

// readWorkspace starts a query that sees what the transaction did.
func (t *Transaction) readWorkspace(ctx context.Context, p *Portal) error {
	own, err := t.readsOwnRow(ctx, p)
	if err != nil {
		return err
	}
	if !own {
		if err := t.stateFor(ctx, p); err != nil {
			return err
		}
		if validate, err := t.showOwn(ctx, p); err != nil {
			return err
		} else if validate {
			return t.readValidated(ctx, p)
		}
	}
	return t.startHere(ctx, p)
}

// startHere starts a query in the workspace as it is.
func (t *Transaction) startHere(ctx context.Context, p *Portal) error {
	rows, err := t.query(ctx, p, ownText)
	if err != nil {
		return err
	}
	p.Rows = rows
	return nil
}
