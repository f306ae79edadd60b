package rowlocks

import (
	"slices"
	"strings"

	"polyreme/locks"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/descriptor"
	"polyreme/pgsql/exec"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/sqlfsm"
	"polyreme/sqlfsm/sqlite"
)

// Chains are the update chains of some rows: they lead from the state in which a statement has found these rows to newer ones.
type Chains struct {
	store *sqlfsm.Store
	began *sqlfsm.Workspace
	index raftlog.Index // of the state that they have come to
	rows  []followed
	texts rowTexts
}

// followed is the row of one chain.
type followed struct {
	Row         // as it was found
	place int64 // now (sqlfsm.Workspace.PlaceOf)
	own   bool  // only the transaction sees it, under a number that changes with the state
	gone  bool
}

// NewChains begins with rows of a workspace. What has become of them up to the entry since does not count.
func NewChains(store *sqlfsm.Store, began *sqlfsm.Workspace, found []Row, since raftlog.Index) *Chains {
	s := &Chains{store: store, began: began, index: max(began.Index, since), rows: make([]followed, len(found)), texts: rowTexts{}}
	for i, c := range found {
		s.rows[i] = followed{Row: c, place: began.PlaceOf(catalog.TablePhysical(c.Key.Relation), c.Key.Row), own: began.Numbers(c.Key.Relation, c.Key.Row)}
	}
	return s
}

// Follow goes on to the state of a workspace.
func (s *Chains) Follow(w *sqlfsm.Workspace) {
	places := map[uint32][]int64{}
	for _, c := range s.rows {
		if !c.own && !c.gone {
			places[c.Key.Relation] = append(places[c.Key.Relation], c.place)
		}
	}
	moved := make(map[uint32]map[int64]int64, len(places))
	for table := range places {
		moved[table] = s.store.Follow(table, places[table], s.index, w.Index)
	}
	s.index = max(s.index, w.Index)
	for i := range s.rows {
		c := &s.rows[i]
		if !c.own && !c.gone {
			place, there := moved[c.Key.Relation][c.place]
			// The node remembers no deletions of a table that was replaced. A new row of the transaction may have the place by now.
			c.place, c.gone = place, !there || w.Numbers(c.Key.Relation, place)
		}
	}
}

func (c *followed) rowIn(w *sqlfsm.Workspace) int64 {
	if c.own {
		return w.RowAt(catalog.TablePhysical(c.Key.Relation), c.place)
	}
	return c.place
}

func (c followed) left() bool { return !c.own && (c.gone || c.place != c.Key.Row) }

// DropLeft gives up the locks, after the first n, of the places that its rows have left. Other rows may be there now.
func (s *Chains) DropLeft(held *locks.Holder, n int) {
	if !slices.ContainsFunc(s.rows, followed.left) {
		return
	}
	left := map[locks.Key]bool{}
	for _, c := range s.rows {
		left[c.Key] = c.left()
	}
	for _, c := range s.rows {
		if !c.gone {
			delete(left, keyOf(c.Key.Relation, c.place))
		}
	}
	held.Drop(n, func(it locks.Item) bool { return left[it.Key] })
}

// Now returns row number i where it is in the workspace that the chains have come to, and whether it is still there.
func (s *Chains) Now(i int, w *sqlfsm.Workspace) (row Row, there bool) {
	row = s.rows[i].Row
	row.Key.Row = s.rows[i].rowIn(w)
	return row, !s.rows[i].gone
}

// Newest returns row number i as it is in that workspace, and whether it differs from what it was where the chains began. For
// FOR KEY SHARE only its keys count.
func (s *Chains) Newest(i int, cat *catalog.Catalog, now *sqlfsm.Workspace) (v exec.Version, differs bool, err error) {
	c := &s.rows[i]
	if c.gone {
		return v, true, nil
	}
	v.RowID = c.rowIn(now)
	if v.Values, err = rowOf(now.Conn, s.texts.of(cat, c.Key.Relation), v.RowID); err != nil {
		return v, false, now.Err(err)
	}
	was, err := rowOf(s.began.Conn, s.texts.of(cat, c.Key.Relation), c.Key.Row)
	if c.own { // the query knows it by its first number
		v.RowID = c.Key.Row
	}
	same := slices.EqualFunc(was, v.Values, types.Value.Identical) || c.Mode == locks.ForKeyShare && sameKeys(cat.RelationByOID(c.Key.Relation), was, v.Values)
	return v, !same || v.Values == nil, s.began.Err(err)
}

// sameKeys tells whether two versions of a row are there, and agree in all columns that a foreign key could refer to.
func sameKeys(r *catalog.Relation, was, is []types.Value) bool {
	if was == nil || is == nil {
		return false
	}
	for i, f := range descriptor.NewTable(r).Fields {
		if f.Key && !was[i].Identical(is[i]) {
			return false
		}
	}
	return true
}

// rowTexts keeps the query for the columns of a row, by table.
type rowTexts map[uint32]string

// of returns that of a table.
func (texts rowTexts) of(cat *catalog.Catalog, table uint32) string {
	if texts[table] == "" {
		texts[table] = rowText(cat.RelationByOID(table))
	}
	return texts[table]
}

// rowText is the query for the columns of a row, and then its version or NULL.
func rowText(r *catalog.Relation) string {
	var columns []string
	for _, c := range r.LiveColumns() {
		columns = append(columns, c.Physical)
	}
	version := "NULL"
	if r.Versioned {
		version = catalog.VersionColumn
	}
	return "SELECT " + strings.Join(append(columns, version), ", ") + " FROM " + r.Physical + " WHERE rowid = ?1"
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
