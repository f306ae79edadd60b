package rowlocks

import (
	"slices"
	"strings"

	"polyreme/locks"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/sqlfsm"
	"polyreme/txn/plans"
)

// Trail follows rows from the state in which a statement found them to newer ones.
type Trail struct {
	store  *sqlfsm.Store
	index  raftlog.Index
	Found  []Row
	places []int64 // of each in the state at index (sqlfsm.Workspace.PlaceOf)
	own    []bool  // only the transaction sees it, under a number that changes with the state
	gone   []bool
}

// NewTrail begins with rows of a workspace.
func NewTrail(store *sqlfsm.Store, w *sqlfsm.Workspace, found []Row) *Trail {
	t := &Trail{store: store, index: w.Index, Found: found, gone: make([]bool, len(found))}
	for _, c := range found {
		t.places = append(t.places, w.PlaceOf(catalog.TablePhysical(c.Key.Relation), c.Key.Row))
		t.own = append(t.own, w.Numbers(c.Key.Relation, c.Key.Row))
	}
	return t
}

// Changed returns the rows of a table that a statement has found and changed.
func Changed(changes sqlfsm.Changes, table uint32) (found []Row) {
	for _, t := range changes.Tables {
		for i := 0; i < len(t.Rows) && t.Relation == table; i++ {
			found = append(found, Row{Item: locks.OnRow(table, t.Rows[i].Before, locks.ForNoKeyUpdate), Changes: true})
		}
	}
	return found
}

// Follow goes on to the state of a workspace, and returns the rows that are still there.
func (t *Trail) Follow(w *sqlfsm.Workspace) (now []Row) {
	rows := map[uint32][]int64{}
	for i, c := range t.Found {
		if !t.own[i] && !t.gone[i] {
			rows[c.Key.Relation] = append(rows[c.Key.Relation], t.places[i])
		}
	}
	followed := make(map[uint32]map[int64]int64, len(rows))
	for table := range rows {
		followed[table] = t.store.Follow(table, rows[table], t.index, w.Index)
	}
	t.index = w.Index
	for i, c := range t.Found {
		if !t.own[i] && !t.gone[i] {
			row, there := followed[c.Key.Relation][t.places[i]]
			t.places[i], t.gone[i] = row, !there
		}
		if c.Key.Row = t.rowIn(w, i); !t.gone[i] {
			now = append(now, c)
		}
	}
	return now
}

func (t *Trail) rowIn(w *sqlfsm.Workspace, i int) int64 {
	if t.own[i] {
		return w.RowAt(catalog.TablePhysical(t.Found[i].Key.Relation), t.places[i])
	}
	return t.places[i]
}

// Fetch gives a query its rows as they are in the workspace that the trail has come to, and tells whether any
// differs from what it was in the workspace where it began.
func (t *Trail) Fetch(into *Query, p *plans.Plan, began, now *sqlfsm.Workspace) (differ bool, err error) {
	into.locked, into.newest, into.origins = map[uint32][]int64{}, map[locks.Key][]types.Value{}, map[locks.Key]locks.Key{}
	texts := map[uint32]string{}
	for i, c := range t.Found {
		table := c.Key.Relation
		key := keyOf(table, t.rowIn(now, i))
		if differ = differ || t.gone[i] || key != c.Key; t.gone[i] || into.newest[key] != nil {
			continue
		}
		if texts[table] == "" {
			texts[table] = rowText(p.Catalog.RelationByOID(table))
		}
		row, err := rowOf(now, texts[table], key.Row)
		if err != nil {
			return false, err
		}
		if !differ || p.ByPlace || c.Mode == locks.ForKeyShare {
			was, err := rowOf(began, texts[table], c.Key.Row)
			if err != nil {
				return false, err
			}
			if c.Mode == locks.ForKeyShare && sameKeys(p.Catalog.RelationByOID(table), was, row) { // that lock does not mind the rest
				row = was
			}
			same := slices.EqualFunc(was, row, types.Value.Identical)
			if differ = differ || !same; !same && p.ByPlace {
				continue
			}
		}
		if row != nil {
			into.locked[table], into.newest[key], into.origins[key] = append(into.locked[table], key.Row), row, c.Key
		}
	}
	return differ, nil
}

// sameKeys tells whether two versions of a row are there, and agree in all columns that a foreign key could refer to.
func sameKeys(r *catalog.Relation, was, is []types.Value) bool {
	if was == nil || is == nil {
		return false
	}
	for i, c := range r.LiveColumns() {
		if !was[i].Identical(is[i]) && slices.ContainsFunc(r.Indexes, func(ix *catalog.Index) bool {
			return ix.Unique && plain(ix) && slices.ContainsFunc(ix.Columns, func(k catalog.IndexColumn) bool { return k.Num == c.Num })
		}) {
			return false
		}
	}
	return true
}

// rowText is the query for the columns of a row. A constant follows them, since a table may have none.
func rowText(r *catalog.Relation) string {
	var columns []string
	for _, c := range r.LiveColumns() {
		columns = append(columns, c.Physical)
	}
	return "SELECT " + strings.Join(append(columns, "1"), ", ") + " FROM " + r.Physical + " WHERE rowid = ?1"
}

func rowOf(w *sqlfsm.Workspace, sql string, rowid int64) (row []types.Value, err error) {
	err = eachRow(w, sql, []types.Value{types.IntValue(rowid)}, func(values []types.Value) {
		for _, v := range values {
			row = append(row, v.Clone())
		}
	})
	return row, w.Err(err)
}

// Updated tells whether others are known to have updated a row after a state that some locks keep from changing.
func Updated(store *sqlfsm.Store, index raftlog.Index, items []locks.Item) bool {
	kept := make(map[locks.Key]bool, len(items))
	for _, it := range items {
		if it.Mode >= locks.ForShare && it.Mode <= locks.ForUpdate {
			kept[it.Key] = true
		}
	}
	return len(kept) > 0 && store.Updated(index, func(table uint32, row int64) bool { return kept[keyOf(table, row)] })
}
