package txn

import (
	"cmp"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/descriptor"
	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/types"
	"polyreme/txn/writebuffer"
)

// indexKeys tells the write buffers how the indexes of a catalog get their keys. It implements writebuffer.Schema.
type indexKeys struct {
	tx      *Transaction
	state   *state
	catalog *catalog.Catalog
}

// descriptors keeps those of the indexes that a client has needed, for one catalog.
type descriptors struct {
	catalog *catalog.Catalog
	indexes map[string]*descriptor.Index
	// env computes their keys. A buffer may ask for these in the middle of any other expression.
	env formulaEnv
}

// index returns the descriptor of a tree, or nil if a catalog lacks it.
func (d *descriptors) index(cat *catalog.Catalog, tree *storage.Tree) (ix *descriptor.Index, err error) {
	if d.catalog != cat {
		d.catalog, d.indexes = cat, map[string]*descriptor.Index{}
	}
	if ix = d.indexes[tree.Name]; ix != nil {
		return ix, nil
	}
	table := cat.Relation(catalog.PgCatalogOID, tree.Table)
	if oid, ok := catalog.TableOID(tree.Table); ok {
		table = cat.RelationByOID(oid)
	}
	for i := 0; table != nil && i < len(table.Indexes); i++ {
		if table.Indexes[i].Physical == tree.Name {
			ix, err = plan.DescribeIndex(cat, table, table.Indexes[i])
		}
	}
	d.indexes[tree.Name] = ix
	return ix, err
}

// Keys implements writebuffer.Schema.
func (k *indexKeys) Keys(tree *storage.Tree) (writebuffer.Keys, error) {
	t := k.tx
	ix, err := t.descriptors.index(k.catalog, tree)
	if ix == nil {
		return writebuffer.Keys{}, cmp.Or(err, errSchemaConflict())
	}
	env := t.equipFormulas(t.Running(), &t.descriptors.env, k.catalog)
	var key []types.Value
	each := func(row []types.Value, take func([]types.Value)) (err error) {
		const rowWork = 500
		if err := env.Meter().Charge(rowWork); err != nil {
			return err
		}
		if key, err = ix.AppendKey(key[:0], env, row); err != nil || len(key) == 0 {
			return err
		} else if !tree.Inverted {
			take(key)
			return nil
		}
		terms, err := ix.Terms(env, key)
		for _, term := range terms {
			take([]types.Value{types.BlobValue(term)})
		}
		return err
	}
	return writebuffer.Keys{Reads: ix.Select(), Width: len(ix.Search.Table.Fields), Each: each}, nil
}

// Outdated implements writebuffer.Schema.
func (k *indexKeys) Outdated(tree *storage.Tree) bool {
	table, _ := catalog.TableOID(tree.Table)
	return k.tx.outlivesSchema(k.state) && k.tx.node.Store.Changed([]uint32{table}, k.state.Index)
}

// Version implements writebuffer.Schema.
func (k *indexKeys) Version(tree *storage.Tree) uint64 {
	if table, ok := catalog.TableOID(cmp.Or(tree.Table, tree.Name)); ok {
		return uint64(min(k.state.Index, k.tx.node.Store.Written(table)))
	}
	return uint64(k.state.Index)
}
