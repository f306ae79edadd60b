package rowlocks

import (
	"slices"
	"strings"

	"polyreme/locks"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/exec"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/sqlfsm"
	"polyreme/sqlfsm/sqlite"
)

// Trail follows rows from the state in which a statement found them to newer ones.
type Trail struct {
	store *sqlfsm.Store
	index raftlog.Index // of the state that it has come to
	rows  []followed
	texts rowTexts
}

// followed is a row of a Trail.
type followed struct {
	Row         // as it was found
	place int64 // now (sqlfsm.Workspace.PlaceOf)
	own   bool  // only the transaction sees it, under a number that changes with the state
	gone  bool
}

// NewTrail begins with rows of a workspace. What has become of them up to the entry since does not count.
func NewTrail(store *sqlfsm.Store, w *sqlfsm.Workspace, found []Row, since raftlog.Index) *Trail {
	t := &Trail{store: store, index: max(w.Index, since), rows: make([]followed, len(found))}
	for i, c := range found {
		t.rows[i] = followed{Row: c, place: w.PlaceOf(catalog.TablePhysical(c.Key.Relation), c.Key.Row), own: w.Numbers(c.Key.Relation, c.Key.Row)}
	}
	return t
}

// Follow goes on to the state of a workspace, and returns the rows that are still there.
func (t *Trail) Follow(w *sqlfsm.Workspace) (now []Row) {
	places := map[uint32][]int64{}
	for _, c := range t.rows {
		if !c.own && !c.gone {
			places[c.Key.Relation] = append(places[c.Key.Relation], c.place)
		}
	}
	moved := make(map[uint32]map[int64]int64, len(places))
	for table := range places {
		moved[table] = t.store.Follow(table, places[table], t.index, w.Index)
	}
	t.index = max(t.index, w.Index)
	for i := range t.rows {
		c := &t.rows[i]
		if !c.own && !c.gone {
			place, there := moved[c.Key.Relation][c.place]
			c.place, c.gone = place, !there
		}
		if row := c.Row; !c.gone {
			row.Key.Row = c.rowIn(w)
			now = append(now, row)
		}
	}
	return now
}

func (c *followed) rowIn(w *sqlfsm.Workspace) int64 {
	if c.own {
		return w.RowAt(catalog.TablePhysical(c.Key.Relation), c.place)
	}
	return c.place
}

// Stays tells whether all its rows are where they were found.
func (t *Trail) Stays() bool { return !slices.ContainsFunc(t.rows, followed.left) }

func (c followed) left() bool { return !c.own && (c.gone || c.place != c.Key.Row) }

// DropLeft gives up the locks, after the first n, of the places that its rows have left. Other rows may be there now.
func (t *Trail) DropLeft(held *locks.Holder, n int) {
	if t.Stays() {
		return
	}
	left := map[locks.Key]bool{}
	for _, c := range t.rows {
		left[c.Key] = c.left()
	}
	for _, c := range t.rows {
		if !c.gone {
			delete(left, keyOf(c.Key.Relation, c.place))
		}
	}
	held.Drop(n, func(it locks.Item) bool { return left[it.Key] })
}

// Now returns row number i where it is in the workspace that the trail has come to, and whether it is still there.
func (t *Trail) Now(i int, w *sqlfsm.Workspace) (row Row, there bool) {
	row = t.rows[i].Row
	row.Key.Row = t.rows[i].rowIn(w)
	return row, !t.rows[i].gone
}

// Newest returns row number i as it is in that workspace, and whether it differs from what it was in the one where the trail began. For
// FOR KEY SHARE only its keys count.
func (t *Trail) Newest(i int, cat *catalog.Catalog, began, now *sqlfsm.Workspace) (v exec.Version, differs bool, err error) {
	c := &t.rows[i]
	if c.gone {
		return v, true, nil
	} else if t.texts == nil {
		t.texts = rowTexts{}
	}
	text := t.texts.of(cat, c.Key.Relation)
	v.RowID = c.rowIn(now)
	if v.Values, err = rowOf(now.Conn, text, v.RowID); err != nil {
		return v, false, now.Err(err)
	}
	was, err := rowOf(began.Conn, text, c.Key.Row)
	if c.own { // the query knows it by its first number
		v.RowID = c.Key.Row
	}
	same := slices.EqualFunc(was, v.Values, types.Value.Identical) || c.Mode == locks.ForKeyShare && sameKeys(cat.RelationByOID(c.Key.Relation), was, v.Values)
	return v, !same || v.Values == nil, began.Err(err)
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

// rowTexts keeps the query for the columns of a row, by table.
type rowTexts map[uint32]string

// of returns that of a table. A constant follows the columns, since a table may have none.
func (texts rowTexts) of(cat *catalog.Catalog, table uint32) string {
	if texts[table] == "" {
		r := cat.RelationByOID(table)
		var columns []string
		for _, c := range r.LiveColumns() {
			columns = append(columns, c.Physical)
		}
		texts[table] = "SELECT " + strings.Join(append(columns, "1"), ", ") + " FROM " + r.Physical + " WHERE rowid = ?1"
	}
	return texts[table]
}

// rowOf returns the values that a query by rowid gives, nil for no row.
func rowOf(conn *sqlite.Conn, sql string, rowid int64) (row []types.Value, err error) {
	err = eachRow(conn, sql, []types.Value{types.IntValue(rowid)}, func(values []types.Value) {
		for _, v := range values {
			row = append(row, v.Clone())
		}
	})
	return row, err
}
