package recheck

import (
	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
)

// recorder is a storage.Snapshot that notes which parts of its trees are read.
type recorder struct {
	storage.Snapshot
	// onlyHits leaves out the searches that find nothing.
	onlyHits bool
	cursors  []*cursor
	// room is how many more bytes of ranges it keeps. Once that is negative, the ranges are incomplete.
	room int64
}

// Open implements storage.Snapshot.
func (r *recorder) Open(tree *storage.Tree, use storage.Use) (storage.Cursor, error) {
	inner, err := r.Snapshot.Open(tree, use)
	c := &cursor{Cursor: inner, recorder: r, tree: tree, read: raftlog.Ranges{Tree: tree.Name}, seen: map[string]bool{}}
	r.cursors = append(r.cursors, c)
	return c, err
}

// cursor notes a range for each Seek and the steps after it, which must have one direction.
type cursor struct {
	storage.Cursor
	recorder *recorder
	tree     *storage.Tree
	read     raftlog.Ranges
	// next is the key of Until for the next Seek, and until the one for the last.
	next, until []types.Value
	// open tells that the last range belongs to the last Seek.
	open bool
	// seen has the encodings of the ranges before that.
	seen map[string]bool
}

func (c *cursor) Select(columns []storage.Column) (storage.Reader, error) {
	for _, column := range columns {
		c.read.Fields = append(c.read.Fields, column.Name)
	}
	return c.Cursor.Select(columns)
}

func (c *cursor) Until(key []types.Value) {
	c.next = key
	c.Cursor.Until(key)
}

func (c *cursor) Seek(key []types.Value, beyond, backward bool) (bool, error) {
	c.closeRange()
	c.until, c.next = c.next, nil
	found, err := c.Cursor.Seek(key, beyond, backward)
	if err != nil {
		return false, err
	}
	end, hit, err := c.reach(found, backward)
	if c.open = c.recorder.room >= 0 && (hit || !c.recorder.onlyHits); c.open {
		start := types.CloneRow(key)
		c.read.List = append(c.read.List, raftlog.Range{From: start, To: start})
		c.extend(end, backward)
	}
	return found && err == nil, err
}

func (c *cursor) Step(backward bool) (bool, error) {
	found, err := c.Cursor.Step(backward)
	if err != nil || !c.open {
		return found, err
	}
	end, _, err := c.reach(found, backward)
	c.extend(end, backward)
	return found && err == nil, err
}

// reach returns the key up to which the reader knows the tree after a move. hit tells that this is the key of a wanted entry.
func (c *cursor) reach(found, backward bool) (end []types.Value, hit bool, err error) {
	if !found {
		return c.until, false, nil
	}
	if order, err := c.Compare(c.until); err != nil || order > 0 && !backward || order < 0 && backward {
		return c.until, false, err
	}
	if c.tree.Keys == nil {
		return []types.Value{types.IntValue(c.RowID())}, true, nil
	}
	end = make([]types.Value, len(c.tree.Keys))
	return end, true, c.Keys(end)
}

func (c *cursor) extend(end []types.Value, backward bool) {
	if last := &c.read.List[len(c.read.List)-1]; backward {
		last.From = types.CloneRow(end)
	} else {
		last.To = types.CloneRow(end)
	}
}

// closeRange drops the last range if it repeats an earlier one, and else counts its size.
func (c *cursor) closeRange() {
	if !c.open {
		return
	}
	c.open = false
	n := len(c.read.List) - 1
	last := c.read.List[n]
	identity := string(raftlog.AppendValues(raftlog.AppendValue(nil, raftlog.Packed(last.From)), last.To))
	if c.seen[identity] {
		c.read.List = c.read.List[:n]
		return
	}
	c.seen[identity] = true
	c.recorder.room -= int64(len(identity))
}
