package rowlocks

import (
	"bytes"

	"polyreme/locks"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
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
		var rows [2][]byte
		for i, state := range [...]*sqlfsm.Reader{snapshot, newest} {
			if rows[i], err = storedRow(state, r.Physical, it.Key.Row); err != nil {
				return false, err
			}
		}
		if !bytes.HasPrefix(rows[1], rows[0]) { // columns may have been added
			return false, nil
		}
	}
	return true, nil
}

// storedRow returns the values of a row in one state, nil if it is not there.
func storedRow(state *sqlfsm.Reader, table string, rowid int64) (row []byte, err error) {
	stmt, err := state.Conn.Prepare("SELECT * FROM " + table + " WHERE rowid = ?1")
	if err != nil {
		return nil, err
	}
	defer stmt.Release()
	if err := stmt.BindAll([]types.Value{types.IntValue(rowid)}); err != nil {
		return nil, err
	}
	found, err := stmt.Step()
	for i := 0; found && i < stmt.ColumnCount(); i++ {
		row = raftlog.AppendValue(row, stmt.Column(i))
	}
	return row, err
}
