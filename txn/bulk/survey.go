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
	c.Table, c.Trees = descriptor.NewTable(table), Renumbered(trees, s.Changes.Lasting(s.Changes.Table(table), last))
	for _, def := range table.Indexes {
		if def.Physical != "" {
			index, err := plan.DescribeIndex(cat, table, def)
			if err != nil {
				return c, err
			}
			if c.Indexes = append(c.Indexes, index); s.Changes.OnlyThins(index) {
				c.Unchanged, c.Stored = append(c.Unchanged, index), writebuffer.Stored(trees)
			}
		}
	}
	if rows := s.Changes.Table(table); rows != nil && slices.ContainsFunc(c.Unchanged, func(i *descriptor.Index) bool { return !s.Changes.LeavesIndex(i) }) {
		if err := c.listDeleted(rows, s.Changes.Rows.End()); err != nil {
			return c, err
		}
	}
	c.Definitions, err = s.definitions(newest, table)
	return c, err
}
