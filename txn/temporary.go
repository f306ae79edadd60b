package txn

import (
	"context"
	"slices"
	"time"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/plan"
	"polyreme/raftlog"
	"polyreme/service/advisorylock"
	"polyreme/service/sweep"
	"polyreme/txn/plans"
)

// temporary is what a session knows of its temporary relations. They are relations
// like all others, replicated, in a schema pg_temp_<number> that belongs to the
// session for as long as it has the lock of that number. So they end as advisory
// locks do: with the session, or when the cluster gives its node up.
type temporary struct {
	number  int64    // 0 before the first temporary relation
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

// takeTemporary makes the session the owner of a schema of temporary relations, one
// that is empty in cat and in the newest state.
func (c *Client) takeTemporary(ctx context.Context, cat *catalog.Catalog) error {
	taken := map[int64]bool{}
	for _, row := range c.node.Store.AdvisoryLocks() {
		if row.Lock.Temporary {
			taken[row.Lock.Key] = true
		}
	}
	for n := int64(1); c.temporary.number == 0; n++ {
		if taken[n] || isFilled(cat, n) {
			continue
		}
		got, err := c.advisory.Acquire(ctx, &advisorylock.Call{Try: true, Lock: temporaryLock(n)})
		if err != nil {
			return err
		}
		if got {
			if err := c.enterTemporary(ctx, n); err != nil {
				return err
			}
		}
	}
	return nil
}

// enterTemporary takes over the schema whose lock the session has, unless it is still
// full of what an earlier owner left.
func (c *Client) enterTemporary(ctx context.Context, n int64) error {
	l := temporaryLock(n)
	c.advisory.Keep(l)
	err := c.node.Log.WaitApplied(ctx, c.index)
	if err == nil {
		var newest *catalog.Catalog
		if newest, err = c.node.Catalogs.Newest(ctx); err == nil && !isFilled(newest, n) {
			c.temporary.number = n
			return nil
		}
	}
	if failure := c.advisory.Drop(l); failure != nil {
		return failure
	}
	return err
}

// isFilled tells whether the schema of the number has relations.
func isFilled(cat *catalog.Catalog, n int64) bool {
	name := catalog.TemporarySchema(n)
	return slices.ContainsFunc(cat.TemporarySchemas(), func(s *catalog.Schema) bool { return s.Name == name })
}

// DropTemporary drops the temporary relations of the session, as a transaction of
// its own.
func (c *Client) DropTemporary(ctx context.Context) error {
	if c.temporary.number == 0 {
		return nil
	}
	c.temporary.emptied = nil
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

// onCommit makes the operations that end the transaction: what ON COMMIT asks for.
func (t *Transaction) onCommit(ctx context.Context, statement int) ([]raftlog.Operation, error) {
	created := t.script.Created()
	if len(created) == 0 && len(t.temporary.emptied) == 0 {
		return nil, nil
	}
	cat, err := t.Catalog(ctx)
	if err != nil {
		return nil, err
	}
	empty, dirty := slices.Clone(t.temporary.emptied), map[uint32]bool{}
	for _, oid := range empty {
		if t.script.Wrote[oid] {
			dirty[oid] = true
		}
	}
	var drop []uint32
	for _, c := range created {
		if c.Drop {
			drop = append(drop, c.Relation)
		} else {
			empty = append(empty, c.Relation)
			dirty[c.Relation] = true
		}
	}
	if len(drop)+len(dirty) == 0 && !t.changesSchema() {
		return nil, nil
	}
	st, err := plan.EndTransaction(cat, t.temporary.schema(), drop, empty, func(oid uint32) bool { return dirty[oid] })
	if st == nil || err != nil {
		return nil, err
	}
	operations := plans.AppendOperations(nil, st, nil, statement)
	for i := range operations {
		operations[i].StepsMax = 0 // their tables bound them
	}
	return operations, nil
}

// keepCreated notes the tables with ON COMMIT that a transaction has created, and
// forgets those that are no more. What the session did before is in the catalog of
// this node: it waits for its changes of the schema.
func (c *Client) keepCreated(created []plan.OnCommit) {
	t := &c.temporary
	if cat := c.node.Catalogs.Last(); cat != nil && len(created) > 0 {
		t.emptied = slices.DeleteFunc(t.emptied, func(oid uint32) bool { return cat.RelationByOID(oid) == nil })
	}
	for _, c := range created {
		if !c.Drop {
			t.emptied = append(t.emptied, c.Relation)
		}
	}
}
