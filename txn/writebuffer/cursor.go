package writebuffer

import (
	"cmp"
	"math"

	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/types"
)

// cursor is a storage.Cursor that merges a stored tree with that of the buffer.
type cursor struct {
	snapshot *Snapshot
	table    *Table
	tree     *storage.Tree
	use      storage.Use

	// Each side stands on its next entry that counts, if it has one. stored is nil where the buffer has the whole tree.
	own       iterator
	stored    storage.Cursor
	hasStored bool
	// onOwn tells that the buffer has the entry of the cursor. onBoth tells that the stored side is on the row which that entry replaces.
	onOwn, onBoth bool
	// until is the key that Until has given for the next Seek.
	until []types.Value

	versions versionReader
	// version is that of the entry, or nil before a reader needs it.
	version *Version
	// given counts the entries that only the buffer has had.
	given int64
}

// Until implements storage.Cursor.
func (c *cursor) Until(key []types.Value) { c.until = key }

// Seek implements storage.Cursor.
func (c *cursor) Seek(key []types.Value, beyond, backward bool) (bool, error) {
	from := bound{key, beyond, backward, c.until}
	c.until = nil
	if _, stacked := c.stored.(*cursor); c.own.tree.slow && !stacked { // The basis of a shortcut knows no other buffer.
		return c.seekByShortcut(from)
	}
	steps := c.table.buffer.Steps()
	found, err := c.seek(from)
	if c.table.buffer.Steps()-steps >= slowSteps {
		c.own.tree.slow = true
	}
	return found, err
}

func (c *cursor) seek(from bound) (bool, error) {
	err := c.passStale(c.own.seek(from)) // This comes first, since the key may lie in a page of the stored cursor.
	if err == nil && c.stored != nil {
		c.stored.Until(from.until)
		err = c.passHidden(c.stored.Seek(from.key, from.beyond, from.backward))
	}
	return c.settle(err)
}

// Step implements storage.Cursor.
func (c *cursor) Step(backward bool) (bool, error) {
	if !c.hasStored && !c.own.valid {
		return false, nil
	}
	if backward == c.own.backward {
		return c.settle(c.advance())
	}
	key, err := c.place() // The other side is ahead in the wrong direction.
	if err != nil {
		return false, err
	}
	return c.Seek(key, true, backward)
}

// place returns a copy of the entry's key, with its rowid.
func (c *cursor) place() (key []types.Value, err error) {
	if key = make([]types.Value, len(c.own.tree.keys)); len(key) > 0 {
		err = c.Keys(key)
	}
	return append(types.CloneRow(key), types.IntValue(c.RowID())), err
}

// advance moves the sides that have the entry of the cursor.
func (c *cursor) advance() error {
	if c.onOwn {
		if err := c.passStale(c.own.step()); err != nil || !c.onBoth {
			return err
		}
	}
	return c.passHidden(c.stored.Step(c.own.backward))
}

// passStale follows a move of the buffer's side of an index, and goes on while the view has another version of that row.
func (c *cursor) passStale(err error) error {
	for ; err == nil && c.own.valid && c.tree.Keys != nil && c.table.replaces; err = c.own.step() {
		version, changed, err := c.table.versionOf(c.own.entry.rowid, c.own.end)
		if !changed || version.seq == c.own.entry.seq {
			return err
		}
	}
	return err
}

// passHidden follows a move of the stored side. In an index it goes on while the view has a version of that row.
func (c *cursor) passHidden(more bool, err error) error {
	for c.hasStored = false; more; more, err = c.stored.Step(c.own.backward) {
		if len(c.own.until) > 0 {
			if order, err := c.stored.Compare(c.own.until); err != nil || c.own.passes(order) {
				c.stored.Reject()
				return err
			}
		}
		if c.hasStored = c.tree.Keys == nil; c.hasStored {
			return nil
		}
		if _, hidden, err := c.table.versionOf(c.stored.RowID(), c.own.end); !hidden {
			c.hasStored = true
			return err
		}
		c.stored.Reject()
	}
	return err
}

// settle follows a move that may have failed. It passes over deleted rows, and reports whether the cursor has an entry.
func (c *cursor) settle(err error) (bool, error) {
	for c.version = nil; err == nil; err = c.advance() {
		if err := c.choose(); err != nil {
			return false, err
		}
		switch {
		case !c.onOwn:
			return c.hasStored, nil
		case !c.own.entry.deleted && !c.onBoth:
			c.given++
			return true, nil
		case !c.own.entry.deleted:
			return true, nil
		case c.onBoth:
			c.stored.Reject()
		}
	}
	return false, err
}

// choose finds the side that comes first.
func (c *cursor) choose() (err error) {
	c.onOwn, c.onBoth = c.own.valid, false
	if !c.own.valid || !c.hasStored {
		return nil
	}
	order := 0
	if c.tree.Keys != nil {
		order, err = c.stored.Compare(c.own.entry.key)
	}
	if order == 0 {
		order = cmp.Compare(c.stored.RowID(), c.own.entry.rowid)
	}
	c.onOwn, c.onBoth = order == 0 || c.own.passes(order), order == 0
	return err
}

// Compare implements storage.Cursor.
func (c *cursor) Compare(key []types.Value) (int, error) {
	if c.onOwn {
		return c.own.tree.compare(&c.own.entry, key), nil
	}
	return c.stored.Compare(key)
}

// Keys implements storage.Cursor.
func (c *cursor) Keys(into []types.Value) error {
	if c.onOwn {
		copy(into, c.own.entry.key)
		return nil
	}
	return c.stored.Keys(into)
}

// RowID implements storage.Cursor.
func (c *cursor) RowID() int64 {
	if c.onOwn {
		return c.own.entry.rowid
	}
	return c.stored.RowID()
}

// seq is the sequence number of the entry.
func (c *cursor) seq() Seq {
	if c.onOwn {
		return c.own.entry.seq
	}
	return storedSeq
}

// Reject implements storage.Cursor. The stored side is never behind the cursor, so its entry is beyond the range in either case.
func (c *cursor) Reject() {
	if c.hasStored {
		c.stored.Reject()
	}
	if c.onOwn && !c.onBoth {
		c.given--
	}
}

// RowIDAhead implements storage.Cursor. It counts only stored pages.
func (c *cursor) RowIDAhead(pages int) int64 {
	if !c.hasStored {
		return math.MaxInt64
	}
	return max(c.stored.RowIDAhead(pages), c.RowID())
}
