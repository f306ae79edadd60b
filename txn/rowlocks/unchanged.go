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

// State is the one state of a transaction.
type State struct {
	Conn    *sqlite.Conn
	Index   raftlog.Index
	Catalog *catalog.Catalog
}

// Differing returns those of some locks whose rows a state has, and the newest has otherwise or not at all.
func (s State) Differing(ctx context.Context, store *sqlfsm.Store, items []locks.Item) (differ []locks.Item, err error) {
	newest, err := store.Reader(ctx)
	if err != nil {
		return nil, err
	}
	defer newest.Release()
	for _, it := range items {
		r := s.Catalog.RelationByOID(it.Key.Relation)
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

// Removal returns the operations that move the rows of some locks to those that are gone (catalog.GonePhysical), whatever refers to them.
// No row may come twice. Adjacent rows of one table share their operations.
func Removal(rows []locks.Item) []raftlog.Operation {
	operations := []raftlog.Operation{{Kind: raftlog.OpUncheck}}
	for len(rows) > 0 {
		relation := rows[0].Key.Relation
		var ids []types.Value
		for ; len(rows) > 0 && rows[0].Key.Relation == relation; rows = rows[1:] {
			ids = append(ids, types.IntValue(rows[0].Key.Row))
		}
		table, gone := catalog.TablePhysical(relation), catalog.GonePhysical(relation)
		operations = append(operations,
			raftlog.Operation{Kind: raftlog.OpExec, SQL: "CREATE TABLE IF NOT EXISTS " + gone + " AS SELECT * FROM " + table + " LIMIT 0"},
			raftlog.Operation{Kind: raftlog.OpExec, SQL: "INSERT INTO " + gone + " SELECT * FROM " + table + " WHERE rowid = ?1", Params: ids, Sets: len(ids)},
			raftlog.Operation{Kind: raftlog.OpExec, SQL: "DELETE FROM " + table + " AS removed WHERE rowid = ?1", Params: ids, Sets: len(ids)})
	}
	return append(operations, raftlog.Operation{Kind: raftlog.OpCheck})
}

// Deleted tells whether the newest state is known to lack a row.
func Deleted(ctx context.Context, store *sqlfsm.Store, row locks.Key) (deleted bool) {
	err := store.Read(ctx, func(conn *sqlite.Conn) error {
		found, err := rowOf(conn, "SELECT 1 FROM "+catalog.TablePhysical(row.Relation)+" WHERE rowid = ?1", row.Row)
		deleted = found == nil
		return err
	})
	return deleted && err == nil
}
