package sqlfsm

import (
	"bytes"
	"errors"
	"slices"

	"polyreme/pgsql/catalog"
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

// Renewal is the outcome of Assume.
type Renewal uint8

// The outcomes.
const (
	Current      Renewal = iota // The row had these values already.
	Renewed                     // The row has them now.
	NotRenewable                // The row is missing, or would get another unique key or another parent. Other rows may have to change for that.
)

// Assume gives a row the values of an image, unless it is NotRenewable.
func (w *Workspace) Assume(row RowID, image []byte) (Renewal, error) {
	own, err := RowImage(w.Conn, catalog.TablePhysical(row.Relation), row.Row)
	if own == nil {
		return NotRenewable, w.Err(err)
	} else if bytes.Equal(own, image) {
		return Current, nil
	}
	err = w.writeImage(row, own, image, func(l *sqlite.Layout, i int) bool { return l.Unique[i] || l.Refers[i] })
	if errors.Is(err, errOtherKeys) || errors.Is(err, ErrNotImported) {
		return NotRenewable, nil
	} else if err != nil {
		return NotRenewable, err
	}
	return Renewed, nil
}

var errOtherKeys = errors.New("the row has other keys")

// writeImage changes a row from one image to another, of which either may be nil. That is no change of the transaction's, and the workspace
// does not record it. An update fails with errOtherKeys if it would change a column that isKey.
func (w *Workspace) writeImage(row RowID, older, newer []byte, isKey func(l *sqlite.Layout, column int) bool) error {
	layout, err := w.Conn.Layout(catalog.TablePhysical(row.Relation))
	if err != nil {
		return w.Err(err)
	}
	was, is := make([]types.Value, len(layout.Columns)), make([]types.Value, len(layout.Columns))
	if layout.RowID < 0 || older != nil && !decodesTo(older, was) || newer != nil && !decodesTo(newer, is) {
		return ErrNotImported
	}
	change, params := raftlog.RowChange{Relation: row.Relation, Action: raftlog.Insert, Moves: true, New: layout.Columns}, is
	if is[layout.RowID] = types.IntValue(row.Row); older != nil {
		change = raftlog.RowChange{Relation: row.Relation, Action: raftlog.Delete, Old: withoutRowID(layout.Columns, &layout)}
		params = []types.Value{types.IntValue(row.Row), RowDigest(withoutRowID(was, &layout))}
	}
	for i := 0; older != nil && newer != nil && i < len(is); i++ {
		if was[i].Identical(is[i]) {
			continue
		} else if isKey(&layout, i) {
			return errOtherKeys
		}
		change.Action, change.New, params = raftlog.Update, append(change.New, layout.Columns[i]), append(params, is[i])
	}
	if older != nil && newer != nil && change.New == nil { // The images differ only in their encoding.
		return nil
	}
	op := w.view.executor.changes.Operation(change)
	op.Params = params
	_, err = w.Run(&op)
	return err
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
