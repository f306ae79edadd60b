// Package commitcheck finds a COMMIT that stores something else than its transaction saw. Replicas that agree do not show such a
// fault, since all apply the same entry.
//
// Read takes the rows of the written tables as the session sees them when COMMIT begins. Compare takes the same tables from the
// state that the entry has made. The two must have the same rows with the same versions, in any order and under any rowids. Only
// the rows that others have changed since the state of the transaction are left out, unless the transaction has written them
// afterwards.
//
// Compare also checks each index of these tables against its table.
package commitcheck

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/descriptor"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/sqlfsm"
	"polyreme/sqlfsm/replay"
	"polyreme/sqlfsm/sqlite"
	"polyreme/txn"
)

// Seen is what a transaction saw of the tables that it may have changed.
type Seen struct {
	state   raftlog.Index
	version int64
	catalog *catalog.Catalog
	tables  []table
}

// table has the rows of a relation, and a query for the same fields.
type table struct {
	*catalog.Relation
	query string
	rows  []row
	base  map[int64]string // the rows of the state without the changes of the transaction
}

// row is a row of a table or of an inverted index.
type row struct {
	id      int64
	version int64
	values  string // encoded, without the id
}

// Read takes the rows of a view.
func Read(v txn.View) (*Seen, error) {
	s := &Seen{state: v.State.Index, version: v.Version, catalog: v.Catalog}
	for _, r := range v.Tables {
		t, err := readTable(v, r)
		if err != nil {
			return nil, fmt.Errorf("the session cannot read table %s: %w", r.Name, err)
		}
		s.tables = append(s.tables, t)
	}
	return s, nil
}

// readTable takes the rowid, the version and all stored values of each row, those of hidden columns too.
func readTable(v txn.View, r *catalog.Relation) (t table, err error) {
	d, err := plan.Describe(v.Catalog, r)
	if err != nil {
		return t, err
	}
	version := "0"
	if d.Version != descriptor.None {
		version = catalog.VersionColumn
	}
	t.Relation, t.query = r, "SELECT "+strings.Join(append([]string{"rowid", version}, d.Names...), ", ")+" FROM "+r.Physical
	if t.base, err = committedRows(v.State.Conn, r); err != nil {
		return t, err
	}
	rows, err := d.Open(v.Trees)
	if err != nil {
		return t, err
	}
	var encoded []byte
	err = rows.Each(func(id int64, values []types.Value) error {
		version := types.IntValue(0)
		if d.Version != descriptor.None {
			version = values[d.Version]
		}
		encoded = raftlog.AppendValue(encoded[:0], version)
		for _, value := range values {
			encoded = raftlog.AppendValue(encoded, value)
		}
		t.rows = append(t.rows, row{id: id, version: version.Int64(), values: string(encoded)})
		return nil
	})
	return t, err
}

// readRows runs a query whose first two columns are the id and the version of a row.
func readRows(conn *sqlite.Conn, query string) (rows []row, err error) {
	stmt, err := conn.Prepare(query)
	if err != nil {
		return nil, err
	}
	defer stmt.Release()
	var encoded []byte
	for {
		if more, err := stmt.Step(); err != nil || !more {
			return rows, err
		}
		encoded = encoded[:0]
		for i := 1; i < stmt.ColumnCount(); i++ {
			encoded = raftlog.AppendValue(encoded, stmt.Column(i))
		}
		rows = append(rows, row{id: stmt.ColumnInt64(0), version: stmt.ColumnInt64(1), values: string(encoded)})
	}
}

// Others are the rows that other transactions have changed between the state that a transaction saw and its entry.
type Others map[sqlfsm.RowID]bool

// Others is to be called just before a store applies the entry.
func (s *Seen) Others(store *sqlfsm.Store) (Others, error) {
	changed := slices.DeleteFunc(slices.Clone(s.tables), func(t table) bool { return !store.Changed([]uint32{t.OID}, s.state) })
	if len(changed) == 0 {
		return nil, nil
	}
	newest, err := store.Workspace(context.Background(), sqlfsm.WorkspaceConfig{})
	if err != nil {
		return nil, err
	}
	defer newest.Close()
	others := Others{}
	for _, t := range changed {
		now, err := committedRows(newest.Conn, t.Relation)
		if err != nil {
			return nil, err
		}
		for _, rows := range []map[int64]string{t.base, now} {
			for id := range rows {
				others[sqlfsm.RowID{Relation: t.OID, Row: id}] = t.base[id] != now[id]
			}
		}
	}
	return others, nil
}

