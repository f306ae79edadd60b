package bulk

import (
	"cmp"
	"maps"
	"math"
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/descriptor"
	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/plan"
	"polyreme/sqlfsm"
	"polyreme/txn/changeset"
	"polyreme/txn/writebuffer"
)

// Survey finds out what the changes of a transaction make of its tables.
type Survey struct {
	Changes *changeset.Set
	// Large is Sizes.Large.
	Large int64
}

// KeyBytes is what an index is taken to need for a row that is not stored yet.
const KeyBytes = 16

// termsMin is the least that a row counts for in an inverted index.
const termsMin = 3

// IsSmall spares most transactions a closer look at their tables.
func (s Survey) IsSmall() bool {
	const partOfLarge = 64
	var bytes int64
	for _, tally := range s.Changes.Tallies() {
		bytes += tally.Bytes + tally.Stored
	}
	return len(s.Changes.Statements) == 0 && bytes < s.Large/partOfLarge
}

// Tables returns what is known of the changed tables without a look at the stored ones.
func (s Survey) Tables(cat *catalog.Catalog) Sizes {
	const termBytes = 24
	sizes, weights := Sizes{Large: s.Large}, s.Changes.Weights()
	for _, oid := range slices.Sorted(maps.Keys(weights)) {
		table, r := Table{OID: oid, Changes: weights[oid]}, cmp.Or(cat.RelationByOID(oid), s.Changes.LastChanged(oid, math.MaxInt), &catalog.Relation{})
		if r.IsLocal() || r.System {
			continue
		}
		for _, index := range r.Indexes {
			if index.Inverted {
				table.Postings += max(table.Changes.Stored/max(table.Changes.Rows(), 1)/termBytes, termsMin)
			} else if index.Physical != "" {
				table.Size.Indexes++
			}
		}
		sizes.Tables = append(sizes.Tables, table)
	}
	return sizes
}

// Measure gives a table the size that it has after the transaction.
func (s Survey) Measure(newest *sqlfsm.Reader, cat *catalog.Catalog, table *Table) error {
	r, w := cat.RelationByOID(table.OID), table.Changes
	if r == nil || !r.Stored() {
		return nil
	}
	if rows := s.Changes.Table(r); rows.Created() {
		table.Size.Bytes = rows.Bytes() + rows.Bytes()*int64(len(r.Indexes))/2
		return nil
	}
	var postings int64
	for _, name := range r.StoredTables() {
		stored, err := newest.SizeOf(name)
		if err != nil {
			return err
		}
		if table.Size.Bytes += stored.Bytes; name == r.Physical {
			table.Size.Rows = stored.Rows
		} else {
			postings += max(stored.Rows/max(table.Size.Rows, 1), termsMin)
		}
	}
	if table.Size.Rows > w.Inserted { // The stored rows tell more than the size of the changed ones.
		table.Postings = postings
	}
	left := 1 - min(float64(w.Deleted)/float64(max(table.Size.Rows+w.Inserted, 1)), 1)
	table.Size.Bytes = int64(left * float64(table.Size.Bytes+w.Inserted*(w.Stored/max(w.Rows(), 1)+KeyBytes*int64(len(r.Indexes)))))
	return nil
}

// definitions returns those that the trees of a table have in the log after the DDL of the transaction.
func (s Survey) definitions(newest *sqlfsm.Reader, table *catalog.Relation) (map[string]string, error) {
	all, err := newest.Definitions(table.StoredTables())
	all[table.Physical] = cmp.Or(s.Changes.Definition(table.Physical), all[table.Physical])
	for _, index := range table.Indexes {
		if index.Physical != "" {
			all[index.Physical] = cmp.Or(s.Changes.Definition(index.Physical), all[index.Physical])
		}
	}
	return all, err
}

// Copy returns that of a table, as some trees show it over the newest state.
func (s Survey) Copy(cat *catalog.Catalog, table *catalog.Relation, newest *sqlfsm.Reader, trees storage.Snapshot) (c Copy, err error) {
	last, err := newest.LastRowID(table.Physical)
	if err != nil {
		return c, err
	}
	lasting := s.Changes.Lasting(s.Changes.Table(table), last)
	c.Table, c.Trees = descriptor.NewTable(table), Renumbered(trees, lasting)
	for _, def := range table.Indexes {
		if def.Physical != "" {
			index, err := plan.DescribeIndex(cat, table, def)
			if err != nil {
				return c, err
			}
			c.Indexes = append(c.Indexes, index)
		}
	}
	if c.kept, err = s.keptIndexes(c.Indexes, trees, lasting); err != nil {
		return c, err
	}
	c.Definitions, err = s.definitions(newest, table)
	return c, err
}

// keptIndexes returns Copy.kept for the indexes of one table.
func (s Survey) keptIndexes(indexes []*descriptor.Index, trees storage.Snapshot, lasting func(int64) int64) (kept map[*descriptor.Index]keptIndex, err error) {
	kept = map[*descriptor.Index]keptIndex{}
	var affected []*descriptor.Index
	for _, index := range indexes {
		if s.Changes.LeavesIndex(index) {
			kept[index] = keptIndex{stored: writebuffer.Stored(trees)}
		} else if s.Changes.KeepsTree(index) && !index.Tree.Inverted {
			affected = append(affected, index)
		}
	}
	if affected == nil {
		return kept, nil
	}
	changed, deleted, err := changedRows(s.Changes.Table(affected[0].Search.Table.Relation), s.Changes.Rows.End())
	for i := 0; changed != nil && i < len(affected); i++ {
		k := keptIndex{stored: writebuffer.Stored(trees), gone: deleted}
		if !s.Changes.OnlyThins(affected[i]) {
			k.gone, k.fresh = changed, Renumbered(someRows{trees, changed}, lasting)
		}
		kept[affected[i]] = k
	}
	return kept, err
}
