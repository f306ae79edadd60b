package rowlocks

import (
	"cmp"
	"slices"

	"polyreme/locks"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/descriptor"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/txn/plans"
)

// Row is a row that a query is to lock.
type Row struct {
	locks.Item
	Wait ast.LockWait
	// Changes tells that the statement is about to change it.
	Changes bool
}

func keyOf(table uint32, row int64) locks.Key { return locks.OnRow(table, row, 0).Key }

// ItemsOf returns the locks of some rows.
func ItemsOf(rows []Row) []locks.Item {
	items := make([]locks.Item, len(rows))
	for i := range rows {
		items[i] = rows[i].Item
	}
	return items
}

// Covered returns the single rows and the whole tables that some locks of a transaction keep from changing. written has the tables that
// the transaction has written to. If it may have taken a key from a row, the lock of that row has also kept new children out of other tables.
func Covered(cat *catalog.Catalog, held *locks.Holder, items []locks.Item, written map[uint32]bool) (rows []locks.Item, tables []uint32) {
	parents := map[uint32]bool{}
	for _, it := range items {
		table, takesKey := cat.RelationByOID(it.Key.Relation), false
		switch {
		case !plans.Lockable(table) || !table.Stored():
		case it.Key.Scope == locks.OneRow:
			takesKey = held.Has(locks.Item{Key: it.Key, Mode: locks.Changed}) && held.Covers(locks.Item{Key: it.Key, Mode: locks.ForUpdate})
			if it.Mode <= locks.ForUpdate {
				rows = append(rows, it)
			}
		case it.Mode <= locks.ForUpdate, it.Mode >= locks.ShareUpdateExclusive && it.Mode <= locks.AccessExclusive:
			tables, takesKey = append(tables, table.OID), it.Mode >= locks.ForUpdate && written[table.OID]
		}
		if takesKey && !parents[table.OID] {
			parents[table.OID] = true
			for _, k := range cat.ReferringTo(table) {
				tables = append(tables, k.Relation.OID)
			}
		}
	}
	return rows, tables
}

// Compared says what of a row has to stay the same.
type Compared bool

const (
	// ValuesOnly accepts a newer version with the same values. Of a row that is locked FOR KEY SHARE it compares the keys.
	ValuesOnly Compared = false
	// WithVersion compares xmin too. Of a row that is locked FOR KEY SHARE it is enough that the row is there.
	WithVersion Compared = true
)

// Checks returns the searches by which the log finds that locked rows are not what they were.
func Checks(cat *catalog.Catalog, items []locks.Item, what Compared) (checks []raftlog.Search) {
	items = slices.DeleteFunc(slices.Clone(items), func(it locks.Item) bool { return cat.RelationByOID(it.Key.Relation) == nil })
	group := func(a, b locks.Item) int {
		return cmp.Or(cmp.Compare(a.Key.Relation, b.Key.Relation), cmp.Compare(min(a.Mode, locks.ForShare), min(b.Mode, locks.ForShare)))
	}
	slices.SortFunc(items, func(a, b locks.Item) int { return cmp.Or(group(a, b), cmp.Compare(a.Key.Row, b.Key.Row)) })
	items = slices.Compact(items)
	for i, it := range items {
		if i == 0 || group(items[i-1], it) != 0 {
			table := cat.RelationByOID(it.Key.Relation)
			checks = append(checks, raftlog.Search{Table: table.Physical, Fields: compared(table, it.Mode, what), Terms: []raftlog.Comparison{{Field: table.RowID, Operator: "="}}})
		}
		rowids := &checks[len(checks)-1].Terms[0]
		rowids.Values = append(rowids.Values, types.IntValue(it.Key.Row))
	}
	return checks
}

// compared returns the fields of a row that have to stay the same under a lock.
func compared(r *catalog.Relation, mode locks.Mode, what Compared) []string {
	table, fields := descriptor.NewTable(r), []string{r.RowID}
	for _, field := range table.Fields[:table.Columns] {
		if field.Name != r.RowID && (mode != locks.ForKeyShare || field.Key && what == ValuesOnly) {
			fields = append(fields, field.Name)
		}
	}
	if mode != locks.ForKeyShare && r.Versioned && what == WithVersion {
		fields = append(fields, catalog.VersionColumn)
	}
	return fields
}
