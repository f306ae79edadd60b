package tablewriter

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"polyreme/locks"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/descriptor"
	"polyreme/pgsql/types"
)

// ForeignKeys keeps the descriptors of the foreign keys of one catalog.
type ForeignKeys struct {
	catalog *catalog.Catalog
	byOID   map[uint32]*descriptor.ForeignKey
}

// Use says which catalog that is.
func (k *ForeignKeys) Use(cat *catalog.Catalog) {
	if k.catalog != cat {
		*k = ForeignKeys{catalog: cat}
	}
}

// Find returns nil for a foreign key that has been dropped.
func (k *ForeignKeys) Find(oid uint32) *descriptor.ForeignKey {
	key, _ := cached(&k.byOID, oid, func() (*descriptor.ForeignKey, error) { return descriptor.NewForeignKey(k.catalog, oid), nil })
	return key
}

// appendReferenced appends the OIDs of the tables that a foreign key refers to. The key may be nil.
func appendReferenced(tables []uint32, key *descriptor.ForeignKey) []uint32 {
	for i := 0; key != nil && i < len(key.Referenced); i++ {
		tables = append(tables, key.Referenced[i].OID)
	}
	return tables
}

// Check is what one end of a foreign key asks of some keys. A key violates it if a child has that key and no parent does.
//
// With PERIOD, several parents have to cover a child. The writer then only locks the parents, or waits for a child, and the caller decides.
type Check struct {
	Constraint uint32
	// Referenced tells that parents have lost the keys. Otherwise children have got them.
	Referenced bool
	// Restricts tells that a child violates the constraint even if another parent has its key by now.
	Restricts bool
	// FollowsAction tells that CASCADE or another action has changed the children which the transaction sees.
	FollowsAction bool
}

// errDangling is the verdict of a round that has found a violated foreign key.
var errDangling = errors.New("a child lacks its parent")

// Check returns how many of some keys come before the first that violates a foreign key. It locks their parents, or
// waits for those who are deleting their children.
func (w *Writer) Check(ctx context.Context, c Check, keys [][]types.Value) (sound int, err error) {
	if w.Keys.Find(c.Constraint) == nil || len(keys) == 0 {
		return len(keys), nil
	}
	if c.Referenced { // The transaction may have had the locks of the parents for long, so no grant tells of their children.
		if err := w.Host.CatchUp(ctx); err != nil {
			return 0, err
		}
	}
	err = w.settle(ctx, w.Searches(c), func(r *round) (err error) {
		sound, err = r.check(c, keys)
		return err
	})
	if errors.Is(err, errDangling) {
		return sound, nil
	}
	return sound, err
}

// Searches returns the tables whose rows decide a check.
func (w *Writer) Searches(c Check) []uint32 {
	key := w.Keys.Find(c.Constraint)
	if c.Referenced {
		return []uint32{key.Children.Table.Relation.OID}
	}
	return appendReferenced(nil, key)
}

// Violates tells whether one of some keys violates a foreign key as the transaction sees it. It takes no lock.
func (w *Writer) Violates(ctx context.Context, c Check, keys [][]types.Value) (bool, error) {
	_, verdict, err := (&settlement{writer: w, ctx: ctx}).look(func(r *round) error {
		_, err := r.check(c, keys)
		return err
	})
	if errors.Is(verdict, errDangling) {
		return true, err
	}
	return false, cmp.Or(err, verdict)
}

// check is one round of Writer.Check.
func (r *round) check(c Check, keys [][]types.Value) (sound int, err error) {
	switch key := r.writer.Keys.Find(c.Constraint); {
	case key == nil:
		return len(keys), nil
	case c.Referenced:
		return r.checkChildren(c, key, keys)
	default:
		return r.checkParents(key, keys)
	}
}

// checkParents locks the parent of each key that a child still has.
func (r *round) checkParents(k *descriptor.ForeignKey, ofChildren [][]types.Value) (sound int, err error) {
	keys := make([][]types.Value, len(ofChildren))
	for i, values := range ofChildren {
		keys[i] = k.Children.KeyOf(values)
	}
	written, err := r.writtenChildren(k)
	if err != nil {
		return 0, err
	}
	parents, expected := parentSearch{round: r, key: k}, false
	for i, key := range keys {
		if stays, err := written.mayHave(key); err != nil {
			return i, err
		} else if !stays {
			continue
		}
		if found, err := parents.lock(key); err != nil {
			return i, err
		} else if found {
			continue
		}
		if !expected {
			expected = true
			if err := r.expect(&r.own, k.Children, keys[i:]); err != nil {
				return i, err
			}
		}
		if needed, err := r.has(&r.own, k.Children, key, anywhere); needed || err != nil {
			return i, cmp.Or(err, errDangling)
		}
	}
	return len(keys), nil
}

