package txn

import (
	"context"
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/descriptor"
	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/types"
	"polyreme/txn/resultset"
	"polyreme/txn/rowlocks"
	"polyreme/txn/tablewriter"
	"polyreme/txn/writebuffer"
)

// Keys without locks
//
// A large statement locks and claims no single keys, and a fault may take any lock. Others can then commit a row that does not go together with one
// of the transaction. Apply refuses such an entry, but cannot say why, and tests nothing of a table that is replaced. So COMMIT looks here.

// checkUnlocked returns the violation that the rows of the transaction have in the newest state, in one of some tables. Without all, it leaves
// out the unique indexes and the foreign keys: a copy or a patch fails for the former by itself, and locks keep the latter.
func (cm *committer) checkUnlocked(ctx context.Context, tables []uint32, all bool) error {
	t := cm.tx
	cat, err := t.Catalog(ctx)
	if err != nil {
		return err
	}
	return t.readNewestRows(ctx, cat, func(newest *state, trees storage.Snapshot) error {
		for _, oid := range tables {
			c := &unlocked{tx: t, ctx: ctx, catalog: cat, newest: newest, trees: trees, table: cat.RelationByOID(oid), rows: t.changes.OverStored(oid)}
			if c.table == nil || c.rows == nil || !all && !t.node.Store.Changed([]uint32{oid}, t.firstState) {
				continue
			}
			if err := c.check(all); err != nil {
				return err
			}
		}
		return nil
	})
}

// unlocked checks one table.
type unlocked struct {
	tx      *Transaction
	ctx     context.Context
	catalog *catalog.Catalog
	newest  *state
	// trees are those of newest with the changes of the transaction.
	trees storage.Snapshot
	table *catalog.Relation
	rows  *writebuffer.Table
}

func (c *unlocked) check(all bool) error {
	err := resultset.Source{Reader: c.newest.Reader}.Read(c.checkStoredRows)
	for _, index := range c.table.Indexes {
		if err == nil && index.Physical != "" && (index.Asserted() || all && index.Immediate()) {
			err = c.checkIndex(index)
		}
	}
	for _, k := range c.table.Enforced() {
		if err == nil && all && k.Kind == catalog.ForeignKey && k.Validated && !c.table.KeysDisabled {
			err = c.checkParents(k)
		}
	}
	return err
}

// checkStoredRows makes sure that the buffer hides only the stored rows that the transaction has found, as apply would.
func (c *unlocked) checkStoredRows(stored storage.Snapshot) error {
	committed := descriptor.NewTable(c.newest.catalog.RelationByOID(c.table.OID))
	rows, err := storage.OpenRows(stored, committed.Tree, storage.Named(committed.Hashed...), len(committed.Hashed))
	if err != nil {
		return err
	}
	return c.rows.Scan(0, c.tx.changes.Rows.End(), func(v *writebuffer.Version) error {
		if c.ctx.Err() != nil || !v.First() {
			return context.Cause(c.ctx)
		}
		switch row, err := rows.Fetch(v.RowID); {
		case err != nil || row == nil && !v.Found():
			return err
		case !v.Found() && committed.RowID != descriptor.None:
			indexes := committed.Relation.Indexes
			return c.tx.commit.lateDuplicate(c.newest.catalog, indexes[slices.IndexFunc(indexes, descriptor.IsRowID)], []types.Value{types.IntValue(v.RowID)})
		case row == nil || !v.Found():
			return rowlocks.ErrUpdated()
		case slices.Equal(c.tx.changes.Hashed(v), committed.Hashed) && c.tx.hasher.Sum(row) != v.Hash: // Who has changed the columns has the table alone.
			return rowlocks.ErrUpdated()
		}
		return nil
	})
}

// lateDuplicate is the error for a key that COMMIT finds to be taken. ON CONFLICT would have acted otherwise, had it known.
func (cm *committer) lateDuplicate(cat *catalog.Catalog, index *catalog.Index, key []types.Value) error {
	p := cm.tx.changes.LastWrite(index.Table)
	if p.Upserts() && !p.Merges() {
		return rowlocks.ErrReadChanged(p)
	}
	return p.Duplicate(cat, index, key, cm.tx.ValueEnv(cat))
}

// eachRow gives take some columns of each row that the transaction has written.
func (c *unlocked) eachRow(columns []storage.Column, slots int, take func(row []types.Value) error) error {
	rows, err := storage.OpenRows(c.trees, &storage.Tree{Name: c.table.Physical}, columns, slots)
	if err != nil {
		return err
	}
	now := c.tx.changes.Rows.View()
	defer now.Release()
	return now.Rows(c.tx.changes.Table(c.table), func(v *writebuffer.Version) error {
		row, err := rows.Fetch(v.RowID)
		if row == nil || err != nil {
			return err
		}
		if err := context.Cause(c.ctx); err != nil {
			return err
		}
		return take(row)
	})
}

func (c *unlocked) checkIndex(def *catalog.Index) error {
	t, env := c.tx, c.tx.NewEnv(c.ctx, c.catalog)
	index, err := plan.DescribeIndex(c.catalog, c.table, def)
	if err != nil {
		return err
	}
	rivals, err := index.Excluder(c.trees, env)
	if err != nil {
		return err
	}
	return c.eachRow(index.Select(), len(index.Search.Table.Fields), func(row []types.Value) error {
		key, err := index.AppendKey(nil, env, row)
		if len(key) == 0 || err != nil {
			return err
		}
		switch conflict, err := rivals.Find(key); {
		case conflict == nil:
			return err
		case def.Immediate():
			return t.commit.lateDuplicate(c.catalog, def, key)
		default:
			return t.changes.LastWrite(c.table.OID).Conflicting(c.catalog, def, conflict, t.ValueEnv(c.catalog))
		}
	})
}

func (c *unlocked) checkParents(k *catalog.Constraint) error {
	key, p := descriptor.NewForeignKey(c.catalog, k.OID), c.tx.changes.LastWrite(c.table.OID)
	parents, ref := tablewriter.NewValidator(c.ctx, c.trees, key), plan.Reference{ForeignKeyRef: catalog.ForeignKeyRef{Relation: c.table, Constraint: k}}
	return c.eachRow(key.Children.Select(), len(k.Columns), func(values []types.Value) error {
		if p.KeysOff || slices.ContainsFunc(values, types.Value.IsNull) {
			return nil
		}
		if dangles, err := parents.Dangles(values, false); !dangles {
			return err
		}
		return p.Discreet(c.catalog, ref.Violation(c.catalog, c.table.OID, values, c.tx.ValueEnv(c.catalog)))
	})
}
