package txn

import (
	"context"
	"maps"
	"slices"

	"polyreme/locks"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/txn/rowlocks"
)

// Parents that are locked late
//
// A write locks the parents of its rows when it stores these rows (writing.go). It cannot lock a parent that its workspace lacks, because
// a lock names a rowid. The check of the foreign key may still find that parent, in a newer state. So the statement locks such parents
// at its end. The parents of a deferred key are locked when that key is checked (deferredkeys.go).

// noteMissed keeps the foreign keys for which a write has found no parent. The entry of a large transaction checks no foreign key, so none may be left out.
func (t *Transaction) noteMissed(missed []rowlocks.Reference) {
	for i := 0; !t.oneSnapshot() && i < len(missed); i++ {
		t.missed.Add(missed[i])
	}
}

// lockMissed locks the parents of some of these foreign keys.
func (t *Transaction) lockMissed(ctx context.Context, missed []rowlocks.Reference) error {
	keys := map[uint32][][]types.Value{}
	for _, r := range missed {
		keys[r.Constraint] = append(keys[r.Constraint], r.Key)
	}
	for _, constraint := range slices.Sorted(maps.Keys(keys)) {
		if err := t.lockParents(ctx, constraint, keys[constraint], new(int)); err != nil {
			return err
		}
	}
	return nil
}

// lockParents locks the rows with some keys of a foreign key, and counts them. It fails if others have taken one of the keys away.
func (t *Transaction) lockParents(ctx context.Context, constraint uint32, keys [][]types.Value, locked *int) error {
	for advanced := false; ; advanced = true {
		if err := t.ensureWorkspace(ctx); err != nil {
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
		var parents []uint32
		for _, r := range cat.Family(cat.RelationByOID(k.RefRelation)) {
			parents = append(parents, r.OID)
		}
		items, err := t.scope(nil).Parents(cat, k, keys)
		if err != nil {
			return t.workspaceFailed(ctx, err)
		}
		before := len(t.locks.Items())
		_, err = t.lockRows(ctx, locks.Request{Items: rowlocks.Condensed(t.locks, *locked, items, true)})
		if *locked += len(t.locks.Items()) - before; err != nil {
			return err
		}
		needed := t.index
		if !advanced && !t.oneSnapshot() && (t.Dangles() || len(parents) > 1) { // Others may have added a parent that the workspace lacks.
			if err := t.reach(ctx, raftlog.Interest{}); err != nil {
				return err
			}
			needed = max(needed, t.acknowledged)
		} else if len(items) == 0 && !advanced { // The transaction has inserted the parents itself.
			return nil
		}
		stale, err := t.lacksChanges(ctx, needed, parents)
		switch {
		case err != nil:
			return err
		case stale && t.oneSnapshot():
			return t.validateEarly(ctx)
		case !stale && advanced:
			return t.checkForeignKeys(ctx, func(other uint32) bool { return other != constraint })
		case !stale:
			return nil
		}
		if err := t.rebase(ctx); err != nil {
			return err
		}
	}
}

// lacksChanges tells whether the workspace lacks what others did to some tables up to an index.
func (t *Transaction) lacksChanges(ctx context.Context, index raftlog.Index, tables []uint32) (bool, error) {
	if index <= t.space.Index {
		return false, nil
	}
	err := t.reachIndex(ctx, index)
	return err == nil && t.node.Store.Changed(tables, t.space.Index), err
}

// checkParentsStay fails at REPEATABLE READ if others have deleted one of some parents since the snapshot, which a grant has locked. A new
// row with the same key is no substitute.
func (t *Transaction) checkParentsStay(ctx context.Context, parents []locks.Item, g locks.Grant) error {
	if !t.repeatableRead() || t.reader == nil {
		return nil
	}
	if _, deleted := rowlocks.Since(t.node.Store, t.reader.Index, parents, g.ForUpdate); deleted != nil {
		return t.checkUnchanged(ctx, deleted)
	}
	return nil
}