// checkChildren looks for a child of each key that no parent has.
func (r *round) checkChildren(c Check, k *descriptor.ForeignKey, keys [][]types.Value) (sound int, err error) {
	table := k.Children.Table
	shared := r.lockTable(table.Relation, locks.RowShare)
	if err = r.expect(&r.own, k.Children, keys); err == nil && r.isStale(table) {
		err = r.expect(&r.newest, k.Children, keys)
	}
	if err != nil {
		return 0, err
	}
	for i, key := range keys {
		child, err := r.current(k.Children, key, nil)
		if err != nil {
			return i, err
		} else if child == nil {
			continue
		}
		verdict := errDangling
		if child.unseen && c.FollowsAction {
			verdict = ErrUpdated
		} else if !c.Restricts && !k.Constraint.Period {
			if back, err := r.hasParent(k, key); err != nil {
				return i, err
			} else if back {
				continue
			}
		}
		if shared && (child.unseen || !r.isNew(table, child.place)) { // As in PostgreSQL, this waits for a DELETE, and not for an UPDATE.
			r.items = append(r.items, locks.OnRow(table.Relation.OID, child.place, locks.ForKeyShare))
		}
		return i, verdict
	}
	if r.pinned.Relation != 0 { // The child that it has waited for is gone.
		return 0, ErrUpdated
	}
	return len(keys), nil
}

// expect is finder.expect in one of the round's states.
func (r *round) expect(in *reader, s *descriptor.Search, keys [][]types.Value) error {
	f, err := in.finder(s)
	if err != nil {
		return err
	}
	return f.expect(r.ctx, keys)
}

// hasParent tells whether a row has a key that the transaction has taken from another. Only the transaction itself can have given it.
func (r *round) hasParent(k *descriptor.ForeignKey, key []types.Value) (found bool, err error) {
	for i := 0; !found && err == nil && i < len(k.Parents); i++ {
		found, err = r.has(&r.own, k.Parents[i], key, anywhere)
	}
	return found, err
}

// parentSearch finds the parents of one foreign key in a round.
type parentSearch struct {
	round *round
	key   *descriptor.ForeignKey
	// shared tells for each of key.Parents whether others can lock its rows. It is nil before the tables are locked.
	shared []bool
	// last is the last key that has had a parent. The children of one parent mostly follow each other.
	last []types.Value
}

// lock asks for the lock of the parent with a key, and tells whether the transaction sees such a row.
func (p *parentSearch) lock(key []types.Value) (found bool, err error) {
	if slices.EqualFunc(key, p.last, types.Value.Identical) {
		return true, nil
	}
	if p.shared == nil {
		p.lockTables()
	}
	r, several := p.round, p.key.Constraint.Period
	for i := 0; err == nil && i < len(p.key.Parents) && (several || !found); i++ {
		s := p.key.Parents[i]
		err = r.each(&r.own, s, key, func(place int64) (bool, error) {
			found = true
			if p.shared[i] && !r.isNew(s.Table, place) {
				r.parents = append(r.parents, locks.OnRow(s.Table.Relation.OID, place, locks.ForKeyShare))
			}
			return several, r.checkStays(s, key, place)
		})
	}
	if found {
		p.last = append(p.last[:0], key...)
	}
	return found, err
}

func (p *parentSearch) lockTables() {
	p.shared = make([]bool, 0, len(p.key.Parents))
	for _, table := range p.key.Referenced {
		if shared := p.round.lockTable(table, locks.RowShare); table.Key == nil {
			p.shared = append(p.shared, shared)
		}
	}
}

// checkStays fails if others have taken the key from a parent of the snapshot.
func (r *round) checkStays(s *descriptor.Search, key []types.Value, place int64) error {
	if outdated, err := r.isOutdated(s.Table, place); !outdated || err != nil {
		return err
	}
	if stays, err := r.has(&r.newest, s, key, func(now int64) bool { return now == place }); !stays {
		return cmp.Or(err, ErrUpdated)
	}
	return nil
}
