package script

import (
	"cmp"
	"slices"

	"polyreme/locks"
)

// removal lists the rows that the steps up to some step have taken out of the snapshot (Step.Removes). Later steps share the
// list of earlier ones. nil is the empty list.
type removal struct {
	rows   []locks.Item
	before *removal
	tables []uint32 // of all rows in the list
}

// InOrder sorts rows by table and rowid, as Step.Removes has them, and returns each once.
func InOrder(rows []locks.Item) []locks.Item {
	slices.SortFunc(rows, compareRows)
	return slices.CompactFunc(rows, func(a, b locks.Item) bool { return a.Key == b.Key })
}

func compareRows(a, b locks.Item) int {
	return cmp.Or(cmp.Compare(a.Key.Relation, b.Key.Relation), cmp.Compare(a.Key.Row, b.Key.Row))
}

// with returns the list with more rows.
func (r *removal) with(rows []locks.Item) *removal {
	if len(rows) == 0 {
		return r
	}
	next := &removal{rows: rows, before: r}
	if r != nil {
		next.tables = slices.Clip(r.tables)
	}
	for _, row := range rows {
		if !slices.Contains(next.tables, row.Key.Relation) {
			next.tables = append(next.tables, row.Key.Relation)
		}
	}
	return next
}

// tablesAmong returns those of some tables that have a row in the list.
func (r *removal) tablesAmong(among []uint32) (tables []uint32) {
	if r == nil {
		return nil
	}
	for _, table := range r.tables {
		if slices.Contains(among, table) {
			tables = append(tables, table)
		}
	}
	return tables
}

func (t *Script) removed() *removal {
	if n := len(t.Steps); n > 0 {
		return t.Steps[n-1].removed
	}
	return nil
}

// Removed tells whether a row has been taken out of the snapshot.
func (t *Script) Removed(row locks.Item) bool {
	for r := t.removed(); r != nil; r = r.before {
		if at, there := slices.BinarySearchFunc(r.rows, row, compareRows); there && r.rows[at].Key == row.Key {
			return true
		}
	}
	return false
}

// Gone returns those of some tables in which that has happened.
func (t *Script) Gone(among []uint32) []uint32 { return t.removed().tablesAmong(among) }
