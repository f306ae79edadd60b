package writebuffer

import (
	"cmp"
	"encoding/binary"
	"math"
	"slices"

	"github.com/zeebo/xxh3"

	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/types"
)

// entry names a version by its rowid, or by one of its keys.
type entry struct {
	// key is nil in the tree of a table. It never changes.
	key []types.Value
	// abbreviated is what tree.abbreviate gives for the key.
	abbreviated uint64
	rowid       int64
	seq         Seq
	// deleted is Version.Deleted. An index has no entry for such a version.
	deleted bool
}

// size is about how much memory the entry takes, in a block that may not be full.
func (e *entry) size() int64 {
	const entryBytes = 84
	return entryBytes + types.Footprint(e.key)
}

// tree has the entries of a table or an index in the order of the stored tree. Of those with the same key and rowid the newest comes first.
type tree struct {
	buffer *Buffer
	keys   []storage.Key

	// memory has the newest entries, which take used bytes. The runs have the others, the oldest first.
	memory run
	used   int64
	runs   []*run
	// listed tells that it is among Buffer.trees.
	listed bool
	// edits counts the changes after which a position in a run is worthless.
	edits int
	// slow tells that a Seek has passed over many entries. Only then may the tree have a shortcut.
	slow     bool
	shortcut *shortcut
}

// compare orders an entry and a key, which may go on with a rowid. A shorter key equals all entries that begin with it.
func (t *tree) compare(e *entry, key []types.Value) (order int) {
	for i := 0; order == 0 && i < len(key); i++ {
		switch {
		case i < len(t.keys):
			order = t.keys[i].Order(&e.key[i], &key[i])
		case key[i].Kind == types.Int:
			order = cmp.Compare(e.rowid, key[i].Int64())
		default:
			order = types.CompareNative(types.IntValue(e.rowid), key[i])
		}
	}
	return order
}

// abbreviate returns a number for the first value of a key. Keys with different numbers are in the order of these, so most comparisons
// need not fetch a key from memory.
func (t *tree) abbreviate(key []types.Value) (n uint64) {
	if len(key) == 0 || t.keys == nil {
		return 0
	}
	const rankBits = 2
	switch v := &key[0]; v.Kind {
	case types.Null:
	case types.Int:
		n = 1<<(64-rankBits) | sortable(float64(v.Int64()))>>rankBits
	case types.Float:
		n = 1<<(64-rankBits) | sortable(v.Float64())>>rankBits
	default:
		var first [8]byte
		if v.Kind == types.Blob || t.keys[0].Compare == nil {
			copy(first[:], v.Bytes)
		}
		n = uint64(v.Kind-types.Text+2)<<(64-rankBits) | binary.BigEndian.Uint64(first[:])>>rankBits
	}
	if t.keys[0].Desc {
		return ^n
	}
	return n
}

// sortable returns bits that are in the order of cmp.Compare.
func sortable(f float64) uint64 {
	switch {
	case math.IsNaN(f):
		return 0
	case f < 0:
		return ^math.Float64bits(f)
	}
	return math.Float64bits(f) | 1<<63
}

// compareRows orders two entries by their keys and rowids.
func (t *tree) compareRows(a, b *entry) int {
	if a.abbreviated != b.abbreviated {
		return cmp.Compare(a.abbreviated, b.abbreviated)
	} else if b.key != nil {
		if order := t.compare(a, b.key); order != 0 {
			return order
		}
	}
	return cmp.Compare(a.rowid, b.rowid)
}

func (t *tree) order(a, b *entry) int {
	if order := t.compareRows(a, b); order != 0 {
		return order
	}
	return cmp.Compare(b.seq, a.seq)
}

func (t *tree) add(e entry) {
	e.abbreviated = t.abbreviate(e.key)
	t.memory.insert(e, func(other *entry) bool { return t.order(other, &e) >= 0 })
	t.shortcut.shorten(t, &e)
	t.charge(e.size())
	if !t.listed {
		t.listed, t.buffer.trees = true, append(t.buffer.trees, t)
	}
}