// committedRows returns the values of all rows by their rowids. The state may lack the table, or have it with other columns.
// A rewrite of the table counts as a change of each row.
func committedRows(conn *sqlite.Conn, r *catalog.Relation) (map[int64]string, error) {
	if there, err := conn.HasTable(r.Physical); !there {
		return nil, err
	}
	rows, err := readRows(conn, fmt.Sprintf("SELECT rowid, (SELECT relfilenode FROM pg_class WHERE oid = %d), * FROM %s", r.OID, r.Physical))
	byID := make(map[int64]string, len(rows))
	for _, row := range rows {
		byID[row.id] = row.values
	}
	return byID, err
}

// Compare is to be called just after the store has applied the entry. It describes the first difference.
func (s *Seen) Compare(store *sqlfsm.Store, others Others) error {
	if len(s.tables) == 0 {
		return nil
	}
	// The leases of readers are counted, and the clients may have all of them. Those of workspaces are not.
	stored, err := store.Workspace(context.Background(), sqlfsm.WorkspaceConfig{})
	if err != nil {
		return err
	}
	defer stored.Close()
	stored.Env.SpillTo(store.NewSpace())
	replay.Equip(stored.Env, s.catalog)
	for _, t := range s.tables {
		rows, err := readRows(stored.Conn, t.query)
		if err != nil {
			return fmt.Errorf("table %s is not stored as the session saw it: %w", t.Name, err)
		}
		uncertain := func(r row) bool {
			return r.version != s.version && others[sqlfsm.RowID{Relation: t.OID, Row: r.id}]
		}
		// In a table without versions, a new row of the transaction is uncertain on one side if others have taken its rowid.
		lost, _ := differ(slices.DeleteFunc(slices.Clone(t.rows), uncertain), rows)
		_, added := differ(t.rows, slices.DeleteFunc(rows, uncertain))
		if lost != "" || added != "" {
			return fmt.Errorf("table %s is not stored as the session saw it\nonly seen: %s\nonly stored: %s", t.Name, cmp.Or(lost, "none"), cmp.Or(added, "none"))
		}
		if err := replay.CheckTable(stored.Conn, stored.Env, s.catalog, t.Relation); err != nil {
			return err
		}
	}
	return nil
}

// differ describes the rows that only one of two lists has. A row counts as often as it occurs.
func differ(a, b []row) (onlyA, onlyB string) {
	surplus := make(map[string]int, len(a))
	for _, r := range a {
		surplus[r.values]++
	}
	for _, r := range b {
		surplus[r.values]--
	}
	maps.DeleteFunc(surplus, func(_ string, n int) bool { return n == 0 })
	var first, second []string
	for _, values := range slices.Sorted(maps.Keys(surplus)) {
		n := surplus[values]
		first, second = append(first, slices.Repeat([]string{values}, max(n, 0))...), append(second, slices.Repeat([]string{values}, max(-n, 0))...)
	}
	return describe(first), describe(second)
}

// describe shows the first of some encoded rows, and their number. It returns "" for none.
func describe(rows []string) string {
	const shownMax = 3
	if len(rows) == 0 {
		return ""
	}
	text := strconv.Itoa(len(rows)) + " rows:"
	for _, encoded := range rows[:min(len(rows), shownMax)] {
		var fields []string
		var err error
		for rest, v := []byte(encoded), make([]types.Value, 1); len(rest) > 0 && err == nil; {
			rest, err = raftlog.DecodeValues(rest, v)
			fields = append(fields, show(v[0]))
		}
		text += " (" + strings.Join(fields[1:], ", ") + ") of version " + fields[0] + ";"
	}
	return text
}

func show(v types.Value) string {
	switch {
	case v.IsNull():
		return "NULL"
	case v.Kind == types.Int:
		return fmt.Sprint(v.Int64())
	case v.Kind == types.Float:
		return fmt.Sprint(v.Float64())
	}
	return fmt.Sprintf("%.40q", v.Bytes)
}
