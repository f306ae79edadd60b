package descriptor

import (
	"cmp"
	"fmt"
	"slices"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/types"
)

// Check compares the described indexes of the table with its rows, and reports the first difference. Each row must have its entry, and there
// must be no other. The entries must be in order, and those of a unique index must differ.
func (t *Table) Check(trees storage.Snapshot, env *builtin.Env) error {
	for _, ix := range t.Indexes {
		if ix.Tree == t.Tree {
			continue
		}
		if err := t.checkIndex(trees, env, ix); err != nil {
			return fmt.Errorf("index %s of table %s: %w", ix.Definition.Name, t.Relation.Name, err)
		}
	}
	return nil
}

func (t *Table) checkIndex(trees storage.Snapshot, env *builtin.Env, ix *Index) error {
	entries, err := trees.Open(ix.Tree, storage.Sequential)
	if err != nil {
		return err
	}
	stored, err := ix.checkOrder(entries)
	if err != nil {
		return err
	}
	wanted, err := t.findEntries(trees, env, ix, entries)
	if err == nil && stored != wanted {
		return fmt.Errorf("it has %d entries for %d rows", stored, wanted)
	}
	return err
}

// checkOrder goes through the entries of the index, and counts them.
func (ix *Index) checkOrder(entries storage.Cursor) (count int64, err error) {
	key, last := make([]types.Value, len(ix.parts)), make([]types.Value, len(ix.parts))
	var lastRow int64
	more, err := entries.Seek(nil, false, false)
	for ; more; more, err = entries.Step(false) {
		if err := entries.Keys(key); err != nil {
			return 0, err
		}
		switch order := ix.Compare(last, key); {
		case count == 0 || order < 0:
		case order > 0 || lastRow >= entries.RowID():
			return 0, fmt.Errorf("the entry of row %d is out of order", entries.RowID())
		case ix.Definition.Immediate() && !slices.ContainsFunc(key, types.Value.IsNull):
			return 0, fmt.Errorf("the rows %d and %d have the same key", lastRow, entries.RowID())
		}
		for i := range key {
			last[i] = key[i].Clone()
		}
		count, lastRow = count+1, entries.RowID()
	}
	return count, err
}

// findEntries seeks the entry of each row that belongs in an index, and counts these rows.
func (t *Table) findEntries(trees storage.Snapshot, env *builtin.Env, ix *Index, entries storage.Cursor) (count int64, err error) {
	rows, err := trees.Open(t.Tree, storage.Sequential)
	if err != nil {
		return 0, err
	}
	fields, err := rows.Select(slices.DeleteFunc(t.Select(), func(c storage.Column) bool { return !slices.Contains(ix.Reads, c.Slot) }))
	if err != nil {
		return 0, err
	}
	row := make([]types.Value, len(t.Fields))
	var key []types.Value
	more, err := rows.Seek(nil, false, false)
	for ; more; more, err = rows.Step(false) {
		if err := fields.Read(row); err != nil {
			return 0, err
		}
		if key, err = ix.AppendKey(key[:0], env, row); err != nil {
			return 0, fmt.Errorf("the key of row %d: %w", rows.RowID(), err)
		} else if len(key) == 0 {
			continue
		}
		if there, err := SeekEqual(entries, append(key, types.IntValue(rows.RowID()))); !there {
			return 0, cmp.Or(err, fmt.Errorf("row %d has no entry", rows.RowID()))
		}
		count++
	}
	return count, err
}

// SeekEqual moves a cursor to the first entry that begins with a key, and reports whether there is one.
func SeekEqual(c storage.Cursor, key []types.Value) (bool, error) {
	if found, err := c.Seek(key, false, false); !found {
		return false, err
	}
	order, err := c.Compare(key)
	return order == 0 && err == nil, err
}
