package txn

import (
	"context"

	"polyreme/locks"
	"polyreme/pgsql/builtin"
	"polyreme/pgsql/effect"
	"polyreme/pgsql/exec"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/sqlfsm"
	"polyreme/sqlfsm/sqlite"
	"polyreme/txn/rowlocks"
	"polyreme/txn/script"
)

// Read starts a query: p.Rows are its rows.
func (c *Client) Read(ctx context.Context, p *Portal) error {
	if err := c.Admit(ctx, p); err != nil {
		return err
	}
	c.audit(p)
	if err := c.callFirst(ctx, p); err != nil {
		return err
	}
	c.returnReserves(ctx, p.Plan)
	if c.tx == nil && (p.Plan.Effects.Has(effect.AsksXact|effect.TakesUntilDone) || p.Plan.LocksRows()) {
		c.Begin(Implicit) // so that the id has an outcome, and the locks an end
	}
	if err := c.FlushBefore(ctx, p); err != nil {
		return err
	}
	if p.Cursor { // it may outlive the query that has called its function
		defer c.Calling(false)()
	}
	way := c.queryWay(p.Plan)
	if way == readPinned {
		return c.readPinned(ctx, p)
	} else if c.tx != nil && len(c.tx.unwritten) > 0 {
		if err := c.tx.writeHeldBack(p.Plan); err != nil {
			return err
		}
		way = c.queryWay(p.Plan)
	}
	if way == readLocked || way == readValidated {
		if err := c.tx.holdReads(ctx, p.Plan); err != nil {
			return err
		}
		defer c.tx.rest()
	} else if c.tx != nil && (way != readWorkspace || p.Plan.ReadsShared()) {
		c.tx.reads.shown = true
	}
	switch {
	case way == readLocked:
		return c.tx.readLocked(ctx, p)
	case way == readValidated:
		return c.tx.readValidated(ctx, p)
	case way == readWorkspace:
		return c.tx.readWorkspace(ctx, p)
	case runsOnce(p.Plan):
		return c.readOnce(ctx, p, way)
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

// ReadAgain starts a query anew that has ended with ErrRedefined before its first row. Its columns have to stay what they were.
func (c *Client) ReadAgain(ctx context.Context, p *Portal) error {
	p.Rows.Close()
	p.Rows, p.Fixed = nil, true
	return c.Read(ctx, p)
}

// readPinned starts a query on the state of the one that has called its function.
func (c *Client) readPinned(ctx context.Context, p *Portal) error {
	q := c.pinned
	if t := c.tx; t != nil && t.validates(p.Plan) {
		st := t.step(p, script.Check)
		st.Reads = p.Plan.ReadsRelations
		t.push(st)
	} else if t != nil && t.isolated() {
		if err := t.showGone(ctx, p); err != nil {
			return err
		}
	}
	c.equipReader(q.Env, p.Plan.Catalog)
	rows, err := c.open(ctx, p, q.Conn(), q.Env, exec.Host{})
	if err == nil {
		rows.Borrowed, p.Rows = q.InWorkspace(), rows
	}
	return err
}

// readLocked starts a query with FOR UPDATE or its kin. It locks its rows as they are asked for.
func (t *Transaction) readLocked(ctx context.Context, p *Portal) error {
	if err := t.prepareLocks(ctx, p.Plan); err != nil {
		return err
	} else if t.comparesReads() {
		return t.readValidated(ctx, p)
	}
	return t.readWorkspace(ctx, p)
}

// readSnapshot starts a query on the one snapshot of the transaction.
func (t *Transaction) readSnapshot(ctx context.Context, p *Portal) error {
	if err := t.takeSnapshot(ctx); err != nil {
		return err
	}
	if p.Plan.Version != uint64(t.reader.Schema) || t.seen.Emptied != nil {
		s, err := t.snapshot()
		if err != nil {
			return err
		}
		if _, adopts, _ := s.For(p.Plan, p.Plan.Catalog); adopts && t.isolated() {
			return t.readWorkspace(ctx, p)
		} else if err := t.refreshBack(ctx, p); err != nil {
			return err
		}
	}
	t.equipReader(t.reader.Env, p.Plan.Catalog)
	rows, err := t.open(ctx, p, t.reader.Conn, t.reader.Env, exec.Host{})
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
	rows, err := c.open(ctx, p, reader.Conn, reader.Env, exec.Host{})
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

// readWorkspace starts a query that sees what the transaction did.
func (t *Transaction) readWorkspace(ctx context.Context, p *Portal) error {
	current, err := t.hasCurrentRow(ctx, p)
	if err == nil && !current {
		err = t.stateFor(ctx, p)
	}
	if err != nil {
		return err
	}
	rows, err := t.query(ctx, p, t.hostOf(p))
	if err == nil {
		p.Rows = rows
	}
	return err
}

// hasCurrentRow tells whether a query finds one row by its key, and the workspace has that row as the newest state would, or lacks it as
// that would. The transaction need not move for such a query, whatever others have done to the rest of the table.
func (t *Transaction) hasCurrentRow(ctx context.Context, p *Portal) (bool, error) {
	if !p.Plan.Simple || t.oneSnapshot() || !t.stands() {
		return false, nil
	}
	if err := t.freshPlan(ctx, p); err != nil || !p.Plan.Simple {
		return false, err
	}
	t.equipSession(p.Plan.Catalog)
	row, found, err := t.findByKey(ctx, p, t.space.Conn, t.space.Env)
	if err != nil || found && t.locks.Covers(row) {
		return found, err
	}
	if t.script.Len() < longScript || t.changesSchema() {
		return false, nil
	}
	if found && t.scope(p.Plan).Owns(p.Plan.Catalog.RelationByOID(row.Key.Relation), row.Key.Row) {
		return true, nil
	}
	if behind, err := t.behind(ctx, p.Plan); err != nil || !behind || uint64(t.node.Store.SchemaVersion()) != p.Plan.Version {
		return false, err
	}
	if found {
		differ, err := rowlocks.State{Conn: t.space.Conn, Index: t.space.Index, Catalog: p.Plan.Catalog}.Differing(ctx, t.node.Store, []locks.Item{row})
		return differ == nil, err
	}
	newest, err := t.node.Store.Reader(ctx)
	if err != nil {
		return false, err
	}
	defer newest.Release()
	t.equipReader(newest.Env, p.Plan.Catalog)
	_, found, err = t.findByKey(ctx, p, newest.Conn, newest.Env)
	return !found, err
}

// longScript is the number of steps from which on a move costs more than a look at the newest state.
const longScript = 8

// findByKey returns the lock FOR SHARE of the row that such a query finds in a state.
func (t *Transaction) findByKey(ctx context.Context, p *Portal, conn *sqlite.Conn, env *builtin.Env) (row locks.Item, found bool, err error) {
	rows, err := t.openText(ctx, p, conn, env, p.Plan.KeySQL)
	if err != nil {
		return row, false, err
	}
	defer rows.Close()
	err = t.drain(ctx, rows, func(rowid []types.Value) error {
		row, found = locks.OnRow(p.Plan.ReadsRelations[0], rowid[0].Int64(), locks.ForShare), true
		return ErrEnough
	})
	return row, found, err
}

// readOnce starts a query that calls functions which must not run twice, as one on the newest state may
// when the schema changes around its first step. One that reads no table needs no snapshot, and pins none
// while it waits for an advisory lock.
func (c *Client) readOnce(ctx context.Context, p *Portal, way way) error {
	if !p.Plan.UsesSchema() && (way != readSnapshot || c.tx.comparesReads()) { // any query takes the snapshot of REPEATABLE READ
		reader, err := c.node.Store.Lease(ctx)
		if err != nil {
			return err
		}
		return c.openOnce(ctx, p, reader)
	}
	if err := c.freshen(ctx); err != nil {
		return err
	}
	if way == readSnapshot {
		err := c.tx.readSnapshot(ctx, p)
		if err == nil {
			c.advisory.Leased = c.tx.reader
		}
		return err
	}
	reader, err := c.node.Store.Reader(ctx)
	if err != nil {
		return err
	}
	cat, err := c.node.Catalogs.At(reader.Conn, reader.Schema)
	if err == nil {
		err = c.Refresh(ctx, p, cat)
	}
	if err != nil {
		reader.Release()
		return err
	}
	return c.openOnce(ctx, p, reader)
}

// openOnce makes the rows of p, which release reader.
func (c *Client) openOnce(ctx context.Context, p *Portal, reader *sqlfsm.Reader) error {
	c.equipReader(reader.Env, p.Plan.Catalog)
	rows, err := c.open(ctx, p, reader.Conn, reader.Env, exec.Host{})
	if err != nil {
		reader.Release()
		return err
	}
	rows.Reader = reader
	c.advisory.Leased = reader
	p.Rows = rows
	return nil
}
