package violation

import (
	"errors"
	"strings"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/sqlfsm/sqlite"
)

// SQLite refuses a NULL before the change hook hears of its row. To see the row
// the operation runs again with temporary triggers on its table, which fire
// before the row is checked and hand it to the hook as a row of noteTable.
//
// What SQLite makes of a NULL for the rowid it refuses even before that. So a plan writes
// ifnull(value, builtin.NoRowID()), which gives a number for this run.
//
// The triggers are made and dropped outside the savepoint of explain: rolling
// back a change of the schema, even of the temporary one, makes SQLite read the
// whole schema again.
const (
	noteTable     = "polyreme_note"
	noteOnInsert  = "polyreme_note_insert"
	noteOnUpdate  = "polyreme_note_update"
	nullRowNumber = builtin.NullRowNumber
)

// nullRow is the explanation of a NULL where there may be none.
type nullRow struct {
	table   string
	columns []string
	rowID   int // position of the rowid among columns, -1 if it has no name
}

// watchNulls prepares the explanation of a NULL that an operation was to store; nil if its
// table cannot be told.
func watchNulls(conn *sqlite.Conn, violated sqlite.Constraint, op *raftlog.Operation) (*nullRow, error) {
	n := &nullRow{table: violated.Table, rowID: -1}
	var err error
	if violated.Kind != sqlite.NotNullConstraint {
		n.table, err = writtenTable(conn, op.SQL)
	}
	if n.table == "" || err != nil {
		return nil, err
	}
	if violated.Kind == sqlite.CheckConstraint { // It may be that of a table which a foreign key changes.
		definition, err := conn.QueryTexts("SELECT sql FROM sqlite_schema WHERE name = ?1", n.table)
		if err != nil || len(definition) == 0 || !strings.Contains(definition[0], "CONSTRAINT "+violated.Name+" ") {
			return nil, err
		}
	}
	if n.columns, err = conn.ColumnNames(n.table); err != nil || len(n.columns) == 0 {
		return nil, err
	}
	if n.rowID, err = rowIDColumn(conn, n.table); err != nil {
		return nil, err
	}
	defer conn.SpillTo(conn.SpillSpace())
	conn.SpillTo(nil) // SQLite opens its temporary database, which outlives the client, in memory
	if err := conn.Exec(n.script()); err != nil {
		return nil, err
	}
	return n, nil
}

// script creates the table and the triggers.
func (n *nullRow) script() string {
	var names, news strings.Builder
	for i, c := range n.columns {
		if i > 0 {
			names.WriteString(", ")
			news.WriteString(", ")
		}
		names.WriteString(sqlite.Quote(c))
		news.WriteString("NEW." + sqlite.Quote(c))
	}
	on := " ON " + sqlite.Quote(n.table) + " BEGIN INSERT INTO " + noteTable + " VALUES(" + news.String() + "); END;"
	return "CREATE TEMP TABLE " + noteTable + "(" + names.String() + ");" +
		"CREATE TEMP TRIGGER " + noteOnInsert + " BEFORE INSERT" + on +
		"CREATE TEMP TRIGGER " + noteOnUpdate + " BEFORE UPDATE" + on
}

// end drops what watchNulls made.
func (n *nullRow) end(conn *sqlite.Conn) error {
	if n == nil || !conn.InTransaction() {
		return nil // what a transaction made goes with it
	}
	return conn.ExecBesideReaders("DROP TRIGGER temp." + noteOnInsert + ";DROP TRIGGER temp." + noteOnUpdate + ";DROP TABLE temp." + noteTable)
}

// explain finds the row: the last that was about to be stored, or the first
// that would have had a NULL for its rowid.
func (n *nullRow) explain(conn *sqlite.Conn, client *pgerr.Error, again Rerun) error {
	if n == nil {
		return nil
	}
	var row []types.Value
	numberless := false
	conn.SetChangeHook(func(c *sqlite.Change) {
		if numberless || string(c.Table) != noteTable || c.Op != sqlite.Insert {
			return
		}
		row = row[:0]
		for i := range c.Columns() {
			row = append(row, c.New(i).Clone())
		}
		if n.rowID >= 0 && n.rowID < len(row) && row[n.rowID].Kind == types.Int && row[n.rowID].Int64() == nullRowNumber {
			row[n.rowID], numberless = types.Value{}, true
		}
	})
	err := again(Noting, never)
	conn.SetChangeHook(nil)
	if len(row) == len(n.columns) && (numberless && client.Code != pgerr.CheckViolation || client.Code == pgerr.NotNullViolation) {
		client.Table = n.table
		client.Where = strings.Join(n.columns, ",")
		client.Detail = string(raftlog.AppendValues(nil, row))
	} else if len(row) == len(n.columns) && client.Code == pgerr.CheckViolation {
		client.Table, client.Column = n.table, strings.Join(n.columns, ",")
		client.Detail = string(raftlog.AppendValues(nil, row))
	}
	return err
}

// rowIDColumn returns the position of a table's INTEGER PRIMARY KEY, -1 if it
// has none.
func rowIDColumn(conn *sqlite.Conn, table string) (int, error) {
	stmt, err := conn.Prepare("SELECT cid FROM pragma_table_info(?1) WHERE pk = 1 AND type = 'INTEGER'" +
		" AND NOT EXISTS (SELECT 1 FROM pragma_table_info(?1) WHERE pk > 1)")
	if err != nil {
		return -1, err
	}
	defer stmt.Release()
	if err := stmt.BindString(1, table); err != nil {
		return -1, err
	}
	if row, err := stmt.Step(); err != nil || !row {
		return -1, err
	}
	return int(stmt.ColumnInt64(0)), nil
}

// writtenTable returns the table that a statement writes first, which is its own.
func writtenTable(conn *sqlite.Conn, sql string) (string, error) {
	stmt, err := conn.Prepare(sql)
	if err != nil {
		return "", err
	}
	defer stmt.Release()
	for _, a := range stmt.Accesses() {
		if a.Write {
			return a.Table, nil
		}
	}
	return "", nil
}

// withNulls runs explain between watchNulls and end.
func withNulls(conn *sqlite.Conn, violated sqlite.Constraint, op *raftlog.Operation, explain func(*nullRow) error) error {
	// Switching off the checks would not show the row of an upsert, which is not stored if its key is taken.
	checked := violated.Kind == sqlite.CheckConstraint && op.Upserts
	if violated.Kind != sqlite.NotNullConstraint && violated.Kind != sqlite.DatatypeConstraint && !checked {
		return explain(nil)
	}
	watch, err := watchNulls(conn, violated, op)
	if err != nil {
		return err
	}
	return errors.Join(explain(watch), watch.end(conn))
}
