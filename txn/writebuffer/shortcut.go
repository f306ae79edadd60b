package writebuffer

import (
	"slices"

	"polyreme/pgsql/types"
)

// A loop that takes the first row of a queue again and again would pass over all rows that it has taken before. So a tree remembers where its
// last slow Seek has arrived, and the same Seek begins there next time.

// slowSteps is from how many steps on a Seek counts as slow.
const slowSteps = 16

// shortcut says that no entry counts between a bound and a key.
type shortcut struct {
	from bound
	// to is a key with its rowid. It is nil if no entry counts at all.
	to []types.Value
	// The shortcut holds for the views from end on, and for as long as the basis stays.
	end Seq
	basis
}

// basis has all that could make an entry count again.
type basis struct {
	// discards is Buffer.discards, and stored is what Schema.Version gives.
	discards int
	stored   uint64
}

func (c *cursor) basis() basis {
	b := basis{discards: c.table.buffer.discards}
	if c.stored != nil {
		b.stored = c.snapshot.schema.Version(c.tree)
	}
	return b
}

// seekByShortcut is cursor.seek in a tree that has had a slow Seek.
func (c *cursor) seekByShortcut(from bound) (found bool, err error) {
	t := c.own.tree
	start, steps := from, t.buffer.steps
	if s := t.shortcut; s == nil || !s.from.equals(from) || c.own.end < s.end || s.basis != c.basis() {
		from.key, from.until = types.CloneRow(from.key), types.CloneRow(from.until)
	} else if s.to == nil {
		c.own.valid, c.hasStored = false, false
		return false, nil
	} else {
		from, start.key, start.beyond = s.from, s.to, false
	}
	if found, err = c.seek(start); err != nil || t.buffer.steps-steps < slowSteps || c.own.end != t.buffer.End() {
		return found, err
	}
	next := &shortcut{from: from, end: c.own.end, basis: c.basis()}
	if found {
		if next.to, err = c.place(); err != nil {
			return false, err
		}
	}
	t.shortcut = next
	return found, nil
}

func (b bound) equals(other bound) bool {
	return b.beyond == other.beyond && b.backward == other.backward &&
		slices.EqualFunc(b.key, other.key, types.Value.Identical) && slices.EqualFunc(b.until, other.until, types.Value.Identical)
}

// shorten has the shortcut end at a new entry that it would pass over. It takes nil.
func (s *shortcut) shorten(t *tree, e *entry) {
	if s == nil {
		return
	}
	after, before := t.compare(e, s.from.key), -t.compare(e, s.to)
	if s.from.backward {
		after, before = -after, -before
	}
	if (after > 0 || after == 0 && !s.from.beyond) && (s.to == nil || before > 0) {
		s.to = append(slices.Clip(e.key), types.IntValue(e.rowid))
	}
}
