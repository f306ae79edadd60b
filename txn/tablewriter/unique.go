package tablewriter

import (
	"slices"

	"polyreme/locks"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/descriptor"
	"polyreme/pgsql/types"
)

// uniqueIndex is a unique index as the rows of a batch have changed it so far. Of any other index the writer only computes the keys, which may fail.
type uniqueIndex struct {
	*descriptor.Index
	// drawn tells that a new row draws its key, so that no other transaction is likely to have the same.
	drawn   bool
	arbiter bool
	// taken are the new keys. sorted has their numbers in the order of the index.
	taken  [][]types.Value
	sorted []int32
	// vacated has the places of the rows whose stored keys do not count any more.
	vacated map[int64]bool
	probe
}

// probe is what an index has found for the row that is being added.
type probe struct {
	// key is nil if the row gets no key that could equal another.
	key []types.Value
	// rank is the place of the key in sorted, and inBatch tells that an equal one is there.
	rank    int
	inBatch bool
	// stored is the stored row that has the key, or nil.
	stored *match
}

func (p *probe) isTaken() bool { return p.inBatch || p.stored != nil }

// probeKeys looks for the keys that a change gives its row, which has some fields afterwards.
func (b *Batch) probeKeys(c *Change, row []types.Value) error {
	for i := range b.unique {
		u := &b.unique[i]
		u.probe = probe{}
		gives := c.gives(u.Reads)
		if c.Found && (gives || c.New == nil) {
			u.vacated = with(u.vacated, c.Place)
		}
		if !gives {
			continue
		}
		key, err := u.AppendKey(b.values.take(len(u.Definition.Columns))[:0], b.round.writer.Env, row)
		if err != nil {
			return err
		} else if len(key) == 0 || !u.Definition.Immediate() || slices.ContainsFunc(key, types.Value.IsNull) {
			continue
		} else if c.Found { // A part of the key may lie in a page of the table.
			key = types.CloneRow(key)
		}
		u.key = key
		u.rank, u.inBatch = u.search(key)
		if !u.inBatch && b.round.own.source != nil {
			if u.stored, err = b.round.current(&u.Search, key, u.vacated); err != nil {
				return err
			}
		}
	}
	return nil
}

// search finds the place of a key among those of the batch. Most keys come in ascending order.
func (u *uniqueIndex) search(key []types.Value) (rank int, found bool) {
	compare := func(n int32, key []types.Value) int { return u.Compare(u.taken[n], key) }
	if n := len(u.sorted); n == 0 || compare(u.sorted[n-1], key) < 0 {
		return n, false
	}
	return slices.BinarySearchFunc(u.sorted, key, compare)
}

// takeKeys adds a change whose keys have been probed, unless one of them is taken.
func (b *Batch) takeKeys(c Change) error {
	for i := range b.unique {
		u := &b.unique[i]
		if u.isTaken() {
			return b.refuse(&c, i)
		} else if u.key == nil {
			continue
		}
		b.lockKey(&c, u)
		u.sorted = slices.Insert(u.sorted, u.rank, int32(len(u.taken)))
		u.taken = append(u.taken, u.key)
	}
	b.Changes = append(b.Changes, c)
	return nil
}

// NamedKey is the key of a row in an index, with a lock that the writer has not taken.
type NamedKey struct {
	Index *catalog.Index
	Row   []types.Value
	Lock  locks.Item
}

// lockKey makes another transaction with the same key wait for the end of this one.
func (b *Batch) lockKey(c *Change, u *uniqueIndex) {
	switch drawn := u.drawn && !c.Found; {
	case b.statement.ListsNamed && !drawn:
		b.Named = append(b.Named, NamedKey{u.Definition, c.New, keyLock(b.round.catalog, u.Definition, u.key, locks.ForUpdate)})
	case !b.shared:
	case !b.isLarge() && drawn:
		b.lock(keyLock(b.round.catalog, u.Definition, u.key, locks.FreshKey))
	case drawn:
	case !b.isLarge() || b.statement.Arbiters != nil:
		b.lock(keyLock(b.round.catalog, u.Definition, u.key, locks.ForUpdate))
	default: // The lock of all keys would stop all other inserts. Without it, the log finds a duplicate.
		if all := locks.OnAllRows(u.Definition.OID, locks.OptimisticWrite); !slices.Contains(b.Unlisted, all) {
			b.Unlisted = append(b.Unlisted, all)
		}
	}
}

// refuse returns the error for a change whose key is taken in the index with a number.
func (b *Batch) refuse(c *Change, index int) error {
	for i := index + 1; i < len(b.unique) && !c.Found; i++ { // If others are inserting the key of an arbiter, ON CONFLICT inserts nothing.
		if later := &b.unique[i]; later.arbiter && later.key != nil && !later.isTaken() {
			b.lockKey(c, later)
		} else if later.arbiter && later.stored != nil && later.stored.unseen {
			index = i
		}
	}
	u := &b.unique[index]
	if u.inBatch {
		return &Duplicate{Index: u.Definition, Key: u.AsWritten(u.key, c.New)}
	}
	if b.isShared(*u.stored) { // Another transaction may be about to delete that row.
		b.obstacle = []locks.Item{locks.OnRow(b.Table.Relation.OID, u.stored.place, locks.AwaitChange)}
	}
	if u.stored.unseen && u.arbiter && !c.Found {
		return ErrUpdated
	}
	return &Duplicate{Index: u.Definition, Key: u.AsWritten(u.key, c.New), Unseen: u.stored.unseen}
}
