package overlay

import (
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/sqlfsm"
	"polyreme/sqlfsm/sqlite"
)

// View is the state in which a query finds its rows: a workspace, perhaps laid over a newer snapshot.
type View struct {
	Workspace *sqlfsm.Workspace
	// Newer has all rows that the transaction has not changed. It is nil for a view of the workspace alone.
	Newer *sqlfsm.Reader

	tables map[uint32]*table // that the transaction has changed
	trees  map[string]*table // the same, by their names and those of their indexes
}

// New lays a workspace over a newer snapshot in which the tables of a query have the same definitions.
// changed are those of them that the transaction has changed, and its local ones, which the snapshot lacks.
// Later changes do not show in the view, if they are made in another workspace.
func New(w *sqlfsm.Workspace, changes *Changes, newer *sqlfsm.Reader, changed []*catalog.Relation) View {
	v := View{Workspace: w, Newer: newer, tables: map[uint32]*table{}, trees: map[string]*table{}}
	for _, r := range changed {
		t := &table{oid: r.OID, local: r.IsLocal(), changes: changes, mark: changes.Mark(), firstOwn: w.RowAt(r.Physical, 0)}
		v.tables[r.OID], v.trees[r.Physical] = t, t
		for _, index := range r.Indexes {
			v.trees[index.Physical] = t
		}
	}
	return v
}

// Index is the last entry of the log that the view shows.
func (v View) Index() raftlog.Index {
	if v.Newer != nil {
		return v.Newer.Index
	}
	return v.Workspace.Index
}

// inWorkspace tells whether the view has a table just as the workspace has it.
func (v View) inWorkspace(table uint32) bool {
	t := v.tables[table]
	return v.Newer == nil || t != nil && t.local
}

// Numbers is sqlfsm.Workspace.Numbers for a rowid of the view.
func (v View) Numbers(table uint32, rowid int64) bool {
	if v.inWorkspace(table) {
		return v.Workspace.Numbers(table, rowid)
	}
	return v.tables[table].numbers(rowid)
}

// PlaceOf is sqlfsm.Workspace.PlaceOf for a rowid of the view.
func (v View) PlaceOf(table uint32, rowid int64) int64 {
	if v.inWorkspace(table) {
		return v.Workspace.PlaceOf(catalog.TablePhysical(table), rowid)
	} else if v.tables[table].numbers(rowid) {
		return ownRows - rowid
	}
	return rowid
}

// Source returns the connection that has a row of the view, and the row's rowid there.
func (v View) Source(table uint32, rowid int64) (*sqlite.Conn, int64) {
	switch t := v.tables[table]; {
	case v.inWorkspace(table):
		return v.Workspace.Conn, rowid
	case t != nil && t.changed(rowid):
		return v.Workspace.Conn, t.inWorkspace(rowid)
	}
	return v.Newer.Conn, rowid
}

// Merge returns the trees of the view, given those of the workspace and of the newer snapshot.
func (v View) Merge(own, newer storage.Snapshot) storage.Snapshot {
	return snapshot{Snapshot: newer, own: own, trees: v.trees}
}

// ownRows is the rowid that a view gives the first row which the transaction has inserted into a table that numbers its rows. In the newer
// snapshot another row may have the rowid that this one has in the workspace.
const ownRows = 1 << 62

// table is one that the transaction has changed.
type table struct {
	oid      uint32
	local    bool // only the workspace has it
	changes  *Changes
	mark     Mark  // when the view was made
	firstOwn int64 // the rowid in the workspace of the row that is ownRows in the view, or 0 if there is none
}

// numbers tells whether a rowid of the view is among ownRows. There may be no table.
func (t *table) numbers(rowid int64) bool { return t != nil && t.firstOwn != 0 && rowid >= ownRows }

// changed tells whether the workspace has the last word about the row with a rowid of the view.
func (t *table) changed(rowid int64) bool {
	return t.numbers(rowid) || t.changes.had(sqlfsm.RowID{Relation: t.oid, Row: rowid}, t.mark)
}

// inView converts a rowid of the workspace.
func (t *table) inView(rowid int64) int64 {
	if t.firstOwn != 0 && rowid >= t.firstOwn {
		return ownRows + rowid - t.firstOwn
	}
	return rowid
}

// inWorkspace is the inverse of inView.
func (t *table) inWorkspace(rowid int64) int64 {
	if t.numbers(rowid) {
		return t.firstOwn + rowid - ownRows
	}
	return rowid
}

// snapshot implements storage.Snapshot.
type snapshot struct {
	storage.Snapshot // the newer one
	own              storage.Snapshot
	trees            map[string]*table
}

// Open implements storage.Snapshot.
func (s snapshot) Open(tree *storage.Tree, use storage.Use) (storage.Cursor, error) {
	t := s.trees[tree.Name]
	if t != nil && t.local {
		return s.own.Open(tree, use)
	}
	newer, err := s.Snapshot.Open(tree, use)
	if err != nil || t == nil {
		return newer, err
	}
	own, err := s.own.Open(tree, use)
	return &cursor{table: t, newer: side{Cursor: newer}, own: side{Cursor: own}, keys: make([]types.Value, len(tree.Keys))}, err
}
