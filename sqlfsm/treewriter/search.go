package treewriter

import (
	"slices"

	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/types"
)

// search finds the rows of a table that have a key in some columns.
type search struct {
	table  *table
	places []int
	order  []storage.Key
	// tree begins with the values of the key that have the numbers in prefix. It is nil if no tree does.
	tree   *storage.Tree
	prefix []int
}

func (s *schema) newSearch(t *table, places []int, order []storage.Key) search {
	best := search{table: t, places: places, order: order}
	if at := slices.Index(places, t.RowID); at >= 0 {
		best.tree, best.prefix = &t.Tree, []int{at}
		return best
	}
	for _, declared := range t.Indexes {
		ix := s.indexes[declared.Name]
		var prefix []int
		for i, column := range ix.Columns {
			at := slices.Index(places, column)
			if at < 0 || ix.Keys[i].Collation != order[at].Collation || slices.Contains(prefix, at) {
				break
			}
			prefix = append(prefix, at)
		}
		if len(prefix) > len(best.prefix) && (!ix.Partial || slices.Contains(places, ix.NotNull)) {
			best.tree, best.prefix = &ix.Tree, prefix
		}
	}
	return best
}

// findAll tells each of some doubts, which are sorted by their keys, whether a row has its key.
func (w *Writer) findAll(s *search, list []doubt) (err error) {
	for i := range list {
		list[i].found = false
	}
	if s.tree == nil && len(list) > 0 {
		err = w.scan(s, list)
	}
	for i := 0; err == nil && i < len(list); i++ {
		if i > 0 && compareKeys(s.order, list[i-1].key, list[i].key) == 0 {
			list[i].found = list[i-1].found
		} else if s.tree != nil {
			list[i].found, err = w.find(s, list[i].key)
		}
	}
	return err
}

// scan reads the table once, and marks the first doubt about each key that it meets.
func (w *Writer) scan(s *search, list []doubt) error {
	rows, err := w.openKeys(s)
	if err != nil {
		return err
	}
	return rows.Each(func(_ int64, key []types.Value) error {
		if at, found := slices.BinarySearchFunc(list, key, func(d doubt, key []types.Value) int { return compareKeys(s.order, d.key, key) }); found {
			list[at].found = true
		}
		return nil
	})
}

func (w *Writer) find(s *search, key []types.Value) (found bool, err error) {
	prefix := w.pick(key, s.prefix)
	if v := prefix[0]; s.tree.Keys == nil && v.Kind == types.Float { // An integer may refer to a float, but a table is searched by integers only.
		if whole := types.IntValue(int64(v.Float64())); types.CompareNative(v, whole) == 0 {
			prefix[0] = whole
		}
	}
	err = w.eachWithKey(s.tree, prefix, func(rowid int64) (more bool, err error) {
		if found = len(prefix) == len(key); !found {
			found, err = w.rowHas(s, rowid, key)
		}
		return !found, err
	})
	return found, err
}

// rowHas tells whether a row is there, and has a key.
func (w *Writer) rowHas(s *search, rowid int64, key []types.Value) (bool, error) {
	rows, err := w.openKeys(s)
	if err != nil {
		return false, err
	}
	stored, err := rows.Fetch(rowid)
	return stored != nil && compareKeys(s.order, stored, key) == 0, err
}

// openKeys returns a reader of the searched columns.
func (w *Writer) openKeys(s *search) (*storage.Rows, error) {
	rows, err := w.trees.Open(&s.table.Tree)
	if err != nil {
		return nil, err
	}
	columns := make([]storage.Column, len(s.places))
	for i, place := range s.places {
		columns[i] = storage.Column{Name: s.table.Columns[place], Slot: i}
	}
	return storage.RowsOf(rows, columns, len(columns))
}
