package txn

import (
	"context"
	"slices"

	"polyreme/locks"
	"polyreme/pgsql/effect"
	"polyreme/pgsql/types"
	"polyreme/txn/plans"
	"polyreme/txn/resultset"
	"polyreme/txn/rowlocks"
)

// newKeys returns what the rows claim to which a write has given keys.
//
// Unique keys, so that another with the same key waits for the end of this block, as in
// PostgreSQL. A key is a row of its index, by a hash of its values. At SERIALIZABLE COMMIT tells
// who was first.
//
// The rows that foreign keys refer to, FOR KEY SHARE: who has them FOR UPDATE is waited for,
// and who wants them so has to wait. While nobody has rows of that table FOR UPDATE it is
// enough to note that (locks.Client.Note).
func (w *writing) newKeys(ctx context.Context) (keys, parents []locks.Item, err error) {
	rows := w.claims.changed.Keyed
	if w.claims.changed.Target == 0 || len(rows) == 0 || len(rows) > rowlocks.KeysMax {
		return nil, nil, nil
	}
	array := &Portal{Plan: w.Plan, Params: []types.Value{plans.RowArray(rows)}}
	each := func(sql string, claim func(*resultset.Query)) error {
		found, err := w.look(ctx, array, sql)
		if err != nil {
			return err
		}
		defer found.Close()
		for {
			if more, err := found.Next(); err != nil || !more {
				return err
			}
			claim(found)
		}
	}
	add := func(items []locks.Item, it locks.Item) []locks.Item {
		if w.claims.held.Has(it) || slices.Contains(items, it) {
			return items
		}
		return append(items, it)
	}
	if !w.comparesReads() {
		for _, key := range w.Plan.Keys {
			if err := each(key.SQL, func(row *resultset.Query) {
				if it, whole := rowlocks.KeyItem(key.Index, row.Values()); whole {
					keys = add(keys, it)
				}
			}); err != nil {
				return nil, nil, err
			}
		}
	}
	for _, parent := range w.Plan.Parents {
		if err := each(parent.SQL, func(row *resultset.Query) {
			it := locks.Item{Key: locks.Key{Relation: parent.Relation, Row: row.Column(0).Int64()}, Mode: locks.ForKeyShare}
			w.claims.own()
			w.node.Locks.Note(w.claims.owner, it)
			if w.node.Locks.Taken(parent.Relation) { // asked last: the leader may be taking notes
				parents = add(parents, it)
			}
		}); err != nil {
			return nil, nil, err
		}
	}
	return keys, parents, nil
}

// watchKeys has the rows noted to which a write gives keys, until done is called.
func (w *writing) watchKeys() (done func(), err error) {
	own := &w.claims.changed
	own.Columns = own.Columns[:0]
	if !w.Plan.Effects.Has(effect.Inserts) { // a new row has new keys in any case
		table, err := w.place.workspace.Conn.Prepare("SELECT * FROM " + w.Plan.Catalog.RelationByOID(w.Plan.Target).Physical + " LIMIT 0")
		if err != nil {
			return nil, err
		}
		if _, err := table.Step(); err != nil { // its columns are those of now from then on
			table.Release()
			return nil, err
		}
		for i := range table.ColumnCount() {
			if w.Plan.InKey(table.ColumnName(i)) {
				own.Columns = append(own.Columns, i)
			}
		}
		table.Release()
	}
	own.Target = w.Plan.Target
	return func() { own.Target = 0 }, nil
}
