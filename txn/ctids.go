package txn

import (
	"polyreme/locks"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/sqlfsm"
	"polyreme/txn/plans"
	"polyreme/txn/script"
)

// A ctid that a client brings back
//
// A ctid is a rowid, and at READ COMMITTED a rowid can come to name another row between two statements. The rows that the transaction has
// inserted get other rowids when it takes in the new rows of others, and the rowid of a deleted row may be given again. A statement that
// searches by a ctid from outside fails with 40001 where either has happened since its transaction first named a ctid of that table.

// shownCtids is the state of a table in which the client may have learned ctids.
type shownCtids struct {
	state    raftlog.Index
	firstOwn int64 // the rowid of the first row that the transaction had inserted; 0 for none
}

func errCtidReused() error {
	return script.ConflictError{Client: pgerr.New(pgerr.SerializationFailure, "could not serialize access due to concurrent update").
		WithDetail("A ctid that the transaction has read earlier may name another row by now.").
		WithHint("Find the row by a key, or use REPEATABLE READ.")}
}

// useCtids comes before each query. It refuses one that may search for the transaction's own rows by their earlier rowids.
func (c *Client) useCtids(p *plans.Plan) error {
	for i := 0; p.NamesCtid && i < len(p.ReadsRelations); i++ {
		table := p.ReadsRelations[i]
		shown := c.noteCtids(table)
		if p.TakesCtid && shown.firstOwn != 0 && shown.firstOwn != c.firstOwn(table) && c.node.Store.Changed([]uint32{table}, shown.state) {
			return errCtidReused()
		}
	}
	return nil
}

// noteCtids notes that the client may learn ctids of a table now, and returns what is known of the first time.
func (c *Client) noteCtids(table uint32) shownCtids {
	if c.tx != nil && c.tx.oneSnapshot() { // Its workspace takes in no rows of others.
		return shownCtids{}
	}
	shown, known := c.ctids[table]
	if !known {
		shown.state = c.node.Store.AppliedIndex()
		if c.tx != nil && c.tx.hasWorkspace() && c.tx.script.Wrote[table] {
			shown.state = c.tx.space.Index
		}
	}
	if shown.firstOwn == 0 {
		shown.firstOwn = c.firstOwn(table)
	}
	c.ctids[table] = shown
	return shown
}

// firstOwn returns the rowid of the first row that the transaction has inserted into a table which numbers its rows, or 0.
func (c *Client) firstOwn(table uint32) int64 {
	if c.tx == nil {
		return 0
	}
	if row := c.tx.RowAt(table, sqlfsm.FirstOwnPlace); row != sqlfsm.FirstOwnPlace {
		return row
	}
	return 0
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
		if k.isShared(k.space, row) && !t.locks.Covers(locks.Item{Key: row.Key, Mode: locks.ForKeyShare}) {
			found[row.Key.Relation] = append(found[row.Key.Relation], row.Key.Row)
		}
	}
	for table, rowids := range found { // in any order: the error is the same
		shown, known := t.ctids[table]
		if !known {
			continue
		}
		now := t.node.Store.Follow(table, rowids, shown.state, k.foundAt)
		for _, rowid := range rowids {
			if place, there := now[rowid]; !there || place != rowid {
				return errCtidReused()
			}
		}
	}
	return nil
}
