package writebuffer

import "polyreme/pgsql/exec/storage"

// Overwrites tells whether a view of some trees may have changed a row of a table twice. If it has not, all rows are still as they were written.
func Overwrites(trees storage.Snapshot, table *storage.Tree) bool {
	_, t := topmost(trees, table)
	return t != nil && t.overwrites
}

// Written opens an index that only the buffer has. It orders the rows that the view has inserted or updated, and no stored ones.
// The view must have changed the index's table.
func Written(trees storage.Snapshot, index *storage.Tree, keys Keys) (storage.Cursor, error) {
	s, t := topmost(trees, index)
	return s.view.Over(s.Snapshot, givenKeys{s.schema, keys}).openOwn(t, index, storage.Fetching)
}

// topmost returns the highest of the views of some trees that has changed the table of a tree, or nil.
func topmost(trees storage.Snapshot, tree *storage.Tree) (*Snapshot, *Table) {
	for s, merged := trees.(*Snapshot); merged; s, merged = s.Snapshot.(*Snapshot) {
		if t := s.tableOf(tree); t != nil {
			return s, t
		}
	}
	return nil, nil
}

// givenKeys is a Schema for an index that no catalog has.
type givenKeys struct {
	Schema
	keys Keys
}

func (g givenKeys) Keys(*storage.Tree) (Keys, error) { return g.keys, nil }

// Version is always the same, since the index has no stored entries.
func (givenKeys) Version(*storage.Tree) uint64 { return 0 }
