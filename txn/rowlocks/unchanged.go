package rowlocks

import (
	"context"

	"polyreme/locks"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/sqlfsm"
	"polyreme/sqlfsm/sqlite"
)

// What others have done to rows since the one state of a transaction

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
		for i, conn := range [...]*sqlite.Conn{s.Conn, newest.Conn} {
			if rows[i], err = storedRow(conn, r.Physical, it.Key.Row); err != nil {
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

// storedRow returns the values of a row in one state by column, nil if it is not there.
func storedRow(conn *sqlite.Conn, table string, rowid int64) (map[string]types.Value, error) {
	stmt, err := conn.Prepare("SELECT * FROM " + table + " WHERE rowid = ?1")
	if err != nil {
		return nil, err
	}
	defer stmt.Release()
	if err := stmt.BindAll([]types.Value{types.IntValue(rowid)}); err != nil {
		return nil, err
	}
	if found, err := stmt.Step(); !found {
		return nil, err
	}
	row := map[string]types.Value{}
	for i := range stmt.ColumnCount() {
		row[stmt.ColumnName(i)] = stmt.Column(i).Clone()
	}
	return row, nil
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
func Deleted(ctx context.Context, store *sqlfsm.Store, row locks.Key) (deleted bool) {
	err := store.Read(ctx, func(conn *sqlite.Conn) error {
		found, err := storedRow(conn, catalog.TablePhysical(row.Relation), row.Row)
		deleted = found == nil
		return err
	})
	return deleted && err == nil
}