// charge follows each change of the entries in memory.
func (t *tree) charge(bytes int64) {
	t.edits++
	t.used += bytes
	t.buffer.used += bytes
}

// hash gives the filters their bits. It is the same for equal keys, and so leaves out the texts that a collation compares.
func (t *tree) hash(e *entry) (hash uint64) {
	if t.keys == nil {
		return uint64(e.rowid)
	}
	for i := range t.keys {
		switch v := &e.key[i]; {
		case v.Kind == types.Int:
			hash = mixed(hash + uint64(v.Int64()))
		case v.Kind == types.Float && v.Float64() == math.Trunc(v.Float64()):
			hash = mixed(hash + uint64(int64(v.Float64())))
		case v.Kind == types.Float:
			hash = mixed(hash + math.Float64bits(v.Float64()))
		case v.Kind == types.Blob || v.Kind == types.Text && t.keys[i].Compare == nil:
			hash = xxh3.HashSeed(v.Bytes, hash)
		}
	}
	return hash
}

// hashWithin returns the hash of all entries within a bound, if they have only one.
func (t *tree) hashWithin(b *bound) (hash uint64, known bool) {
	n := max(len(t.keys), 1)
	if len(b.key) < n || len(b.until) < n || !slices.EqualFunc(b.key[:n], b.until[:n], types.Value.Identical) {
		return 0, false
	}
	return t.hash(&entry{key: b.key, rowid: b.key[0].Int64()}), t.keys != nil || b.key[0].Kind == types.Int
}

// newest returns the last entry that a row of a table has got before a sequence number, and that is not dead.
func (t *tree) newest(rowid int64, end Seq) (e entry, found bool, err error) {
	like := entry{rowid: rowid}
	e, found, err = t.newestIn(&t.memory, like, end)
	for i := len(t.runs) - 1; i >= 0 && !found && err == nil; i-- {
		if t.runs[i].filter.mayHave(uint64(rowid)) {
			e, found, err = t.newestIn(t.runs[i], like, end)
		}
	}
	return e, found, err
}

// newestIn is newest in one run, for the key and the rowid of an entry.
func (t *tree) newestIn(r *run, like entry, end Seq) (entry, bool, error) {
	for like.seq = end - 1; ; {
		p := position{run: r}
		if err := p.seek(func(e *entry) bool { return t.order(e, &like) >= 0 }, false); !p.valid() || t.compareRows(p.entry(), &like) != 0 {
			return entry{}, false, err
		}
		e := *p.entry()
		switch undone, dead := t.buffer.deadAround(e.seq); {
		case !dead:
			return e, true, nil
		case r == &t.memory: // A loop that rolls one row back again and again must not pass all these.
			p.remove()
			t.charge(-e.size())
		default:
			like.seq = undone.from - 1
		}
	}
}

// spill writes the entries in memory as a run, together with those of the last runs that are not much larger. views are those that are open, in order.
func (t *tree) spill(views []Seq) error {
	kept, count := len(t.runs), t.memory.count
	for ; kept > 0 && t.runs[kept-1].count < 2*count; kept-- {
		count += t.runs[kept-1].count
	}
	w := t.buffer.runs.newRun(len(t.keys), count)
	var newer entry
	err := merge(append(slices.Clone(t.runs[kept:]), &t.memory), t.order, func(e *entry) error {
		if _, dead := t.buffer.deadAround(e.seq); dead {
			return nil
		}
		if w.run.count > 0 && t.compareRows(e, &newer) == 0 {
			if after, _ := slices.BinarySearch(views, e.seq+1); after == len(views) || views[after] > newer.seq {
				return nil // Each view that has this entry has the newer one, too.
			}
		}
		w.run.filter.add(t.hash(e))
		newer = *e
		return w.add(e)
	})
	if err == nil {
		err = w.endBlock()
	}
	if err != nil {
		return err
	}
	t.runs, t.memory = append(slices.Delete(t.runs, kept, len(t.runs)), w.run), run{}
	t.charge(-t.used)
	return nil
}
