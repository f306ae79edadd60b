package exec

import (
	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/types"
)

// ModifyTable is INSERT, UPDATE, DELETE or MERGE. It computes what the statement says about each row of its input, and gives
// that to the Writer. Its own rows are those that have been written, for RETURNING.
type ModifyTable struct {
	Input   Node
	Actions []Action  // one, or the clauses of MERGE
	Clause  expr.Eval // gives the number of a row's action, or NULL for none; nil where there is only one

	// The row that UPDATE or DELETE has found. These are nil where there is none. RowID is also nil for a view, and Version for rows
	// without versions.
	Old                   []expr.Eval
	Table, RowID, Version expr.Eval

	// Row is where RETURNING, the checks and ON CONFLICT read the row of the table. Excluded has the row that was proposed.
	Row, Excluded RowSlots
	// Before and After are the old and the new row for RETURNING, where it names them. All their slots are NULL where there is none.
	Before, After RowSlots
	Returns       bool
	Counters      *Counters
}

// RowSlots are the slots of a Row.
type RowSlots struct {
	Columns                      []expr.Slot
	Table, RowID, Version, Found expr.Slot
}

// Row is a row of the table that a statement writes.
type Row struct {
	Values  []types.Value // of the columns that the table named in the statement has
	Table   uint32        // that stores it
	RowID   int64
	Version types.Value // xmin; NULL where rows have no versions
	Found   bool        // it is a version of a row that was there before
}

// Action is what a statement does to a row.
type Action struct {
	Change   int  // the number by which the Writer knows it
	Inserts  bool // there is no old row
	Deletes  bool // there is no new row
	Shared   []Assignment
	Values   []ColumnValue
	Checks   []expr.Test // of views and policies
	Conflict *Action     // ON CONFLICT DO UPDATE, or nil
	If       expr.Test   // the WHERE of that
}

// ColumnValue computes the new value of a column.
type ColumnValue struct {
	Column int
	Value  expr.Eval
}

// Writer does for a table all that the statement does not say itself: triggers, partitions, constraints and foreign keys.
type Writer interface {
	// Begin comes before a ModifyTable reads its input, and End after the last row. Rows that the Writer has held back are due then.
	Begin(actions []Action) error
	End(actions []Action) error
	// Write changes one row. The values are valid for the call. new has a value for each column, also for DELETE.
	Write(t Turn, old Row, new []types.Value) error
}

// Turn lets a Writer compute the clauses of an action.
type Turn struct {
	*Action
	// Refused tells that the statement is about to fail for a conflict. PostgreSQL tests the new row before it finds that conflict, so
	// the Writer may still report a violation. It must store nothing.
	Refused bool
	it      *modifyTable
}

// Passes tells whether a row meets the check with a number.
func (t Turn) Passes(check int, row Row) (passes bool, err error) {
	defer catch(&err)
	t.it.show(&t.it.Row, row)
	return t.it.r.passes(t.Checks[check]), nil
}

// OnConflict returns the turn of the row that is in the way of a new one.
func (t Turn) OnConflict() Turn { return Turn{Action: t.Conflict, it: t.it} }

// Updates tells of such a turn whether the row is to be updated.
func (t Turn) Updates(rival, excluded Row) (updates bool, err error) {
	defer catch(&err)
	t.it.show(&t.it.Row, rival)
	t.it.show(&t.it.Excluded, excluded)
	return t.it.r.passes(t.If), nil
}

// Assign puts the values that such a turn assigns into a row. They are valid until the next turn.
func (t Turn) Assign(rival, excluded Row, new []types.Value) (err error) {
	defer catch(&err)
	t.it.show(&t.it.Row, rival)
	t.it.show(&t.it.Excluded, excluded)
	t.it.assign(t.Action, new)
	return nil
}

// Returns tells whether the write has RETURNING.
func (t Turn) Returns() bool { return t.it.Returns }

