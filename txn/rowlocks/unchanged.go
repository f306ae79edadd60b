package rowlocks

import (
	"context"

	"polyreme/locks"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/sqlfsm"
)

// What others have done to rows and tables since the one state of a transaction

// Differing returns those of some locks whose rows a state with a catalog has, and the newest has otherwise or not at all.
func Differing(ctx context.Context, store *sqlfsm.Store, s *sqlfsm.Reader, cat *catalog.Catalog, items []locks.Item) (differ []locks.Item, err error) {
	newest, err := store.Reader(ctx)
	if err != nil {
		return nil, err
	}
	defer newest.Release()
	for _, it := range items {
		r := cat.RelationByOID(it.Key.Relation)
		if it.Key.Scope != locks.OneRow || r == nil || r.Index != nil || r.System || !store.Changed([]uint32{r.OID}, s.Index) {
			continue
		}
		var rows [2]map[string]types.Value
		for i, state := range [...]*sqlfsm.Reader{s, newest} {
			if rows[i], err = state.Row(r.Physical, it.Key.Row); err != nil {
				return nil, err
			}
		}
		if !staysSame(r, rows[0], rows[1]) {
			differ = append(differ, it)
		}
	}
	return differ, nil
}

// staysSame compares a row of r with what it is later, when columns may have been added and dropped.
func staysSame(r *catalog.Relation, was, is map[string]types.Value) bool {
	if was == nil || is == nil {
		return was == nil
	}
	for _, c := range r.LiveColumns() {
		if now, stays := is[c.Physical]; stays && !now.Identical(was[c.Physical]) {
			return false
		}
	}
	version, has := was[catalog.VersionColumn]
	return !has || version.Identical(is[catalog.VersionColumn])
}

// Since tells what others are known to have done after a state to the rows that some locks keep from changing: whether they have
// updated one, and which they have deleted. For FOR KEY SHARE only an update under FOR UPDATE counts, which PostgreSQL
// takes for a change of the key. Where an entry does not name its lock, forUpdate decides (locks.Grant.ForUpdate).
func Since(store *sqlfsm.Store, index raftlog.Index, items []locks.Item, forUpdate raftlog.Index) (updated bool, deleted []locks.Item) {
	kept := make(map[locks.Key]locks.Mode, len(items))
	for _, it := range items {
		if it.Mode <= locks.ForUpdate && (it.Mode != locks.ForKeyShare || forUpdate > index) {
			kept[it.Key] = max(kept[it.Key], it.Mode)
		}
	}
	if len(kept) == 0 {
		return false, nil
	}
	store.Changes(index, func(row sqlfsm.RowID, by raftlog.Index, kind sqlfsm.ChangeKind) {
		switch mode, locked := kept[keyOf(row.Relation, row.Row)]; {
		case !locked || mode == locks.ForKeyShare && (kind == sqlfsm.UpdatedNoKey || kind == sqlfsm.Updated && by != forUpdate):
		case kind == sqlfsm.Deleted:
			deleted = append(deleted, locks.OnRow(row.Relation, row.Row, mode))
		default:
			updated = true
		}
	})
	return updated, deleted
}

// Deleted tells whether the newest state is known to lack a row.
func Deleted(ctx context.Context, store *sqlfsm.Store, row locks.Key) bool {
	newest, err := store.Reader(ctx)
	if err != nil {
		return false
	}
	defer newest.Release()
	found, err := newest.Row(catalog.TablePhysical(row.Relation), row.Row)
	return found == nil && err == nil
}
