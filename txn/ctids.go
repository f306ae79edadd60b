package txn

import (
	"cmp"

	"polyreme/locks"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/txn/plans"
	"polyreme/txn/rowlocks"
)

// A ctid that a client brings back
//
// A ctid is a rowid. The transaction's own rows keep theirs until COMMIT, but the rowid of a row that others have deleted may be given again. At READ COMMITTED a
// statement that searches by a ctid from outside fails with 40001 where that has happened since its transaction first named a ctid of that table.

func errCtidReused() error {
	return rowlocks.ConflictError{Client: pgerr.New(pgerr.SerializationFailure, "could not serialize access due to concurrent update").
		WithDetail("A ctid that the transaction has read earlier may name another row by now.").
		WithHint("Find the row by a key, or use REPEATABLE READ.")}
}

// noteCtids comes before a query that reads a state, or with 0 the newest. It notes that the client may learn ctids.
func (c *Client) noteCtids(p *plans.Plan, state raftlog.Index) {
	for i := 0; p.NamesCtid && !c.tx.hasSnapshot() && i < len(p.ReadsRelations); i++ {
		table := p.ReadsRelations[i]
		c.ctids[table] = cmp.Or(c.ctids[table], state, c.node.Store.AppliedIndex())
	}
}

// checkCtids refuses to lock a row that was found by a ctid, if others have given that ctid to it since the client may have learned it.
// A row that the transaction has locked already is the one that the client means.
func (k *locking) checkCtids() error {
	t := k.tx
	if !k.portal.Plan.TakesCtid {
		return nil
	}
	found := map[uint32][]int64{}
	for _, row := range k.rows {
		if k.isShared(row) && !t.locks.Covers(locks.Item{Key: row.Key, Mode: locks.ForKeyShare}) {
			found[row.Key.Relation] = append(found[row.Key.Relation], row.Key.Row)
		}
	}
	for table, rowids := range found { // in any order: the error is the same
		shown, known := t.ctids[table]
		if !known {
			continue
		}
		now := t.node.Store.Follow(table, rowids, shown, k.foundAt)
		for _, rowid := range rowids {
			if place, there := now[rowid]; !there || place != rowid {
				return errCtidReused()
			}
		}
	}
	return nil
}
