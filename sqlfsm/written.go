package sqlfsm

import (
	"fmt"
	"slices"

	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/sqlfsm/sqlite"
)

// The table polyreme_written says which entry changed rows of each table last, for the conditions of
// entries (raftlog.Entry.Unchanged). The first entry of version 6 makes it. The row of relation 0 has the
// last entry that did not say what it changes, and at first the one that made the table. Other rows
// stand for nodes (raftlog.NodeMark).
const writtenDefinition = `CREATE TABLE polyreme_written(relation INTEGER PRIMARY KEY, idx INTEGER NOT NULL) STRICT`

// ofNodes is the condition for the rows that stand for nodes.
var ofNodes = fmt.Sprintf("(relation > 0 AND relation < %d OR relation BETWEEN %d AND %d)", raftlog.ShortMarksEnd, raftlog.FirstLongMark, raftlog.LastLongMark)

// written is the applier's part.
type written struct {
	exists  bool     // the file has the table
	pending []uint32 // tables that the running raft entry has changed, and the file does not know it yet
	// marked is not before the last entry in the row of any node. It spares nearly all entries a look there.
	marked raftlog.Index
}

func (w *written) load(conn *sqlite.Conn) error {
	exists, err := conn.HasTable("polyreme_written")
	if *w = (written{exists: exists}); !exists {
		return err
	}
	marked, err := conn.QueryInt64("SELECT ifnull(max(idx), 0) FROM polyreme_written WHERE " + ofNodes)
	w.marked = raftlog.Index(marked)
	return err
}

// begin comes before an entry of a version that has operations.
func (w *written) begin(conn *sqlite.Conn, version raftlog.Version) error {
	switch {
	case !version.Has(raftlog.Conditions) && w.exists:
		w.note(0)
	case version.Has(raftlog.Conditions) && !w.exists:
		w.exists = true
		w.note(0)
		return conn.Exec(writtenDefinition)
	}
	return nil
}

// note takes down that the running entry has changed tables.
func (w *written) note(tables ...uint32) {
	for _, table := range tables {
		if w.exists && !slices.Contains(w.pending, table) {
			w.pending = append(w.pending, table)
		}
	}
}

// flush writes what was noted of the raft entry at an index.
func (w *written) flush(conn *sqlite.Conn, index raftlog.Index) error {
	for _, table := range w.pending {
		if raftlog.IsNodeMark(table) {
			w.marked = index
		}
		if err := conn.Run("REPLACE INTO polyreme_written VALUES (?1, ?2)", types.IntValue(int64(table)), types.IntValue(int64(index))); err != nil {
			return err
		}
	}
	w.pending = w.pending[:0]
	return nil
}

// broken returns the number of the first condition that does not hold, or -1.
func (w *written) broken(conn *sqlite.Conn, conditions []raftlog.Condition) (int, error) {
	for i, c := range conditions {
		if slices.ContainsFunc(w.pending, c.Concerns) {
			return i, nil
		} else if raftlog.IsNodeMark(c.Relation) && c.Index >= w.marked {
			continue
		}
		if later, err := writtenAfter(conn, c); err != nil || later {
			return i, err
		}
	}
	return -1, nil
}

func writtenAfter(conn *sqlite.Conn, c raftlog.Condition) (bool, error) {
	rows := "relation = ?1"
	if raftlog.IsNodeMark(c.Relation) {
		rows = ofNodes
	}
	later, err := conn.Prepare("SELECT relation FROM polyreme_written WHERE idx > ?2 AND " + rows)
	if err != nil {
		return false, err
	}
	defer later.Release()
	if err := later.BindAll([]types.Value{types.IntValue(int64(c.Relation)), types.IntValue(int64(c.Index))}); err != nil {
		return false, err
	}
	for {
		if more, err := later.Step(); !more || c.Concerns(uint32(later.ColumnInt64(0))) {
			return more, err
		}
	}
}

// forgetDropped deletes the rows of tables that are gone.
func (w *written) forgetDropped(conn *sqlite.Conn) error {
	if catalogs, err := conn.HasTable("pg_class"); !w.exists || !catalogs {
		return err
	}
	return conn.Exec("DELETE FROM polyreme_written WHERE relation > 0 AND NOT " + ofNodes + " AND relation NOT IN (SELECT oid FROM pg_class)")
}
