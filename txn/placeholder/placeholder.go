// Package placeholder lets an INSERT leave the values of a serial column to the log.
//
// A value of a sequence costs a follower a message to the leader, and often a round of the log. That would double the time of an INSERT
// which is a transaction of its own. So where no expression reads the column (plan.Serial), nextval gives the executor placeholders. The
// entry has "the next values of this sequence" in their place, and its result tells these values, for RETURNING and currval.
//
// The placeholders are the smallest values of the column's type. If a stored row has one of them as its key, the statement may fail, and
// its caller runs it again with true values, as after any other failure.
package placeholder

import (
	"slices"
	"strconv"

	"polyreme/pgsql/plan"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/sqlfsm"
	"polyreme/txn/resultset"
)

// Set has the placeholders of one entry, all of whose row changes are inserts into the table of one serial column.
type Set struct {
	serial *plan.Serial
	// count is how many placeholders were given.
	count int64
	// last is the value that the log has drawn for the last one.
	last int64
}

// New returns an empty set.
func New(serial *plan.Serial) *Set { return &Set{serial: serial} }

// Sequence returns the OID of the sequence, or 0 for a nil set.
func (s *Set) Sequence() uint32 {
	if s == nil {
		return 0
	}
	return s.serial.Sequence.OID
}

// Next returns a new placeholder.
func (s *Set) Next() int64 {
	s.count++
	return s.serial.Least + s.count - 1
}

// offset returns how far the value of a placeholder is from that of the last one.
func (s *Set) offset(placeholder int64) int64 {
	return (placeholder - s.serial.Least - (s.count - 1)) * s.serial.Sequence.Sequence.Increment
}

// The statement numbers in the entry. They tell whether an entry has failed before all values were drawn.
const (
	drawing = iota
	inserting
)

// Encode gives an entry draws in the place of the placeholders. All values are drawn before the first row, so that they are known even if
// a row is refused.
func (s *Set) Encode(e *raftlog.Entry, changes *raftlog.RowChanges) {
	if !e.Format.Has(raftlog.TreeWrites) {
		e.Operations = s.inFormat7(e.Operations)
		return
	}
	for i := range e.Operations {
		op := &e.Operations[i]
		if op.Statement = inserting; op.Kind != raftlog.OpWrite || op.Change.Keys && !s.serial.IsRowID {
			continue
		}
		change := *op.Change
		change.Drawn = 1 + max(slices.Index(change.New, s.serial.Column.Physical), 0) // A key has the rowid first.
		s.toOffsets(op, change.Drawn-1)
		op.Change = changes.Write(change).Change
	}
	e.Operations = slices.Insert(e.Operations, 0, sqlfsm.Draw(s.Sequence(), s.count))
}

// toOffsets replaces the placeholders in one parameter of each row.
func (s *Set) toOffsets(op *raftlog.Operation, parameter int) {
	for n := parameter; n < len(op.Params); n += len(op.Params) / op.Sets {
		op.Params[n] = types.IntValue(s.offset(op.Params[n].Int64()))
	}
}

// inFormat7 is Encode by SQL.
func (s *Set) inFormat7(operations []raftlog.Operation) []raftlog.Operation {
	oid := strconv.FormatUint(uint64(s.Sequence()), 10)
	last := "nextval_oid(" + oid + ")"
	if s.count > 1 {
		operations = slices.Insert(operations, 0, raftlog.Operation{Kind: raftlog.OpExec, Statement: drawing, SQL: "SELECT " + last, Sets: int(s.count)})
		last = "currval_oid(" + oid + ")"
	}
	for i, op := range operations {
		if op.Change == nil {
			continue
		}
		column := slices.Index(op.Change.New, s.serial.Column.Physical)
		s.toOffsets(&op, column)
		operations[i] = raftlog.Operation{
			Kind: raftlog.OpExec, Statement: inserting, SQL: op.Change.InsertAdding(column, last), Verb: op.Verb, Params: op.Params, Sets: op.Sets,
		}
	}
	return operations
}

// Resolve takes the result of the entry, and returns the values of all placeholders in order. It returns nil unless the log has drawn them all.
func (s *Set) Resolve(result *raftlog.Result) (values []int64) {
	if len(result.Draws) != 1 || result.Status != raftlog.Applied && result.Statement != inserting {
		return nil
	}
	s.last = result.Draws[0].Value
	for i := range s.count {
		values = append(values, s.last+s.offset(s.serial.Least+i))
	}
	return values
}

// Show returns the rows of a RETURNING list with the resolved values in some columns.
func (s *Set) Show(rows resultset.Rows, columns []int) resultset.Rows {
	return resolved{rows, s, columns}
}

type resolved struct {
	resultset.Rows
	set     *Set
	columns []int
}

func (r resolved) Column(i int) types.Value {
	v := r.Rows.Column(i)
	if slices.Contains(r.columns, i) {
		return types.IntValue(r.set.last + r.set.offset(v.Int64()))
	}
	return v
}
