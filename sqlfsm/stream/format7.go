package stream

import (
	"slices"

	"polyreme/logical/changes"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/sqlfsm/sqlite"
)

// Up to format 7 an entry changes rows by SQL, and SQLite's hook tells of each.

// Watch has the rows that a statement changes captured, after the hook that is set has seen them.
func (c *Writer) Watch(stmt *sqlite.Stmt, op *raftlog.Operation) error {
	for _, a := range stmt.Accesses() {
		if a.Write {
			if _, err := c.Table(a.Table); err != nil {
				return err
			}
		}
	}
	c.halves = op.Moves
	others := c.conn.ChangeHook()
	c.conn.SetChangeHook(func(change *sqlite.Change) {
		if others != nil {
			others(change)
		}
		if t := c.tables[string(change.Table)]; t != nil {
			c.change(t, change)
		}
	})
	return nil
}

// change is the hook's part.
func (c *Writer) change(t *Table, change *sqlite.Change) {
	if t.places == nil {
		t.findPlaces(change.Layout())
	}
	r := changes.Record{Kind: changes.Update, Relation: t.Relation}
	if change.Op != sqlite.Insert {
		c.row[0] = t.read(c.row[0][:0], change.Old, change.OldRowID, true)
		r.Old = c.row[0]
	}
	if change.Op != sqlite.Delete {
		c.row[1] = t.read(c.row[1][:0], change.New, change.NewRowID, false)
		r.New = c.row[1]
	}
	switch {
	case c.halves && change.Op == sqlite.Delete:
		c.moving = raftlog.AppendValues([]byte{0}, r.Old) // it is never empty
		return
	case c.halves && c.moving != nil:
		r.Old = make([]types.Value, len(t.Columns))
		if _, err := raftlog.DecodeValues(c.moving[1:], r.Old); err != nil {
			c.conn.FailLater(err)
		}
		c.moving = nil
	case change.Op == sqlite.Insert:
		r.Kind = changes.Insert
	case change.Op == sqlite.Delete:
		r.Kind = changes.Delete
	}
	if r.Old != nil && !t.NeedsOld(r.Old, r.New) {
		r.Old = nil
	}
	c.add(&r)
}

func (t *Table) findPlaces(l sqlite.Layout) {
	t.places = make([]int, len(t.Columns))
	for i, column := range t.Columns {
		if at := slices.Index(l.Columns, catalog.ColumnPhysical(column.Num)); at == l.RowID {
			t.places[i] = -1
		} else {
			t.places[i] = l.Places[at]
		}
	}
}

// Before comes before each run of an operation's statement. Rows that have gone in order to come again wait in polyreme_moving, because
// all that a statement moves go before the first of them comes.
func (c *Writer) Before(op *raftlog.Operation) error {
	if len(c.records) >= chunkBytes {
		if err := c.write(0); err != nil {
			return err
		}
	}
	if !op.Moves || op.Verb == 0 {
		return nil
	}
	return c.conn.Unmetered(func() error {
		old, err := c.conn.QueryRow("SELECT place, old FROM polyreme_moving ORDER BY place LIMIT 1")
		if old == nil {
			return err
		}
		c.moving = old[1].Bytes
		return c.conn.Run("DELETE FROM polyreme_moving WHERE place = ?1", old[0])
	})
}

// After follows each run of an operation's statement.
func (c *Writer) After() error {
	old := c.moving
	if c.moving = nil; old == nil {
		return nil
	}
	return c.run("INSERT INTO polyreme_moving VALUES (NULL, ?1)", types.BlobValue(old))
}
