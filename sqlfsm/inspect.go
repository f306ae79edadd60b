package sqlfsm

import (
	"bytes"
	"maps"
	"slices"
	"strconv"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/sqlfsm/legacy"
	"polyreme/sqlfsm/sqlite"
	"polyreme/sqlfsm/treewriter"
)

// What a transaction asks of a state, besides its trees

// The types of SQLite's that transactions have to name.
type (
	Watcher = sqlite.Watcher
	Usage   = sqlite.Usage
)

// PageSize is that of the file.
const PageSize = sqlite.PageSize

// ErrInterrupted ends the work on a Reader whose Watcher has seen its context end.
var ErrInterrupted = sqlite.ErrInterrupted

// Digest returns the Expect with which a condition passes in apply on the same state.
func (r *Reader) Digest(condition *raftlog.Operation) ([]byte, error) {
	if condition.Kind != raftlog.OpExec {
		digest, err := treewriter.Digest(r.Conn, condition)
		return digest, r.Err(err)
	}
	x := legacy.Executor{Conn: r.Conn, Env: r.Env}
	err := x.Exec(condition, new(raftlog.StatementResult), true)
	return x.Digest, r.Err(err)
}

// SequencesBelow returns the conditions that some sequences have not reached some values, or nil if one of them has.
func (r *Reader) SequencesBelow(format raftlog.Version, values map[uint32]int64) (conditions []raftlog.Operation, err error) {
	for _, oid := range slices.Sorted(maps.Keys(values)) {
		search := raftlog.Search{Table: "polyreme_sequence", Fields: []string{"oid"}, Terms: []raftlog.Comparison{
			{Field: "oid", Operator: "=", Values: []types.Value{types.IntValue(int64(oid))}},
			{Field: "last_value", Operator: "<", Values: []types.Value{types.IntValue(values[oid])}},
		}}
		below := search.Operation(format)
		search.Terms = search.Terms[:1]
		exists := search.Operation(format)
		if below.Expect, err = r.Digest(&exists); err != nil {
			return nil, err
		}
		if now, err := r.Digest(&below); err != nil || !bytes.Equal(now, below.Expect) {
			return nil, err
		}
		conditions = append(conditions, below)
	}
	return conditions, nil
}

// SizeOf estimates a table. One that is not there is empty.
func (r *Reader) SizeOf(table string) (sqlite.TableSize, error) {
	size, err := sizeOf(r.Conn, table)
	return size, r.Err(err)
}

// LastRowID returns the greatest rowid that a table has had, and at least 0.
func (r *Reader) LastRowID(table string) (int64, error) {
	trees, err := r.Conn.BeginReading()
	if err != nil {
		return 0, r.Err(err)
	}
	defer trees.End(nil)
	tree := &storage.Tree{Name: table}
	if !trees.Has(tree) {
		return 0, nil
	}
	oid, _ := catalog.TableOID(table)
	last, err := treewriter.LastRowID(trees, oid, tree)
	return last, r.Err(err)
}

// Definitions returns those of some tables and of their indexes, by name.
func (r *Reader) Definitions(tables []string) (map[string]string, error) {
	trees, err := r.Conn.Trees(tables)
	definitions := map[string]string{}
	for _, t := range trees {
		definitions[t.Name] = t.Definition
	}
	return definitions, r.Err(err)
}

// ImageColumns returns the columns of a table in the order in which the image of a row has them, when one transaction hands that row over to
// another. tied marks those in a unique or a foreign key, for which other rows might have to change.
func (r *Reader) ImageColumns(table string) (columns []string, tied []bool, err error) {
	layout, err := r.Conn.Layout(table)
	if err != nil {
		return nil, nil, r.Err(err)
	}
	for i := range layout.Columns {
		tied = append(tied, layout.Unique[i] || layout.Refers[i])
	}
	if layout.NumbersRows() {
		layout.Columns[layout.RowID] = storage.RowID
	}
	return layout.Columns, tied, nil
}

// Row returns the values of a stored row by column, or nil if it is not there.
func (r *Reader) Row(table string, rowid int64) (map[string]types.Value, error) {
	stmt, err := r.Conn.Prepare("SELECT * FROM " + table + " WHERE rowid = ?1")
	if err != nil {
		return nil, r.Err(err)
	}
	defer stmt.Release()
	if err := stmt.BindAll([]types.Value{types.IntValue(rowid)}); err != nil {
		return nil, r.Err(err)
	}
	if found, err := stmt.Step(); !found {
		return nil, r.Err(err)
	}
	row := map[string]types.Value{}
	for i := range stmt.ColumnCount() {
		row[stmt.ColumnName(i)] = stmt.Column(i).Clone()
	}
	return row, nil
}

// Filenode returns pg_class.relfilenode of an ordinary table, or 0 if there is no such table.
func (r *Reader) Filenode(table uint32) (int64, error) {
	filenode, err := r.Conn.QueryInt64("SELECT relfilenode FROM pg_class WHERE relkind = 'r' AND oid = " + strconv.FormatUint(uint64(table), 10))
	return filenode, r.Err(err)
}

// Missing returns the values that the columns of a table show in the rows that were stored without them.
func (r *Reader) Missing(table string) (map[string]types.Value, error) {
	trees, err := r.Conn.BeginReading()
	if err != nil {
		return nil, r.Err(err)
	}
	defer trees.End(nil)
	declared, err := r.Conn.DeclaredTable(table)
	values := map[string]types.Value{}
	for i := 0; declared != nil && i < len(declared.Columns); i++ {
		values[declared.Columns[i]] = declared.Missing[i]
	}
	return values, r.Err(err)
}
