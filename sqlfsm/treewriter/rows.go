package treewriter

import (
	"cmp"
	"slices"

	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/sqlfsm/sqlite"
)

// foundParams is how many parameters name an old row: its rowid, and its hash or NULL for any.
const foundParams = 2

func (w *Writer) writeRows(op *raftlog.Operation) error {
	c, err := w.schema.bind(op)
	if err != nil {
		return err
	}
	t, width := c.table, len(c.new)
	if c.Action != raftlog.Insert {
		width += foundParams
	}
	if width*op.Sets != len(op.Params) || c.Drawn > len(c.new) {
		return errMalformed
	}
	rows, err := w.trees.Open(&t.Tree)
	if err != nil {
		return err
	}
	numbers, err := w.numbering(c)
	if err != nil {
		return err
	}
	w.sizeRows(t)
	defer w.forgetRow()
	for params := range slices.Chunk(op.Params, width) {
		if err := w.prepareRow(c, rows, params, numbers); err != nil {
			return err
		}
		if err := w.storeRow(t, rows, &w.change); err != nil {
			return err
		}
		if c.Action == raftlog.Delete && numbers.endsWith(w.change.OldRowID) {
			w.rowids.mark(c.Relation, w.change.OldRowID)
		}
		if err := w.makeRoom(); err != nil {
			return err
		}
	}
	w.observer.Wrote(t.Tree.Name, int64(op.Sets))
	return nil
}

// sizeRows makes room for an old and a new row of a table.
func (w *Writer) sizeRows(t *table) {
	n := len(t.Columns)
	w.old, w.new = slices.Grow(w.old[:0], n)[:n], slices.Grow(w.new[:0], n)[:n]
}

// forgetRow drops all references to the entry and to pages.
func (w *Writer) forgetRow() {
	clear(w.old)
	clear(w.new)
	clear(w.picked[:cap(w.picked)])
}

// prepareRow makes w.change of one set of parameters, and leaves the cursor at the old row if there is one.
func (w *Writer) prepareRow(c *boundChange, rows *sqlite.Editor, params []types.Value, numbers numbering) error {
	t, row := c.table, &w.change
	*row = Change{Table: t.DeclaredTable}
	if c.Action == raftlog.Insert {
		w.assign(c, t.Missing, params)
		rowid := numbers.base + row.New[t.RowID].Int64()
		if row.New[t.RowID].Kind != types.Int {
			return errMalformed
		} else if numbers.hasGiven(rowid) {
			return ErrRefused
		}
		row.OldRowID, row.NewRowID, row.New[t.RowID] = rowid, rowid, types.IntValue(rowid)
		return nil
	}
	row.OldRowID, row.Old = numbers.base+params[0].Int64(), w.old
	if found, err := rows.FindRow(row.OldRowID); !found {
		return cmp.Or(err, error(ErrRefused))
	}
	if err := rows.ReadRow(t.DeclaredTable, row.Old); err != nil {
		return err
	} else if !params[1].IsNull() && w.hash(w.pick(row.Old, c.old)) != params[1].Int64() {
		return ErrRefused
	}
	if row.NewRowID = row.OldRowID; c.Action == raftlog.Update {
		w.assign(c, row.Old, params[foundParams:])
		row.NewRowID = row.New[t.RowID].Int64()
	}
	return nil
}

// assign makes the new row of another one and the values of the change.
func (w *Writer) assign(c *boundChange, from, values []types.Value) {
	copy(w.new, from)
	for i, place := range c.new {
		w.new[place] = values[i]
	}
	if c.Drawn > 0 {
		w.new[c.new[c.Drawn-1]] = types.IntValue(values[c.Drawn-1].Int64() + w.Drawn)
	}
	w.change.New = w.new
}

// storeRow makes a change. The table comes last, since the old values lie in its page.
func (w *Writer) storeRow(t *table, rows *sqlite.Editor, row *Change) error {
	if err := w.observer.Row(row); err != nil {
		return err
	}
	if err := w.track(t, row); err != nil {
		return err
	}
	w.copyKeys(t, row)
	if !w.Unchecked {
		w.doubt(t, row)
	}
	if row.New == nil {
		return rows.Delete()
	}
	row.New[t.RowID] = types.Value{}
	w.record = sqlite.Record(w.record[:0], row.New)
	if row.moves() {
		if err := rows.Delete(); err != nil {
			return err
		}
	}
	if row.moves() || row.Old == nil {
		if taken, err := rows.FindRow(row.NewRowID); taken || err != nil {
			return cmp.Or(err, error(ErrRefused))
		}
	}
	return w.putRecord(rows)
}

func (c *Change) moves() bool { return c.OldRowID != c.NewRowID }

// keeps tells whether the change is an update that leaves some columns as they are.
func (c *Change) keeps(places []int) bool {
	if c.Old == nil || c.New == nil {
		return false
	}
	return !slices.ContainsFunc(places, func(i int) bool { return !c.Old[i].Identical(c.New[i]) })
}
