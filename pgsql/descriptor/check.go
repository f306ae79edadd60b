package descriptor

import (
	"cmp"
	"errors"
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
		check := t.checkIndex
		if ix.Tree == t.Tree {
			continue
		} else if ix.Tree.Inverted {
			check = checkPostings
		}
		if err := check(trees, env, ix); err != nil {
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
		return mismatch("it has %d entries for %d rows", stored, wanted)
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
			return 0, mismatch("the entry of row %d is out of order", entries.RowID())
		case ix.Definition.Immediate() && !slices.ContainsFunc(key, types.Value.IsNull):
			return 0, mismatch("the rows %d and %d have the same key", lastRow, entries.RowID())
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
	err = ix.EachKey(trees, env, func(rowid int64, key, _ []types.Value) error {
		if there, err := storage.Find(entries, append(key, types.IntValue(rowid))); !there {
			return cmp.Or(err, mismatch("row %d has no entry", rowid))
		}
		count++
		return nil
	})
	return count, err
}

// checkPostings compares an inverted index with one that is made anew. It passes over an index that is still being filled.
func checkPostings(trees storage.Snapshot, env *builtin.Env, ix *Index) error {
	if _, lacks, err := Unfilled(trees, ix.Tree); lacks || err != nil {
		return err
	}
	records, err := trees.Open(ix.Tree, storage.Sequential)
	if err != nil {
		return err
	}
	more, err := records.Seek(nil, false, false)
	if err != nil {
		return err
	}
	err = ix.EachPosting(trees, env, func(want []types.Value) (err error) {
		stored := make([]types.Value, len(want))
		if more {
			err = records.Keys(stored)
		}
		if err != nil || !slices.EqualFunc(stored, want, types.Value.Identical) {
			return cmp.Or(err, mismatch("a term has other rows in block %d", want[1].Int64()))
		}
		more, err = records.Step(false)
		return err
	})
	if err == nil && more {
		return mismatch("it has a term that no row has")
	}
	return err
}

// ErrMismatch is within the error of Check for a difference.
var ErrMismatch = errors.New("it does not match the rows")

func mismatch(format string, numbers ...any) error {
	return fmt.Errorf("%w: %s", ErrMismatch, fmt.Sprintf(format, numbers...))
}
