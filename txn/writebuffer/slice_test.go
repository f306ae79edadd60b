package writebuffer

import (
	"bytes"
	"slices"
	"sort"

	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/types"
)

// The table of the tests has a number, a word that is compared without case, and a note. Its index leaves out the number 0.
var (
	fieldNames = []string{"number", "word", "note"}
	tableTree  = &storage.Tree{Name: "table"}
	indexTree  = &storage.Tree{Name: "index", Table: "table", Partial: true, Keys: []storage.Key{
		{Desc: true},
		{Collation: "caseless", Compare: func(a, b []byte) int { return bytes.Compare(bytes.ToLower(a), bytes.ToLower(b)) }},
	}}
)

func appendKey(key, row []types.Value) ([]types.Value, error) {
	if row[0].Identical(types.IntValue(0)) {
		return key, nil
	}
	return append(key, row[:2]...), nil
}

// schema implements Schema for that index.
type schema struct{ version uint64 }

func (s schema) Version(*storage.Tree) uint64 { return s.version }

func (schema) Outdated(*storage.Tree) bool { return false }

func (schema) Keys(*storage.Tree) (Keys, error) {
	return Keys{Reads: storage.Named(fieldNames[:2]...), Width: 2, Each: func(row []types.Value, take func([]types.Value)) error {
		key, err := appendKey(nil, row)
		if key != nil {
			take(key)
		}
		return err
	}}, nil
}

// rows is a state of that table, and a storage.Snapshot whose trees are sorted slices.
type rows map[int64][]types.Value

func (r rows) Pages() (hits, reads int64) { return 0, 0 }

func (r rows) Has(*storage.Tree) bool { return true }

func (r rows) Open(tree *storage.Tree, _ storage.Use) (storage.Cursor, error) {
	return r.sorted(tree), nil
}

func (r rows) sorted(tree *storage.Tree) *sliceCursor {
	c := &sliceCursor{rows: r, order: append(slices.Clone(tree.Keys), storage.Key{})}
	for rowid, row := range r {
		if key, _ := appendKey(nil, row); tree.Keys == nil {
			c.keys = append(c.keys, []types.Value{types.IntValue(rowid)})
		} else if key != nil {
			c.keys = append(c.keys, append(key, types.IntValue(rowid)))
		}
	}
	slices.SortFunc(c.keys, c.compare)
	return c
}

type sliceCursor struct {
	storage.Cursor // No test calls the other methods.

	rows  rows
	order []storage.Key
	keys  [][]types.Value
	at    int
	steps int
}

func (c *sliceCursor) compare(key, prefix []types.Value) int {
	for i := range prefix {
		if order := c.order[i].Order(&key[i], &prefix[i]); order != 0 {
			return order
		}
	}
	return 0
}

func (c *sliceCursor) moveTo(at int) (bool, error) {
	c.at = at
	return at >= 0 && at < len(c.keys), nil
}

func (c *sliceCursor) Until([]types.Value) {}

func (c *sliceCursor) Reject() {}

func (c *sliceCursor) Seek(key []types.Value, beyond, backward bool) (bool, error) {
	first := sort.Search(len(c.keys), func(i int) bool { return c.compare(c.keys[i], key) >= 0 })
	after := sort.Search(len(c.keys), func(i int) bool { return c.compare(c.keys[i], key) > 0 })
	switch {
	case backward && beyond:
		return c.moveTo(first - 1)
	case backward:
		return c.moveTo(after - 1)
	case beyond:
		return c.moveTo(after)
	}
	return c.moveTo(first)
}

func (c *sliceCursor) Step(backward bool) (bool, error) {
	if c.steps++; backward {
		return c.moveTo(c.at - 1)
	}
	return c.moveTo(c.at + 1)
}

func (c *sliceCursor) Compare(key []types.Value) (int, error) {
	return c.compare(c.keys[c.at], key), nil
}

func (c *sliceCursor) RowID() int64 { return c.keys[c.at][len(c.order)-1].Int64() }

func (c *sliceCursor) Keys(into []types.Value) error {
	copy(into, c.keys[c.at])
	return nil
}

func (c *sliceCursor) Select(columns []storage.Column) (storage.Reader, error) {
	return sliceReader{c, columns}, nil
}

type sliceReader struct {
	cursor  *sliceCursor
	columns []storage.Column
}

func (r sliceReader) Read(slots []types.Value) error {
	for _, column := range r.columns {
		if slots[column.Slot] = types.IntValue(r.cursor.RowID()); column.Name != storage.RowID {
			slots[column.Slot] = r.cursor.rows[r.cursor.RowID()][slices.Index(fieldNames, column.Name)]
		}
	}
	return nil
}
