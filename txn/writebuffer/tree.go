package writebuffer

import (
	"cmp"
	"slices"

	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/types"
)

// entry names a version by one of its keys.
type entry struct {
	// key ends with the rowid. It never changes.
	key []types.Value
	seq seq
	// deleted is Version.Deleted. An index has no entry for such a version.
	deleted bool
}

func (e *entry) rowID() int64 { return e.key[len(e.key)-1].Int64() }

// size is about how much memory the entry takes, in a block that may be half empty.
func (e *entry) size() int64 {
	const entryBytes = 40
	return 2*entryBytes + types.Footprint(e.key)
}

// tree has the entries of a table or an index in the order of the stored tree. Of equal keys the newest comes first.
type tree struct {
	table  *Table
	stored *storage.Tree
	// hash, unless it is nil, gives the filters their bits. It gets the rowid of a table, and the key of an index without the rowid.
	hash func([]types.Value) uint64
	// index is nil for a table. The tree has the entries of all versions before indexed.
	index   *Index
	indexed seq

	// memory has the newest entries, which take used bytes. The runs have the others, the oldest first.
	memory run
	used   int64
	runs   []*run
}

// compare orders the key of an entry and another, which may be shorter and then equals all that begin with it.
func (t *tree) compare(key, prefix []types.Value) (order int) {
	for i := 0; order == 0 && i < len(prefix); i++ {
		if i < len(t.stored.Keys) {
			order = t.stored.Keys[i].Order(&key[i], &prefix[i])
		} else {
			order = types.CompareNative(key[i], prefix[i])
		}
	}
	return order
}

func (t *tree) order(a, b *entry) int {
	return cmp.Or(t.compare(a.key, b.key), cmp.Compare(b.seq, a.seq))
}

// from returns the test that holds for an entry and all after it.
func (t *tree) from(first entry) func(*entry) bool {
	return func(e *entry) bool { return t.order(e, &first) >= 0 }
}

func (t *tree) add(e entry) {
	t.memory.insert(e, t.from(e))
	t.charge(e.size())
}

func (t *tree) charge(bytes int64) {
	t.used += bytes
	t.table.buffer.used += bytes
}

// hashOf returns the hash of the keys that begin with some values, if these decide it.
func (t *tree) hashOf(prefix []types.Value) (hash uint64, known bool) {
	if n := max(len(t.stored.Keys), 1); t.hash != nil && len(prefix) >= n {
		return t.hash(prefix[:n]), true
	}
	return 0, false
}

// nearest returns the first entry for which reached holds, or with backward the last for which it does not. That entry has to begin with a prefix.
func (t *tree) nearest(reached func(*entry) bool, backward bool, prefix []types.Value) (best entry, found bool, err error) {
	best, found, _ = t.memory.find(reached, backward)
	hash, filters := t.hashOf(prefix)
	for _, r := range t.runs {
		if filters && !r.filter.mayHave(hash) {
			continue
		}
		e, there, err := r.find(reached, backward)
		if err != nil {
			return e, false, err
		} else if there && (!found || t.order(&e, &best) < 0 != backward) {
			best, found = e, true
		}
	}
	return best, found && t.compare(best.key, prefix) == 0, nil
}

// newest returns the last entry that a key has got before a sequence number, and that is not dead.
func (t *tree) newest(key []types.Value, end seq) (entry, bool, error) {
	for {
		e, found, err := t.nearest(t.from(entry{key: key, seq: end - 1}), false, key)
		undone, dead := t.table.buffer.deadAround(e.seq)
		if !found || !dead {
			return e, found, err
		}
		if t.memory.remove(e.seq, t.from(e)) { // A loop that rolls one row back again and again must not pass all these.
			t.charge(-e.size())
		} else {
			end = undone.from
		}
	}
}

// bound is where a search begins, as in storage.Cursor.Seek. It ends at the first key that does not begin with prefix.
type bound struct {
	key              []types.Value
	beyond, backward bool
	prefix           []types.Value
}

// next returns the newest entry of the first key from a bound on that has any before a sequence number.
func (t *tree) next(from bound, end seq) (entry, bool, error) {
	reached := func(e *entry) bool {
		order := t.compare(e.key, from.key)
		return order > 0 || order == 0 && from.beyond == from.backward
	}
	for {
		nearest, found, err := t.nearest(reached, from.backward, from.prefix)
		if !found {
			return nearest, false, err
		}
		if e, found, err := t.newest(nearest.key, end); found || err != nil {
			return e, found, err
		}
		from.key, from.beyond = nearest.key, true
	}
}

// spill writes the entries in memory as a run, together with those of the last runs that are not much larger. views are those that are open, in order.
func (t *tree) spill(views []seq) error {
	kept, count := len(t.runs), t.memory.count
	for ; kept > 0 && t.runs[kept-1].count < 2*count; kept-- {
		count += t.runs[kept-1].count
	}
	b := t.table.buffer
	w := b.runs.newRun(len(t.stored.Keys) + 1)
	if t.hash != nil {
		w.run.filter = newFilter(count)
	}
	var newer entry
	err := merge(append(slices.Clone(t.runs[kept:]), &t.memory), t.order, func(e entry) error {
		if _, dead := b.deadAround(e.seq); dead {
			return nil
		}
		if newer.key != nil && t.compare(e.key, newer.key) == 0 {
			if after, _ := slices.BinarySearch(views, e.seq+1); after == len(views) || views[after] > newer.seq {
				return nil // Each view that has this entry has the newer one, too.
			}
		}
		if hash, known := t.hashOf(e.key); known {
			w.run.filter.add(hash)
		}
		newer = e
		return w.add(e)
	})
	if err = cmp.Or(err, w.endBlock()); err != nil {
		return err
	}
	t.runs, t.memory = append(slices.Delete(t.runs, kept, len(t.runs)), w.run), run{}
	t.charge(-t.used)
	return nil
}
