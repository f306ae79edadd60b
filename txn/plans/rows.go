package plans

import (
	"strings"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/sqlfsm"
)

// Row is the change of one row. Old is nil for INSERT, New for DELETE.
type Row struct {
	Place    int64 // sqlfsm.Workspace.PlaceOf
	Old, New []types.Value
	Hidden   []types.Value // of the new row; nil where they stay
}

// RowOperations make the changes to some rows. rowAt gives the rowid for a place. New rows are the sets of one operation.
func RowOperations(of *plan.RowChange, rows []Row, rowAt func(place int64) int64, statement int) (operations []raftlog.Operation) {
	if len(rows) > 1 && rows[0].Old == nil {
		op := rows[0].operation(of, 0, statement)
		op.Params, op.Sets, op.Apart = make([]types.Value, 0, len(rows)*len(op.Params)), len(rows), true
		for i := range rows {
			op.Params = append(append(op.Params, rows[i].New...), rows[i].Hidden...)
		}
		return []raftlog.Operation{op}
	}
	for i := range rows {
		operations = append(operations, rows[i].operation(of, rowAt(rows[i].Place), statement))
	}
	return operations
}

// operation makes the change to the row with a rowid, and fails where that is not the old row. It
// assigns only what differs: for each key that is assigned SQLite looks for who refers to it.
func (r *Row) operation(of *plan.RowChange, rowid int64, statement int) raftlog.Operation {
	table := of.Relation.Physical
	op := raftlog.Operation{Kind: raftlog.OpChangeRow, Table: table, Statement: statement, Verb: raftlog.VerbFirst}
	all := make([]string, len(of.Columns))
	var columns, values []string
	for i, c := range of.Columns {
		all[i] = c.Physical
		last := i == len(all)-1 && columns == nil // an UPDATE that changes nothing
		if r.New == nil || r.Old != nil && r.Old[i].Identical(r.New[i]) && !last {
			continue
		}
		value := "?"
		if c.Physical == of.Relation.RowID { // SQLite would number a NULL
			value = "ifnull(?, " + builtin.NoRowID + "())"
		}
		columns, values, op.Params = append(columns, c.Physical), append(values, value), append(op.Params, r.New[i])
	}
	if len(all) == 0 {
		columns, values = []string{catalog.RowIDColumn}, []string{"NULL"}
	}
	for i, v := range r.Hidden {
		columns, values, op.Params = append(columns, of.Hidden[i].Physical), append(values, "?"), append(op.Params, v)
	}
	switch {
	case r.Old == nil:
		op.SQL = "INSERT INTO " + table + " AS changed(" + strings.Join(columns, ", ") + ") VALUES (" + strings.Join(values, ", ") + ")"
		return op
	case r.New == nil:
		op.SQL, op.Verb = "DELETE FROM "+table+" AS changed", 0
	default:
		op.SQL = "UPDATE " + table + " AS changed SET (" + strings.Join(columns, ", ") + ") = (" + strings.Join(values, ", ") + ")"
	}
	same, digest := sqlfsm.SameRow(all, r.Old)
	op.SQL += " WHERE rowid = ? AND " + same
	op.Params = append(op.Params, types.IntValue(rowid), digest)
	return op
}
