package txn

import (
	"context"
	"slices"

	"polyreme/locks"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/planner/distribution"
	"polyreme/pgsql/settings"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/sqlfsm"
	"polyreme/txn/changeset"
	"polyreme/txn/rowlocks"
)

// Prepare is Commit, but the log keeps the transaction for later, as op says (raftlog.OpPrepare).
func (c *Client) Prepare(ctx context.Context, op raftlog.Operation) error {
	err := c.Flush(ctx)
	if err == nil {
		err = c.tx.Deferred.Fire(ctx) // they take locks, too
	}
	if err == nil {
		err = c.tx.hot.confirm(ctx)
	}
	if c.tx.reads.end(); err == nil {
		err = c.tx.reads.expectAll(ctx)
	}
	if err == nil {
		op, err = sqlfsm.WithLocks(op, c.locks.Encode(), c.tx.advisoryLocks)
	}
	if err == nil {
		err = c.tx.commit.endWith(op)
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
			return rowlocks.ErrUpdated()
		}
	}
}

// isPrepared reports whether the transaction ends with PREPARE TRANSACTION. Its entry has to stay valid for long, so it cannot
// have the condition that a table is unchanged. The log reads again what it has read at SERIALIZABLE instead, and compares the digests.
func (cm *committer) isPrepared() bool { return cm.ending != nil }

// endWith has the entry end with op, a raftlog.OpPrepare, if the transaction can be kept for later.
func (cm *committer) endWith(op raftlog.Operation) error {
	t := cm.tx
	switch {
	case len(t.listens) > 0 || t.changes.Notifies():
		return pgerr.New(pgerr.FeatureNotSupported, "cannot PREPARE a transaction that has executed LISTEN, UNLISTEN, or NOTIFY")
	case t.changes.Emits():
		return pgerr.Unsupported("cannot PREPARE a transaction that has emitted a message")
	case t.usedTemporary:
		return pgerr.New(pgerr.FeatureNotSupported, "cannot PREPARE a transaction that has operated on temporary objects")
	case len(t.changes.Statements) > 0:
		return pgerr.Unsupported("cannot PREPARE a transaction that has changed the schema or truncated a table")
	}
	cm.ending = []raftlog.Operation{op}
	return nil
}

// expectAll has the log find it if others change a row that a query of the transaction may have come to.
func (rs *readSet) expectAll(ctx context.Context) error {
	t := rs.tx
	for _, r := range rs.list {
		for _, oid := range r.tables {
			table := r.plan.Catalog.RelationByOID(oid)
			if table == nil || !table.Stored() || table.Physical == "" || oid < catalog.FirstUserOID || t.changes.Made[oid] || t.changesSchema() {
				continue
			} else if !rs.isStoredAsPlanned(r.plan, oid) {
				return errSchemaConflict()
			}
			x, err := rs.searchOf(ctx, r, table)
			if err != nil {
				return err
			}
			t.changes.Expect(x)
		}
	}
	return nil
}

// searchOf returns an expectation of all stored rows of a table that a query may have read, as the state of the transaction has them.
func (rs *readSet) searchOf(ctx context.Context, r *read, table *catalog.Relation) (changeset.Expectation, error) {
	search := rs.narrowSearch(ctx, r, table.OID)
	if search == nil {
		search, _ = plan.AllRows(table).Of(nil, nil)
	}
	return rs.tx.expectation(ctx, rs.tx.state, r.plan, search)
}

// narrowSearch returns the plain comparisons by which a query restricts a table, or nil if these cannot be computed again.
func (rs *readSet) narrowSearch(ctx context.Context, r *read, table uint32) *raftlog.Search {
	t, p := rs.tx, r.plan
	if p.ForPart != 0 || p.ForCall != 0 || r.query == nil {
		return nil
	}
	st, err := t.PlanFor(ctx, p, &distribution.Facts{Searches: true})
	if err != nil || st.Searches[table] == nil {
		return nil
	}
	defer func(now *settings.State, began int64) { t.settings, t.began = now, began }(t.settings, t.began)
	t.settings, t.began = r.settings, r.began
	search, _ := st.Searches[table].Of(t.NewEnv(ctx, p.Catalog), r.params)
	return search
}

// outlastPrepared waits for the prepared transactions that would hold up the entry for its unclaimed keys. A large commit could not wait for them later.
func (cm *committer) outlastPrepared(ctx context.Context) error {
	t := cm.tx
	for _, p := range t.node.Store.Prepared() {
		if !slices.ContainsFunc(p.Written(), t.changes.Unclaimed) {
			continue
		}
		if err := t.awaitPrepared(ctx, &raftlog.Result{Number: uint64(p.Xact)}); err != nil {
			return err
		}
	}
	return nil
}
