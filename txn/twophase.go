package txn

import (
	"cmp"
	"context"
	"slices"

	"polyreme/locks"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/plan/distribution"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/sqlfsm"
	"polyreme/txn/script"
)

// Prepare is Commit, but the log keeps the transaction for later, as op says (raftlog.OpPrepare).
func (c *Client) Prepare(ctx context.Context, op raftlog.Operation) error {
	err := c.tx.fireDeferred(ctx, nil) // they take locks, too
	if err == nil {
		err = c.tx.confirm(ctx)
	}
	if c.tx.endReads(); err == nil {
		err = c.tx.expectReads(ctx)
	}
	if err == nil {
		op, err = sqlfsm.WithLocks(op, c.locks.Encode(), c.tx.advisoryLocks)
	}
	if err == nil {
		err = c.tx.script.Prepare(op, len(c.tx.listens) > 0)
	}
	if err == nil {
		_, err = c.assignXact(ctx)
	}
	if err != nil {
		c.Rollback()
		return err
	}
	return c.Commit(ctx)
}

// FinishPrepared commits a prepared transaction, or rolls it back. Like any COMMIT the first waits for those who are replacing its tables.
func (c *Client) FinishPrepared(ctx context.Context, gid string, commit bool) error {
	defer c.unlock(0)
	for _, p := range c.node.Store.Prepared() {
		if p.GID != gid || !commit {
			continue
		}
		if err := c.lockCommitting(ctx, p.Written()...); err != nil {
			return err
		}
	}
	return c.Apply(ctx, raftlog.Operation{Kind: raftlog.OpFinishPrepared, Params: []types.Value{types.TextValue(gid), types.BoolValue(commit)}})
}

// proposeAfterPrepared proposes an entry again until no prepared transaction is in its way.
func (c *Client) proposeAfterPrepared(ctx context.Context, e *raftlog.Entry) (raftlog.Result, error) {
	for {
		result, err := c.propose(ctx, e)
		if err != nil || result.Status != raftlog.Held {
			return result, err
		}
		if err := c.awaitPrepared(ctx, &result); err != nil {
			return result, err
		}
	}
}

// awaitPrepared waits for the end of the prepared transaction that has held up the client's last entry. It does not
// wait for one whose COMMIT would wait for the client.
func (c *Client) awaitPrepared(ctx context.Context, held *raftlog.Result) error {
	xact, index := int64(held.Number), c.decided
	ctx, done := c.limitLock(ctx)
	defer done()
	defer c.host.Waits("transactionid")()
	for {
		if err := c.node.Store.WaitApplied(ctx, index); err != nil {
			return err
		}
		index = c.node.Store.AppliedIndex() + 1
		all := c.node.Store.Prepared()
		if at := slices.IndexFunc(all, func(p *sqlfsm.Prepared) bool { return p.Xact == xact }); at < 0 {
			return nil
		} else if slices.ContainsFunc(locks.OnTables(all[at].Written(), locks.Replacing), c.locks.Has) {
			return script.Conflict(nil)
		}
	}
}

// isPrepared reports whether the transaction ends with PREPARE TRANSACTION. Its entry has to stay valid for long, so it cannot
// have the condition that a table is unchanged. The log reads again what it has read at SERIALIZABLE instead, and compares the digests.
func (t *Transaction) isPrepared() bool { return t.script.Ending != nil }

// readsByExecutor tells whether a step has read tables by a query that the log cannot run.
func readsByExecutor(st *script.Step) bool { return len(st.Reads) > 0 }

// expectReads adds a step by which the log finds that others have changed a row that such a query may have come to.
func (t *Transaction) expectReads(ctx context.Context) error {
	if !slices.ContainsFunc(t.script.Steps, readsByExecutor) {
		return nil
	}
	if err := cmp.Or(t.Flush(ctx), t.ensureWorkspace(ctx)); err != nil {
		return err
	}
	cat, err := t.Catalog(ctx)
	if err != nil {
		return err
	}
	for _, read := range slices.Clone(t.script.Steps) {
		if !readsByExecutor(read) {
			continue
		}
		st := t.step(&Portal{Plan: read.Plan}, script.Check)
		st.Catalog, st.Settings = cat, read.Settings
		for _, oid := range read.Reads {
			if table := cat.RelationByOID(oid); table != nil && table.Stored() && table.Physical != "" && oid >= catalog.FirstUserOID && !t.script.Made[oid] && !table.IsLocal() {
				sql, params := t.searchOf(ctx, read, table)
				st.Operations, st.Tables = append(st.Operations, read.Plan.Validated(st.Number, sql, params)), append(st.Tables, oid)
			}
		}
		t.equipLog(st)
		for i := range st.Operations {
			if st.Operations[i].Expect, err = t.digestOf(ctx, st, &st.Operations[i]); err != nil {
				return err
			}
		}
		t.push(st)
	}
	return nil
}

// searchOf returns a query for all rows of a table that a step may have read, and its parameters.
func (t *Transaction) searchOf(ctx context.Context, read *script.Step, table *catalog.Relation) (sql string, params []types.Value) {
	if p := read.Plan; p.ForPart == 0 && p.ForCall == 0 && read.Rerun != nil && p.Catalog.RelationByOID(table.OID).Version == table.Version {
		if st, err := t.PlanFor(ctx, p, &distribution.Facts{Searches: true}); err == nil && st.Searches[table.OID] != "" {
			return st.Searches[table.OID], read.Params
		}
	}
	return plan.AllRows(table), nil
}

// digestOf runs a query of a step, and keeps none of its rows.
func (t *Transaction) digestOf(ctx context.Context, st *script.Step, query *raftlog.Operation) ([]byte, error) {
	query.Returns = false
	defer t.running(st)()
	t.watcher.Begin(ctx, t.space.Conn)
	defer t.watcher.End()
	got, err := t.space.Run(query)
	if err != nil {
		return nil, t.workspaceFailed(ctx, err)
	}
	return got.Digest, nil
}
