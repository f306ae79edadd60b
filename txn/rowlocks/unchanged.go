package rowlocks

import (
	"polyreme/locks"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/types"
	"polyreme/sqlfsm"
)

// Unchanged tells whether the rows that some locks are for are in the newest state what they are in a snapshot,
// whose catalog is cat. touched tells whether anything in a table has changed between the two.
func Unchanged(cat *catalog.Catalog, snapshot, newest *sqlfsm.Reader, items []locks.Item, touched func(table uint32) bool) (same bool, err error) {
	for _, it := range items {
		r := cat.RelationByOID(it.Key.Relation)
		if it.Key.Scope != locks.OneRow || r == nil || r.Index != nil || r.System || !touched(r.OID) {
			continue
		}
		var rows [2]map[string]types.Value
		for i, state := range [...]*sqlfsm.Reader{snapshot, newest} {
			if rows[i], err = storedRow(state, r.Physical, it.Key.Row); err != nil {
				return false, err
			}
		}
		if !staysSame(r, rows[0], rows[1]) {
			return false, nil
		}
	}
	return true, nil
}

// staysSame compares a row of r with what it is later, when columns may have been added and dropped.
func staysSame(r *catalog.Relation, was, is map[string]types.Value) bool {
	if was == nil || is == nil {
		return was == nil
	}
	for _, c := range r.LiveColumns() {
		if now, stays := is[c.Physical]; stays && !now.Identical(was[c.Physical]) {
			return false
		}
	}
	return true
}

// storedRow returns the values of a row in one state by column, nil if it is not there.
func storedRow(state *sqlfsm.Reader, table string, rowid int64) (map[string]types.Value, error) {
	stmt, err := state.Conn.Prepare("SELECT * FROM " + table + " WHERE rowid = ?1")
	if err != nil {
		return nil, err
	}
	defer stmt.Release()
	if err := stmt.BindAll([]types.Value{types.IntValue(rowid)}); err != nil {
		return nil, err
	}
	if found, err := stmt.Step(); !found {
		return nil, err
	}
	row := map[string]types.Value{}
	for i := range stmt.ColumnCount() {
		row[stmt.ColumnName(i)] = stmt.Column(i).Clone()
	}
	return row, nil
}
