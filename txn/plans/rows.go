package plans

import (
	"slices"
	"strings"
	"sync/atomic"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/plan/emit"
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

// RowOperations make the changes to some rows. rowAt gives the rowid for a place. Rows that follow each other, and have the same columns
// assigned, are the sets of one operation.
func (p *Plan) RowOperations(of *plan.RowChange, rows []Row, rowAt func(place int64) int64, statement int) (operations []raftlog.Operation) {
	var last *rowStatement
	assigned := make([]int, 0, 32)
	for i := range rows {
		row := &rows[i]
		if assigned = row.assigned(of, assigned[:0]); i == 0 || !slices.Equal(assigned, last.assigned) {
			last = p.rowStatements.find(of, row, assigned)
			op := last.Operation
			if op.Statement = statement; i == 0 { // Mostly all rows are alike.
				op.Params = make([]types.Value, 0, len(rows)*(len(assigned)+len(row.Hidden)+2))
			}
			operations = append(operations, op)
		}
		op := &operations[len(operations)-1]
		for _, n := range assigned {
			op.Params = append(op.Params, row.New[n])
		}
		if op.Params = append(op.Params, row.Hidden...); row.Old != nil {
			op.Params = append(op.Params, types.IntValue(rowAt(row.Place)), sqlfsm.RowDigest(row.Old))
		}
		op.Sets++
	}
	for i := range operations {
		if op := &operations[i]; len(rows) == 1 && len(op.Params) > 0 {
			op.Sets = 0
		} else {
			op.Apart = true
		}
	}
	return operations
}

// rowStatements keeps the operations that RowOperations has made for a plan. Any goroutine may use it.
type rowStatements struct {
	known atomic.Pointer[[]rowStatement]
}

// rowStatement is the operation for the rows of a change that get values in some columns, and in so many hidden ones.
type rowStatement struct {
	raftlog.Operation
	of       *plan.RowChange
	assigned []int
	hidden   int
}

// rowStatementsMax bounds how many a plan keeps. An UPDATE needs one for each set of columns that turn out to differ.
const rowStatementsMax = 8

func (s *rowStatements) find(of *plan.RowChange, row *Row, assigned []int) *rowStatement {
	var known []rowStatement
	if list := s.known.Load(); list != nil {
		known = *list
	}
	for i := range known {
		if k := &known[i]; k.of == of && k.hidden == len(row.Hidden) && slices.Equal(k.assigned, assigned) {
			return k
		}
	}
	made := rowStatement{row.operation(of, assigned), of, append([]int(nil), assigned...), len(row.Hidden)}
	if len(known) < rowStatementsMax {
		s.known.Store(new(append(slices.Clip(known), made)))
	}
	return &made
}

// assigned appends the numbers of the columns that get a value. An UPDATE assigns only what differs, since SQLite checks each foreign key
// that is assigned. If nothing differs in a table without versions, it assigns a column that is in no constraint, where there is one.
func (r *Row) assigned(of *plan.RowChange, columns []int) []int {
	for i := range r.New {
		if r.Old == nil || !r.Old[i].Identical(r.New[i]) {
			columns = append(columns, i)
		}
	}
	if len(columns) > 0 || len(r.New) == 0 || of.Relation.Versioned {
		return columns
	}
	return append(columns, max(0, slices.IndexFunc(of.Columns, func(c *catalog.Column) bool {
		return !slices.ContainsFunc(of.Relation.Constraints, func(k *catalog.Constraint) bool { return slices.Contains(k.Columns, c.Num) })
	})))
}

// operation has no parameters yet. It changes a row like r, and fails where that is not the old row.
func (r *Row) operation(of *plan.RowChange, assigned []int) raftlog.Operation {
	table := of.Relation.Physical
	op := raftlog.Operation{Kind: raftlog.OpChangeRow, Table: table, Verb: raftlog.VerbFirst}
	var columns, values []string
	for _, i := range assigned {
		value := "?"
		if of.Columns[i].Physical == of.Relation.RowID { // SQLite would number a NULL
			value = "ifnull(?, " + builtin.NoRowID + "())"
		}
		columns, values = append(columns, of.Columns[i].Physical), append(values, value)
	}
	if len(of.Columns) == 0 {
		columns, values = []string{catalog.RowIDColumn}, []string{"NULL"}
	}
	for i := range r.Hidden {
		columns, values = append(columns, of.Hidden[i].Physical), append(values, "?")
	}
	if of.Relation.Versioned {
		columns, values = append(columns, catalog.VersionColumn), append(values, emit.NewVersionSQL)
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
	all := make([]string, len(of.Columns))
	for i, c := range of.Columns {
		if all[i] = c.Physical; of.Unread != nil && of.Unread[i] {
			all[i] = "NULL"
		}
	}
	op.SQL += " WHERE rowid = ? AND " + sqlfsm.SameRow(all)
	return op
}
