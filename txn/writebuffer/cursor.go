package writebuffer

import (
	"math"
	"slices"

	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/types"
)

// Over returns a snapshot with the changes of the view. Its cursors are of the type *Cursor for the trees that the buffer has been given.
func (v View) Over(under storage.Snapshot) storage.Snapshot { return merged{under, v} }

type merged struct {
	storage.Snapshot
	view View
}

// Open implements storage.Snapshot.
func (m merged) Open(stored *storage.Tree, use storage.Use) (_ storage.Cursor, err error) {
	t := m.view.buffer.trees[stored.Name]
	if t == nil {
		return m.Snapshot.Open(stored, use)
	}
	c := &Cursor{tree: t, end: m.view.end, under: m.Snapshot}
	if err = t.catchUp(c.end, c.under); err == nil && !t.table.created {
		c.stored, err = c.under.Open(stored, use)
	}
	return c, err
}

// Cursor is a storage.Cursor that merges a stored tree with that of the buffer.
type Cursor struct {
	tree  *tree
	end   seq
	under storage.Snapshot

	// Each side stands on its next entry that counts, if it has one. stored is nil for a table that the transaction has created.
	stored            storage.Cursor
	own               entry
	hasStored, hasOwn bool
	// onOwn tells which side comes first, and so has the entry of the cursor.
	onOwn    bool
	backward bool
	// prefix is the key of the last Find. It is empty after Seek.
	prefix []types.Value
}

// Seek implements storage.Cursor.
func (c *Cursor) Seek(key []types.Value, beyond, backward bool) (bool, error) {
	c.prefix = c.prefix[:0]
	return c.seek(key, beyond, backward)
}

// Find moves to the first entry that begins with a key, and reports whether there is one. Step then stays among such entries.
func (c *Cursor) Find(key []types.Value) (bool, error) {
	c.prefix = own(append(c.prefix[:0], key...))
	return c.seek(c.prefix, false, false)
}

func (c *Cursor) seek(key []types.Value, beyond, backward bool) (bool, error) {
	c.backward = backward
	err := c.moveOwn(key, beyond) // This comes first, since the key may lie in a page of the stored cursor.
	if err == nil && c.stored != nil {
		err = c.passHidden(c.stored.Seek(key, beyond, backward))
	}
	return c.choose(err)
}

// Step implements storage.Cursor.
func (c *Cursor) Step(backward bool) (bool, error) {
	switch {
	case !c.hasStored && !c.hasOwn:
		return false, nil
	case backward != c.backward: // The other side is ahead in the wrong direction.
		key := make([]types.Value, len(c.tree.stored.Keys))
		if len(key) > 0 {
			if err := c.Keys(key); err != nil {
				return false, err
			}
		}
		return c.seek(append(own(key), types.IntValue(c.RowID())), true, backward)
	case c.onOwn:
		return c.choose(c.moveOwn(c.own.key, true))
	}
	return c.choose(c.passHidden(c.stored.Step(backward)))
}

// moveOwn moves the buffer's side to the first entry from a key on that counts.
func (c *Cursor) moveOwn(key []types.Value, beyond bool) (err error) {
	for ; ; key, beyond = c.own.key, true {
		if c.own, c.hasOwn, err = c.tree.next(bound{key, beyond, c.backward, c.prefix}, c.end); !c.hasOwn {
			return err
		}
		version := c.own
		if c.tree.index != nil {
			version, _, err = c.tree.table.versionOf(c.own.rowID(), c.end)
		}
		if err != nil || version.seq == c.own.seq && !version.deleted {
			return err
		}
	}
}

// passHidden follows a move of the stored side, and goes on while the view has a version of that row.
func (c *Cursor) passHidden(more bool, err error) error {
	for c.hasStored = false; more; more, err = c.stored.Step(c.backward) {
		if len(c.prefix) > 0 {
			if order, err := c.stored.Compare(c.prefix); order != 0 || err != nil {
				return err
			}
		}
		if _, hidden, err := c.tree.table.versionOf(c.stored.RowID(), c.end); !hidden {
			c.hasStored = true
			return err
		}
	}
	return err
}

// choose follows a move that may have failed. It sets onOwn, and reports whether the cursor has an entry.
func (c *Cursor) choose(err error) (bool, error) {
	if c.onOwn = c.hasOwn; err == nil && c.hasOwn && c.hasStored {
		var order int
		order, err = c.stored.Compare(c.own.key)
		c.onOwn = order > 0 != c.backward
	}
	return err == nil && (c.hasOwn || c.hasStored), err
}

// Compare implements storage.Cursor.
func (c *Cursor) Compare(key []types.Value) (int, error) {
	if c.onOwn {
		return c.tree.compare(c.own.key, key), nil
	}
	return c.stored.Compare(key)
}

// Keys implements storage.Cursor.
func (c *Cursor) Keys(into []types.Value) error {
	if c.onOwn {
		copy(into, c.own.key)
		return nil
	}
	return c.stored.Keys(into)
}

// RowID implements storage.Cursor.
func (c *Cursor) RowID() int64 {
	if c.onOwn {
		return c.own.rowID()
	}
	return c.stored.RowID()
}

// Reject implements storage.Cursor. The stored side is never behind the cursor, so its entry is beyond the range in either case.
func (c *Cursor) Reject() {
	if c.hasStored {
		c.stored.Reject()
	}
}

// RowIDAhead implements storage.Cursor. It counts only stored pages.
func (c *Cursor) RowIDAhead(pages int) int64 {
	if !c.hasStored {
		return math.MaxInt64
	}
	return max(c.stored.RowIDAhead(pages), c.RowID())
}

// Select implements storage.Cursor.
func (c *Cursor) Select(columns []storage.Column) (_ storage.Reader, err error) {
	table := c.tree.table
	r := &columnReader{cursor: c, versions: table.buffer.newReader()}
	if r.own, err = table.newFieldReader(c.under, slices.Clone(columns)); err == nil && c.stored != nil {
		r.stored, err = c.stored.Select(columns)
	}
	return r, err
}

// columnReader reads from the side that has the entry of a cursor.
type columnReader struct {
	cursor   *Cursor
	stored   storage.Reader
	versions *versionReader
	own      *fieldReader
}

// Read implements storage.Reader.
func (r *columnReader) Read(slots []types.Value) error {
	if !r.cursor.onOwn {
		return r.stored.Read(slots)
	}
	v, err := r.versions.read(r.cursor.own.seq)
	if err != nil {
		return err
	}
	return r.own.read(v, slots)
}
