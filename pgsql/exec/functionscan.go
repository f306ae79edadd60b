package exec

import (
	"polyreme/pgsql/builtin"
	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/types"
)

// FunctionScan gives the rows of a function that returns a set. Without a Routine its only argument is its only row.
type FunctionScan struct {
	Routine *builtin.SetRoutine
	Args    []expr.Eval
	Slots   []expr.Slot // of its columns
	Present expr.Slot   // is not NULL in any of its rows
}

type functionScan struct {
	*FunctionScan
	r     *Run
	rows  builtin.Rows // nil once there are no more
	begun bool
	bytes []byte // of the values of the row
}

func (n *FunctionScan) open(r *Run) iterator {
	it := &functionScan{FunctionScan: n, r: r}
	r.stores = append(r.stores, it)
	return it
}

func (it *functionScan) rewind() {
	it.Close()
	it.begun = false
}

// Close drops the rows that a function of the schema has left in a temporary file.
func (it *functionScan) Close() {
	if kept, ok := it.rows.(builtin.KeptRows); ok {
		kept.Drop()
	}
	it.rows = nil
}

func (it *functionScan) start() builtin.Rows {
	args := make([]types.Value, len(it.Args))
	for i, arg := range it.Args {
		args[i] = arg(&it.r.Frame).Clone() // the rows may alias them
		it.r.Charge(rowWork + len(args[i].Bytes))
	}
	if it.Routine == nil {
		return &onlyRow{args}
	}
	rows, err := it.Routine.Start(it.r.Env, args)
	expr.Check(err)
	return rows
}

func (it *functionScan) next() bool {
	if !it.begun {
		it.rows, it.begun = it.start(), true
	}
	if it.rows == nil {
		return false
	}
	row, err := it.rows.Next()
	if expr.Check(err); row == nil {
		it.Close()
		return false
	}
	// The values are copied: they may be in memory that the next call of any function overwrites.
	it.bytes = it.bytes[:0]
	for i, slot := range it.Slots {
		var v types.Value
		if i < len(row) && slot != expr.Discard {
			v = row[i]
		}
		if n := len(v.Bytes); n > 0 {
			it.bytes = append(it.bytes, v.Bytes...)
			v.Bytes = it.bytes[len(it.bytes)-n : len(it.bytes) : len(it.bytes)]
		}
		it.r.Slots[slot] = v
	}
	it.r.Slots[it.Present] = types.IntValue(1)
	it.r.Charge(rowWork + len(it.bytes))
	return true
}

type onlyRow struct{ row []types.Value }

func (o *onlyRow) Next() (row []types.Value, err error) {
	row, o.row = o.row, nil
	return row, nil
}

// RowsFrom gives the rows of some inputs side by side, and numbers them. An input that has no more gives NULLs until all are done.
type RowsFrom struct {
	Inputs     []Node
	Slots      [][]expr.Slot // that each input sets
	Ordinality expr.Slot
}

type rowsFrom struct {
	*RowsFrom
	r      *Run
	inputs []iterator
	done   []bool
	number int64
}

func (n *RowsFrom) open(r *Run) iterator {
	it := &rowsFrom{RowsFrom: n, r: r, done: make([]bool, len(n.Inputs))}
	for _, input := range n.Inputs {
		it.inputs = append(it.inputs, input.open(r))
	}
	return it
}

func (it *rowsFrom) rewind() {
	for _, input := range it.inputs {
		input.rewind()
	}
	clear(it.done)
	it.number = 0
}

func (it *rowsFrom) next() (more bool) {
	for i, input := range it.inputs {
		if it.done[i] = it.done[i] || !input.next(); it.done[i] {
			it.r.setNull(it.Slots[i])
		} else {
			more = true
		}
	}
	it.number++
	it.r.Slots[it.Ordinality] = types.IntValue(it.number)
	return more
}
