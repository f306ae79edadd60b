package rowlocks

import (
	"cmp"
	"slices"
	"strings"

	"polyreme/locks"
	"polyreme/pgsql/catalog"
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

// Covered returns the single rows and the whole tables that some locks keep from changing. The lock of a parent also keeps new children
// away, which counts if its table is among those that are written.
func Covered(cat *catalog.Catalog, items []locks.Item, written map[uint32]bool) (rows []locks.Item, tables []uint32) {
	parents := map[uint32]bool{}
	for _, it := range items {
		table, ofDDL := it.Key.Relation, it.Mode >= locks.ShareUpdateExclusive && it.Mode <= locks.AccessExclusive
		if r := cat.RelationByOID(table); !plans.Lockable(r) || !r.Stored() || it.Mode > locks.ForUpdate && !ofDDL {
			continue
		}
		if it.Key.Scope == locks.OneRow {
			rows = append(rows, it)
		} else {
			tables = append(tables, table)
		}
		if (ofDDL || it.Mode == locks.ForUpdate) && written[table] && !parents[table] {
			parents[table] = true
			for _, k := range cat.ReferencingForeignKeys(table) {
				tables = append(tables, k.Relation.OID)
			}
		}
	}
	return rows, tables
}

// Compared says what of a row has to stay the same.
type Compared bool

// An UPDATE that gives a row the values which it has had changes only its version.
const (
	ValuesOnly  Compared = false
	WithVersion Compared = true
)

// Checks returns the queries by which the log finds that locked rows are not what they were, and their tables.
// Of a row that is locked FOR KEY SHARE it is enough that it is there.
func Checks(p *plans.Plan, cat *catalog.Catalog, items []locks.Item, what Compared) (checks []raftlog.Operation, tables []uint32) {
	items = slices.DeleteFunc(slices.Clone(items), func(it locks.Item) bool { return cat.RelationByOID(it.Key.Relation) == nil })
	group := func(a, b locks.Item) int {
		return cmp.Or(cmp.Compare(a.Key.Relation, b.Key.Relation), cmp.Compare(min(a.Mode, locks.ForShare), min(b.Mode, locks.ForShare)))
	}
	slices.SortFunc(items, func(a, b locks.Item) int { return cmp.Or(group(a, b), cmp.Compare(a.Key.Row, b.Key.Row)) })
	items = slices.Compact(items)
	for i, it := range items {
		if i == 0 || group(items[i-1], it) != 0 {
			table := cat.RelationByOID(it.Key.Relation)
			sql := rowText(table, what)
			if it.Mode == locks.ForKeyShare {
				sql = "SELECT 1 FROM " + table.Physical + " WHERE rowid = ?1"
			}
			checks, tables = append(checks, p.Validated(sql, nil)), append(tables, it.Key.Relation)
		}
		check := &checks[len(checks)-1]
		check.Params, check.Sets = append(check.Params, types.IntValue(it.Key.Row)), check.Sets+1
	}
	return checks, tables
}

// rowText is the query for the columns of a row, and then its version or NULL.
func rowText(r *catalog.Relation, what Compared) string {
	var columns []string
	for _, c := range r.LiveColumns() {
		columns = append(columns, c.Physical)
	}
	version := "NULL"
	if r.Versioned && what == WithVersion {
		version = catalog.VersionColumn
	}
	return "SELECT " + strings.Join(append(columns, version), ", ") + " FROM " + r.Physical + " WHERE rowid = ?1"
}
