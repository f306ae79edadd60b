package txn

import (
	"context"
	"slices"
	"time"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/plan"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/service/advisorylock"
	"polyreme/service/sweep"
	"polyreme/txn/plans"
)

// temporary is what a session knows of its temporary objects, which are in a schema pg_temp_<number>. Most relations are
// local (local.go). The others are replicated like all other objects, and belong to the session for as long as it has the lock of that number.
// So they end as advisory locks do: with the session, or when the cluster gives its node up.
type temporary struct {
	number  int64    // 0 before the first temporary object
	locked  bool     // the session has the lock
	emptied []uint32 // tables with ON COMMIT DELETE ROWS
}

// leaveLimit bounds how long a session that ends tries to drop its temporary
// relations. The leader drops what is left.
const leaveLimit = 2 * time.Second

// schema is the name of the session's schema, "" for none.
func (t *temporary) schema() string {
	if t.number == 0 {
		return ""
	}
	return catalog.TemporarySchema(t.number)
}

func temporaryLock(number int64) raftlog.AdvisoryLock {
	return raftlog.AdvisoryLock{Key: number, Temporary: true}
}

// nameTemporary chooses the number of the session's schema. Process ids are random, so no other session is likely to choose the same.
func (c *Client) nameTemporary(cat *catalog.Catalog) {
	c.temporary.number = int64(max(c.pid, 1))
	for cat.Schema(c.temporary.schema()) != nil {
		c.temporary.number++
	}
}

// ownTemporary takes the lock of the session's schema, before the first object in it is replicated.
func (c *Client) ownTemporary(ctx context.Context) error {
	if c.temporary.locked {
		return nil
	}
	l := temporaryLock(c.temporary.number)
	got, err := c.advisory.Acquire(ctx, &advisorylock.Call{Try: true, Lock: l})
	if err != nil {
		return err
	} else if !got {
		return pgerr.New(pgerr.ObjectInUse, "another session uses schema %q", c.temporary.schema()).WithHint("Connect again.")
	}
	c.advisory.Keep(l)
	c.temporary.locked = true
	return nil
}

// NoteUse notes that the transaction uses a relation, which may be nil, without a plan that names it. PREPARE TRANSACTION is refused
// after any use of a temporary one.
func (c *Client) NoteUse(r *catalog.Relation) {
	if c.tx != nil && r != nil && r.IsTemporary() {
		c.tx.usedTemporary = true
	}
}

// notePlan is NoteUse for all that a statement names.
func (c *Client) notePlan(p *plans.Plan) {
	if t := c.tx; t != nil && c.temporary.number != 0 {
		t.usedTemporary = t.usedTemporary || p.UsesTemporary()
	}
}

// noteSequence is NoteUse for a sequence that may be a local one.
func (c *Client) noteSequence(oid uint32) { c.NoteUse(c.localState().Relations().Relation(oid)) }

// DropTemporary drops the temporary relations of the session, as a transaction of
// its own.
func (c *Client) DropTemporary(ctx context.Context) error {
	c.dropLocal()
	if c.temporary.emptied = nil; !c.temporary.locked {
		return nil
	}
	if err := c.node.Log.WaitApplied(ctx, c.index); err != nil {
		return err
	}
	for range replansMax {
		cat, err := c.node.Catalogs.Newest(ctx)
		if err != nil {
			return err
		}
		done, err := sweep.Drop(ctx, cat, c.temporary.schema(), c.node.Now(), c.proposeAfterPrepared)
		if done || err != nil {
			return err
		}
		if err := c.catchUp(ctx); err != nil {
			return err
		}
	}
	return errSchemaUnstable()
}

// leaveTemporary drops the temporary relations at the end of the session.
func (c *Client) leaveTemporary() {
	ctx, done := context.WithTimeout(context.Background(), leaveLimit)
	defer done()
	if err := c.DropTemporary(ctx); err != nil {
		c.node.Logger.Debug("temporary relations not dropped yet", "schema", c.temporary.schema(), "err", err)
	}
}

// planOnCommit plans what ON COMMIT asks for, for the local tables or for the replicated ones. It returns nil where there is nothing to do.
func (t *Transaction) planOnCommit(ctx context.Context, ofLocal bool) (*plan.Statement, *catalog.Catalog, error) {
	if len(t.created) == 0 && len(t.temporary.emptied) == 0 {
		return nil, nil, nil
	}
	cat, err := t.Catalog(ctx)
	if err != nil {
		return nil, nil, err
	}
	if l := cat.Local(); ofLocal && len(l.Needs()) > 0 { // A change in a later catalog would make them count as fitting that.
		cat = l.Followed().With(l)
	}
	others := func(oid uint32) bool { return cat.RelationByOID(oid).IsLocal() != ofLocal }
	empty, dirty := slices.DeleteFunc(slices.Clone(t.temporary.emptied), others), map[uint32]bool{}
	for _, oid := range empty {
		if t.changes.Wrote[oid] {
			dirty[oid] = true
		}
	}
	var drop []uint32
	for _, c := range t.created {
		switch {
		case others(c.Relation):
		case c.Drop:
			drop = append(drop, c.Relation)
		default:
			empty, dirty[c.Relation] = append(empty, c.Relation), true
		}
	}
	if len(drop)+len(dirty) == 0 && !t.changesSchema() && t.localState() == t.locals.state {
		return nil, nil, nil
	}
	st, err := plan.EndTransaction(cat, t.temporary.schema(), drop, empty, func(oid uint32) bool { return dirty[oid] })
	return st, cat, err
}

// onCommit makes the operations that end the entry: what ON COMMIT asks for.
func (cm *committer) onCommit(ctx context.Context, statement int) ([]raftlog.Operation, error) {
	st, _, err := cm.tx.planOnCommit(ctx, false)
	if st == nil || err != nil {
		return nil, err
	}
	return plans.AppendOperations(nil, st, statement), nil
}

// keepCreated notes the tables with ON COMMIT that a transaction has created, and
// forgets those that are no more. What the session did before is in the catalog of
// this node: it waits for its changes of the schema.
func (c *Client) keepCreated(created []plan.OnCommit) {
	t := &c.temporary
	if cat := c.node.Catalogs.Last(); cat != nil && len(created) > 0 {
		t.emptied = slices.DeleteFunc(t.emptied, func(oid uint32) bool { return c.withLocal(cat).RelationByOID(oid) == nil })
	}
	for _, c := range created {
		if !c.Drop {
			t.emptied = append(t.emptied, c.Relation)
		}
	}
}
