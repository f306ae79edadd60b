package txn

import (
	"cmp"
	"math"
	"slices"

	"polyreme/locks"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/descriptor"
	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/txn/plans"
	"polyreme/txn/resultset"
	"polyreme/txn/rowlocks"
)

// A ctid that a client brings back
//
// A ctid is a rowid. The transaction's own rows keep theirs until COMMIT, and no number is given twice. But an integer primary key that others have deleted may come again. At READ COMMITTED a
// statement that searches by a ctid from outside fails with 40001 where that has happened since its transaction first named a ctid of that table.

func errCtidReused() error {
	return rowlocks.ConflictError{Client: pgerr.New(pgerr.SerializationFailure, "could not serialize access due to concurrent update").
		WithDetail("A ctid that the transaction has read earlier may name another row by now.").
		WithHint("Find the row by a key, or use REPEATABLE READ.")}
}

// noteCtids comes before a query that reads a state, or with 0 the newest. It notes that the client may learn ctids.
func (c *Client) noteCtids(p *plans.Plan, state raftlog.Index) {
	for i := 0; p.NamesCtid && i < len(p.ReadsRelations); i++ {
		table := p.ReadsRelations[i]
		c.ctids[table] = cmp.Or(c.ctids[table], state, c.node.Store.AppliedIndex())
	}
}

// checkCtids refuses to lock a row that was found by a ctid, if others have given that ctid to it since the client may have learned it.
// A row that the transaction has locked already is the one that the client means.
func (k *locking) checkCtids() error {
	t := k.tx
	if !k.portal.Plan.TakesCtid || t.oneSnapshot() {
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

// noteRenumbered follows DDL that has given rows of a table other rowids. Where PostgreSQL rewrites the table, no client expects its ctids to last.
func (t *Transaction) noteRenumbered(p *plans.Plan, table uint32) {
	if _, shown := t.ctids[table]; shown && !slices.Contains(p.Refiled, table) {
		t.renumbered = append(slices.Clip(t.renumbered), table)
	}
}

// refuseOldCtids fails a statement that may search such a table by a ctid from before that DDL.
func (t *Transaction) refuseOldCtids(p *plans.Plan) error {
	if !p.TakesCtid || !slices.ContainsFunc(t.renumbered, func(table uint32) bool { return slices.Contains(p.ReadsRelations, table) }) {
		return nil
	}
	return pgerr.Unsupported("searching by ctid is not supported after the transaction's own DDL has changed the ctids that it has read").
		WithHint("Find the row by a key, or use the ctid before that DDL.")
}

// refuseBlockRanges fails a query for whole blocks of a table that has rows outside of all its blocks. Programs copy a table by such ranges up to
// pg_relation_size, and would miss these rows. They end each range with the greatest offset, or before the first row of the next block. Programs of
// the second kind often leave their last range open, so only a range that reaches the end of the table fails there.
func (c *Client) refuseBlockRanges(p *Portal, source resultset.Source) error {
	const blockSize = 8192 // as the setting says
	for _, limit := range p.Plan.CtidLimits {
		bound, table := limit.Value(p.Params), limit.Table
		end, offset := types.TidParts(bound)
		if bound.IsNull() || offset > 1 && offset != math.MaxUint16 || !table.Stored() || table.System {
			continue
		}
		size, err := c.relationSize("main", table)
		if err != nil {
			return err
		}
		blocks := uint64(max(size/blockSize, 1))
		last, isRow, err := lastCtid(source, table, bound)
		if err != nil {
			return err
		}
		block, _ := types.TidParts(types.IntValue(int64(last)))
		if last > uint64(bound.Int64()) && block >= blocks && (offset == math.MaxUint16 || end >= blocks && (end == blocks || !isRow)) {
			return pgerr.Unsupported("reading table \"%s\" by ranges of blocks is not supported", table.Name).
				WithDetail("Some of its rows have a ctid beyond the size of the table.").WithHint("Split the table by ranges of a key.")
		}
	}
	return nil
}

// lastCtid returns the greater of the ctids at both ends of a table, since negative keys have the greatest ones. It also tells whether a row has the ctid bound.
func lastCtid(source resultset.Source, table *catalog.Relation, bound types.Value) (last uint64, isRow bool, err error) {
	err = source.Read(func(trees storage.Snapshot) error {
		rows, err := descriptor.NewTable(table).Open(trees)
		if err != nil {
			return err
		}
		for _, backward := range []bool{false, true} {
			if found, err := rows.Seek(nil, false, backward); !found {
				return err
			}
			last = max(last, uint64(rows.RowID()))
		}
		isRow, err = storage.Find(rows, []types.Value{bound})
		return err
	})
	return last, isRow, err
}