// Return adds a row to those of the ModifyTable. Its values must not change any more. Only the rows of an INSERT may come
// after the call of Write that they belong to. old is the version that the row has replaced, unless the action inserts.
func (t Turn) Return(row, old Row) {
	if t.it.Counters.wrote(t.Action); t.it.Returns {
		t.it.written = append(t.it.written, writtenRow{t.Action, row, old})
	}
}

type writtenRow struct {
	*Action
	row, old Row
}

type modifyTable struct {
	*ModifyTable
	r            *Run
	input        iterator
	old, new     []types.Value
	written      []writtenRow
	begun, ended bool
}

func (n *ModifyTable) open(r *Run) iterator {
	width := len(n.Row.Columns)
	values := make([]types.Value, 2*width)
	it := &modifyTable{ModifyTable: n, r: r, input: n.Input.open(r), old: values[:width], new: values[width:]}
	if locking, ok := it.input.(*lockRows); ok {
		locking.refused = func() { it.turn(true) }
	}
	return it
}

// rewind does nothing, for a statement writes once.
func (*modifyTable) rewind() {}

func (it *modifyTable) next() bool {
	w := it.r.Writer
	if !it.begun {
		if it.begun = true; w != nil {
			expr.Check(w.Begin(it.Actions))
		}
		it.input.rewind()
	}
	for len(it.written) == 0 {
		if it.ended {
			return false
		} else if it.ended = !it.input.next(); !it.ended {
			it.turn(false)
		} else if w != nil {
			expr.Check(w.End(it.Actions))
		}
	}
	done := &it.written[0]
	it.show(&it.Row, done.row)
	it.showVersion(&it.Before, done.old, !done.Inserts)
	it.showVersion(&it.After, done.row, !done.Deletes)
	it.written = it.written[1:]
	return true
}

func (it *modifyTable) turn(refused bool) {
	f, action := &it.r.Frame, &it.Actions[0]
	if it.Counters != nil {
		it.Counters.Given++
	}
	if it.r.Charge(rowWork * (1 + len(it.new))); it.Clause != nil {
		number := it.Clause(f)
		if number.IsNull() {
			return
		}
		action = &it.Actions[number.Int64()]
	}
	var old Row
	if clear(it.new); !action.Inserts {
		for i, value := range it.Old {
			it.old[i].Assign(value(f))
		}
		if old = (Row{Values: it.old, Table: uint32(it.Table(f).Int64()), Found: true}); it.RowID != nil {
			old.RowID = it.RowID(f).Int64()
		}
		if it.Version != nil {
			old.Version.Assign(it.Version(f))
		}
		copy(it.new, it.old)
	}
	if it.assign(action, it.new); it.r.Witness != nil {
		it.r.Witness([]types.Value{types.IntValue(int64(action.Change)), types.IntValue(int64(old.Table)), types.IntValue(old.RowID)})
		it.r.Witness(old.Values)
		it.r.Witness(it.new)
	}
	if it.r.Writer != nil {
		expr.Check(it.r.Writer.Write(Turn{action, refused, it}, old, it.new))
	}
}

func (it *modifyTable) assign(a *Action, row []types.Value) {
	it.r.assign(a.Shared)
	for _, v := range a.Values {
		row[v.Column].Assign(v.Value(&it.r.Frame))
	}
}

func (it *modifyTable) show(in *RowSlots, row Row) {
	slots := it.r.Slots
	for i, slot := range in.Columns {
		slots[slot] = row.Values[i]
	}
	slots[in.Table], slots[in.RowID], slots[in.Found] = types.IntValue(int64(row.Table)), types.IntValue(row.RowID), types.BoolValue(row.Found)
	slots[in.Version] = row.Version
}

// showVersion is show for a row that may not exist, and that RETURNING may not name.
func (it *modifyTable) showVersion(in *RowSlots, row Row, exists bool) {
	switch slots := it.r.Slots; {
	case in.Table == expr.Discard:
	case exists:
		it.show(in, row)
	default:
		for _, slot := range in.Columns {
			slots[slot] = types.Value{}
		}
		for _, slot := range [...]expr.Slot{in.Table, in.RowID, in.Version, in.Found} {
			slots[slot] = types.Value{}
		}
	}
}
