package sqlfsm

import (
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/sqlfsm/sqlite"
)

// The image of a row is the encoding of its stored columns. With it a workspace gets the row that another transaction hands over.

// RowImage returns that of a row, or nil if the connection does not see the row.
func RowImage(conn *sqlite.Conn, table string, rowid int64) (image []byte, err error) {
	stmt, err := conn.Prepare("SELECT * FROM " + table + " WHERE rowid = ?1")
	if err != nil {
		return nil, err
	}
	defer stmt.Release()
	if err := stmt.Bind(1, types.IntValue(rowid)); err != nil {
		return nil, err
	}
	if found, err := stmt.Step(); !found {
		return nil, err
	}
	for i := range stmt.ColumnCount() {
		if !sqlite.IsDropped(stmt.ColumnName(i)) {
			image = raftlog.AppendValues(image, []types.Value{stmt.Column(i)})
		}
	}
	return image, nil
}

// Assume gives a row the values of an image. That is no change of the transaction's. fits is false, and nothing changes, if the row is
// missing or would get another unique key or another parent, since other rows might have to change for that.
func (w *Workspace) Assume(row RowID, image []byte) (fits bool, err error) {
	table := catalog.TablePhysical(row.Relation)
	own, err := RowImage(w.Conn, table, row.Row)
	if own == nil {
		return false, w.Err(err)
	}
	layout, err := w.Conn.Layout(table)
	if err != nil {
		return false, w.Err(err)
	}
	was, is := make([]types.Value, len(layout.Columns)), make([]types.Value, len(layout.Columns))
	if !decodesTo(own, was) || !decodesTo(image, is) {
		return false, nil
	}
	change := raftlog.RowChange{Relation: row.Relation, Action: raftlog.Update, Old: withoutRowID(layout.Columns, &layout)}
	params := []types.Value{types.IntValue(row.Row), types.IntValue(rowHash.of(withoutRowID(was, &layout), nil))}
	for i := range is {
		if was[i].Identical(is[i]) {
			continue
		} else if layout.Unique[i] || layout.Refers[i] {
			return false, nil
		}
		change.New, params = append(change.New, layout.Columns[i]), append(params, is[i])
	}
	if change.New == nil {
		return true, nil
	}
	op := w.view.executor.changes.Operation(change)
	op.Params = params
	_, err = w.Run(&op)
	return err == nil, err
}

// withoutRowID returns what a row, or a list of its columns, has besides its rowid.
func withoutRowID[T any](columns []T, layout *sqlite.Layout) []T {
	if layout.RowID < 0 {
		return columns
	}
	return slices.Concat(columns[:layout.RowID], columns[layout.RowID+1:])
}

// decodesTo tells whether an image has just so many values, which it stores in row.
func decodesTo(image []byte, row []types.Value) bool {
	rest, err := raftlog.DecodeValues(image, row)
	return err == nil && len(rest) == 0
}
