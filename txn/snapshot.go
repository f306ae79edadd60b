package txn

import (
	"bytes"
	"cmp"
	"context"
	"slices"

	"polyreme/locks"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/sqlfsm"
	"polyreme/txn/script"
)

// Waits at REPEATABLE READ

// lockBehindSnapshot takes the table locks of a statement. The first of a transaction at REPEATABLE READ takes
// its snapshot before it waits, as in PostgreSQL; but it takes another if it has waited for a change of the schema.
func (c *Client) lockBehindSnapshot(ctx context.Context, p *plan.Statement, items []locks.Item) error {
	t, query := c.tx, p.Kind == plan.Read && !p.LocksRows()
	if t == nil || !t.isolated() || !t.Explicit() || t.reader != nil || t.inWorkspace() || p.Kind == plan.Schema || p.Clears {
		return c.lockTables(ctx, items, locks.Block, query)
	}
	if _, free := c.locks.Try(items); !free {
		if err := c.freshen(ctx); err != nil {
			return err
		}
		if err := t.takeSnapshot(ctx); err != nil {
			return err
		}
	}
	err := c.lockTables(ctx, items, locks.Block, query)
	if t.reader != nil && t.reader.Schema != c.node.Store.SchemaVersion() {
		t.reader.Release()
		t.reader = nil
	}
	return err
}

// requestUnchanged is request for rows. At REPEATABLE READ it looks at each row that others hold before it waits
// and afterwards, and waits no further if that has changed since the snapshot: the transaction fails in any case.
func (t *Transaction) requestUnchanged(ctx context.Context, r locks.Request) (g locks.Grant, err error) {
	if !t.isolated() || r.Wait != locks.Block || len(r.Items) == 0 {
		return t.request(ctx, r)
	}
	check := func(it locks.Item) error {
		if it.Mode < locks.ForShare || it.Mode > locks.ForUpdate {
			return nil
		}
		return cmp.Or(t.catchUp(ctx), t.checkUnchanged(ctx, []locks.Item{it}))
	}
	for left := r.Items; len(left) > 0 && err == nil; {
		r.Items, r.Wait = left, locks.Fail
		got := t.locks.Acquire(ctx, r)
		if got.Outcome != locks.Busy {
			g.Join(got)
			return g, t.lockError(ctx, got)
		}
		busy := got.Missed
		if err := check(busy); err != nil {
			return g, err
		}
		next := slices.Index(left, busy) + 1
		r.Items, r.Wait, left = left[:next], locks.Block, left[next:]
		got, err = t.request(ctx, r)
		if g.Join(got); err == nil && len(left) > 0 {
			err = check(busy)
		}
	}
	return g, err
}

// checkUnchanged fails if one of the rows that some locks are for is not in the newest state what it is in the
// snapshot of a transaction at REPEATABLE READ.
func (t *Transaction) checkUnchanged(ctx context.Context, items []locks.Item) error {
	if !t.isolated() || t.reader == nil {
		return nil
	}
	cat, err := t.node.Catalogs.At(t.reader.Conn, t.reader.Schema)
	if err != nil {
		return err
	}
	newest, err := t.node.Store.Reader(ctx)
	if err != nil {
		return err
	}
	defer newest.Release()
	for _, it := range items {
		r := cat.RelationByOID(it.Key.Relation)
		if it.Key.Scope != locks.OneRow || r == nil || r.Index != nil || r.System || !t.node.Store.Changed([]uint32{r.OID}, t.reader.Index) {
			continue
		}
		var rows [2][]byte
		for i, state := range [...]*sqlfsm.Reader{t.reader, newest} {
			if rows[i], err = storedRow(state, r.Physical, it.Key.Row); err != nil {
				return err
			}
		}
		if !bytes.HasPrefix(rows[1], rows[0]) { // columns may have been added
			return script.Conflict(nil)
		}
	}
	return nil
}

// storedRow returns the values of a row in one state, nil if it is not there.
func storedRow(state *sqlfsm.Reader, table string, rowid int64) (row []byte, err error) {
	stmt, err := state.Conn.Prepare("SELECT * FROM " + table + " WHERE rowid = ?1")
	if err != nil {
		return nil, err
	}
	defer stmt.Release()
	if err := stmt.BindAll([]types.Value{types.IntValue(rowid)}); err != nil {
		return nil, err
	}
	found, err := stmt.Step()
	for i := 0; found && i < stmt.ColumnCount(); i++ {
		row = raftlog.AppendValue(row, stmt.Column(i))
	}
	return row, err
}
