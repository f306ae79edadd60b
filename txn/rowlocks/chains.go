package rowlocks

import (
	"slices"

	"polyreme/locks"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/descriptor"
	"polyreme/pgsql/exec"
	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/sqlfsm"
)

// Chains are the update chains of some rows: they lead from the state in which a statement has found these rows to newer ones.
type Chains struct {
	store *sqlfsm.Store
	index raftlog.Index // of the state that they have come to
	rows  []followed
}

// followed is the row of one chain.
type followed struct {
	Row         // as it was found
	place int64 // its rowid now
	gone  bool
}

// NewChains begins with rows that were found in a state.
func NewChains(store *sqlfsm.Store, found []Row, state raftlog.Index) *Chains {
	s := &Chains{store: store, index: state, rows: make([]followed, len(found))}
	for i, c := range found {
		s.rows[i] = followed{Row: c, place: c.Key.Row}
	}
	return s
}

// Follow goes on to a newer state.
func (s *Chains) Follow(state raftlog.Index) {
	places := map[uint32][]int64{}
	for _, c := range s.rows {
		if !c.gone {
			places[c.Key.Relation] = append(places[c.Key.Relation], c.place)
		}
	}
	moved := make(map[uint32]map[int64]int64, len(places))
	for table := range places {
		moved[table] = s.store.Follow(table, places[table], s.index, state)
	}
	s.index = max(s.index, state)
	for i := range s.rows {
		c := &s.rows[i]
		if !c.gone {
			place, there := moved[c.Key.Relation][c.place]
			c.place, c.gone = place, !there
		}
	}
}

func (c followed) left() bool { return c.gone || c.place != c.Key.Row }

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

// Now returns row number i where it is in the state that the chains have come to, and whether it is still there.
func (s *Chains) Now(i int) (row Row, there bool) {
	row = s.rows[i].Row
	row.Key.Row = s.rows[i].place
	return row, !s.rows[i].gone
}

// Versions reads rows as a query has found them, and as its transaction sees them now.
type Versions struct {
	Catalog    *catalog.Catalog
	Found, Now storage.Snapshot
	tables     map[uint32]*versionsOf
}

// versionsOf reads the columns of one table's rows, and then their version or NULL.
type versionsOf struct {
	*descriptor.Table
	found, now *storage.Rows
}

func (v *Versions) of(table uint32) (t *versionsOf, err error) {
	if t = v.tables[table]; t != nil {
		return t, nil
	} else if v.tables == nil {
		v.tables = map[uint32]*versionsOf{}
	}
	t = &versionsOf{Table: descriptor.NewTable(v.Catalog.RelationByOID(table))}
	columns := t.Select()[:t.Columns]
	if t.Version != descriptor.None {
		columns = append(columns, storage.Column{Name: catalog.VersionColumn, Slot: t.Columns})
	}
	if t.found, err = storage.OpenRows(v.Found, t.Tree, columns, t.Columns+1); err == nil {
		t.now, err = storage.OpenRows(v.Now, t.Tree, columns, t.Columns+1)
	}
	v.tables[table] = t
	return t, err
}

// Newest returns row number i as it is now, and whether it differs from what it was where the chains began. For
// FOR KEY SHARE only its keys count.
func (s *Chains) Newest(i int, rows *Versions) (v exec.Version, differs bool, err error) {
	c := &s.rows[i]
	if c.gone {
		return v, true, nil
	}
	table, err := rows.of(c.Key.Relation)
	if err != nil {
		return v, false, err
	}
	is, err := table.now.Fetch(c.place)
	if v.RowID = c.place; is == nil || err != nil {
		return v, true, err
	}
	v.Values = types.CloneRow(table.Values(is))
	was, err := table.found.Fetch(c.Key.Row)
	same := slices.EqualFunc(was, is, types.Value.Identical) || c.Mode == locks.ForKeyShare && sameKeys(table.Table, was, is)
	return v, !same, err
}

// sameKeys tells whether two versions of a row are there, and agree in all columns that a foreign key could refer to.
func sameKeys(table *descriptor.Table, was, is []types.Value) bool {
	if was == nil || is == nil {
		return false
	}
	for i, f := range table.Fields {
		if f.Key && !was[i].Identical(is[i]) {
			return false
		}
	}
	return true
}
