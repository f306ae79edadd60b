package treewriter

import (
	"cmp"
	"slices"

	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/sqlfsm/sqlite"
)

// keyChange inserts or deletes the entry of one row.
type keyChange struct {
	// key has the keys of the tree. A vector's code follows them.
	key   []types.Value
	rowid int64
	// number keeps the changes of one entry in their order.
	number  int32
	deletes bool
}

func (w *Writer) postpone(ix *index, key []types.Value, rowid int64, deletes bool) {
	if len(ix.changes) == 0 {
		w.waiting = append(w.waiting, ix)
	}
	ix.changes = append(ix.changes, keyChange{w.memory.clone(key), rowid, int32(len(ix.changes)), deletes})
}

// copyKeys has the plain indexes of a table follow a row.
func (w *Writer) copyKeys(t *table, row *Change) {
	for _, ix := range t.plain {
		if !row.moves() && row.keeps(ix.Columns) {
			continue
		}
		if row.Old != nil {
			w.postpone(ix, w.pick(row.Old, ix.Columns), row.OldRowID, true)
		}
		if row.New != nil {
			w.postpone(ix, w.pick(row.New, ix.Columns), row.NewRowID, false)
		}
	}
}

// writeKeys takes the keys that an entry brings.
func (w *Writer) writeKeys(op *raftlog.Operation) error {
	c := op.Change
	ix, err := w.schema.index(c.Tree)
	if ix == nil { // Others have dropped it since these keys went ahead in a patch.
		return err
	}
	var base int64
	if c.Drawn > 0 {
		base = w.Drawn
	} else if c.Numbered {
		base = w.rowids.bases[c.Relation]
	}
	for params := range slices.Chunk(op.Params, len(op.Params)/op.Sets) {
		rowid, key := base+params[0].Int64(), params[1:]
		fits := len(key) == len(ix.Keys)
		if ix.hasPostings() {
			key, fits = w.postingKey(key, rowid)
		}
		if !fits {
			return errMalformed
		}
		w.postpone(ix, key, rowid, c.Action == raftlog.Delete)
		if err := w.makeRoom(); err != nil {
			return err
		}
	}
	if ix.hasPostings() {
		w.observer.Wrote(ix.Name, int64(op.Sets))
	}
	return nil
}

// keptChangesMax is for how many changes an index keeps its memory.
const keptChangesMax = 64

// flush writes the changes of an index in its order.
func (w *Writer) flush(ix *index) error {
	changes := ix.changes
	if ix.changes = changes[:0]; cap(changes) > keptChangesMax {
		ix.changes = nil
	}
	defer clear(changes)
	slices.SortFunc(changes, func(a, b keyChange) int {
		if order := compareKeys(ix.Keys, a.key, b.key); order != 0 {
			return order
		}
		return cmp.Or(cmp.Compare(a.rowid, b.rowid), cmp.Compare(a.number, b.number))
	})
	entries, err := w.trees.Open(&ix.Tree)
	for rest := changes; err == nil && len(rest) > 0; {
		n := 1
		for n < len(rest) && compareKeys(ix.Keys, rest[0].key, rest[n].key) == 0 {
			n++
		}
		if ix.hasPostings() {
			err = w.mergeBlock(entries, rest[:n])
		} else {
			err = w.writeEntries(ix, entries, rest[:n])
		}
		rest = rest[n:]
	}
	return err
}

// writeEntries writes the changes of one key. Of each row the last one counts. Deletions come first, so that a key can pass to another row.
func (w *Writer) writeEntries(ix *index, entries *sqlite.Editor, changes []keyChange) error {
	for _, deletes := range [...]bool{true, false} {
		for i, c := range changes {
			if c.deletes != deletes || i+1 < len(changes) && changes[i+1].rowid == c.rowid {
				continue
			}
			taken, err := w.writeEntry(entries, c)
			if err != nil {
				return err
			} else if taken && ix.Unique {
				w.twins = append(w.twins, twin{ix.Name, types.CloneRow(c.key)})
			}
		}
	}
	return nil
}

// writeEntry makes one change, and tells whether another row has the key that it has inserted. No key with a NULL equals another.
func (w *Writer) writeEntry(entries *sqlite.Editor, c keyChange) (taken bool, err error) {
	found, taken, err := entries.FindKey(c.key, types.IntValue(c.rowid))
	switch {
	case err != nil || c.deletes && !found:
		return false, err
	case c.deletes:
		return false, entries.Delete()
	}
	w.picked = append(append(w.picked[:0], c.key...), types.IntValue(c.rowid))
	return taken && !slices.ContainsFunc(c.key, types.Value.IsNull), w.put(entries, w.picked)
}

// twin is a key that a unique index has had twice. A later change of the entry may take one of the two away.
type twin struct {
	index string
	key   []types.Value
}

func (w *Writer) checkTwins() error {
	for _, t := range w.twins {
		ix, err := w.schema.index(t.index)
		if err != nil {
			return err
		} else if ix == nil {
			continue
		}
		rows := 0
		err = w.eachWithKey(&ix.Tree, t.key, func(int64) (bool, error) {
			rows++
			return rows < 2, nil
		})
		if rows > 1 || err != nil {
			return cmp.Or(err, error(ErrRefused))
		}
	}
	w.twins = nil
	return nil
}

// eachWithKey gives take the rowids of the entries that begin with a key, for as long as take wants more.
func (w *Writer) eachWithKey(tree *storage.Tree, key []types.Value, take func(rowid int64) (more bool, err error)) error {
	entries, err := w.trees.Open(tree)
	if err != nil {
		return err
	}
	return eachIn(entries, raftlog.Range{From: key, To: key}, func() (bool, error) { return take(entries.RowID()) })
}
