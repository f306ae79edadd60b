package sqlfsm

import (
	"bytes"
	"strconv"
	"strings"

	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/sqlfsm/sqlite"
)

// The image of a row is the encoding of its stored columns. With it a workspace gets one row of a newer state, or of another workspace.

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

// Assume gives a row the values of an image. That is no change of the transaction's, and the workspace does not record it. Assume does
// nothing, and fits is false, where the row would get another unique key or another parent: other rows may have to change for that, too.
// differed tells that the row had other values.
func (w *Workspace) Assume(table string, rowid int64, image []byte) (fits, differed bool, err error) {
	own, err := RowImage(w.Conn, table, rowid)
	if own == nil || bytes.Equal(own, image) {
		return own != nil, false, w.Err(err)
	}
	layout, err := w.Conn.Layout(table)
	if err != nil {
		return false, true, err
	}
	was, is := make([]types.Value, len(layout.Columns)), make([]types.Value, len(layout.Columns))
	if !decodesTo(own, was) || !decodesTo(image, is) {
		return false, true, nil
	}
	params, assigned := []types.Value{types.IntValue(rowid)}, []string(nil)
	for i, name := range layout.Columns {
		if was[i].Identical(is[i]) {
			continue
		} else if i == layout.RowID || layout.Unique[i] || layout.Refers[i] {
			return false, true, nil
		}
		params, assigned = append(params, is[i]), append(assigned, name+" = ?"+strconv.Itoa(len(params)+1))
	}
	if assigned == nil {
		return true, false, nil
	}
	_, err = w.Run(&raftlog.Operation{Kind: raftlog.OpExec, SQL: "UPDATE " + table + " AS assumed SET " + strings.Join(assigned, ", ") + " WHERE rowid = ?1", Params: params})
	return err == nil, true, err
}

// decodesTo tells whether an image has just so many values, which it stores in row.
func decodesTo(image []byte, row []types.Value) bool {
	rest, err := raftlog.DecodeValues(image, row)
	return err == nil && len(rest) == 0
}
