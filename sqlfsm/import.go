package sqlfsm

import (
	"bytes"
	"errors"
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/sqlfsm/sqlite"
)

// A workspace that takes the changes of others
//
// Rebase drops what the transaction did, and all of that has to be done again on the newer state. Import goes the other way: the workspace
// keeps the transaction's changes, and gets the rows that others have changed (trace.go). Both give the same rows.
// A table whose changed rows are not listed stays as it is, and lags behind the rest of the workspace from then on.
//
// In a table that numbers its rows, others' new rows have the rowids that the workspace has given to the transaction's own. These own rows
// then get higher numbers. They stay the last ones and keep their distances, which is all that their places depend on (PlaceOf).

// ErrNotImported is for rows that do not fit beside those of the transaction.
var ErrNotImported = errors.New("the changes of others cannot be imported")

// Import gives some rows the values that they have in a newer state, and the workspace that state's index. d must have
// all that differs between the two states and that the transaction has not changed itself. No query of the workspace may be open.
// After an error the workspace has some of the changes, and is good only for Rebase and Close.
func (w *Workspace) Import(from *Reader, d Delta) error {
	defer func(worked int64) { w.worked = worked }(w.worked) // It is no work of the transaction's entry.
	dangled := w.Conn.DeferredForeignKeys()
	if w.Lagging = slices.Compact(slices.Sorted(slices.Values(slices.Concat(w.Lagging, d.Unlisted)))); dangled && len(w.Lagging) > 0 {
		return ErrNotImported // Nobody would notice a row whose parent is missing only because its table lags.
	}
	var coming []RowID // These may take keys that other rows still have.
	for _, row := range d.Rows {
		if w.Lagging.has(row.Relation) {
			continue
		}
		comes, err := w.importRow(from, row)
		if err != nil {
			return err
		} else if comes {
			coming = append(coming, row)
		}
	}
	for _, row := range slices.Backward(coming) { // The last row of a table tells how much room all need.
		if w.Numbers(row.Relation, row.Row) {
			if err := w.leaveRoom(row.Relation, row.Row); err != nil {
				return err
			}
		}
	}
	for _, row := range coming {
		image, err := RowImage(from.Conn, catalog.TablePhysical(row.Relation), row.Row)
		if err != nil {
			return from.Err(err)
		} else if err := w.writeImage(row, nil, image, isUnique); err != nil {
			return err
		}
	}
	if !dangled && w.Conn.DeferredForeignKeys() {
		return ErrNotImported
	}
	w.Index = from.Index
	return nil
}

// importRow updates or deletes a row. comes tells that it is yet to be inserted, because it is new or has other unique keys.
func (w *Workspace) importRow(from *Reader, row RowID) (comes bool, err error) {
	if row.Relation == SequenceRows {
		value, called, err := from.Sequence(uint32(row.Row))
		if err != nil {
			return false, err
		}
		return false, w.ShowSequence(uint32(row.Row), value, called)
	}
	table := catalog.TablePhysical(row.Relation)
	newer, err := RowImage(from.Conn, table, row.Row)
	if err != nil || w.Numbers(row.Relation, row.Row) {
		return newer != nil, from.Err(err)
	}
	older, err := RowImage(w.Conn, table, row.Row)
	if err != nil || older == nil || bytes.Equal(older, newer) {
		return older == nil && newer != nil, w.Err(err)
	}
	if newer != nil {
		if err := w.writeImage(row, older, newer, isUnique); !errors.Is(err, errOtherKeys) {
			return false, err
		}
	}
	return newer != nil, w.writeImage(row, older, nil, isUnique)
}

func isUnique(l *sqlite.Layout, column int) bool { return l.Unique[column] }

// leaveRoom renumbers the rows that the transaction has inserted into a table which numbers its rows, so that all come well after some
// rowid. The more they are, the more room it leaves.
func (w *Workspace) leaveRoom(relation uint32, after int64) error {
	const roomMin = 1024
	table, lowest := catalog.TablePhysical(relation), w.view.executor.lowest
	first := lowest[table]
	last, err := w.Conn.QueryInt64("SELECT ifnull(max(rowid), 0) FROM " + table)
	if err != nil {
		return w.Err(err)
	}
	shift := max(after-first, 0) + 4*max(last-first, 0) + roomMin
	for rowid := first; rowid <= last; rowid++ {
		image, err := RowImage(w.Conn, table, rowid)
		if image != nil {
			if err = w.writeImage(RowID{relation, rowid}, image, nil, isUnique); err == nil {
				err = w.writeImage(RowID{relation, rowid + shift}, nil, image, isUnique)
			}
		}
		if err != nil {
			return w.Err(err)
		}
	}
	lowest[table] += shift
	return nil
}
