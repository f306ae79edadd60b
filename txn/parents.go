package txn

import (
	"context"

	"polyreme/locks"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/txn/rowlocks"
)

// The rows that deferred foreign keys refer to
//
// PostgreSQL locks such a row when it checks the key, which is at COMMIT or at SET CONSTRAINTS. Until then others may lock, change and delete
// the row. So the key of each new child waits as an event (pending.go).

// deferParent has the row with a key locked when a foreign key is checked.
func (t *Transaction) deferParent(k *catalog.Constraint, key []types.Value) error {
	var event []byte
	for _, v := range key {
		event = raftlog.AppendValue(event, v)
	}
	locked := 0
	return t.Defer(Duty{Constraint: k}, func(ctx context.Context, events [][]byte) (err error) {
		keys := make([][]types.Value, len(events))
		for i := 0; err == nil && i < len(keys); i++ {
			keys[i] = make([]types.Value, len(k.Columns))
			_, err = raftlog.DecodeValues(events[i], keys[i])
		}
		if err != nil {
			return err
		}
		return t.lockParents(ctx, k.OID, keys, &locked)
	}, event)
}

// lockParents locks the rows with some keys of a foreign key, and counts them. It fails if others have taken one of the keys away.
func (t *Transaction) lockParents(ctx context.Context, constraint uint32, keys [][]types.Value, locked *int) error {
	for advanced := false; ; advanced = true {
		if err := t.enter(ctx); err != nil {
			return err
		}
		cat, err := t.Catalog(ctx)
		if err != nil {
			return err
		}
		_, k := cat.ConstraintByOID(constraint)
		if k == nil { // the transaction has dropped it
			return nil
		}
		items, err := t.scope(nil).Parents(cat, k, keys)
		if err != nil {
			return t.workspaceFailed(ctx, err)
		}
		before := len(t.locks.Items())
		_, err = t.lockRows(ctx, locks.Request{Items: rowlocks.Condensed(t.locks, *locked, items, t.locksRanges())})
		if *locked += len(t.locks.Items()) - before; err != nil {
			return err
		}
		stale, err := t.lacksChanges(ctx, cat, k)
		switch {
		case err != nil:
			return err
		case stale && t.oneSnapshot():
			return t.meetOthers(ctx)
		case !stale && advanced:
			return t.checkForeignKeys(ctx, func(other uint32) bool { return other != constraint })
		case !stale:
			return nil
		}
		if err := t.advance(ctx); err != nil {
			return err
		}
	}
}

// lacksChanges tells whether the workspace lacks what the last holders of the transaction's locks did to the parent of a foreign key.
func (t *Transaction) lacksChanges(ctx context.Context, cat *catalog.Catalog, k *catalog.Constraint) (bool, error) {
	if t.index <= t.space.Index {
		return false, nil
	}
	var parents []uint32
	for _, r := range cat.Family(cat.RelationByOID(k.RefRelation)) {
		parents = append(parents, r.OID)
	}
	err := t.reachIndex(ctx, t.index)
	return err == nil && t.node.Store.Changed(parents, t.space.Index), err
}
