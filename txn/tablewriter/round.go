package tablewriter

import (
	"slices"

	"polyreme/locks"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/descriptor"
	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/types"
)

// State is what one round reads.
type State struct {
	Catalog *catalog.Catalog
	// Own is the transaction's snapshot with its changes. It is nil for new rows whose keys and parents only apply looks for.
	Own storage.Snapshot
	// Stale are the tables in which Own lacks commits of others. At READ COMMITTED there are none.
	Stale []uint32
	// Newest has these commits, and the changes of the transaction, too. It is nil unless a table is stale.
	Newest storage.Snapshot
}

// round is one look at a state, and the locks that its verdict needs.
type round struct {
	*settlement
	catalog     *catalog.Catalog
	stale       []uint32
	own, newest reader

	// items are the locks of tables, rows and keys in PostgreSQL's order. Those of parents come after them.
	items, parents []locks.Item
	// outdated are the outdated rows that have had one of the probed keys.
	outdated []locks.Item
}

// match is a row that has a key.
type match struct {
	place  int64
	unseen bool
}

// current returns a row that has a key in the newest state with the transaction's changes, or nil. It passes over the places of gone.
func (r *round) current(s *descriptor.Search, key []types.Value, gone map[int64]bool) (m *match, err error) {
	table := s.Table
	err = r.each(&r.own, s, key, func(place int64) (bool, error) {
		if gone[place] {
			return true, nil
		}
		outdated, err := r.isOutdated(table, place)
		if outdated {
			r.outdated = append(r.outdated, locks.OnRow(table.Relation.OID, place, locks.AwaitChange))
		} else {
			m = &match{place: place}
		}
		return outdated, err
	})
	if m != nil || err != nil || !r.isStale(table) {
		return m, err
	}
	err = r.each(&r.newest, s, key, func(place int64) (bool, error) {
		if gone[place] {
			return true, nil
		}
		seen, err := sameVersion(&r.own, &r.newest, table, place) // Own may have the row, and lack the index.
		m = &match{place: place, unseen: !seen}
		return false, err
	})
	return m, err
}

// each is finder.each in one of the round's states.
func (r *round) each(in *reader, s *descriptor.Search, key []types.Value, take func(place int64) (bool, error)) error {
	f, err := in.finder(s)
	if err != nil {
		return err
	}
	return f.each(r.ctx, key, take)
}

// has tells whether a state has a row with a key at a place that counts.
func (r *round) has(in *reader, s *descriptor.Search, key []types.Value, counts func(place int64) bool) (found bool, err error) {
	err = r.each(in, s, key, func(place int64) (bool, error) {
		found = counts(place)
		return !found, nil
	})
	return found, err
}

func anywhere(int64) bool { return true }

func (r *round) isStale(table *descriptor.Table) bool {
	return slices.Contains(r.stale, table.Relation.OID)
}

// isOutdated tells whether a row of Own is a version that others have replaced or deleted.
func (r *round) isOutdated(table *descriptor.Table, place int64) (bool, error) {
	if !r.isStale(table) {
		return false, nil
	}
	same, err := sameVersion(&r.own, &r.newest, table, place)
	return !same && err == nil, err
}

// sameVersion tells whether two states have the same version of a row at a place, or both have none.
func sameVersion(a, b *reader, table *descriptor.Table, place int64) (bool, error) {
	first, err := a.version(table, place)
	if err != nil {
		return false, err
	}
	second, err := b.version(table, place)
	return (first == nil) == (second == nil) && slices.EqualFunc(first, second, types.Value.Identical), err
}

// isNew tells whether the transaction has inserted a row of Own, so that nobody else sees that row.
func (r *round) isNew(table *descriptor.Table, place int64) bool {
	if table.RowID == descriptor.None {
		return r.writer.Host.Provisional(table.Relation, place)
	}
	key, held := lockedRowID(r.writer.Locks, table.Relation, place)
	return held && !r.tentative[key]
}

// lockTable asks for the lock of a table, and tells whether its rows need locks at all.
func (r *round) lockTable(table *catalog.Relation, m locks.Mode) (shared bool) {
	shared = r.writer.Host.Shares(table)
	if shared {
		r.items = append(r.items, locks.OnTable(table.OID, m))
	}
	return shared
}
